namespace Drcm.Node.Spool.Safety;

/// <summary>Data that are set aside on this host: one line of the file <c>set-aside</c> in the spool.</summary>
/// <param name="Parts">What belongs to them on other disks, such as WAL. It is deleted with them.</param>
/// <param name="Until">When they are deleted; null: only an operator does that.</param>
internal sealed record KeptItem(
    string Subject,
    KeptPath Place,
    ImmutableArray<KeptPath> Parts,
    string Reason,
    DateTimeOffset Since,
    DateTimeOffset? Until
)
{
    private const int PathFields = 3;

    public string Path => Place.Path;

    public string Line =>
        string.Join(
            ' ',
            (string[])
                [
                    Number(Since.ToUnixTimeSeconds()),
                    Number(Until?.ToUnixTimeSeconds() ?? 0),
                    Uri.EscapeDataString(Subject),
                    Uri.EscapeDataString(Reason),
                    .. Parts.Prepend(Place).Select(p => $"{p.Inode} {Number(p.Birth)} {Uri.EscapeDataString(p.Path)}"),
                ]
        );

    /// <returns>Null: the line is damaged, or from a later release.</returns>
    public static KeptItem? Parse(string line)
    {
        if (line.Split(' ') is not [var since, var until, var subject, var reason, _, ..] fields)
            return null;
        KeptPath?[] paths = [.. fields[4..].Chunk(PathFields).Select(PathOf)];
        if (paths.Contains(null) || !uint.TryParse(since, out var from) || !uint.TryParse(until, out var end))
            return null;
        return new(
            Uri.UnescapeDataString(subject),
            paths[0]!,
            [.. paths.Skip(1).OfType<KeptPath>()],
            Uri.UnescapeDataString(reason),
            DateTimeOffset.FromUnixTimeSeconds(from),
            end == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(end)
        );
    }

    private static KeptPath? PathOf(string[] fields) =>
        fields is [var inode, var birth, var path]
        && ulong.TryParse(inode, out var number)
        && long.TryParse(birth, out var born)
            ? new(Uri.UnescapeDataString(path), number, born)
            : null;

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
