using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>What a leader would know beyond the log if every node that is up did what the log says. For forecasts
/// without a running cluster.</summary>
public static class PredictedView
{
    /// <summary>Long enough for every delayed failback and first start.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromDays(1);

    /// <param name="at">Wall clock of the nodes.</param>
    public static LeaderView Of(ClusterState state, DateTimeOffset at)
    {
        var owned = state.Slots.Values.Where(s => s.Owner is not null).ToLookup(s => s.Owner!.Value);
        var foreign = state.Slots.Values.SelectMany(s => s.Foreign.Keys, (s, node) => (node, s.Id.Resource))
            .ToLookup(f => f.node, f => f.Resource);
        return Of(state, state.Nodes.Values.Select(n => ReportOf(state, n, owned[n.Id], foreign[n.Id], at)));
    }

    /// <summary>A cluster at rest that has just been set up by a configuration, with all nodes up. The hosts are set up as
    /// the docs say, so DRBD asks the log before it writes alone.</summary>
    public static ClusterState AfterStart(ClusterDefinition definition)
    {
        var first = ClusterState.Empty with
        {
            Disks = definition.Resources.OfType<FilesystemDefinition>().Select(f => f.ReplicatedDisk)
                .OfType<string>().Distinct()
                .ToImmutableSortedDictionary(d => d, d => new DiskState(d) { GuardedFor = new LogIndex(1) }, StringComparer.Ordinal),
        };
        // The definition as the leader will store it. A large one is then read and related only once.
        var text = CanonicalText.Under(UseRule.Second, CanonicalText.Render(definition));
        definition = DefinitionText.Read(text, out _) ?? definition;
        var reports = definition.Nodes.Where(n => n.IsActive)
            .Select(n => new HeardReport(FirstReport(n.Id) with { Databases = FirstCopies(definition, n.Id) }, IsFresh: true)).ToArray();
        var view = Of(first, reports);
        var leader = new ForecastLeader(first, view);
        leader.Ask(TimeSpan.Zero, new Configure(text) { Reports = view.Reports });
        if (leader.State.Definition is null) return leader.State;
        // To follow the steps of each node would take as long as the forecast that begins with this state.
        do view = Of(first, reports.Select(r => WithAllStarted(r, leader.State)));
        while (!leader.Observe(TimeSpan.Zero, view.Reports).Events.IsEmpty);
        var cluster = new Forecast(leader.State, view, RunTimes.None);
        cluster.Settle();
        foreach (var slot in Topology.Of(definition).Databases)
            cluster.After(new WhatIf.Commanded(new BeginDatabase(slot.Id.Resource.Nickname, slot.Id.Home, FirstCopyOn(slot.Id.Home), 1)));
        return cluster.State;
    }

    private static LeaderView Of(ClusterState state, IEnumerable<HeardReport> reports) => new()
    {
        Reports = reports.ToImmutableSortedDictionary(r => r.Report.Node, r => r),
        LeadingFor = Long,
        UpFor = state.Nodes.Keys.ToImmutableSortedDictionary(n => n, n => UpFor(state.Nodes[n])),
        KnowsSolo = true,
        HasWatched = true,
    };

    /// <summary>The node has started what it was given, apart from what has to wait for a database.</summary>
    private static HeardReport WithAllStarted(HeardReport first, ClusterState state)
    {
        var (node, topology) = (first.Report.Node, Topology.Of(state.Definition!));
        var started = state.Slots.Values.Where(s => s.Owner == node && topology.SlotOf(s.Id)!.Unit.Databases.IsEmpty);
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
    private static TimeSpan UpFor(NodeState node) => node.DelaysFailback ? TimeSpan.Zero : Long;

    private static HeardReport ReportOf(
        ClusterState state, NodeState node, IEnumerable<SlotState> owned, IEnumerable<ResourceId> foreign, DateTimeOffset at) => new(
        FirstReport(node.Id) with
        {
            Clock = at,
            Incarnation = node.Incarnation,
            BootId = node.BootId,
            Identity = node.Identity,
            Applied = state.Version,
            Epoch = node.Epoch,
            MountsSeenFor = state.ConfiguredAt,
            Slots = [.. owned.Select(ReportOf)],
            Foreign = [.. foreign.Distinct()],
            Unfit = [.. node.Unfit.Select(u => new UnfitReport(u.Key, u.Value.Why))],
            Links = [.. node.LostLinks.Select(l => new LinkReport(l.Key, l.Value.Fault))],
            Databases = CopiesOn(state, node.Id),
        },
        IsFresh: node.Status == NodeStatus.Up);

    /// <summary>The home node of each replicated database has the data.</summary>
    private static ImmutableArray<CopyReport> FirstCopies(ClusterDefinition definition, NodeId node) =>
        [.. DatabasesOn(definition, node).Select(s => new CopyReport(s.Id.Resource.Nickname, FirstCopyOn(node), CopyRole.Standby, s.Id.Home == node ? new WalEnd(1, 1) : default))];

    /// <summary>The copies of databases that have begun.</summary>
    private static ImmutableArray<CopyReport> CopiesOn(ClusterState state, NodeId node) => state.Databases.IsEmpty ? [] :
    [
        .. from slot in DatabasesOn(state.Definition!, node)
           where state.Databases.ContainsKey(slot.Id.Resource.Nickname)
           let database = state.Databases[slot.Id.Resource.Nickname]
           let isPrimary = database.Last.Node == node
           select new CopyReport(database.Name, NameIn(database, node), isPrimary ? CopyRole.Primary : CopyRole.Standby, default)
           {
               Used = isPrimary ? database.Last.At : LogIndex.None,
           },
    ];

    private static IEnumerable<SlotTopology> DatabasesOn(ClusterDefinition definition, NodeId node) =>
        Topology.Of(definition).Databases.Where(s => s.Lists(definition, node));

    /// <summary>The log names the copies that may take over. Each node has one copy.</summary>
    private static string NameIn(DatabaseState database, NodeId node) =>
        database.Last.Node == node ? database.Last.Copy : database.Successors.Copies.FirstOrDefault(c => CopyName.IsOn(node, c)) ?? FirstCopyOn(node);

    private static string FirstCopyOn(NodeId node) => $"{CopyName.BeginOn(node)}1{CopyName.WithSlot}";

    private static SlotReport ReportOf(SlotState slot) => new(slot.Id, slot.Token, slot.Phase switch
    {
        SlotPhase.Started => RunPhase.Started,
        SlotPhase.Unknown => RunPhase.Unknown,
        SlotPhase.Revoked or SlotPhase.Releasing => RunPhase.Stopping,
        SlotPhase.Free or SlotPhase.Assigned => RunPhase.Starting,
    }, slot.FailuresCounted, slot.LastFailure);

    private static NodeReport FirstReport(NodeId node) => new()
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
