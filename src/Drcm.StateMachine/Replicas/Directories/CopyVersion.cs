namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>Identifies the state of a replicated directory that one push (rsync run) carries. The receiver compares
/// versions to tell whether its files are merely older than the sender's. If not, it keeps (sets aside) the files that
/// rsync replaces.</summary>
/// <param name="Run">Unique name of a period in which one node wrote: one ownership, one boot, one file system.</param>
/// <param name="Serial">Counts the pushes of that run.</param>
public sealed record CopyVersion(string Run, long Serial)
{
    /// <summary>Runs that a copy remembers. The files of a copy from an earlier run are set aside.</summary>
    public const int RunsMax = 32;

    /// <summary>Reads <c>RUN:SERIAL</c>, separated by blanks; null if the text is anything else.</summary>
    public static ImmutableArray<CopyVersion>? ParseAll(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var versions = new List<CopyVersion>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (versions.Count == RunsMax || word.Split(':') is not [var run, var number])
                return null;
            if (!ReplicationDefinition.IsName(run))
                return null;
            if (!long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var serial))
                return null;
            versions.Add(new CopyVersion(run, serial));
        }
        return [.. versions];
    }

    public static string TextOf(IEnumerable<CopyVersion> versions) => string.Join(' ', versions);

    public CopyVersion Next() => this with { Serial = Serial + 1 };

    public bool Includes(CopyVersion other) => other is not null && Run == other.Run && Serial >= other.Serial;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Run}:{Serial}");
}
