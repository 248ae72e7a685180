using System.Text.Json;
using Drcm.Consensus;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.History.Observation;

/// <summary>A node's view of the cluster as the control protocol shows it.</summary>
internal static class StatusReport
{
    /// <param name="doAgentsEndHosts">False: the fence agent of the other node is known to be missing, or to leave its host running.</param>
    public static ClusterStatus Of(
        NodeIdentity identity, NodeSnapshot seen, Leadership leadership, long leaderChanges, ImmutableArray<CounterLine> counters, bool doAgentsEndHosts = true)
    {
        var definition = seen.State.Definition ?? identity.Definition;
        var deadAfter = definition.Timing.DeadAfter;
        var outsiders = seen.Outsiders;
        var now = TimeProvider.System.GetUtcNow();
        var digest = seen.State.Definition is null ? null : ConfigDigest.OfText(seen.State.DefinitionText);
        var backups = definition.Nodes.SelectMany(n => n.Backups.Distinct(), (n, slot) => (slot, n.Id)).ToLookup(b => b.slot, b => b.Id.Value);
        var status = new ClusterStatus(
            now,
            new ClusterLine(
                identity.Id.Value,
                ProductVersion.Text,
                HasQuorum(identity, seen, definition, leadership),
                leadership.Leader,
                leadership.Term,
                leaderChanges,
                seen.State.Version.Value,
                StateDigest.Of(seen.State),
                Matches(digest, seen.OwnConfigDigest),
                seen.State.InMaintenance,
                Math.Round(seen.LeaseRemaining.TotalMilliseconds, 1),
                deadAfter.TotalMilliseconds)
            {
                FeatureLevel = seen.State.Level,
                Pair = definition.IsPair ? Pair(seen, definition, doAgentsEndHosts) : null,
            },
            [.. definition.Nodes.Select(n => Node(identity, seen, n, digest))],
            [.. seen.State.Slots.Values.Select(s => Reported(seen, s, Slot(definition, s, backups[s.Id]) with
            {
                LeftTo = outsiders.LeftTo(s)?.Node.Value,
                ApartFrom = Apart.AtHome(seen.State, s),
                AvoidedPrimary = UnfitNode.PrimaryAvoidedBy(seen.State, s.Id.Resource)?.Value,
                StoppedWith = Stops.By(seen.State, s.Id)?.Id.ToString(),
                Lacks = s.Phase == SlotPhase.Free ? Lacked(seen, definition, s.Id.Resource) : null,
                MaintainedWith = Maintenance.PartOf(seen.State, s.Id),
            }))],
            counters)
        {
            Mounts = [.. outsiders.Mounts.Select(m => new MountLine(
                m.Node.Value, new ResourceId(ResourceKind.Filesystem, m.Mount.Filesystem).ToString(), m.Mount.Point))],
            Foreign = [.. seen.State.Slots.Values.SelectMany(s => outsiders.Services(s).Select(o => new ForeignLine(o.Node.Value, s.Id.ToString(), Secrets.Shown(o.Remedy))))],
            Disturbances = [.. seen.State.Slots.Values.SelectMany(s => s.Disturbances.Select(d => new DisturbanceLine(d.Key.Value, s.Id.ToString(), d.Value.Trouble, d.Value.Detail, d.Value.Since)))],
            Links = [.. LinkTrouble.Of(seen.State).Select(t => new LinkLine(t.Node.Value, t.Link, t.What, t.Remedy, t.Lost.Since, [.. t.Served.Select(s => s.ToString())]))],
            Unfit = [.. UnfitNode.Of(seen.State).Select(u => Unfit(definition, u))],
            LastHomes = LastHomeLine.Of(seen.State),
            Alerts = AlertsStatus.Of(seen.State, now),
            Violation = seen.Violation,
            Wishes = WishLine.Of(seen.State, now),
            UpgradeWaitsFor = [.. seen.Behind.Select(b => new BehindLine(b.Node.Value, b.Release))],
            Recovery = Recovery(identity, seen),
            Survival = SurvivalOf(definition, doAgentsEndHosts),
        };
        return ReplicaStatus.All.Aggregate(status, (before, kind) => kind.WithLines(before, seen.State, seen.View));
    }

