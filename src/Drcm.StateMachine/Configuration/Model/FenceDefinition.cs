namespace Drcm.StateMachine.Configuration.Model;

/// <summary><c>fence = agent, key=value, ...</c> of a node: how the other nodes make sure that it cannot act. The agent
/// follows the convention of <c>fence_*</c> programs: options as lines on stdin, <c>action=off|reboot|status</c>, exit
/// 0 for success.</summary>
/// <param name="Agent">Absolute path, or a name that is searched for in the usual script directories.</param>
/// <param name="Options"><c>key=value</c>, in file order, as the agent receives them; without <c>action</c> and
/// <c>delay</c>.</param>
/// <param name="Reboots">True for <c>action=reboot</c>; false for <c>off</c>, the default.</param>
/// <param name="Delay">How long the leader waits before it fences this node. This gives the preferred survivor a head
/// start.</param>
public sealed record FenceDefinition(string Agent, ImmutableArray<string> Options, bool Reboots, TimeSpan Delay)
{
    /// <summary>Longest head start that a file may give.</summary>
    public static TimeSpan DelayMax { get; } = TimeSpan.FromMinutes(10);

    /// <summary>The value as in cm.cfg, with its secrets. <see cref="WithoutSecrets"/> is for people.</summary>
    public string Text => QuotedValue.Join(Values);

    internal IEnumerable<string> Values
    {
        get
        {
            var words = new List<string> { Agent };
            if (Reboots)
                words.Add("action=reboot");
            if (Delay > TimeSpan.Zero)
                words.Add($"delay={DurationText.Seconds(Delay)}");
            return words.Concat(Options);
        }
    }

    internal FenceDefinition WithoutSecrets() =>
        this with
        {
            Options = [.. Options.Select(o => SecretPlaces.IsSecret(o) ? $"{Key(o)}={Secrets.Hidden}" : o)],
        };

    public bool Equals(FenceDefinition? other) => other is not null && Text == other.Text;

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Text);

    /// <summary>Value of one of <see cref="Options"/>, whose name is given with underscores. If it occurs more than
    /// once, the last one counts, as for the agent. Null if it is missing.</summary>
    public string? Option(string name) =>
        Options.Where(o => Key(o).Replace('-', '_') == name).Select(o => o[(Key(o).Length + 1)..]).LastOrDefault();

    /// <summary>Leaves out options, whose names are given with underscores.</summary>
    internal FenceDefinition Without(IReadOnlyCollection<string> names) =>
        this with
        {
            Options = [.. Options.Where(o => !names.Contains(Key(o).Replace('-', '_')))],
        };

    /// <summary>Removes secrets from the output of an agent, which may quote its options.</summary>
    public string WithoutSecrets(string text) =>
        Options
            .Where(SecretPlaces.IsSecret)
            .Select(o => o[(Key(o).Length + 1)..])
            .Where(v => v.Length > 0)
            .OrderByDescending(v => v.Length)
            .Aggregate(text, (shown, value) => shown.Replace(value, Secrets.Hidden, StringComparison.Ordinal));

    private static string Key(string option) => option[..option.IndexOf('=', StringComparison.Ordinal)];
}
