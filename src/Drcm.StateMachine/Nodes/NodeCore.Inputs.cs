using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Meters;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <content>The other inputs. <see cref="Take"/> passes each to the parts that it concerns, and lets all of them
/// act.</content>
public partial class NodeCore
{
    /// <summary>A message that is signed with a key which the cluster has replaced: from a lost host, or a stranger. It
    /// may be refused, and has no other effect.</summary>
    public void ReceiveOfOldKey(TimeSpan now, Message message)
    {
        if (_lease.RefusalOf(now, message, isOfOldKey: true, _leaseOutputs) is { } refusal)
            _effects.Refuse(refusal);
        Flush();
    }

    /// <summary>A datagram arrived that only the DataReel Cluster Manager on that node's host sends.</summary>
    public void OriginalHeard(TimeSpan now, NodeId node)
    {
        if (node == _options.Self)
            return;
        Take(now, () =>
        {
            _originals.Hear(now, node);
            _pair.HearHost(now, node);
        });
    }

    /// <summary>An entry of the log was committed; entries come in order, each once.</summary>
    public void Committed(TimeSpan now, LogIndex index, Term term, EventBatch batch) => Take(now, () =>
        {
            var before = State.Version;
            var applied = Apply(index, batch);
            _watch.Follow(State, applied.State);
            Project(now, applied.State);
            _effects.Applied(index, term, batch, applied.Events);
            _leader.Committed(before, index, batch.Actor);
            _file.Follow(State);
            _leader.Follow(now, State);
        });

    /// <summary>A snapshot replaces entries that the log no longer has, and with them the whole projection. The other
    /// parts work from the state, not from single events. So resources that this node no longer owns are released, and
    /// its own introduction counts even if only the snapshot contains it (O9, O10, O13).</summary>
    /// <param name="state">Changes nothing unless it is newer than <see cref="State"/>.</param>
    public void Restored(TimeSpan now, ClusterState state)
    {
        if (state.Version <= State.Version)
            return;
        Take(now, () =>
        {
            _effects.Restored(State.Version, state);
            _watch.Follow(ClusterState.Empty, state);
            Project(now, state);
            _file.Follow(State);
            _leader.Follow(now, State);
        });
    }

    /// <summary>Everything that was committed before this daemon's start has been applied, so the projection is no
    /// longer history.</summary>
    public void UpToDate(TimeSpan now) => Take(now, () => _file.UpToDate(State));

    /// <summary>Another node has answered that the cluster does not have this one at that index (O22). The node
    /// releases everything, until the log adds it again.</summary>
    /// <param name="generation">Number of the generation of that index; not older than this node's.</param>
    /// <returns>The index before which all entries are history now; null: the answer changes nothing.</returns>
    public LogIndex? HearRemoval(TimeSpan now, long generation, LogIndex at)
    {
        // Indexes of two generations cannot be compared. This log ends when the node joins the newer one.
        if (generation > Generation.Number)
            at = new LogIndex(Math.Max(at.Value, State.Version.Value + 1));
        var isNews = false;
        Take(now, () => isNews = _file.HearRemoval(State, at));
        return isNews ? at : null;
    }

    /// <summary>Digest of this node's own cm.cfg, as stored after the newest
    /// <see cref="INodeEffects.ConfigurationInForce"/>.</summary>
    public void OwnFile(TimeSpan now, string configDigest) => Take(now, () => _file.Kept(State, configDigest));

    public void PromiseStored(TimeSpan now, long writeId) => Take(now, () =>
        {
            _lease.PromiseStored(now, writeId, _leaseOutputs);
            _leader.LookAgain();
        });

    public void PromiseFailed(TimeSpan now, long writeId) => Take(now, () => _lease.PromiseFailed(now, writeId));

    public void ActionDone(TimeSpan now, ActionResult result) => ActionsDone(now, [result], []);

