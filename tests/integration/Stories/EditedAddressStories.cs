using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>cm.cfg is edited, copied to all nodes, and read when their daemons restart one after the other. Ports and
/// keep-alive addresses change for all nodes at once.</summary>
[Calm]
public sealed class EditedAddressStories
{
    private const int Port = 53990;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task KeepAliveAddressesAndPortsEdited_OldOnesServeUntilTheLastNodeHasReadTheFile()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var text = ClusterConfiguration.Text(ClusterTiming.Calm);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            text,
            _ => { },
            Test,
            isPair: true
        );
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);

        var edited = text.Replace(
            "[CM_SERVER]",
            $"[CM_SERVER]\nudpport = {Port}\ntcpport = {Port}",
            StringComparison.Ordinal
        );
        foreach (var host in cluster.Network.Hosts)
            edited = edited.Replace(
                $"keep_alive_ip = {Old(host.Number)}\n",
                $"keep_alive_ip = {New(host.Number)}\n",
                StringComparison.Ordinal
            );
        foreach (var daemon in cluster.Daemons)
        {
            Assert.Equal(0, await daemon.TerminateAsync(Test));
            await File.WriteAllTextAsync(Path.Combine(daemon.Host.ConfigurationDirectory, "cm.cfg"), edited, Test);
            await daemon.StartAsync(Test);
            if (daemon == cluster.Daemons[^1])
                break;
            var between = await cluster.UntilAllAsync(
                $"{daemon.Name} is back on its old address",
                ClusterOfHosts.IsAtHome,
                Test
            );
            Assert.Equal(cluster.Network.Hosts.Select(h => Old(h.Number)), between.Nodes.Select(n => n.Address));
        }
        await cluster.UntilAllAsync(
            "the new file is in force",
            s =>
                s.Cluster.ConfigMatches == true
                && Addresses(s).SequenceEqual(cluster.Network.Hosts.Select(h => New(h.Number))),
            Test
        );
        await cluster.UntilAsync(
            "every daemon has started again at its new address",
            limit => HaveMovedAsync(cluster.Daemons[0], limit),
            Test
        );
        var status = await cluster.UntilAllAsync("everything runs at home again", ClusterOfHosts.IsAtHome, Test);
        var configured = (await ClusterOfHosts.EventsAsync(cluster.Daemons[0], Test))
            .Last(e => e.Event == "cluster.configured")
            .Reason;
        Assert.StartsWith(
            "new configuration from the edited cm.cfg of node1, node2, node3: ",
            configured,
            StringComparison.Ordinal
        );
        Assert.Contains($"; ~ node node1: keep_alive_ip {Old(1)} -> {New(1)}; ", configured, StringComparison.Ordinal);
        Assert.Contains(
            $"; ~ udpport: 53897 -> {Port}; ~ tcpport: 53897 -> {Port}",
            configured,
            StringComparison.Ordinal
        );

        // The old network is no longer needed.
        var before = ClusterOfHosts.Tokens(status);
        foreach (var host in cluster.Network.Hosts)
            await cluster.Network.PartitionAsync([host], cluster.Network.Hosts.Where(h => h != host), Test);
        var cut = Stopwatch.GetTimestamp();
        await cluster.UntilAllAsync(
            "all hear each other",
            s =>
                s.Nodes.All(n =>
                    n.Name == s.Cluster.Node || n.HeardMs < Stopwatch.GetElapsedTime(cut).TotalMilliseconds
                ),
            Test
        );
        var answer = await cluster.Daemons[0].Control.CommandAsync(new MaintenanceOnRequest(), Test);
        Assert.True(answer.Outcome == CommandOutcome.Committed, string.Join('\n', answer.Lines));
        var after = await cluster.UntilAllAsync("the log has reached every node", s => s.Cluster.InMaintenance, Test);
        Assert.Equal(before, ClusterOfHosts.Tokens(after));
    }

    /// <summary>The host got another address while its daemon was stopped, so the old one cannot serve any
    /// longer.</summary>
    [Timed]
    [Fact]
    public async Task HostHasAnotherAddress_IsReachedThereWhenAllNodesHaveReadTheFile()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        const string Moved = "10.88.0.42";
        // A daemon without a majority tries to hand over for a time that follows from D.
        var timing = ClusterTiming.Calm with { DeadCount = 50 };
        var text = ClusterConfiguration.Text(timing);
        await using var cluster = await ClusterOfHosts.StartAsync(timing, text, _ => { }, Test);
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);

        var edited = text.Replace(
            $"keep_alive_ip = {Old(2)}\n",
            $"keep_alive_ip = {Moved}\n",
            StringComparison.Ordinal
        );
        foreach (var number in new[] { 2, 1, 3 })
        {
            var daemon = cluster.Daemons[number - 1];
            Assert.Equal(0, await daemon.TerminateAsync(Test));
            if (number == 2)
                Assert.Equal(
                    0,
                    (
                        await daemon.Host.RunAsync(
                            ["sh", "-c", $"ip address del {Old(2)}/24 dev eth0; ip address add {Moved}/24 dev eth0"],
                            Test
                        )
                    ).ExitCode
                );
            await File.WriteAllTextAsync(Path.Combine(daemon.Host.ConfigurationDirectory, "cm.cfg"), edited, Test);
            await daemon.StartAsync(Test);
            await cluster.UntilAsync(
                cluster.Daemons[0],
                "the others run everything",
                s => s.Cluster.HasQuorum && s.Slots.All(l => l.Phase == SlotPhase.Started),
                Test
            );
        }

        await cluster.UntilAllAsync(
            "the new file is in force",
            s => s.Cluster.ConfigMatches == true && Addresses(s).Contains(Moved) && ClusterOfHosts.IsAtHome(s),
            Test
        );
    }

    /// <summary>Whether each node has reported a new daemon after the newest configuration.</summary>
    private static async Task<bool> HaveMovedAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        try
        {
            var after = (await ClusterOfHosts.EventsAsync(daemon, cancellationToken))
                .Reverse()
                .TakeWhile(e => e.Event != "cluster.configured");
            return after.Where(e => e.Event == "node.started").DistinctBy(e => e.Node).Count()
                == ClusterConfiguration.Nodes;
        }
        catch (ControlException)
        {
            return false; // This daemon is starting again.
        }
    }

    private static IEnumerable<string> Addresses(ClusterStatus status) => status.Nodes.Select(n => n.Address);

    private static string Old(int node) => $"10.88.0.{10 + node}";

    private static string New(int node) => TestNetwork.KeepAliveAddress(node);
}
