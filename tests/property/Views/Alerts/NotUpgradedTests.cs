using Drcm.Property.Tests.Decisions;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Alerts;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>A host that still runs the DataReel Cluster Manager is one incident. The resources that wait for this host
/// are no incidents of their own.</summary>
public sealed class NotUpgradedTests
{
    private static readonly NodeId N3 = new("n3");

    [Fact]
    public void Of_HostWithTheOriginal_NamesWhatWaitsAndTheCommandThatEndsIt()
    {
        var cluster = new ModelCluster();
        foreach (var name in new[] { "n1", "n2" })
        {
            cluster.Host(new NodeId(name)).Install(FeatureLevel.Newest);
            cluster.Host(new NodeId(name)).Originals.Add(N3);
        }
        cluster.Ask(new Configure(StoryRun.Definition("three")) { Reports = cluster.View().Reports });
        cluster.Settle();

        var incidents = LeaderSight.IncidentsOf(cluster.State);

        var told = Assert.Single(incidents, i => i.Kind == IncidentKind.NotUpgraded);
        Assert.Equal("n3 still runs the DataReel Cluster Manager", told.What);
        Assert.Equal(
            "It may run ip:web1, service:web, cron:jobs, application:db: no other node starts them, "
                + "even if n3 is silent.",
            told.Why
        );
        Assert.Contains("drcm node confirm-down n3", AlertHelp.Of(told.Kind, told.Subject, cluster.State).Type);
        Assert.DoesNotContain(incidents, i => i.Kind is IncidentKind.NotRunning or IncidentKind.NodeDown);
    }
}
