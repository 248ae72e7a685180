namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>The options of <c>drcm postgres restore</c> beyond a time and a folder, as the operator has typed them.
/// Null: not given.</summary>
public sealed record RestoreOptions
{
    /// <summary>PostgreSQL's limit on the name of a restore point.</summary>
    private const int PointBytesMax = 63;

    /// <summary>PostgreSQL reserves the lower transaction IDs.</summary>
    private const ulong FirstXid = 3;

    /// <summary>The WAL position of the first record that is not replayed.</summary>
    public string? Lsn { get; init; }

    /// <summary>The first transaction that is not committed.</summary>
    public string? Xid { get; init; }

    /// <summary>The name of a restore point.</summary>
    public string? Point { get; init; }

    /// <summary>The label of the backup to start from.</summary>
    public string? Backup { get; init; }

    /// <summary>The number of the only repository to use.</summary>
    public string? Repository { get; init; }

    /// <summary>The databases that may be unusable, one name a line.</summary>
    public string? Unchecked { get; init; }

    /// <summary>Whether the operator has just inspected the result of the same request.</summary>
    public bool IsInspected { get; init; }

    internal int Targets => new[] { Lsn, Xid, Point }.Count(target => target is not null);

    /// <summary>The first wrong value, with the remedy; null: there is none.</summary>
    internal string? WhyWrong =>
        Lsn is not null && !(Lsn.Split('/') is [var high, var low] && IsHex(high) && IsHex(low))
            ? $"--to-lsn {Lsn} is not a WAL position; write it as in 0/3000148"
        : Xid is not null && NumberOf(Xid) < FirstXid
            ? $"--before-xid {Xid} is not a transaction ID; write a number from {FirstXid} on"
        : Point is not null && (Encoding.UTF8.GetByteCount(Point) is 0 or > PointBytesMax || Point.Any(char.IsControl))
            ? $"--to-point needs the name of a restore point: one line of 1 to {PointBytesMax} bytes"
        : Repository is not null && NumberOf(Repository) == 0
            ? $"--repo {Repository} is not the number of a repository; write 2 for repo2"
        : null;

    /// <summary>The form on the wire: <c>name=value</c>; null: no option is given.</summary>
    internal ImmutableArray<string>? ToWords()
    {
        (string Name, string? Value)[] all =
        [
            ("lsn", Lsn),
            ("xid", Xid),
            ("point", Point),
            ("backup", Backup),
            ("repo", Repository),
            ("unchecked", Unchecked),
            ("inspected", IsInspected ? "yes" : null),
        ];
        ImmutableArray<string> words = [.. all.Where(o => o.Value is not null).Select(o => $"{o.Name}={o.Value}")];
        return words.IsEmpty ? null : words;
    }

    internal static RestoreOptions Of(ImmutableArray<string>? words)
    {
        string? After(string name) =>
            words?.FirstOrDefault(word => word?.StartsWith(name, StringComparison.Ordinal) == true)?[name.Length..];
        return new RestoreOptions
        {
            Lsn = After("lsn="),
            Xid = After("xid="),
            Point = After("point="),
            Backup = After("backup="),
            Repository = After("repo="),
            Unchecked = After("unchecked="),
            IsInspected = After("inspected=") is not null,
        };
    }

    private static bool IsHex(string text) => text.Length is > 0 and <= 8 && text.All(char.IsAsciiHexDigit);

    /// <returns>0: it is not a number, or has a leading zero, which PostgreSQL would read as octal.</returns>
    private static ulong NumberOf(string text) =>
        text is [not '0', ..] && ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;
}
