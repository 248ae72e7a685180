using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>Effects that the core requests.</content>
internal sealed partial class WorldHost
{
    /// <summary>False in every twelfth second, so that the length of the lease changes during faults.</summary>
    bool INodeEffects.ReleasesAtOnce => _world.HasLongerLeases && _world.Rules.HasGate && _world.Now.Seconds % 12 != 11;

    void INodeEffects.Send(NodeId to, Message message)
    {
        if (message is KeepAliveMessage { Report.Slots: var slots })
            _stopped.UnionWith(slots.Where(s => s.Phase == RunPhase.Stopped).Select(s => (s.Slot, s.Token)));
        _world.Network.Send(Id, to, message);
        Clone.Imitate(message);
    }

    void INodeEffects.StorePromises(long writeId, PromiseTable table) => _disk.Write(_world.Now, writeId, table);

    void INodeEffects.Propose(long id, LogIndex expectedVersion, ImmutableArray<ReasonedEvent> events, string actor) =>
        Log.Propose(this, id, expectedVersion, events, actor);

    void INodeEffects.AskOriginal(NodeId node) => _world.Network.AskOriginal(Id, node);

    void INodeEffects.ChangeMembers(LogStep step) => Log.Change(this, step);

    void INodeEffects.Fence(FenceStep step) => _fences.Enqueue((_world.Now + FenceTime, step));

    void INodeEffects.LeaseMoved(TimeSpan? leaseEnd) => MoveLease(leaseEnd);

    void INodeEffects.GiveOrder(GuardOrder order) => TakeOrder(order);

    void INodeEffects.Applied(LogIndex index, Term term, EventBatch batch, ImmutableArray<AppliedEvent> events)
    {
        if (_core is not null)
            FollowDatabase(_core.State);
    }

    void INodeEffects.Restored(LogIndex from, ClusterState state) => FollowDatabase(state, isAnotherHistory: true);

    void INodeEffects.Answer(long commandId, CommandOutcome outcome, LogIndex index, string text, RefusalCode? refusal)
    {
        if (commandId < FirstReportId)
            LastAnswer = (outcome, index, text);
        else
            _world.Drbd!.Answer(commandId, outcome);
    }

    void INodeEffects.ConfigurationInForce(LogIndex index, ClusterState state, string file) { }

    void INodeEffects.Leave()
    {
        _world.Say($"{Id} has left");
        if (_startsAfterLeaving is { } after)
            _restartAt = _world.Now + after;
        _startsAfterLeaving = null;
        End();
    }

    void IReconcilerEffects.Note(string text) => _world.Say($"{Id}: {text}");

    void IReconcilerEffects.SaveRunTable(RunTable table)
    {
        _runTable = table;
        _guard.Load(table);
    }

    void IReconcilerEffects.Run(ActionRequest request)
    {
        if (request.Kind == ActionKind.Start)
            CheckStart(request);
        if (_core?.State.Definition?.Groups.FirstOrDefault(g => g.Members.Contains(request.Resource.Id)) is { } group)
            CheckGroupOrder(request, group);
        if (
            request is { Kind: ActionKind.Start or ActionKind.Monitor, Resource.IsExclusive: true }
            && _world.Rules.Reconciler.StartsUnderLease
        )
            CheckOrder(request);
        if (request.Resource is PostgresDefinition)
            BeginRoleAction(request);
        else
            Machine.Begin(request, Life);
    }

    void IReconcilerEffects.Kill(long actionId)
    {
        Machine.Kill(actionId, Life);
        KillRoleAction(actionId);
    }

    /// <summary>Members start in order and stop in reverse. Exceptions: members that have ended by themselves, and
    /// addresses and crontabs, which are released at once. An address starts while its database is promoted.</summary>
    private void CheckGroupOrder(ActionRequest request, GroupDefinition group)
    {
        var (id, here) = (request.Resource.Id, Machine.Present.Values.Select(r => r.Id).ToHashSet());
        if (
            request.Kind == ActionKind.Start
            && group
                .Before(id)
                .Where(m =>
                    m.Kind is not (ResourceKind.Cron or ResourceKind.Postgres)
                    && !here.Contains(m)
                    && !Machine.HasVanished(m)
                )
                .Take(1)
                .ToArray()
                is [var missing]
        )
            _world.Fail($"{Id} starts {id} of {group.Name}, and {missing} does not run");
        if (
            request.Kind == ActionKind.Stop
            && !id.Kind.IsAlwaysExclusive()
            && group.Members.Where(m => group.IsBefore(id, m) && here.Contains(m)).Take(1).ToArray() is [var later]
        )
            _world.Fail($"{Id} stops {id} of {group.Name}, and {later} still runs");
    }

    /// <summary>O17: no action that may acquire a resource begins while the guard's order says that there is none, or
    /// after the deadline of that order.</summary>
    private void CheckOrder(ActionRequest request)
    {
        if (!_isGuarded)
            _world.Fail($"{Id} begins {request.Kind} of {request.Resource.Id}, and knows of no guard");
        if (Order.IsAcknowledged || Order.Deadline is not { } deadline || deadline <= Clock)
            _world.Fail($"{Id} begins {request.Kind} of {request.Resource.Id} under the order {Order}");
        // Gate, addresses and crontabs need the end of the lease before a start.
        if (LeaseEnd is not { } told || told <= Clock)
            _world.Fail($"{Id} begins {request.Kind} of {request.Resource.Id} before it has told anybody of the lease");
    }

    /// <summary>Checks a start independently of the node's core: the slot was assigned to this node under that token,
    /// and the node holds a lease.</summary>
    private void CheckStart(ActionRequest request)
    {
        if (_stopped.Contains((request.Slot, request.Token)))
            _world.Fail($"{Id} starts {request.Slot} under token {request.Token}, which it has reported as stopped");
        if (!Log.HasAssigned(request.Slot, request.Token, Id))
            _world.Fail($"{Id} starts {request.Slot} under token {request.Token}, which was not given to it");
        else if (_core?.LeaseEnd is not { } end || Clock >= end)
            _world.Fail($"{Id} starts {request.Slot} without a lease");
    }
}
