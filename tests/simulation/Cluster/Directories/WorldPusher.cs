using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>The pushes of one daemon, as <c>Replicator</c>, <c>Pusher</c> and <c>PushReceiver</c> make them. The real
/// rules decide who pushes, and what is set aside. rsync changes one file in each step.</summary>
internal sealed class WorldPusher(World world, WorldDirectory directory, WorldFolder own)
{
    /// <summary>Percentage of refused pushes that an operator repeats with <c>--overwrite</c>.</summary>
    private const int OverwriteShare = 40;

    private readonly Queue<NodeId> _targets = [];
    private (WorldFolder To, int Boot, bool Keeps, int Next)? _push;
    private (long Life, LogIndex Token) _round;
    private (long Life, LogIndex Token) _stopped;
    private TimeSpan _dueAt;
    private bool _isLate;
    private bool _isLast;
    private int _through;

    private WorldHost Host => own.Host;

    private ReplicationDefinition Row => world.Definition.Replications[0];

    private DirectoryRules Rules => world.Rules.Directories;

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
        if (_push?.To == folder)
            _push = null;
    }

    /// <summary>Makes the last pushes of an orderly stop.</summary>
    /// <returns>True: they are not over yet.</returns>
    public bool HandOver(LogIndex token)
    {
        if (Token != token || Host.Projection!.Slots[DirectoryCluster.Slot].Phase != SlotPhase.Revoked)
            return false;
        if (_stopped == (Host.Life, token))
            return _push is not null || _targets.Count > 0;
        _stopped = (Host.Life, token);
        own.Record = (own.Record ?? new()).Stopping(token, own.Facts, directory.NewRun());
        BeginRound(token);
        return true;
    }

    public void Advance()
    {
        if (Host.IsTakingPart && SideOf(Host) is var side && side.Node == Host.Id)
            own.Lineage = own.Lineage.Writing(side.Token);
        if (Token is not { } held || _round != (Host.Life, held))
        {
            (_push, _dueAt) = (null, world.Now);
            _targets.Clear();
        }
        if (Token is not { } now || _push?.To.IsSlow == true)
            return;
        if (_push is { } push)
        {
            var isWell = Continue(push.To, push.Boot, push.Keeps, push.Next, now);
            if (_push is null)
                Report(push.To.Host.Id, now, isWell);
        }
        else if (_targets.TryDequeue(out var next))
            Begin(directory.Of(next), now);
        else if (world.Now >= _dueAt && Host.Projection!.Slots[DirectoryCluster.Slot].Phase == SlotPhase.Started)
            BeginRound(now);
    }

    private static ActiveSide SideOf(WorldHost host) =>
        ActiveSide.OfResource(host.Projection!, DirectoryCluster.Slot.Resource);

    private void BeginRound(LogIndex token)
    {
        (_round, _dueAt) = ((Host.Life, token), world.Now + Row.Every);
        _targets.Clear();
        foreach (var target in PushRule.Targets(Host.Projection!, Row.Follows, Host.Id))
            _targets.Enqueue(target);
    }

    private void Begin(WorldFolder to, LogIndex token)
    {
        _isLast = _stopped == (Host.Life, token);
        if (!TryBegin(to, token))
            Report(to.Host.Id, token, isComplete: false);
    }

    private bool TryBegin(WorldFolder to, LogIndex token)
    {
        if (own.Facts.IsEmpty || own.Lineage.Newest != token)
            return false;
        own.Record = (own.Record ?? new()).Pushing(token, own.Facts, directory.NewRun());
        if (!Accepts(to, token))
            return false;
        var claim = PushRule.ClaimOf(Host.Projection!, Row.Name, to.Host.Id);
        var isRefused =
            claim == CopyClaim.Held || CopyRule.WhyNot(Host.Id, own.Lineage, to.Host.Id, to.Lineage) is not null;
        if (isRefused && claim != CopyClaim.Overruled && (!directory.HasOperator || world.Percent() >= OverwriteShare))
            return false;
        var offered = Rules.CountsPushes
            ? own.Record.AtLeast
            : [.. own.Record.AtLeast.Select(v => v with { Serial = 1 })];
        var verdict = AsideRule.Judge(to.Record, to.Lineage, to.Facts, offered, to.IsQuietSince);
        if (Rules.Ignored.Contains(verdict))
            verdict = CopyVerdict.Older;
        var noted = Rules.KeepsUntilComplete ? verdict : CopyVerdict.Empty;
        _isLate = Rules.NamesLateWrites && own.Record.MayPushLateWrites();
        to.Record = (to.Record ?? new()).Receiving(token, offered, to.Facts, noted, _isLate);
        directory.EndPushesTo(to);
        (_push, _through) = ((to, to.Boot, verdict.SetsAside(), 0), own.Through);
        if (verdict != CopyVerdict.Continued)
            world.Say($"{Host.Id} pushes to {to.Host.Id}: {verdict}");
        return true;
    }

    /// <returns>False: the push has failed.</returns>
    private bool Continue(WorldFolder to, int boot, bool keeps, int name, LogIndex token)
    {
        _push = null;
        // No rsync outlives a reboot, however short.
        if (!Reaches(to.Host) || to.Boot != boot)
            return false;
        if (name < WorldFolder.Names)
        {
            if (own.Files[name] != 0 || Row.Mode == ReplicationMode.Mirror)
                directory.Replace(to, name, own.Files[name], keeps, Host.Id);
            else if (keeps && Rules.KeepsLeftovers)
                directory.SetAside(to, name);
            _push = (to, boot, keeps, name + 1);
            return true;
        }
        var hasLateWrites = _isLate && own.Record!.MayPushLateWrites(own.IsQuietSince);
        if (!Accepts(to, token) || to.Record?.Received(token, to.Facts, hasLateWrites) is not { } received)
            return false;
        if (keeps)
            to.Flush();
        (to.Record, to.Lineage, own.Record) = (received, own.Lineage, own.Record!.Pushed());
        to.Through = _through;
        directory.Pushes++;
        return true;
    }

    /// <summary>Tells the leader what its log does not have yet, and the result of each last push.</summary>
    private void Report(NodeId to, LogIndex token, bool isComplete)
    {
        var (state, slot) = (Host.Projection!, DirectoryCluster.Slot);
        var copy = state.Directories.GetValueOrDefault(Row.Name)?.On(to);
        var isKnown = isComplete
            ? copy is not ({ IsBehind: true } or { HasBooted: true })
                && (copy?.Token ?? token) == token
                && (to != slot.Home || state.Slots[slot].HomeCopies.GetValueOrDefault(Row.Name) > state.Nodes[to].Epoch)
            : copy is null or { IsBehind: true, HasBooted: false };
        var source = own.Facts.IsEmpty ? PushSource.Empty : PushSource.Usable;
        if (isKnown && !_isLast)
            return;
        if (Host.Log.Leader is { } id && world.Hosts[id] is var leader && leader.Log == Host.Log && Reaches(leader))
            leader.Submit(new ReportPush(Row.Name, slot, token, Host.Id, to, isComplete, "", _isLast, source));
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
