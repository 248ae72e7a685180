using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>The pushes of one daemon, as <c>Replicator</c> orders and reports them. The real rules decide who pushes.
/// </summary>
internal sealed class WorldPusher(World world, WorldDirectory directory, WorldFolder own)
{
    /// <summary>Percentage of refused pushes that an operator repeats with <c>--overwrite</c>.</summary>
    private const int OverwriteShare = 40;

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private readonly Queue<NodeId> _targets = [];
    private (WorldPush Push, IEnumerator<bool?> Steps)? _running;
    private (long Life, LogIndex Token) _round;
    private (long Life, LogIndex Token) _leaving;
    private (long Life, LogIndex Token) _stopped;
    private TimeSpan _dueAt;

    /// <summary>The stop has been asked for, but the program may still write.</summary>
    public bool IsPushingEarly => Token is { } token && _leaving == (Host.Life, token) && _stopped != _leaving;

    /// <summary>The program should have stopped.</summary>
    public bool HasStopped { get; set; }

    private WorldHost Host => own.Host;

    private bool IsBusy => _running is not null || _targets.Count > 0;

    /// <summary>The token under which this node may push now; null: it may not.</summary>
    private LogIndex? Token =>
        Host.IsTakingPart
        && SideOf(Host) is var side
        && PushRule.WhyNotPush(side, Host.Id, (Host.Core!.LeaseEnd - Host.Clock) ?? TimeSpan.Zero) is null
            ? side.Token
            : null;

    /// <summary>Ends a push to a node that begins to write.</summary>
    public void EndPushTo(WorldFolder folder)
    {
        if (_running?.Push.To == folder)
            _running = null;
    }

    /// <summary>Makes the early pushes of a planned move, and the last pushes of any orderly stop.</summary>
    /// <returns>True: they are not over yet.</returns>
    public bool HandOver(LogIndex token)
    {
        if (Token != token || Host.Projection!.Slots[DirectoryCluster.Slot] is not { Phase: SlotPhase.Revoked } slot)
            return false;
        if (_leaving != (Host.Life, token))
        {
            _leaving = (Host.Life, token);
            BeginRound(token, IsPlanned(slot) ? HandoverTargets(slot) : []);
        }
        if (IsBusy || _stopped == _leaving)
            return IsBusy;
        (_stopped, HasStopped) = (_leaving, true);
        own.Stopping(token);
        BeginRound(token, HandoverTargets(slot));
        return true;
    }

    public void Advance()
    {
        if (Host.IsTakingPart && SideOf(Host) is var side && side.Node == Host.Id)
            own.Lineage = own.Lineage.Writing(side.Token);
        if (Token is not { } held || _round != (Host.Life, held))
        {
            (_running, _dueAt) = (null, world.Now);
            _targets.Clear();
        }
        if (Token is not { } now || _running?.Push.To.IsSlow == true)
            return;
        if (_running is null && _targets.TryDequeue(out var next) && !TryBegin(directory.Of(next), now))
            Report(next, now, isComplete: false);
        else if (_running is var (push, steps))
        {
            var isAlive = Reaches(push.To.Host) && !push.IsBroken && steps.MoveNext();
            if ((isAlive ? steps.Current : false) is not { } isComplete)
                return;
            _running = null;
            Report(push.To.Host.Id, now, isComplete);
        }
        else if (world.Now >= _dueAt && Host.Projection!.Slots[DirectoryCluster.Slot].Phase == SlotPhase.Started)
            BeginRound(now, Targets());
    }

    private ActiveSide SideOf(WorldHost host) =>
        directory.FilesIn(host.Projection!)?.OwnerIn(host.Projection!) ?? new(null, LogIndex.None, "it has no slot");

    private bool IsPlanned(SlotState slot) =>
        slot.MoveTarget is not null
        || Host.Projection!.Nodes[Host.Id] is { Standby: StandbyKind.Operator or StandbyKind.Shutdown }
        || (
            slot.Id.Home != Host.Id
            && Host.Projection.Nodes[Host.Id] is { Standby: StandbyKind.None, Unfit.IsEmpty: true }
        );

