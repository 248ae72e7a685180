using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary>What people see of a story: the status and the incidents of its leader.</summary>
internal static class LeaderSight
{
    private static readonly CmConfigFile NoFile = CmConfigReader.Read("");

    /// <summary>What the leader's daemon knows.</summary>
    public static NodeSnapshot Of(StoryRun run)
    {
        var (state, view) = (run.Cluster.State, run.Cluster.View());
        var file = ConfigDigest.OfText(state.DefinitionText);
        var heard = view.Reports.ToImmutableSortedDictionary(
            r => r.Key,
            r => new HeardNode(
                r.Value.Report with
                {
                    ConfigDigest = file,
                },
                r.Value.IsFresh ? TimeSpan.Zero : TimeSpan.FromHours(1)
            )
        );
        return new NodeSnapshot(state, TimeSpan.FromSeconds(1), heard, new LeaseCounters(), file, null, null)
        {
            Reported = CurrentReports.OfSlots(state, view.Reports),
            Outsiders = new Outsiders(state, view),
            View = view,
        };
    }

    public static ImmutableArray<Incident> IncidentsOf(NodeSnapshot seen) => Health.Of(Status(seen, null)).Incidents;

    public static ImmutableArray<Incident> IncidentsOf(ClusterState state) => IncidentsOf(Of(state));

    /// <summary>A leader that has no reports.</summary>
    public static NodeSnapshot Of(ClusterState state) =>
        new(
            state,
            TimeSpan.FromSeconds(1),
            ImmutableSortedDictionary<NodeId, HeardNode>.Empty,
            new LeaseCounters(),
            ConfigDigest.OfText(state.DefinitionText),
            null,
            null
        );

    public static ClusterStatus Status(StoryRun run, NodeSnapshot seen) => Status(seen, run.Cluster.Leader);

    public static ClusterStatus Status(NodeSnapshot seen, NodeId? leader)
    {
        var definition = seen.State.Definition!;
        var identity = new NodeIdentity
        {
            ConfigFile = "",
            ConfigText = "",
            KeyedBy = "",
            Config = NoFile,
            Definition = definition,
            Local = new(),
            BootId = "",
            AnnouncedBootId = "",
            AuthKey = [],
            Self = definition.Nodes.FirstOrDefault(n => n.Id == leader) ?? definition.Nodes[0],
        };
        return StatusReport.Of(identity, seen, new Leadership(1, (leader ?? identity.Id).Value, true), 0, []);
    }
}