    /// <summary>Adds what the owner reports. In the log, a slot stays started while its owner stops it and starts it again.</summary>
    private static SlotLine Reported(NodeSnapshot seen, SlotState slot, SlotLine line) => seen.Reported.GetValueOrDefault(slot.Id) switch
    {
        null => line,
        { Phase: RunPhase.Started } running => line with { Degraded = running.Degraded, Halted = running.Halt },
        { IsFailing: true } failing => line with { IsFailing = true, WhyFailing = Secrets.Shown(failing.Detail) },
        var waiting => line with { Phase = SlotPhase.Assigned, WaitsFor = waiting.WaitsFor?.ToString(), Halted = waiting.Halt },
    };

    private static UnfitLine Unfit(ClusterDefinition definition, UnfitNode unfit) => new(
        unfit.Node.Value, unfit.What, Secrets.Shown(unfit.Known.Why), unfit.Known.Since,
        [.. unfit.Served.Select(slot => slot.ToString())])
    {
        Database = UnfitNode.DatabaseOf(definition, unfit.What)?.ToString(),
        IsLocal = unfit.IsLocal(definition),
    };

    private static string? Lacked(NodeSnapshot seen, ClusterDefinition definition, ResourceId resource)
    {
        var topology = Topology.Of(definition);
        return topology.Needs.GetValueOrDefault(resource, []).Concat(topology.After.GetValueOrDefault(resource, []))
            .Where(first => !topology.SlotsOf(first).Any(Runs)).Select(first => first.ToString()).FirstOrDefault();

        bool Runs(SlotId slot) => seen.State.Slots.GetValueOrDefault(slot)?.Phase == SlotPhase.Started
            && seen.Reported.GetValueOrDefault(slot) is not { IsFailing: true };
    }

    private static RecoveryLine? Recovery(NodeIdentity identity, NodeSnapshot seen)
    {
        var known = seen.State.Recovery;
        if (known is null && seen.DiscardedIn.IsFirst) return null;
        var generation = known?.Generation ?? seen.DiscardedIn;
        return new RecoveryLine(
            generation.Number, generation.Owner.Value, known?.At, known?.By ?? "", !seen.DiscardedIn.IsFirst,
            [.. RecoveryState.StillLost(seen.State).Select(n => new MissingNode(n.Value, seen.RefusedForGood.TryGetValue(n, out var ago) ? Math.Round(ago.TotalMilliseconds, 1) : null))],
            identity.Local.SpoolDir);
    }

    public static RefusedLine Refused(NodeIdentity identity, IPAddress address, string reason, TimeSpan ago)
    {
        var plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        var node = identity.Definition.Nodes.FirstOrDefault(n => n.KeepAliveAddresses.Any(a => IPAddress.Parse(a).Equals(plain)));
        return new RefusedLine(plain.ToString(), node?.Id.Value, reason, Math.Round(ago.TotalMilliseconds, 1));
    }

    /// <summary>The value of an enum as the control protocol, HTTP and metrics write it: <c>in_force</c>.</summary>
    public static string Word<T>(T value) where T : struct, Enum => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    public static ImmutableSortedSet<NodeId> VotersOf(NodeSnapshot seen, ClusterDefinition definition) =>
        seen.State.Voters.IsEmpty ? Topology.Of(definition).WantedVoters : seen.State.Voters;

    /// <summary>How many voters are reachable, including this node.</summary>
    public static int ConnectedOf(NodeIdentity identity, NodeSnapshot seen, ClusterDefinition definition, ImmutableSortedSet<NodeId> voters) =>
        voters.Count(v => v == identity.Id || (seen.Heard.TryGetValue(v, out var heard) && heard.Ago < definition.Timing.DeadAfter));

    public static bool HasQuorum(NodeIdentity identity, NodeSnapshot seen, ClusterDefinition definition, Leadership leadership)
    {
        var voters = VotersOf(seen, definition);
        var connected = ConnectedOf(identity, seen, definition, voters);
        // In a large cluster, learners receive no keep-alives from voters, only their answers. A lease needs answers from a majority.
        return leadership.Leader is not null && (connected * 2 > voters.Count || seen.LeaseRemaining > TimeSpan.Zero);
    }

    /// <summary>A single path is left out, because the line of the node shows the same.</summary>
    public static ImmutableArray<PathLine> Paths(UdpLink udp, NodeId node, double deadAfterMs) => udp.EndPointsOf(node).Count < 2
        ? []
        : [.. udp.PathsTo(node).Select(p => new PathLine(
            p.Path.Own.ToString(), p.Path.Other.ToString(), p.HeardAgo is { } ago ? Math.Round(ago.TotalMilliseconds, 1) : null, p.HeardAgo?.TotalMilliseconds <= deadAfterMs))];

