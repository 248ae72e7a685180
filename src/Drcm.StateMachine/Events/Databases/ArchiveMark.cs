namespace Drcm.StateMachine.Events.Databases;

/// <summary>The progress of WAL archiving, as a primary has reported it. All nodes store and repeat the newest mark, so
/// that the next primary knows which files it still has to archive (docs/internals/postgres.md).</summary>
/// <param name="At">Log index of that primary's promotion.</param>
/// <param name="Number">Sequence number among that primary's marks.</param>
/// <param name="Waiting">The first file that is not known to be archived. The history file of a timeline has the
/// position 0.</param>
public sealed record ArchiveMark(LogIndex At, long Number, WalEnd Waiting)
{
    /// <summary>How many files from <see cref="Waiting"/> on may have been archived since the mark was made.</summary>
    public int Unsure { get; init; }

    /// <summary>The newest timeline whose history file is archived. PostgreSQL archives history files before any
    /// waiting segment.</summary>
    public int LastHistory { get; init; }

    /// <summary>The last file, in the archiver's order, that the former primary may have archived after its last mark;
    /// default: there is none.</summary>
    public WalEnd Doubtful { get; init; }

    /// <summary>The timeline before which the archive may lack WAL, until a new backup is taken; 0: there is no
    /// gap.</summary>
    public int GapBefore { get; init; }

    /// <summary>Whether the mark says that the file is archived.</summary>
    public bool Covers(WalEnd file) => file < Waiting || (file.Position == 0 && file.Timeline <= LastHistory);

    /// <summary>Whether a former primary may have archived the file, which waits on the primary of this
    /// timeline.</summary>
    public bool Doubts(WalEnd file, int timeline) =>
        file.Position == 0 && Doubtful.Position > 0
            ? file.Timeline < timeline
            : file <= Doubtful && (file.Position == 0 || Doubtful.Position > 0);

    /// <summary>The newest mark from the history that the order continues, since its last accepted loss.</summary>
    /// <returns>Null: there is no such mark.</returns>
    public static ArchiveMark? Newest(ReplicaOrder order, IEnumerable<ArchiveMark?> marks) =>
        marks
            .OfType<ArchiveMark>()
            .Where(m => order.History.Any(p => p.At == m.At) && !(m.At < order.Loss?.At))
            .MaxBy(m => (m.At.Value, m.Number));
}