    /// <summary>Results of all actions that have ended by now. They are one input, because with hundreds of addresses a
    /// separate step for each would take too long.</summary>
    /// <param name="crontabs">Missed and interrupted runs of crontabs, reported in the same keep-alive as the
    /// results.</param>
    public void ActionsDone(TimeSpan now, IReadOnlyList<ActionResult> results, IReadOnlyList<CrontabReport> crontabs) =>
        Take(now, () =>
        {
            foreach (var crontab in crontabs)
                _host.CrontabNoticed(crontab);
            foreach (var result in results)
                _reconciler.Finish(now, result, _effects);
        });

    /// <summary>The daemon has noticed something on this host.</summary>
    public void Notice(TimeSpan now, Action<OwnHost, TimeSpan> news) => Take(now, () => news(_host, now));

    /// <summary>An operator's help with a stop that fails on this node.</summary>
    /// <returns>Why nothing was done; null: the help was accepted.</returns>
    public string? HelpStop(TimeSpan now, ResourceId resource, StopHelp help, string by)
    {
        string? whyNot = null;
        Take(now, () => whyNot = _reconciler.Help(now, resource, help, by, _effects));
        return whyNot;
    }

    /// <summary>The wall clock, which the node reports to the leader. Called before every tick.</summary>
    public void SetClock(TimeSpan now, DateTimeOffset wall) => _lease.View.WallAtZero = wall - now;

    /// <summary>Reports the present problem of this node. Called at every tick.</summary>
    /// <param name="what">The problem in words; null: there is none.</param>
    /// <param name="isOfSpool">The log or the promises cannot be written, whatever else is wrong.</param>
    public void Trouble(TimeSpan now, string? what, bool isOfSpool = false)
    {
        _pair.GivingUp.SeeSpool(isOfSpool);
        if (_trouble.Follow(now, what, isNeeded: _trouble.IsOver && State.NotAtRest.Any(IsLeftToThisNode)))
            Take(now, () => { });

        bool IsLeftToThisNode(SlotState slot) =>
            slot is { Phase: SlotPhase.Free, Stop: null }
            && Topology.Of(State.Definition!).SlotOf(slot.Id) is { } topology
            && topology.Candidates.Any(node => State.Definition!.Nodes[node].Id == _options.Self);
    }

    /// <summary>The newest test of the spool's disk. Called before every tick.</summary>
    public void DiskTested(FlushTest test) => _lease.View.Flushes.See(test);

    /// <summary>The daemon has to end (SIGTERM): a planned handover. Ends with
    /// <see cref="INodeEffects.Leave"/>.</summary>
    /// <param name="isOfHost">The host shuts down as well.</param>
    public void Shutdown(TimeSpan now, bool isOfHost = false)
    {
        if (_leaving.HasBegun)
            return;
        Take(now, () => _leaving.Begin(now, isOfHost));
    }

    /// <summary>This node has gained or lost leadership. Call it only after everything committed before was passed to
    /// <see cref="Committed"/>.</summary>
    /// <param name="leader">The present leader, if known. It receives this node's reports even if it is no
    /// voter.</param>
    public void LeadershipChanged(TimeSpan now, bool isLeading, NodeId? leader = null)
    {
        _lease.LeaderHint = leader;
        if (isLeading == IsLeading)
            return;
        Take(now, () => _leader.Change(now, isLeading));
    }

    /// <summary>An operator's command. Ends with <see cref="INodeEffects.Answer"/>.</summary>
    public void Submit(TimeSpan now, long id, string actor, Command command) =>
        Take(now, () => _leader.Submit(id, actor, command));

    /// <summary>Result of <see cref="INodeEffects.Propose"/>.</summary>
    /// <param name="fate">After any result except <see cref="ProposalFate.Committed"/>, the next decision finds out
    /// what is in force.</param>
    public void ProposalEnded(TimeSpan now, long id, ProposalFate fate, LogIndex index) =>
        Take(now, () => _leader.ProposalEnded(now, id, fate, index));

