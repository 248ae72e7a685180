using Drcm.Integration.Tests.Cli.Cases;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The case <c>resources/slow-stop.cfg</c>: systemd needs long to stop one of the services.</summary>
[Calm]
public sealed class SlowStopStories
{
    /// <summary>The stop of <c>slow</c> lasts until a test writes to this pipe. Meanwhile the unit is deactivating, as
    /// in systemd.</summary>
    private const string End = "/run/slow.end";

    private const string Site = $"""
        mkdir -p /run/systemd/system
        mkfifo {End}
        mount -t tmpfs none /usr/local/bin
        mv /etc/drcm/resources/systemctl /usr/local/bin
        """;

    private static readonly string[] Others = ["service:web@node1", "application:job@node1"];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Standby_OneServiceStopsSlowly_TheOthersDoNotWaitForIt()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            Configuration(Unrelated),
            host => HostFiles.WriteScript(host, "systemctl", Systemctl),
            Test,
            site: Site
        );
        await cluster.UntilAllAsync("all run at home", ClusterOfHosts.IsAtHome, Test);

        await CommandAsync(cluster, new NodeStandbyRequest("node1"));
        await OthersMoveFirstAsync(cluster, "node1", "node2");

        await CommandAsync(cluster, new NodeActivateRequest("node1"));
        await OthersMoveFirstAsync(cluster, "node2", "node1");
    }

    /// <summary>The case as written: drcm assumes that all of them use the disk. It cannot move before the slow service
    /// has stopped, and until then the others run on.</summary>
    [Fact]
    public async Task Standby_AllUseOneDisk_TheOthersRunUntilTheSlowServiceHasStopped()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            Configuration(),
            host => HostFiles.WriteScript(host, "systemctl", Systemctl),
            Test,
            site: Site
        );
        await cluster.UntilAllAsync("all run at home", ClusterOfHosts.IsAtHome, Test);

        await CommandAsync(cluster, new NodeStandbyRequest("node1"));
        await EndSlowStopAsync(cluster, "node1");
        await cluster.UntilAllAsync(
            "all run on node2",
            s => s.Slots.All(o => o.Phase == SlotPhase.Started && o.Owner == "node2"),
            Test
        );

        var stops = await cluster.DaemonOf("node1").Host.RunAsync(["cat", "/run/stops"], Test);
        Assert.Equal("slow\nnginx\n", stops.Output);
    }

    private static async Task EndSlowStopAsync(ClusterOfHosts cluster, string node)
    {
        var ended = await cluster.DaemonOf(node).Host.RunAsync(["bash", "-c", $"echo >{End}"], Test);
        Assert.Equal(0, ended.ExitCode);
    }

    private static async Task OthersMoveFirstAsync(ClusterOfHosts cluster, string from, string to)
    {
        var status = await cluster.UntilAllAsync($"the others run on {to}", s => Others.All(o => IsOn(s, o, to)), Test);
        Assert.Equal(SlotPhase.Revoked, status.Slots.Single(s => s.Slot == "service:slow@node1").Phase);

        await EndSlowStopAsync(cluster, from);

        await cluster.UntilAllAsync($"the slow service runs on {to}", s => IsOn(s, "service:slow@node1", to), Test);
    }

    private static async Task CommandAsync(ClusterOfHosts cluster, ControlRequest request)
    {
        var result = await cluster.Daemons[0].Control.CommandAsync(request, Test);
        Assert.Equal(CommandOutcome.Committed, result.Outcome);
    }

    private static bool IsOn(ClusterStatus status, string slot, string node) =>
        status.Slots.Any(s => s.Slot == slot && s.Phase == SlotPhase.Started && s.Owner == node);

    /// <summary>Rows that say that the web server and the application do not use the disk. Without them, they move with
    /// it.</summary>
    private const string Unrelated = "service:web, with=none\napplication:job, with=none\n";

    /// <summary>The case with the names of these hosts.</summary>
    private static string Configuration(string options = "")
    {
        var text = File.ReadAllText(Path.Combine(Transcript.Folder, "resources", "slow-stop.cfg"));
        string[] names = ["alpha", "beta", "gamma"];
        for (var i = 0; i < names.Length; i++)
        {
            text = text.Replace($"{names[i]}.example.com", $"node{i + 1}", StringComparison.Ordinal)
                .Replace(names[i], $"node{i + 1}", StringComparison.Ordinal)
                .Replace($"192.0.2.{11 + i}", $"10.88.0.{11 + i}", StringComparison.Ordinal);
        }
        return text.Replace("[CM_SERVER]\n", $"[CM_SERVER]\n{ClusterTiming.Calm.Lines}\n", StringComparison.Ordinal)
            .Replace("[CM_OPTIONS]\n", $"[CM_OPTIONS]\n{options}", StringComparison.Ordinal);
    }

    private const string Systemctl = $"""
        #!/bin/bash
        if [ "$1 $3" = "stop slow" ] && [ -e /run/slow.active ]; then
            touch /run/slow.ending
            read -r <{End}
        fi
        [ "$1" != stop ] || echo "$3" >>/run/stops
        {SystemdServiceTests.Systemctl}
        """;
}
