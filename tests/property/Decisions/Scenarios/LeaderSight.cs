using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Spool.Identity;
using Drcm.Property.Tests.Views.Alerts;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Decisions.Postgres;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary>What people see of a story: the status and the incidents of its leader.</summary>
internal static class LeaderSight
{
    /// <summary>What the leader's daemon knows.</summary>
    public static NodeSnapshot Of(StoryRun run)
    {
        var (state, view) = (run.Cluster.State, run.Cluster.View());
        var file = ConfigDigest.OfText(state.DefinitionText);
        var heard = view.Reports.ToImmutableSortedDictionary(r => r.Key, r => new HeardNode(
            r.Value.Report with { ConfigDigest = file }, r.Value.IsFresh ? TimeSpan.Zero : TimeSpan.FromHours(1)));
        return new NodeSnapshot(state, TimeSpan.FromSeconds(1), heard, new LeaseCounters(), file, "", "")
        {
            Reported = CurrentReports.OfSlots(state, view.Reports),
            Outsiders = new Outsiders(state, view),
            Databases = ReplicatedDatabases.Look(state, view),
            Disks = ReplicatedDisks.Look(state, view),
        };
    }

    public static ImmutableArray<Incident> IncidentsOf(NodeSnapshot seen) => Incidents.Of(
        seen.State, AlertWorld.NoFacts with { Outsiders = seen.Outsiders, Reported = seen.Reported, Databases = seen.Databases, Disks = seen.Disks });

    public static ClusterStatus Status(StoryRun run, NodeSnapshot seen)
    {
        var definition = seen.State.Definition!;
        var identity = new NodeIdentity
        {
            ConfigFile = "", ConfigText = "", KeyedBy = "", Config = CmConfigReader.Read(""), Definition = definition,
            Local = new(), BootId = "", AnnouncedBootId = "", AuthKey = [],
            Self = definition.Nodes.FirstOrDefault(n => n.Id == run.Cluster.Leader) ?? definition.Nodes[0],
        };
        return StatusReport.Of(identity, seen, new Leadership(1, run.Cluster.Leader.Value, true), 0, []);
    }
}