    /// <summary>The members of the log as this node's engine knows them. The leader's decisions need them,
    /// and so does a node of a pair that does not lead.</summary>
    public void LogMembersChanged(TimeSpan now, ImmutableSortedSet<NodeId> members)
    {
        if (_leader.Members.Follow(members))
            Take(now, _leader.LookAgain);
    }

    /// <summary>Result of the newest <see cref="INodeEffects.ChangeMembers"/>.</summary>
    /// <param name="whyNot">Reason of the failure; null: the change was made.</param>
    public void MembersChanged(TimeSpan now, string? whyNot)
    {
        if (_leader.Members.End(now, whyNot))
            Take(now, _leader.LookAgain);
    }

    /// <summary>Result of the newest <see cref="INodeEffects.Fence"/>.</summary>
    public void FenceEnded(TimeSpan now, FenceOutcome outcome)
    {
        if (_fencing.IsRunning)
            Take(now, () => _leader.Report(_fencing.End(now, State.Level, outcome)));
    }

    /// <summary>Result of <see cref="INodeEffects.Sample"/>.</summary>
    public void Sampled(TimeSpan now, long id, SampleAnswer answer) => Take(now, () =>
        {
            if (_pair.EndSample(now, id, answer, _held.End) && Peer is { } peer)
                _fencing.Contradict(now, peer);
        });

    /// <summary>An operator confirms that the other node of the pair is switched off (T4). This replaces the arbitrator
    /// until a message from that node arrives.</summary>
    /// <returns>Null: done. Otherwise the reason of the refusal.</returns>
    /// <param name="by">The operator and the reason given.</param>
    public string? ConfirmPeerDown(TimeSpan now, NodeId node, string by = "an operator")
    {
        var isAlone = _pair.Source == LeaseSource.Solo;
        if (Peer != node || !(isAlone || (_pair.Source == LeaseSource.Pair && !IsLeading)))
            return $"{node} is not the other node of a pair that may continue alone";
        if (_lease.View.VoiceAt(node) is { } at && now - at < _lease.View.Timing.DeadAfter)
            return $"{node} is reachable: it may still act; switch it off, then confirm";
        if (_originals.Seen.Contains(node))
            return $"{node} still runs the DataReel Cluster Manager: stop it there (systemctl stop drcm_server), "
                + "then confirm";
        Take(now, () =>
        {
            _pair.Vouch(by);
            _leader.LookAgain();
            _effects.Note(
                $"{by} confirmed that {node} is switched off: this node continues alone unless a message "
                    + $"from {node} arrives"
            );
        });
        return null;
    }

    /// <summary>Recovers the cluster: the remaining nodes continue from this node's log. Ends with
    /// <see cref="INodeEffects.Answer"/>.</summary>
    public void Recover(TimeSpan now, long id, RecoveryOrder order)
    {
        if (RecoveryRules.Refuse(RecoveryAt(now), order) is { } whyNot)
        {
            _effects.Answer(id, CommandOutcome.Refused, LogIndex.None, whyNot, RefusalCode.NotYet);
            return;
        }
        Take(now, () =>
            _generations.Begin(
                $"{order.By} confirmed that {Words.List([.. order.Lost])} are lost for good",
                (state, generation) => Recovering.Begin(state, generation, order),
                recovery: id
            )
        );
    }

    /// <summary>The generation that this node asked for is on disk, and its log is in use.</summary>
    /// <param name="state">First state of the generation.</param>
    public void GenerationBegun(TimeSpan now, ClusterState state)
    {
        if (!_generations.Enter(now))
            return;
        Take(now, () =>
        {
            _effects.Restored(State.Version, state);
            Project(now, state);
            _lease.SendNow(now, _leaseOutputs);
            _pair.Flushed(now);
            _leader.Members.Follow([_options.Self]);
            _generations.Tell(state.Version);
            _leader.Follow(now, State);
        });
    }

    /// <summary>The new generation could not be written to disk, so this node continues as before.</summary>
    public void GenerationFailed(TimeSpan now, string why)
    {
        if (_generations.Fail(now, why))
            Take(now, () => { });
    }
}
