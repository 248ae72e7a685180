using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary>Who owned a slot at a moment.</summary>
/// <param name="Owner">Null: none.</param>
/// <param name="IsRunning">The resource was known to run there.</param>
/// <param name="Since">When the slot got this owner, or lost its last one.</param>
/// <param name="Index">The assignment's token, or the entry that began the outage.</param>
internal sealed record OwnerAt(
    string Slot,
    string? Owner,
    bool IsRunning,
    DateTimeOffset Since,
    long Index,
    string Cause,
    string Why
)
{
    /// <summary>The owner after this entry; null: the slot was not in the configuration.</summary>
    public static OwnerAt? Of(AuditQueries history, Outages felt, string slot, long index)
    {
        var ownership = history.NewestOwnership(slot, index) is { } row && row.Holds(index) ? row : null;
        var outage = history.NewestOutage(slot, index) is { } gone && gone.Holds(index) ? felt.SinceStop(gone) : null;
        if (outage?.FromIndex > index)
            outage = null;
        if (ownership is not null)
            return new(
                slot,
                ownership.Owner,
                outage is null,
                ownership.From,
                ownership.Token,
                ownership.Cause,
                ownership.Why
            );
        return outage is null ? null : new(slot, null, false, outage.From, outage.FromIndex, outage.Cause, outage.Why);
    }
}
