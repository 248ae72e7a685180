using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>What a leader would know beyond the log if every node that is up did what the log says. For forecasts
/// without a running cluster.</summary>
public static class PredictedView
{
    /// <param name="at">Wall clock of the nodes.</param>
    public static LeaderView Of(ClusterState state, DateTimeOffset at)
    {
        var owned = state.Slots.Values.Where(s => s.Owner is not null).ToLookup(s => s.Owner!.Value);
        var foreign = state
            .Slots.Values.SelectMany(s => s.Foreign.Keys, (s, node) => (node, s.Id.Resource))
            .ToLookup(f => f.node, f => f.Resource);
        return Of(state, state.Nodes.Values.Select(n => ReportOf(state, n, owned[n.Id], foreign[n.Id], at)));
    }

    /// <summary>A cluster at rest that has just been set up by a configuration, with all nodes up. The hosts are set up
    /// as the docs say.</summary>
    public static ClusterState AfterStart(ClusterDefinition definition)
    {
        var first = Replication.Predictions.Aggregate(ClusterState.Empty, (state, k) => k.SetUp(state, definition));
        // The definition as the leader will store it. A large one is then read and related only once.
        var text = StoredRanking.With(CanonicalText.Under(UseRule.Second, CanonicalText.Render(definition)));
        definition = DefinitionText.Read(text, out _) ?? definition;
        var reports = definition
            .Nodes.Where(n => n.IsActive)
            .Select(n => new HeardReport(
                WithRolesAtHome(WithFirstCopies(FirstReport(n.Id), definition), definition),
                IsFresh: true
            ))
            .ToArray();
        var view = Of(first, reports);
        var leader = new ForecastLeader(first, view);
        leader.Ask(TimeSpan.Zero, new Configure(text) { Reports = view.Reports });
        if (leader.State.Definition is null)
            return leader.State;
        // To follow the steps of each node would take as long as the forecast that begins with this state.
        do view = Of(first, reports.Select(r => WithAllStarted(r, leader.State)));
        while (!leader.Observe(TimeSpan.Zero, view.Reports).Events.IsEmpty);
        var cluster = new Forecast(leader.State, view, RunTimes.None);
        cluster.Settle();
        foreach (var command in Replication.Predictions.SelectMany(kind => kind.FirstCommands(definition)))
            cluster.After(new WhatIf.Commanded(command));
        return cluster.State;
    }

    private static LeaderView Of(ClusterState state, IEnumerable<HeardReport> reports) =>
        new()
        {
            Reports = reports.ToImmutableSortedDictionary(r => r.Report.Node, r => r),
            LeadingFor = LeaderView.Long,
            UpFor = state.Nodes.Keys.ToImmutableSortedDictionary(n => n, n => UpFor(state.Nodes[n])),
            KnowsSolo = true,
            HasWatched = true,
        };

    /// <summary>The node has started what it was given, apart from what has to wait for an operator.</summary>
    private static HeardReport WithAllStarted(HeardReport first, ClusterState state)
    {
        var (node, topology) = (first.Report.Node, Topology.Of(state.Definition!));
        var started = state.Slots.Values.Where(s =>
            s.Owner == node && !AwaitsFirstCommand(topology.SlotOf(s.Id)!.Unit)
        );
        var report = first.Report with
        {
            Applied = state.Version,
            Epoch = state.Nodes.GetValueOrDefault(node)?.Epoch ?? default,
            MountsSeenFor = state.ConfiguredAt,
            Slots = [.. started.Select(s => ReportOf(s) with { Phase = RunPhase.Started })],
        };
        return first with { Report = report };
    }

    /// <summary>If failback waits for a node, the time stamp in the log says for how long.</summary>
    private static TimeSpan UpFor(NodeState node) => node.DelaysFailback ? TimeSpan.Zero : LeaderView.Long;

    private static HeardReport ReportOf(
        ClusterState state,
        NodeState node,
        IEnumerable<SlotState> owned,
        IEnumerable<ResourceId> foreign,
        DateTimeOffset at
    ) =>
        new(
            WithKnownCopies(FirstReport(node.Id), state) with
            {
                Clock = at,
                Incarnation = node.Incarnation,
                BootId = node.BootId,
                Identity = node.Identity,
                Trouble = node.Standby == StandbyKind.Trouble ? node.Reason : "",
                Applied = state.Version,
                Epoch = node.Epoch,
                MountsSeenFor = state.ConfiguredAt,
                Slots = [.. owned.Select(ReportOf)],
                Foreign = [.. foreign.Distinct()],
                Unfit = [.. node.Unfit.Select(u => new UnfitReport(u.Key, u.Value.Why))],
                Links = [.. node.LostLinks.Select(l => new LinkReport(l.Key, l.Value.Fault))],
            },
            IsFresh: node.Status == NodeStatus.Up
        );

    private static NodeReport WithFirstCopies(NodeReport report, ClusterDefinition definition) =>
        Replication.Predictions.Aggregate(report, (before, kind) => kind.WithFirstCopies(before, definition));

    /// <summary>Each role is on the home node of the first slot that follows it.</summary>
    private static NodeReport WithRolesAtHome(NodeReport report, ClusterDefinition definition)
    {
        var topology = Topology.Of(definition);
        var elsewhere =
            from slot in topology.InOrder
            from role in topology.RolesOf(slot.Unit)
            group slot.Id.Home by role into homes
            where homes.First() != report.Node
            select new UnfitReport(CheckDefinition.NameOf(homes.Key), $"{homes.First()} is assumed to have the role");
        return report with { Unfit = [.. report.Unfit, .. elsewhere] };
    }

    private static NodeReport WithKnownCopies(NodeReport report, ClusterState state) =>
        Replication.Predictions.Aggregate(report, (before, kind) => kind.WithKnownCopies(before, state));

    private static bool AwaitsFirstCommand(Unit unit) => Replication.Predictions.Any(k => k.AwaitsFirstCommand(unit));

    private static SlotReport ReportOf(SlotState slot) =>
        new(
            slot.Id,
            slot.Token,
            slot.Phase switch
            {
                SlotPhase.Started => RunPhase.Started,
                SlotPhase.Unknown => RunPhase.Unknown,
                SlotPhase.Revoked or SlotPhase.Releasing => RunPhase.Stopping,
                SlotPhase.Free or SlotPhase.Assigned => RunPhase.Starting,
            },
            slot.FailuresCounted,
            slot.LastFailure
        );

    private static NodeReport FirstReport(NodeId node) =>
        new()
        {
            Node = node,
            Incarnation = new Incarnation(1),
            BootId = "1",
            Identity = $"{node}",
            Applied = LogIndex.None,
            Epoch = LogIndex.None,
            ConfigDigest = "",
            Level = FeatureLevel.Newest,
            Release = "this one",
        };
}
