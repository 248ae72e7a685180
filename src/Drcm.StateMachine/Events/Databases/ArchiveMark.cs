namespace Drcm.StateMachine.Events.Databases;

/// <summary>How far the WAL archive of a database is, as a primary has said. All nodes keep and repeat the newest mark,
/// so that the next primary knows what is left for it (docs/internals/postgres.md).</summary>
/// <param name="At">The promotion of that primary.</param>
/// <param name="Number">Counts its marks.</param>
/// <param name="Waiting">The first file that may not be archived. The history file of a timeline has the position
/// 0.</param>
public sealed record ArchiveMark(LogIndex At, long Number, WalEnd Waiting)
{
    /// <summary>How many files from there on may be archived by now.</summary>
    public int Unsure { get; init; }

    /// <summary>The history files up to this timeline are archived. PostgreSQL takes them before any segment that
    /// waits.</summary>
    public int LastHistory { get; init; }

    /// <summary>The last of the files that were unsure in the mark of the former primary, in the order of the archiver;
    /// default: there were none.</summary>
    public WalEnd Doubtful { get; init; }

    /// <summary>The archive may lack WAL before this timeline, and no backup was taken since; 0: it lacks
    /// none.</summary>
    public int GapBefore { get; init; }

    /// <summary>Whether the mark says that the file is archived.</summary>
    public bool Covers(WalEnd file) => file < Waiting || (file.Position == 0 && file.Timeline <= LastHistory);

    /// <summary>Whether a former primary may have archived the file, which waits on the primary of this
    /// timeline.</summary>
    public bool Doubts(WalEnd file, int timeline) =>
        file.Position == 0 && Doubtful.Position > 0
            ? file.Timeline < timeline
            : file <= Doubtful && (file.Position == 0 || Doubtful.Position > 0);

    /// <returns>Null: no mark is from the history that the order continues.</returns>
    public static ArchiveMark? Newest(ReplicaOrder order, IEnumerable<ArchiveMark?> marks) =>
        marks
            .OfType<ArchiveMark>()
            .Where(m => order.History.Any(p => p.At == m.At) && !(m.At < order.Loss?.At))
            .MaxBy(m => (m.At.Value, m.Number));
}
