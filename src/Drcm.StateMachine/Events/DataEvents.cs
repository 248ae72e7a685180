namespace Drcm.StateMachine.Events;

/// <summary>A node keeps data that drcm would otherwise have destroyed. Repeated when their size has changed.</summary>
public sealed record DataSetAside(NodeId Node, SetAsideData Data) : ClusterEvent(ReplicaEventTypes.DataSetAside);

/// <summary>Data that were set aside are no longer at their path.</summary>
public sealed record DataRemoved(NodeId Node, string Path) : ClusterEvent(ReplicaEventTypes.DataRemoved);

/// <summary>A node replaces, rewinds or deletes data, and keeps no copy of them.</summary>
/// <param name="Subject">As in <see cref="SetAsideData"/>.</param>
public sealed record DataReplaced(NodeId Node, string Subject, string Path, ReplacementGround Ground)
    : ClusterEvent(ReplicaEventTypes.DataReplaced);

/// <summary>Why drcm may destroy data without keeping them.</summary>
public enum ReplacementGround
{
    /// <summary>drcm has shown that they are elsewhere, too.</summary>
    Verified,

    /// <summary>A person has confirmed the loss, and the question named it.</summary>
    Confirmed,
}

/// <summary>A file or folder that is set aside on a node.</summary>
/// <param name="Subject">Whose data they are: <c>postgres:shop</c>, or the name of a replicated directory.</param>
/// <param name="Bytes">Room that they take, with their parts on other disks.</param>
/// <param name="Reason">A clause.</param>
/// <param name="Since">By the wall clock of that node.</param>
/// <param name="Until">When drcm deletes them; null: only an operator does.</param>
public sealed record SetAsideData(
    string Subject,
    string Path,
    long Bytes,
    string Reason,
    DateTimeOffset Since,
    DateTimeOffset? Until
)
{
    /// <summary>Most entries that the state has of one node. Further ones appear when some are removed.</summary>
    public const int PerNodeMax = 100;

    /// <summary>Longest path that fits into an event, with four bytes for each character.</summary>
    public const int PathCharsMax = EventLimits.TextBytesMax / 4;

    internal static SetAsideData Fields(ref StoredFields f, SetAsideData? d) =>
        new(
            f.Text(d?.Subject),
            f.Text(d?.Path),
            f.Natural(d?.Bytes),
            f.Text(d?.Reason),
            f.Time(d?.Since),
            f.HasMore(d?.Until is not null) ? f.Time(d?.Until) : null
        );
}
