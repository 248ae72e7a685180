namespace Drcm.StateMachine;

/// <summary>The kinds of resources. Nodes send each other the numbers, so a new kind has to be added at the
/// end.</summary>
public enum ResourceKind
{
    Ip,
    Filesystem,
    Service,
    Cron,
    Application,
    Postgres,
}

/// <summary>Properties that all resources of a kind share.</summary>
public static class ResourceKinds
{
    private static readonly int FirstOrder = KindLayout.All.Min(l => l.StartOrder);

    internal static KindLayout Describe(ResourceKind kind) =>
        kind switch
        {
            ResourceKind.Ip => IpAddressDefinition.Layout,
            ResourceKind.Filesystem => FilesystemDefinition.Layout,
            ResourceKind.Service => ServiceDefinition.Layout,
            ResourceKind.Cron => CrontabDefinition.Layout,
            ResourceKind.Application => ApplicationDefinition.Layout,
            ResourceKind.Postgres => PostgresDefinition.Layout,
        };

    /// <summary>The word for the kind in identifiers, logs and metrics.</summary>
    public static string Word(this ResourceKind kind) => KindLayout.Of(kind).Word;

    /// <summary>Name of the kind's log file in <c>log_dir</c>.</summary>
    public static string LogFile(this ResourceKind kind) => KindLayout.Of(kind).LogFile;

    public static bool TryParse(string word, out ResourceKind kind)
    {
        foreach (var layout in KindLayout.All)
        {
            kind = layout.Kind;
            if (layout.Word == word)
                return true;
        }
        kind = default;
        return false;
    }

    /// <summary>True if resources of this kind start before those of <paramref name="other"/> on the same node, and
    /// stop after them.</summary>
    public static bool StartsBefore(this ResourceKind kind, ResourceKind other) =>
        KindLayout.Of(kind).StartOrder < KindLayout.Of(other).StartOrder;

    /// <summary>True if no other kind starts before this one.</summary>
    public static bool IsFirst(this ResourceKind kind) => KindLayout.Of(kind).StartOrder == FirstOrder;

    /// <inheritdoc cref="KindLayout.IsAlwaysExclusive"/>
    public static bool IsAlwaysExclusive(this ResourceKind kind) => KindLayout.Of(kind).IsAlwaysExclusive;

    /// <summary>True if rows of this kind are <see cref="DatabaseDefinition"/>s.</summary>
    public static bool IsDatabase(this ResourceKind kind) => KindLayout.Of(kind).Server is not null;

    /// <inheritdoc cref="KindLayout.Server"/>
    public static string? Server(this ResourceKind kind) => KindLayout.Of(kind).Server;

    /// <summary>A command of the kind, as an operator types it.</summary>
    public static string Command(this ResourceKind kind, string words) => $"drcm {kind.Word()} {words}";

    /// <summary>The resource of a database that the log, a report or a check names without its kind.</summary>
    public static ResourceId Database(string nickname) => new(ResourceKind.Postgres, nickname);

    /// <inheritdoc cref="KindLayout.CanBeSeen"/>
    public static bool CanBeSeen(this ResourceKind kind) => KindLayout.Of(kind).CanBeSeen;
}