    private static NodeLine Node(NodeIdentity identity, NodeSnapshot seen, NodeDefinition node, string? digest)
    {
        var state = seen.State.Nodes.GetValueOrDefault(node.Id);
        var isSelf = node.Id == identity.Id;
        var heard = isSelf ? null : seen.Heard.GetValueOrDefault(node.Id);
        return new NodeLine(
            node.Id.Value,
            node.Hostname,
            node.KeepAliveAddresses[0],
            state?.Status ?? NodeStatus.Pending,
            state?.Standby ?? StandbyKind.None,
            node.IsActive,
            node.IsWitness,
            seen.State.Voters.IsEmpty ? node.IsVoter : seen.State.Voters.Contains(node.Id),
            state is null || state.Since == default ? null : state.Since,
            state?.Reason ?? "",
            state?.Incarnation.Value ?? 0,
            state?.Epoch.Value ?? 0,
            heard is null ? null : Math.Round(heard.Ago.TotalMilliseconds, 1),
            isSelf ? seen.State.Version.Value : heard?.Report.Applied.Value,
            Matches(digest, isSelf ? seen.OwnConfigDigest : heard?.Report.ConfigDigest))
        {
            Version = isSelf ? ProductVersion.Short : heard?.Report.Release,
            RunsOriginal = state?.OriginalSince is not null || (state?.Status != NodeStatus.Up && seen.Originals.Contains(node.Id)),
            IsTooOld = heard?.Report.Level < seen.State.Level,
            ShallVote = node.IsVoter,
            IsStranded = state?.IsStranded == true,
            DelaysFailback = state?.DelaysFailback == true,
            FailbackWaitsUntil = state?.FailbackWaitsUntil,
        };
    }

    private static PairLine Pair(NodeSnapshot seen, ClusterDefinition definition, bool doAgentsEndHosts)
    {
        var state = seen.State;
        var pair = state.Pair ?? PairState.None;
        return new PairLine(
            pair.Generation.Number, pair.Generation.IsFirst ? null : pair.Generation.Owner.Value, pair.IsSolo, pair.ArmedAt > LogIndex.None && pair.ArmedAt == state.VotersAt && (definition.GoesAlone || doAgentsEndHosts),
            definition.ArbitratorWords, pair.Lost.IsFirst ? null : pair.Lost.Owner.Value)
        {
            WhyNotAlone = seen.WhyNotAlone,
            LacksRouter = LacksRouter(definition),
        };
    }

    private static bool LacksRouter(ClusterDefinition definition) =>
        Arbitrators.AreAsked(definition) && definition.ArbitrationAddresses.IsEmpty && DefaultGateways.Read().IsEmpty;

    private static Survival SurvivalOf(ClusterDefinition definition, bool doAgentsEndHosts)
    {
        var summary = ConfigSummary.Of(definition, doAgentsEndHosts);
        return Survival.Of(LacksRouter(definition) ? summary with { Arbitrator = "" } : summary);
    }

    /// <summary>Whether a node's own file equals the configuration in force; null: unknown.</summary>
    private static bool? Matches(string? inForce, string? own) => inForce is null || own is null ? null : own == inForce;

    private static SlotLine Slot(ClusterDefinition definition, SlotState slot, IEnumerable<string> backups)
    {
        var resource = Topology.Of(definition).Resources.GetValueOrDefault(slot.Id.Resource);
        var group = Topology.Of(definition).Groups.GetValueOrDefault(slot.Id.Resource);
        return new SlotLine(
            slot.Id.ToString(),
            slot.Id.Resource.Kind.Word(),
            slot.Id.Resource.Nickname,
            slot.Id.Home.Value,
            slot.Owner?.Value,
            slot.Phase,
            slot.Token.Value,
            slot.Since == default ? null : slot.Since,
            Secrets.Shown(slot.Reason),
            [.. slot.Failures.Select(f => new FailureLine(f.Key.Value, f.Value) { IsBarred = f.Value >= Math.Max(1, resource?.MigrationThreshold ?? 1) })],
            Secrets.Shown(slot.OpenFailure),
            resource?.IsExclusive ?? true,
            slot.IsRetired,
            slot.MoveTarget?.Value,
            [.. backups],
            resource?.Summary ?? "")
        {
            Group = group?.Name,
            GroupPlace = group is null ? 0 : group.Members.IndexOf(slot.Id.Resource) + 1,
            StaysAway = Topology.Of(definition).Slots.GetValueOrDefault(slot.Id)?.Unit.StaysAway == true,
        };
    }
}
