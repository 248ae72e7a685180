namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>An unbroken series of writes to a directory. A node that holds the line has all of them, so the other
/// copies of that line are only older. A complete last push hands it on; a takeover, a boot, another disk or an edit
/// begins a new one (docs/internals/directories.md).</summary>
/// <param name="Name">Random.</param>
/// <param name="Token">The ownership under which it was last written.</param>
/// <param name="Place">As in <see cref="DirectoryFacts"/>. The line ends when it changes.</param>
/// <param name="Mount">The same.</param>
public sealed record CopyLine(string Name, LogIndex Token, string Place, string Mount)
{
    /// <summary>A serial number above that of any push of feature level 5.</summary>
    private const long Newest = 1L << 40;

    /// <summary>Changes with each edit of a list; empty: not known yet.</summary>
    public string Revision { get; init; } = "";

    /// <summary>Wall clock time in ticks from which the resource may have changed files on this node.</summary>
    public long Began { get; init; }

    /// <summary>The resource has stopped, and has not started since.</summary>
    public bool IsIdle { get; init; }

    /// <summary>The directory was empty at the last look, and the line has got a new name for that.</summary>
    public bool WasEmpty { get; init; }

    /// <summary>The <see cref="CopyStamp.Through"/> of the copy on which this ownership has begun; 0: any file of
    /// another node may be newer.</summary>
    public long Base { get; init; }

    /// <summary>The line as receivers of feature level 5 compare it. The second run makes them look for changed files
    /// at each new token.</summary>
    public string Versions => string.Create(CultureInfo.InvariantCulture, $"{Name}:{Newest} {Name}-{Token.Value}:1");

    /// <summary>The line of a sender of any release.</summary>
    public static string NameIn(string versions) => versions.Split(' ')[^1].Split(':', '-')[0];

    /// <summary>The line of a node that has received a complete last push.</summary>
    public static CopyLine Handed(CopyRecord record, DirectoryFacts facts) =>
        new(record.Line, record.Token, facts.Place, facts.Mount) { Began = facts.Now, IsIdle = true };

    /// <summary>The line under which an owner pushes now.</summary>
    /// <param name="held">The line that the node has; null: none.</param>
    public static CopyLine Of(
        CopyLine? held,
        CopyRecord record,
        LogIndex token,
        DirectoryFacts facts,
        string revision,
        string newName
    )
    {
        var fresh = new CopyLine(newName, token, facts.Place, facts.Mount) { Began = facts.Now };
        var line = held ?? record.FormerLine ?? fresh;
        var isEdited = line.Revision.Length > 0 && revision.Length > 0 && line.Revision != revision;
        if ((line.Place, line.Mount) != (facts.Place, facts.Mount) || isEdited)
            line = fresh;
        line = line with { Token = token, Revision = revision.Length > 0 ? revision : line.Revision };
        return record.Token < token && !line.WasEmpty
            ? line with
            {
                Base = record.Writing(line, facts).Stamp.Through,
                IsIdle = false,
            }
            : line;
    }

    /// <summary>The line when the resource starts.</summary>
    public CopyLine Starting(long now) => IsIdle ? this with { Began = now, IsIdle = false } : this;

    /// <summary>The line after a look at the directory. The files of an empty one may now exist only elsewhere.
    /// </summary>
    public CopyLine Seeing(bool isEmpty, string newName) =>
        isEmpty && !WasEmpty
            ? this with
            {
                Name = newName,
                WasEmpty = true,
                Base = 0,
            }
            : this with
            {
                WasEmpty = isEmpty,
            };

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Name}\n{Token.Value}\n{Place}\n{Mount}\n{Revision}\n{Began}\n{Base}\n{IsIdle}\n{WasEmpty}\n"
        );

    /// <returns>Null: the text is damaged.</returns>
    public static CopyLine? Parse(string text) =>
        text.Split('\n')
            is [var name, var token, var place, var mount, var revision, var at, var from, var idle, var empty, _, ..]
            ? new(name, new(CopyRecord.Number(token)), place, mount)
            {
                Revision = revision,
                Began = CopyRecord.Number(at),
                Base = CopyRecord.Number(from),
                IsIdle = idle == bool.TrueString,
                WasEmpty = empty == bool.TrueString,
            }
            : null;
}
