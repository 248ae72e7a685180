namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What a node sees of its directory now.</summary>
/// <param name="Place">Changes with the directory, the file systems in it, and the files that a push replaces.</param>
/// <param name="Mount">Changes with each boot, and with each mount on or below the path: files may be gone.</param>
/// <param name="Now">Wall clock time in ticks, to compare with the times of files.</param>
public sealed record DirectoryFacts(string Place, string Mount, long Now, bool IsEmpty)
{
    /// <summary>The mount point of the file system that has the directory.</summary>
    public string Disk { get; init; } = "";
}

/// <summary>How new a copy is, by the wall clock of the owner under a token, in ticks.</summary>
/// <param name="Through">The copy has all writes up to this time; 0: nobody knows.</param>
/// <param name="ChangedAt">The newest of those writes. Copies with the same time are equal.</param>
public readonly record struct CopyStamp(LogIndex Token, long Through, long ChangedAt);

/// <summary>What a node has stored about its copy of one directory (docs/internals/directories.md).</summary>
/// <param name="Token">The ownership under which it has last accepted pushes, or has pushed.</param>
/// <param name="Line">The name of that owner's <see cref="CopyLine"/>.</param>
/// <param name="Place">As in <see cref="DirectoryFacts"/>, at that time.</param>
/// <param name="QuietSince">Wall clock time in ticks after which nothing on this node should have changed a file;
/// 0: this node writes.</param>
public sealed record CopyRecord(LogIndex Token, string Line, string Place, long QuietSince)
{
    private const string Format = "6";

    public static CopyRecord None { get; } = new(LogIndex.None, "", "", 0);

    /// <summary>The resource has stopped in order, and the copy has all that was written under the token.</summary>
    public bool IsFinal { get; init; }

    /// <summary>That of the last complete push. An owner keeps the one with which it has started.</summary>
    public CopyStamp Stamp { get; init; }

    /// <summary>As in <see cref="DirectoryFacts"/>, for <see cref="Place"/>; empty: not known.</summary>
    public string Disk { get; init; } = "";

    /// <summary>The line of an owner of feature level 5, which goes on after the upgrade. It is not stored.</summary>
    public CopyLine? FormerLine { get; private init; }

    /// <summary>Whether this owner's pushes may replace files without keeping them.</summary>
    public bool Accepts(LogIndex token, string line, DirectoryFacts facts) =>
        (Token, Line, Place) == (token, line, facts?.Place);

    /// <summary>The record after the files are kept that only this node may have.</summary>
    public CopyRecord Accepting(LogIndex token, string line, DirectoryFacts facts) =>
        new(token, line, facts.Place, facts.Now) { Stamp = StampAt(facts), Disk = facts.Disk };

    /// <summary>The record after a complete push.</summary>
    public CopyRecord Received(CopyStamp stamp, bool isLast, long now) =>
        this with
        {
            QuietSince = now,
            IsFinal = isLast,
            Stamp = stamp.Token == Stamp.Token && stamp.Through < Stamp.Through ? Stamp : stamp,
        };

    /// <summary>The record of an owner.</summary>
    public CopyRecord Writing(CopyLine line, DirectoryFacts facts) =>
        Accepts(line.Token, line.Name, facts) && FormerLine is null
            ? this
            : new(line.Token, line.Name, facts.Place, 0)
            {
                Stamp = Token == line.Token ? Stamp : StampAt(facts),
                Disk = facts.Disk,
            };

    /// <summary>The record of an owner whose resource has stopped, before the last push.</summary>
    public CopyRecord Stopping(long now) => IsFinal ? this : Received(new(Token, now, now), isLast: true, now);

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Format} {Token.Value} {Line} {Uri.EscapeDataString(Place)} {QuietSince} {(IsFinal ? 1 : 0)} "
                + $"{Stamp.Token.Value} {Stamp.Through} {Stamp.ChangedAt} {Uri.EscapeDataString(Disk)}\n"
        );

    /// <summary>Further words are ignored. A damaged text gives <see cref="None"/>.</summary>
    public static CopyRecord Parse(string text) =>
        text.TrimEnd().Split(' ') is [Format, var token, var line, var place, var quiet, var final, _, _, _, ..] words
            ? new(new(Number(token)), line, Uri.UnescapeDataString(place), Number(quiet))
            {
                IsFinal = final == "1",
                Stamp = new(new(Number(words[6])), Number(words[7]), Number(words[8])),
                Disk = words.ElementAtOrDefault(9) is ['%', ..] disk ? Uri.UnescapeDataString(disk) : "",
            }
            : OfLevelFive(text.Split('\n'));

    internal static long Number(string word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Such a record has a stage (2: it writes, 4: it has handed over), and versions whose last run is the
    /// line. A receiver has no upper bound until its files are kept.</summary>
    private static CopyRecord OfLevelFive(string[] lines)
    {
        if (lines is not [var number, var stage, var most, var least, _, var place, var mount, var quiet, _, ..])
            return None;
        var (token, line) = (new LogIndex(Number(number)), CopyLine.NameIn(stage == "2" ? least : most));
        return line.Length == 0
            ? None
            : new(token, line, place, Number(quiet))
            {
                IsFinal = stage == "4",
                FormerLine = stage == "2" ? new(line, token, place, mount) : null,
            };
    }

    /// <summary>The stamp says nothing of another directory, or of this node's own writes.</summary>
    private CopyStamp StampAt(DirectoryFacts facts) => Place == facts.Place && QuietSince > 0 ? Stamp : default;
}
