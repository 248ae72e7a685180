using System.Numerics;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <summary>Runs this node's fence agents, one at a time, with the agent that its configuration names. Only the log
/// records the result: a new leader that finds no <c>node.fenced</c> there starts over.</summary>
internal sealed class FenceRuns(LeaseView view, INodeEffects effects, PairCore pair, TimeSpan beganAt)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>Additional wait of the node with the greater name, so that the two nodes of a pair do not switch each
    /// other off at the same time. Longer than an agent usually needs.</summary>
    private static readonly TimeSpan PeerHeadStart = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<NodeId, FailedRuns> _failed = [];
    private readonly Queue<(NodeId Node, TimeSpan At)> _reached = new();
    private FenceStep? _running;

    /// <summary>Since when this node has been fencing the other node of a pair without a majority; null: it is
    /// not.</summary>
    private TimeSpan? _peerFencedFrom;

    /// <param name="Count">Number of failures in a row.</param>
    private sealed record FailedRuns(int Count, TimeSpan FirstAt, TimeSpan At, string Why);

    public bool IsRunning => _running is not null;

    /// <summary>Nodes that could not be fenced, without a success or a return of the node since.</summary>
    public IEnumerable<NodeId> Unfenced => _failed.Keys;

    public void Begin(FenceStep step, TimeSpan? peerFencedFrom = null)
    {
        _running = step;
        _peerFencedFrom = peerFencedFrom;
        effects.Note(step.Reason);
        effects.Fence(step);
    }

    /// <returns>The command that records the result in the log; null: nothing has to be recorded.</returns>
    public Command? End(TimeSpan now, int level, FenceOutcome outcome)
    {
        var step = _running!;
        _running = null;
        if (outcome.End != FenceEnd.NotReached)
            _reached.Enqueue((step.Node, now));
        if (outcome.Uncut is { } uncut)
            step = step with { OnStorage = step.OnStorage.RemoveAll(slot => uncut.Contains(slot.Resource)) };
        var isCutOff = outcome.End == FenceEnd.StorageCut && !step.OnStorage.IsEmpty;
        var whyNot = outcome.End switch
        {
            FenceEnd.Ended => WhyNotBelieved(now, step),
            FenceEnd.StorageCut => isCutOff
                ? null
                : $"{step.Agent.Agent} only cut {step.Node} off its storage: its host still runs",
            FenceEnd.Failed or FenceEnd.NotReached => outcome.Why,
        };
        if (whyNot is not null)
        {
            var failed = Fail(now, step.Node, whyNot);
            effects.Note($"fencing {step.Node} with {step.Agent.Agent} failed: {whyNot}; it is tried again");
            // Records the failures 1, 2, 4, 8 and so on: an agent that fails for weeks must not fill the log.
            return level >= FeatureLevel.Second && BitOperations.IsPow2(failed.Count)
                ? new ReportFencing(step.Node, step.Agent.Agent, failed.Count, failed.Why)
                : null;
        }
        if (isCutOff)
        {
            effects.Note($"{step.Agent.Agent} has cut {step.Node} off its shared storage; its host still runs");
            Forget(step.Node);
            return new ConfirmCutOff(step.Node, step.Agent.Agent, step.OnStorage);
        }
        effects.Note($"{step.Node} was fenced with {step.Agent.Agent}");
        if (_peerFencedFrom is not null)
            pair.Vouch(step.Agent.Agent);
        else
            Forget(step.Node);
        return new ConfirmFenced(step.Node, step.Agent.Agent);
    }

    public void Forget(NodeId node) => _failed.Remove(node);

    public void ForgetAll() => _failed.Clear();

    /// <summary>Attempts that are running, or that have failed without a success since.</summary>
    public ImmutableSortedDictionary<NodeId, FenceTries> TriesAt(TimeSpan now)
    {
        // If the other node of a pair is confirmed as off, earlier failures only determine the pause before the next
        // attempt.
        var failed = _failed.Where(t => !pair.IsConfirmed || t.Key != pair.Peer);
        var tries = failed.ToImmutableSortedDictionary(
            t => t.Key,
            t => new FenceTries(false, t.Value.Count, now - t.Value.At)
            {
                SinceFirst = now - t.Value.FirstAt,
                Why = t.Value.Why,
            }
        );
        return _running is { } step
            ? tries.SetItem(step.Node, tries.GetValueOrDefault(step.Node, FenceTries.None) with { IsRunning = true })
            : tries;
    }

    /// <summary>How often each node's fence device was reached within an hour.</summary>
    public ImmutableSortedDictionary<NodeId, int> InLastHour(TimeSpan now)
    {
        while (_reached.TryPeek(out var first) && now - first.At >= Hour)
            _reached.Dequeue();
        return _reached.CountBy(r => r.Node).ToImmutableSortedDictionary();
    }

    /// <summary>For two nodes without an arbitrator (<c>arbitration_ip = none</c>) that can switch each other off: the
    /// success of a fence agent replaces the arbitrator (T4). If an arbitrator is configured and does not answer, no
    /// node is fenced: this node may be the one that is cut off, while the other node serves.</summary>
    /// <remarks>Runs only when nothing exclusive may run here any more, so that a node that loses the race has
    /// released. Also, this run must have worked together with the other node, or already continue alone: a node that
    /// was fenced and restarts fences nobody.</remarks>
    /// <param name="isStaying">This node is not leaving, has no trouble, and is not changing its generation.</param>
    public void FencePeer(TimeSpan now, ClusterState state, NodeId peer, bool isStaying)
    {
        // Both nodes vote, and the log has the peer as up: nothing is left to fence.
        if (pair.IsTogether(now))
            Forget(peer);
        if (IsRunning || pair.IsVouchedFor || now < pair.LeaseEnd || !isStaying)
            return;
        if (
            state.Definition is not { IsFenced: true } definition
            || Maintenance.Covers(state, peer)
            || !view.IsInForce
            || !pair.HasServed
        )
            return;
        if (AgentOf(definition, peer) is not { Reboots: false } agent)
            return;
        // A node with its own `delay` overrides the default choice of survivor.
        var isSecond = view.Node.Self.CompareTo(peer) > 0 && AgentOf(definition, view.Node.Self)?.Delay == agent.Delay;
        var silentFor = now - (view.VoiceAt(peer) ?? beganAt);
        if (silentFor < view.Timing.DeadAfter + agent.Delay + (isSecond ? PeerHeadStart : TimeSpan.Zero))
            return;
        if (_failed.GetValueOrDefault(peer) is { } failed && now - failed.At < FenceNodes.Pause(failed.Count))
            return;
        if (InLastHour(now).GetValueOrDefault(peer) >= FenceNodes.PerHourMax)
            return;
        var reason =
            $"no message from {peer} for {Words.Seconds(silentFor)}, and there is no arbitrator: "
            + $"fencing it with {agent.Agent} (off)";
        Begin(new FenceStep(peer, agent, reason), peerFencedFrom: now);
    }

    /// <summary>The host answers although it was reported as off. For a fence agent, this is a failure like any other,
    /// and the next attempt waits.</summary>
    public void Contradict(TimeSpan now, NodeId peer)
    {
        Fail(now, peer, $"{peer} answers, although {pair.ConfirmedBy} reports that it is off");
        effects.Note($"{peer} answers, although {pair.ConfirmedBy} reports that it is off: the report is ignored");
    }

    private FailedRuns Fail(TimeSpan now, NodeId node, string why)
    {
        var before = _failed.GetValueOrDefault(node);
        return _failed[node] = new FailedRuns((before?.Count ?? 0) + 1, before?.FirstAt ?? now, now, Words.Clip(why));
    }

    /// <summary>Why the agent's success is not believed; null: it is. A node whose keep-alives still arrive has not
    /// been fenced.</summary>
    private string? WhyNotBelieved(TimeSpan now, FenceStep step)
    {
        if (_peerFencedFrom is { } from && view.VoiceAt(step.Node) >= from)
            return $"the agent reports success, but a message from {step.Node} arrived meanwhile";
        if (view.HeardAt(step.Node) is not { } heardAt)
            return null;
        var silence = now - heardAt;
        return silence < view.PaceWith(step.Node) * 2 && !step.Agent.Reboots
            ? $"the agent reports success, but a message from {step.Node} arrived {silence.TotalMilliseconds:0} ms "
                + "ago; correct its fence line"
            : null;
    }

    private static FenceDefinition? AgentOf(ClusterDefinition definition, NodeId node) =>
        Topology.Of(definition).Nodes.GetValueOrDefault(node)?.Fence;
}
