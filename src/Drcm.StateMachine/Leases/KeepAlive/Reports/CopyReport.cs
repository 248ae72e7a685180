namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>How new a node's copy of a replicated directory or list is. An owner reports the copy on which it has
/// started.</summary>
/// <param name="Name">As in the log.</param>
/// <param name="Token">The ownership of its last complete push.</param>
/// <param name="Through">It has all writes up to this time, by the wall clock of that owner.</param>
/// <param name="ChangedAt">The newest of those writes.</param>
/// <param name="IsInterrupted">A later push has begun, and is not complete.</param>
public sealed record CopyReport(
    string Name,
    LogIndex Token,
    DateTimeOffset Through,
    DateTimeOffset ChangedAt,
    bool IsInterrupted
)
{
    /// <summary>Most reports of one node, which have to fit into a datagram.</summary>
    public const int CountMax = 16;
}
