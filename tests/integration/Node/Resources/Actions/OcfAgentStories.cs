using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>Agents of the package resource-agents, unchanged, under a real daemon on a host of its own.</summary>
[Calm]
public sealed class OcfAgentStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ThirteenAgents_StartedMonitoredAndStopped_NothingIsLeft()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(AgentSite.WhyUnavailable.Length == 0, AgentSite.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            AgentSite.Configuration,
            _ => { },
            Test,
            hosts: 1,
            site: AgentSite.Prepare
        );
        var (daemon, host) = (cluster.Daemons[0], cluster.Network.Hosts[0]);

        await cluster.UntilAllAsync(
            "every agent has started",
            s => s.Slots.Length == 13 && s.Slots.All(slot => slot.Phase == SlotPhase.Started),
            Test
        );
        await RunAsync(host, "touch /var/ocf/disk/here");
        Assert.Equal(AgentSite.Everything, await RunAsync(host, AgentSite.Look));

        await RunAsync(host, "kill $(cat /run/ocf-nginx.pid)");
        await cluster.UntilAllAsync(
            "nginx was missed, and runs again",
            s =>
                s.Slots.Single(slot => slot.Nickname == "nginx")
                    is { Phase: SlotPhase.Started, LastFailure.Length: > 0 },
            Test
        );
        await cluster.UntilAsync(daemon, "it listens again", _ => true, Test);
        var failed = Assert.Single(await ClusterOfHosts.EventsAsync(daemon, Test), e => e.Event == "resource.failed");
        Assert.Contains("not running (exit 7", failed.Detail, StringComparison.Ordinal);

        Assert.Equal(0, await daemon.TerminateAsync(Test));
        Assert.Equal("", await RunAsync(host, AgentSite.Look));
    }

    private static async Task<string> RunAsync(TestHost host, string text)
    {
        var result = await host.RunAsync(["bash", "-c", text], Test);
        return result.Output.TrimEnd();
    }
}
