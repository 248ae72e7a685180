namespace Drcm.StateMachine.Reconciliation;

/// <summary>Resources that run, or may run, on this node. Kept in the run directory, so that a restarted daemon adopts
/// them (O9). The table belongs to one boot: another boot id voids it.</summary>
public sealed record RunTable(ImmutableArray<RunEntry> Entries)
{
    public static RunTable Empty { get; } = new([]);
}

/// <param name="Slot">The slot for which the resource was started.</param>
/// <param name="IsSettled">True: the start had succeeded and no stop had begun. False: the daemon ended during a start
/// or a stop.</param>
/// <param name="Definition">How to stop the resource. The configuration may no longer contain it, and neither may a log
/// that begins with a snapshot; null: not stored.</param>
public readonly record struct RunEntry(
    SlotId Slot,
    LogIndex Token,
    bool IsSettled,
    ResourceDefinition? Definition = null
)
{
    /// <summary>During maintenance, somebody has stopped the resource without drcm, and may start it again in the same
    /// way.</summary>
    public bool IsStoppedByHand { get; init; }
}
