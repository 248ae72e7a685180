using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>Makes the status of a node from its snapshot. The daemon and the simulation use the same code.</summary>
public static class StatusBuilder
{
    public static ClusterStatus Of(DaemonFacts daemon, NodeSnapshot seen)
    {
        if (Pairs.IgnoresGateways(seen.State))
            daemon = daemon with { LacksRouter = true };
        var (state, definition, now) = (seen.State, daemon.Definition, daemon.Now);
        var digest = state.Definition is null ? null : ConfigDigest.OfText(state.DefinitionText);
        var nodes = NodeLines.Of(daemon, seen, digest);
        var status = new ClusterStatus(now, Cluster(daemon, seen, digest), nodes, SlotLines.Of(seen, definition), [])
        {
            Mounts =
            [
                .. seen.Outsiders.Mounts.Select(m => new MountLine(
                    m.Node.Value,
                    new ResourceId(ResourceKind.Filesystem, m.Mount.Filesystem).ToString(),
                    m.Mount.Point
                )),
            ],
            Foreign =
            [
                .. state.Slots.Values.SelectMany(s =>
                    seen.Outsiders.Services(s)
                        .Select(o => new ForeignLine(o.Node.Value, s.Id.ToString(), Secrets.Shown(o.Remedy)))
                ),
            ],
            Disturbances =
            [
                .. state.Slots.Values.SelectMany(s =>
                    s.Disturbances.Select(d => new DisturbanceLine(
                        d.Key.Value,
                        s.Id.ToString(),
                        d.Value.Trouble,
                        d.Value.Detail,
                        d.Value.Since
                    ))
                ),
            ],
            Links =
            [
                .. LinkTrouble
                    .Of(state)
                    .Select(t => new LinkLine(
                        t.Node.Value,
                        t.Link,
                        t.What,
                        t.Remedy,
                        t.Lost.Since,
                        [.. t.Served.Select(s => s.ToString())]
                    )),
            ],
            Unfit = [.. UnfitNode.Of(state).Select(u => Unfit(definition, u))],
            Losses = LossLine.Of(seen),
            LastHomes = LastHomeLine.Of(state),
            Alerts = AlertsStatus.Of(state, now),
            Violation = seen.Violation,
            IsRemoved = seen.IsRemoved,
            Trouble = seen.Trouble,
            Wishes = WishLine.Of(state, now),
            UpgradeWaitsFor = [.. seen.Behind.Select(b => new BehindLine(b.Node.Value, b.Release))],
            Recovery = Recovery(daemon, seen),
            Survival = SurvivalOf(daemon),
        };
        status = UnconfirmedSlots.Marked(status, seen);
        return ReplicaStatus.All.Aggregate(status, (before, kind) => kind.WithLines(before, state, seen.View));
    }

    private static ClusterLine Cluster(DaemonFacts daemon, NodeSnapshot seen, string? digest) =>
        new(
            daemon.Self.Value,
            daemon.Version,
            Quorum.Exists(daemon.Self, seen, daemon.Definition, daemon.Leader),
            daemon.Leader,
            daemon.Term,
            daemon.LeaderChanges,
            seen.State.Version.Value,
            StateDigest.Of(seen.State),
            NodeLines.Matches(digest, seen.OwnConfigDigest),
            seen.State.InMaintenance,
            Math.Round(seen.LeaseRemaining.TotalMilliseconds, 1),
            daemon.Definition.Timing.DeadAfter.TotalMilliseconds
        )
        {
            Name = daemon.Definition.Name,
            FeatureLevel = seen.State.Level,
            Pair = daemon.Definition.IsPair ? Pair(daemon, seen) : null,
        };

    private static UnfitLine Unfit(ClusterDefinition definition, UnfitNode unfit) =>
        new(
            unfit.Node.Value,
            unfit.What,
            Secrets.Shown(unfit.Known.Why),
            unfit.Known.Since,
            [.. unfit.Served.Select(slot => slot.ToString())]
        )
        {
            Database = UnfitNode.DatabaseOf(definition, unfit.What)?.ToString(),
            IsLocal = unfit.IsLocal(definition),
        };

    private static RecoveryLine? Recovery(DaemonFacts daemon, NodeSnapshot seen)
    {
        var known = seen.State.Recovery;
        if (known is null && seen.DiscardedIn.IsFirst)
            return null;
        var generation = known?.Generation ?? seen.DiscardedIn;
        return new RecoveryLine(
            generation.Number,
            generation.Owner.Value,
            known?.At,
            known?.By ?? "",
            !seen.DiscardedIn.IsFirst,
            [
                .. RecoveryState
                    .StillLost(seen.State)
                    .Select(n => new MissingNode(
                        n.Value,
                        seen.RefusedForGood.TryGetValue(n, out var ago) ? NodeLines.Milliseconds(ago) : null
                    )),
            ],
            daemon.SpoolDir
        );
    }

    private static PairLine Pair(DaemonFacts daemon, NodeSnapshot seen)
    {
        var pair = seen.State.Pair ?? PairState.None;
        var isArmed = pair.ArmedAt > LogIndex.None && pair.ArmedAt == seen.State.VotersAt;
        return new PairLine(
            pair.Generation.Number,
            pair.Generation.IsFirst ? null : pair.Generation.Owner.Value,
            pair.IsSolo,
            isArmed
                && (daemon.Definition.GoesAlone || daemon.DoAgentsEndHosts)
                && seen.State.Voters.All(voter => Pairs.CanProveLoss(seen.State, voter)),
            daemon.Definition.ArbitratorWords,
            pair.Lost.IsFirst ? null : pair.Lost.Owner.Value
        )
        {
            WhyNotAlone = seen.WhyNotAlone,
            LacksRouter = daemon.LacksRouter,
            HasTwoGateways = Pairs.HasTwoGateways(seen.State),
            IgnoresGateways = Pairs.IgnoresGateways(seen.State),
        };
    }

    private static Survival SurvivalOf(DaemonFacts daemon)
    {
        var summary = ConfigSummary.Of(daemon.Definition, daemon.DoAgentsEndHosts);
        return Survival.Of(daemon.LacksRouter ? summary with { Arbitrator = "" } : summary);
    }
}