    private ImmutableArray<NodeId> Targets() =>
        PushRule.Targets(Host.Projection!, directory.FilesIn(Host.Projection!)!, Host.Id);

    private ImmutableArray<NodeId> HandoverTargets(SlotState slot)
    {
        var (all, known) = (Targets(), Host.Projection!.Directories.GetValueOrDefault(directory.Name));
        var current = all.RemoveAll(to => to != slot.MoveTarget && known?.On(to).IsBehind == true);
        return current.IsEmpty ? all : current;
    }

    private void BeginRound(LogIndex token, ImmutableArray<NodeId> targets)
    {
        (_round, _dueAt, _running) = ((Host.Life, token), world.Now + Every, null);
        _targets.Clear();
        foreach (var target in targets)
            _targets.Enqueue(target);
    }

    private bool TryBegin(WorldFolder to, LogIndex token)
    {
        if (own.Lineage.Newest != token)
            return false;
        var (isLast, isKnownPlace) = (_stopped == (Host.Life, token), own.Record.Place == own.Facts.Place);
        var (line, isDue) = (own.Own(token), isLast || to.Host.Id == DirectoryCluster.Slot.Home);
        if (!Accepts(to, token) || (own.IsEmpty && !(isDue && (isKnownPlace || to.IsEmpty))))
            return false;
        var claim = PushRule.ClaimOf(Host.Projection!, directory.Name, to.Host.Id);
        var isRefused =
            claim == CopyClaim.Held || CopyRule.WhyNot(Host.Id, own.Lineage, to.Host.Id, to.Lineage) is not null;
        if (isRefused && claim != CopyClaim.Overruled && (!directory.HasOperator || world.Percent() >= OverwriteShare))
            return false;
        directory.EndPushesTo(to);
        var push = new WorldPush(world, directory, own, to, line);
        _running = (push, push.Steps(isLast, () => Accepts(to, token)).GetEnumerator());
        return true;
    }

    /// <summary>Tells the leader what its log does not have yet. During a move, it only hears of the last push.
    /// </summary>
    private void Report(NodeId to, LogIndex token, bool isComplete)
    {
        var (state, slot, name) = (Host.Projection!, DirectoryCluster.Slot, directory.Name);
        var (copy, isLast) = (state.Directories.GetValueOrDefault(name)?.On(to), _stopped == (Host.Life, token));
        var isAwaited =
            !directory.IsList
            && to == slot.Home
            && state.Slots[slot].HomeCopies.GetValueOrDefault(name) <= state.Nodes[to].Epoch;
        var isKnown = isComplete
            ? copy is not ({ IsBehind: true } or { HasBooted: true }) && (copy?.Token ?? token) == token && !isAwaited
            : copy is null or { IsBehind: true, HasBooted: false };
        var isFirst = copy is null && directory.IsList && state.Level >= FeatureLevel.Sixth;
        var source = own.IsEmpty && !isComplete ? PushSource.Empty : PushSource.Usable;
        if (!isLast && ((isKnown && !isFirst) || _leaving == (Host.Life, token)))
            return;
        if (Host.Log.Leader is { } id && world.Hosts[id] is var leader && leader.Log == Host.Log && Reaches(leader))
            leader.Submit(new ReportPush(name, slot, token, Host.Id, to, isComplete, "", isLast, source));
    }

    private bool Accepts(WorldFolder to, LogIndex token) =>
        Reaches(to.Host)
        && to is { RefusesPushes: false, Host.IsTakingPart: true }
        && to.Lineage.Newest <= token
        && PushRule.WhyNotReceive(SideOf(to.Host), to.Host.Id, Host.Id, token) is null;

    private bool Reaches(WorldHost other) =>
        other == Host
        || (
            other is { IsOn: true, IsFrozen: false }
            && !world.Network.IsCut(Host.Id, other.Id)
            && !world.Network.IsCut(other.Id, Host.Id)
        );
}
