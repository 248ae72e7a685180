using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Measures how long slots have no owner that runs them, from the committed events and this node's own clock.
/// The clocks of other nodes do not matter. The result is for metrics only: no decision reads it. Pure;
/// single-threaded.</summary>
public sealed class TakeoverTimer
{
    /// <param name="FaultSince">Null: the move is planned.</param>
    private readonly record struct Loss(AuditCause Cause, NodeId From, TimeSpan Since, TimeSpan? FaultSince);

    /// <summary>Has at most one entry for each slot of the state.</summary>
    private readonly Dictionary<SlotId, Loss> _losses = [];

    /// <summary>The databases whose newest takeover nobody had ordered, with the beginning of the fault.</summary>
    private readonly Dictionary<string, TimeSpan> _failedPrimaries = new(StringComparer.Ordinal);
    private ClusterState _before = ClusterState.Empty;

    /// <summary>Forgets the takeovers in progress, because the projection has jumped or the next entries are old
    /// ones.</summary>
    public void Skip(ClusterState state)
    {
        _before = state;
        _losses.Clear();
        _failedPrimaries.Clear();
    }

    /// <summary>Processes one committed entry.</summary>
    /// <param name="state">The state after the entry.</param>
    /// <param name="heardAgo">Time since the newest keep-alive of a node; null if none arrived.</param>
    /// <returns>The moves that this entry completed.</returns>
    public ImmutableArray<Move> Applied(
        TimeSpan now,
        ClusterState state,
        ImmutableArray<AppliedEvent> events,
        Func<NodeId, TimeSpan?> heardAgo
    )
    {
        var moves = ImmutableArray.CreateBuilder<Move>();
        foreach (var applied in events)
        {
            if (!applied.IsEffective)
                continue;
            switch (applied.Event.Event)
            {
                case NodeDown e:
                    Lose(e.Node, AuditCause.Death, now - Outages.AgeOf(e, _before, state, heardAgo));
                    break;
                case NodeFenced e:
                    Lose(e.Node, AuditCause.Fenced, now);
                    break;
                case NodeStarted e when HasNewBoot(e):
                    Lose(e.Node, AuditCause.Reboot, now - Outages.AgeOf(e, _before, state, heardAgo));
                    break;
                case SlotRevoked e when state.Slots.TryGetValue(e.Slot, out var slot) && slot.Owner is { } owner:
                    var cause = AuditCauses.OfRevoked(applied.Event);
                    _losses.TryAdd(e.Slot, new Loss(cause, owner, now, FaultSince(now, state, slot, cause)));
                    break;
                case NodeUp e:
                    ForgetKept(state, e.Node);
                    break;
                case DatabaseTakeoverBegun e when _before.Databases.GetValueOrDefault(e.Database)?.Move is null:
                    _failedPrimaries[e.Database] = now - e.Delay;
                    break;
                case DatabaseMoveOrdered e:
                    _failedPrimaries.Remove(e.Database);
                    break;
                case ResourceStarted e:
                    End(now, state, e.Slot, moves);
                    break;
                case ClusterConfigured:
                    foreach (var gone in _losses.Keys.Where(s => !state.Slots.ContainsKey(s)).ToArray())
                        _losses.Remove(gone);
                    break;
            }
        }
        _before = state;
        return moves.ToImmutable();
    }

    /// <summary>When the fault began for which the owner has to stop the slot; null: the move is planned.</summary>
    private TimeSpan? FaultSince(TimeSpan now, ClusterState state, SlotState slot, AuditCause cause) =>
        cause switch
        {
            AuditCause.Failures or AuditCause.Trouble or AuditCause.Link => now,
            // An address for readers leaves a replica that has become the primary.
            AuditCause.Check when UnfitNode.PrimaryAvoidedBy(state, slot.Id.Resource) != slot.Owner => now,
            AuditCause.Primary
                when Topology.Of(state.Definition!).Slots.GetValueOrDefault(slot.Id)?.Unit.Databases is [var first, ..]
                    && _failedPrimaries.TryGetValue(first.Nickname, out var since) => since,
            _ => null,
        };

    /// <summary>A slot in maintenance outlasts the death of its owner. Its next move has another cause.</summary>
    private void ForgetKept(ClusterState state, NodeId node)
    {
        foreach (var slot in state.Slots.Values.Where(s => s.Owner == node && s.Phase == SlotPhase.Started))
        {
            if (_losses.TryGetValue(slot.Id, out var loss) && loss.From == node)
                _losses.Remove(slot.Id);
        }
    }

    private bool HasNewBoot(NodeStarted e) =>
        _before.Nodes.TryGetValue(e.Node, out var node) && node.BootId.Length > 0 && node.BootId != e.BootId;

    /// <summary>A slot that was already being stopped when its owner died keeps its earlier cause and time.</summary>
    private void Lose(NodeId node, AuditCause cause, TimeSpan since)
    {
        foreach (var slot in _before.Slots.Values)
        {
            if (slot.Owner == node)
                _losses.TryAdd(slot.Id, new Loss(cause, node, since, since));
        }
    }

    private void End(TimeSpan now, ClusterState state, SlotId id, ImmutableArray<Move>.Builder moves)
    {
        if (
            !_losses.Remove(id, out var loss)
            || !state.Slots.TryGetValue(id, out var slot)
            || slot.Owner is not { } owner
            || owner == loss.From
        )
            return;
        moves.Add(
            new Move(id.Resource.Kind, loss.Cause, owner == id.Home, now - loss.Since)
            {
                At = slot.Since,
                Fault = loss.FaultSince is { } since ? new MoveFault(loss.From, since) : null,
            }
        );
    }
}

/// <summary>A slot runs again, on a different node than before.</summary>
/// <param name="IsFailback">True if the slot runs on its home node; otherwise the move is a takeover.</param>
/// <param name="Duration">Time until this node learned of the start. It begins with the newest keep-alive of an owner
/// that died, or else with the event that took the slot from its owner.</param>
public readonly record struct Move(ResourceKind Kind, AuditCause Cause, bool IsFailback, TimeSpan Duration)
{
    /// <summary>Time of the start, according to the log.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>Null: the move was planned.</summary>
    public MoveFault? Fault { get; init; }
}

/// <summary>The fault that has caused a move.</summary>
/// <param name="Node">The former owner.</param>
/// <param name="Since">By this node's clock.</param>
public sealed record MoveFault(NodeId Node, TimeSpan Since);
