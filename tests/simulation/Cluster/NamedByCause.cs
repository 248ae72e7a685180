using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Checks that a decision changes only what its cause names: the slot that an operator moves, that has failed,
/// or whose node stands by, and the slots that belong together with it by the configuration
/// (<see cref="BelongTogether"/>).</summary>
internal sealed class NamedByCause
{
    private readonly ClusterState _before;
    private readonly ClusterState _after;
    private readonly BelongTogether _together;
    private readonly Func<NodeId, ResourceId, bool> _isHindered;
    private readonly HashSet<SlotId> _given = [];

    private NamedByCause(ClusterState before, ClusterState after, Func<NodeId, ResourceId, bool> isHindered) =>
        (_before, _after, _together, _isHindered) = (before, after, BelongTogether.Of(after.Definition!), isHindered);

    /// <param name="events">Of one entry of the log, which led from one state to the other.</param>
    /// <param name="isHindered">Whether a node should not run a resource for a reason that only its reports show, not
    /// the log.</param>
    /// <returns>The violation; null: there is none.</returns>
    public static string? Check(
        ClusterState before,
        ClusterState after,
        ImmutableArray<ReasonedEvent> events,
        Func<NodeId, ResourceId, bool> isHindered
    )
    {
        if (after.Definition is null)
            return null;
        var check = new NamedByCause(before, after, isHindered);
        return events.Select(check.Violation).FirstOrDefault(v => v is not null);
    }

    private string? Violation(ReasonedEvent entry)
    {
        switch (entry.Event)
        {
            // Nodes of the first release stored no cause.
            case SlotRevoked e
                when entry.Cause is { } cause
                    && _after.Slots.TryGetValue(e.Slot, out var slot)
                    && !IsNamed(cause, slot):
                return $"{e.Slot} is stopped because of {cause.Code}, which does not concern it: {entry.Reason}";
            case SlotAssigned e
                when e.Node != e.Slot.Home && !_together.All(e.Slot).Any(s => KeepsFromHome(s, e.Slot.Home, e.Node)):
                return $"{e.Slot} is given to {e.Node}, and nothing that belongs to it prevents its home: "
                    + $"{entry.Reason}";
            case SlotAssigned e:
                _given.Add(e.Slot);
                return null;
            default:
                return null;
        }
    }

    private bool IsNamed(Cause cause, SlotState slot) =>
        cause.Code switch
        {
            CauseCode.Operator => IsAny(_together.All(slot.Id), s => s.MoveTarget == cause.Target),
            CauseCode.Failures => IsAny(_together.All(slot.Id), s =>
                HasFailed(s, cause.Owner) || s.Move?.FailedOn == cause.Owner
            ),
            CauseCode.Standby or CauseCode.Trouble or CauseCode.Shutdown => IsAny(_together.All(slot.Id), s =>
                s.Owner == cause.Owner && StandsBy(cause.Owner)
            ),
            CauseCode.Failback or CauseCode.DelayedFailback => IsAny(_together.All(slot.Id), s =>
                s.Owner == cause.Owner && s.Id.Home == cause.Target
            ),
            CauseCode.Primary => _after.Databases.Values.Any(d =>
                $"postgres:{d.Name}" == cause.Of
                && (cause.Target is { } target ? d.PrimaryNode == target : d.PrimaryNode != cause.Owner)
            ),
            CauseCode.Link => IsAny(_together.All(slot.Id), s =>
                Row(s.Id) is IpAddressDefinition ip && ip.Link == cause.Of && _isHindered(cause.Owner, ip.Id)
            ),
            CauseCode.Check => IsAny(_together.All(slot.Id), s =>
                Row(s.Id) is { } row
                && row.Checks.Split(' ').Any(c => cause.Of.Contains($"check:{c}", StringComparison.Ordinal))
                && _isHindered(cause.Owner, row.Id)
            ),
            CauseCode.Role => $"check:{Row(slot.Id)?.Checks}" == cause.Of && _isHindered(cause.Owner, slot.Id.Resource),
            CauseCode.Stop or CauseCode.Restart => IsAny(_together.AllNeeded(slot.Id), s => s.Stop is not null),
            CauseCode.Needs => IsAny(
                _together.AllNeeded(slot.Id).Except(_together.AllBefore(slot.Id)).SelectMany(_together.All),
                MayLeave
            ),
            CauseCode.FileSystem => _together
                .AllBefore(slot.Id)
                .Any(s => s != slot.Id && s.Resource.ToString() == cause.Of),
            CauseCode.Group => _after.Definition!.Groups.Any(g =>
                g.Name == cause.Of && g.Members.Contains(slot.Id.Resource)
            ),
            CauseCode.Original => _after.Nodes[cause.Target!.Value].OriginalSince is not null,
            CauseCode.Retired => slot.IsRetired,
            CauseCode.Maintenance or CauseCode.OldCopy => false,
            CauseCode.Redefined or CauseCode.Unlisted or CauseCode.Inactive or CauseCode.Witness => slot.Token
                < _after.ConfiguredAt,
        };

    /// <summary>The slot was stopped, or something asks for that.</summary>
    private bool MayLeave(SlotState slot) =>
        slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started)
        || slot.Token == _after.Version
        || slot.Owner is not { } owner
        || (
            slot.IsRetired
            || slot.Stop is not null
            || owner != slot.Id.Home
            || (slot.MoveTarget is { } target && target != owner)
            || slot.Token < _after.ConfiguredAt
            || HasFailed(slot, owner)
            || StandsBy(owner)
            || _isHindered(owner, slot.Id.Resource)
        );

    /// <summary>The slot cannot run at home, is wanted elsewhere, or runs on the other node already.</summary>
    private bool KeepsFromHome(SlotId id, NodeId home, NodeId other) =>
        _after.Nodes[home] is not { Status: NodeStatus.Up, OriginalSince: null }
        || StandsBy(home)
        || _after.Definition!.Nodes.First(n => n.Id == home) is not { IsActive: true, IsWitness: false }
        || _isHindered(home, id.Resource)
        || _after.Directories.Values.Any(directory => !directory.IsCompleteOn(home))
        || (
            _after.Slots.TryGetValue(id, out var slot)
            && (
                slot.MoveTarget == other
                || slot.ReservedFor == other
                || (slot.Move is { FailedOn: not null } move && move.From == other)
                || HasFailed(slot, home)
                || !slot.Foreign.IsEmpty
                || Row(id)?.Apart.Length > 0
                || (slot.Owner == other && (slot.Token != _after.Version || _given.Contains(id)))
            )
        )
        || (
            _before.Slots.TryGetValue(id, out var former)
            && (former.Stop?.RestartOn == other || (former.Phase == SlotPhase.Unknown && former.Owner == home))
        );

    private bool HasFailed(SlotState slot, NodeId node) =>
        slot.Failures.GetValueOrDefault(node) >= Math.Max(1, Row(slot.Id)?.MigrationThreshold ?? 1);

    private bool StandsBy(NodeId node) =>
        _after.Nodes.TryGetValue(node, out var known) && known.Standby != StandbyKind.None;

    private bool IsAny(IEnumerable<SlotId> slots, Func<SlotState, bool> condition) =>
        slots.Any(id => _after.Slots.TryGetValue(id, out var slot) && condition(slot));

    private ResourceDefinition? Row(SlotId slot) =>
        _after.Definition!.Resources.FirstOrDefault(r => r.Id == slot.Resource);
}
