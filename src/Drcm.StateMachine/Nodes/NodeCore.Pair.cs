using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <content>One of two nodes continues alone or gives up, and any node gives way to a newer history.</content>
public partial class NodeCore
{
    /// <summary>Steps of a node that may continue alone as one of a pair. In any cluster, it also gives way to a newer
    /// history.</summary>
    private void StepPair(TimeSpan now)
    {
        _pair.Step(now, IsPeerJoining);
        GiveWay();
        if (Peer is not { } peer)
            return;
        GiveUp(now, peer);
        if (_pair.BeginSample(now) is { } sample)
            _effects.Sample(sample);
        _fencing.FencePeer(now, State, peer, IsStaying);
        var needsPeer = _pair.Source == LeaseSource.Pair || IsPeerJoining;
        if (needsPeer && ObstacleAt(now) == SoloObstacle.None)
            GoAlone(_pair.HasWatched);
        else if (
            _pair.Source == LeaseSource.Solo
            && HasNewLoss
            && !_generations.MustWait(now)
            && _lease.View is { TakesPart: true, Promises.IsFlushed: true }
        )
            _generations.Begin($"an operator has given up the rows of {peer}", Pairs.Renew);
    }

    /// <summary>This node is the only voter, but its log already needs the other node. If that node is lost again now,
    /// only a new generation lets this one continue.</summary>
    private bool IsPeerJoining =>
        _pair is { Source: LeaseSource.Solo, Peer: { } peer }
        && _lease.View.KnowsVoters
        && _leader.Members.Members?.Contains(peer) == true;

    private protected virtual bool HasNewLoss => Pairs.HasNewLoss(State);

    private protected virtual Generation? NewerHistory => _lease.View.Histories.Newer;

    /// <summary>Decides a command, or refuses it if a newer history exists. A node that has stepped down still leads
    /// its own log until it has copied the newer log. A primary promoted there would acknowledge commits that are then
    /// set aside.</summary>
    private Decision DecideInOwnHistory(Command command) =>
        NewerHistory is { } newer
            ? new Decision(
                [],
                [
                    new Refusal(
                        RefusalCode.NotYet,
                        $"{newer.Owner} has begun a newer history of the cluster; this node joins it when it "
                            + $"reaches {newer.Owner}"
                    ),
                ]
            )
        : WhyNotEndPair(command) is { } why ? new Decision([], [new Refusal(RefusalCode.NotYet, why)])
        : _watch.Checked(State, Decide(command));

    /// <summary>Refuses the removal of the other node while this one may be the one that is cut off. As the only
    /// voter, it would have a lease without the arbitrator.</summary>
    private string? WhyNotEndPair(Command command) =>
        command is Configure configure
        && _pair.Source == LeaseSource.Solo
        && _lastStep is { } now
        && DefinitionText.Read(configure.Definition, out _) is { } next
        && Pairs.IsOnlyVoter(State, next)
            ? WhyNotAlone(now)
            : null;

    private void GoAlone(bool hasWatched) =>
        _generations.Begin(_pair.GoAlone(), (state, generation) => Pairs.Begin(state, generation, hasWatched));

    /// <summary>Joins the other node's history if that is newer (T5). Exclusive resources are released first.</summary>
    private void GiveWay()
    {
        if (_lease.View.Histories.IsDiscarded && !IsDiscarded)
        {
            IsDiscarded = true;
            _effects.Discarded(State.Definition ?? _options.Definition);
        }
        if (_generations.IsUnderWay || _pair.GivingUp.Phase == GivingUpPhase.Silent)
            return;
        if (_lease.View.Histories.Newer is not { } newer)
        {
            RestartIfNeeded();
            return;
        }
        _held.EndInherited();
        // A discarded node gets no other log, and without one it would never probe for leftover resources.
        if (IsDiscarded && _reconciler.WaitsToLook)
            return;
        if (IsReleased)
            _generations.TakeOver(newer);
    }

    private bool IsReleased => !_reconciler.HoldsExclusive && !_reconciler.IsActing;

    private void RestartIfNeeded()
    {
        if (Outlived is { } clone)
        {
            _effects.Note(
                $"a copy of this host has run as {_options.Self} (incarnation {clone}), and has gone: drcmd restarts, "
                    + "so that the other nodes hear it again. Never start such a copy on this network"
            );
            _generations.Restart(clone);
        }
        else if (_pair.GivingUp.Phase == GivingUpPhase.Returning)
            _generations.Restart(_options.Incarnation);
    }

    private protected virtual Incarnation? Outlived => _lease.Outlived;

    /// <summary>What keeps this node from continuing alone, including its own plans. Obstacles that may last come
    /// first, because people read the result.</summary>
    private SoloObstacle ObstacleAt(TimeSpan now)
    {
        if (_generations.MustWait(now))
            return SoloObstacle.Changing;
        if (_pair.Obstacle is not SoloObstacle.None and var obstacle)
            return obstacle;
        if (IsRemoved)
            return SoloObstacle.NotUp;
        if (_leaving.HasBegun || _trouble.What is not null)
            return SoloObstacle.Leaving;
        return _lease.View.Promises.IsFlushed ? SoloObstacle.None : SoloObstacle.Flushing;
    }

    /// <summary>This run cannot use its log. One of two voters gives up, because the other has no majority (T7).
    /// </summary>
    public void LogLost()
    {
        if (_options.Definition.Nodes.Count(node => node.IsVoter) != 2)
            return;
        _pair.GivingUp.LoseLog();
        _held.EndInherited();
    }

    private void GiveUp(TimeSpan now, NodeId peer)
    {
        if (_pair.GivingUp.Step(now, peer, IsReleased, by => Takeover.IsPossible(State, Seen(now), by)) is not { } news)
            return;
        _effects.Note(news);
        _held.EndInherited();
    }

    /// <summary>Whether this node needs the other one for its log, and would do without it on its proof (T7).</summary>
    private bool CanGoAlone(TimeSpan now) =>
        State.Level >= FeatureLevel.Sixth
        && (_pair.Source == LeaseSource.Pair || IsPeerJoining)
        && IsStaying
        && !IsRemoved
        && _lease.View.IsInForce
        && _lease.View.Flushes.IsProven(now);

    private bool IsStaying =>
        !_leaving.HasBegun && _trouble.What is null && !_generations.IsBeginning && !_pair.GivingUp.HasBegun;

    private void AnswerWithProof(TimeSpan now, Message message)
    {
        // Without a log, this node knows neither its peer nor its slots, so its report could hold nothing back.
        var mayAnswer =
            _pair.GivingUp.Phase == GivingUpPhase.WithoutLog
                ? IsReleased
                : _pair.GivingUp.IsSilent && message.From == Peer;
        if (mayAnswer && message is KeepAliveMessage alive && alive.Generation >= Generation)
            _effects.Send(alive.From, _lease.ProofFor(now, alive));
    }

    private void HearProof(TimeSpan now, AnswerMessage proof)
    {
        if (proof.From == Peer)
        {
            _leader.Hear(proof);
            _lease.HearProof(now, proof, _leaseOutputs);
        }
        if (!_pair.HearGuard(proof))
            return;
        _effects.Note(
            proof.Report is null
                ? $"the guard of {proof.From} reports that its daemon is dead and holds nothing exclusive"
                : $"{proof.From} has given up, because it cannot use its spool"
        );
    }

    private LeaseLoss? LossAt(TimeSpan now) =>
        _losses.At(now, _held.End) is var loss && loss is not null && _pair.GivingUp.HasBegun
            ? loss with
            {
                Why = "it has given up, because it could not use its spool",
            }
            : loss;
}
