using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Keep-alive addresses that appear after the start of the daemon, or that are configured after the creation
/// of the cluster.</summary>
[Timed]
public sealed class KeepAlivePathStories
{
    private const string DropFirstNetwork =
        "nft 'table inet away { chain in { type filter hook input priority 0; iif eth1 drop; }; }'";

    private static readonly string First = TestNetwork.KeepAliveAddress(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task MainAddressMissingAtTheStart_AndOthersAddedLater_AllOfThemServeInTheEnd()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            Text(second: false),
            _ => { },
            Test,
            isPair: true,
            site: $"[ $1 != 1 ] || ip addr del {First}/24 dev eth1"
        );
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);
        var status = await cluster.StatusAsync(cluster.Daemons[0], Test);
        Assert.Equal([First], status.MissingAddresses);
        Assert.Contains(Health.Of(status).Sentences, s =>
            s.StartsWith($"node1 has a keep_alive_ip that is on no interface: {First}; ", StringComparison.Ordinal)
        );

        Assert.Equal(
            0,
            (await cluster.Daemons[0].Host.RunAsync(["ip", "addr", "add", $"{First}/24", "dev", "eth1"], Test)).ExitCode
        );
        await cluster.UntilAsync(cluster.Daemons[0], "it is there", s => s.MissingAddresses.IsEmpty, Test);
        var answer = await cluster.Daemons[0].Control.CommandAsync(new ConfigApplyRequest(Text(second: true)), Test);
        Assert.True(answer.Outcome == CommandOutcome.Committed, string.Join('\n', answer.Lines));
        await cluster.UntilAllAsync(
            "every further address is heard",
            s => s.Nodes.All(n => n.Paths.All(p => p.IsAlive)) && s.Nodes.Count(n => n.Paths.Length == 2) == 2,
            Test
        );

        // Keep-alives and the log continue over the new addresses alone.
        var before = ClusterOfHosts.Tokens(await cluster.StatusAsync(cluster.Daemons[0], Test));
        await cluster.Network.PartitionAsync(cluster.Network.Hosts.Take(1), cluster.Network.Hosts.Skip(1), Test);
        await cluster.Network.PartitionAsync(
            cluster.Network.Hosts.Skip(1).Take(1),
            cluster.Network.Hosts.Skip(2),
            Test
        );
        await cluster.UntilAllAsync(
            "the first network is seen to be dead",
            s => s.Nodes.Any(n => n.Paths.Any(p => !p.IsAlive)),
            Test
        );
        await cluster.UntilAsync(
            "the log has a leader again",
            ct => EnterMaintenanceAsync(cluster.Daemons[0], ct),
            Test
        );
        await cluster.UntilAllAsync("all have read it", s => s.Cluster.InMaintenance, Test);
        await cluster.NothingHasMovedAsync(before, cluster.Daemons[0], Test);
    }

    [Fact]
    public async Task SinglePath_AdvisedLinesApplied_TheClusterWorksWithoutItsFirstNetwork()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var (address, numbers) = (TestNetwork.FloatingAddress(1), Enumerable.Range(1, 3).ToArray());
        string TextOf(IEnumerable<string> lines) =>
            $"[CM_SERVER]\nhttp_port = 0\n{ClusterTiming.Story.Lines}\n[CM_IPADDRS]\nweb, {address}, nodes=all\n"
            + string.Concat(
                lines.Zip(numbers, (line, n) => $"[CM_NODE]\nnodename = node{n}\nhostname = node{n}\n{line}\n")
            );
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            TextOf(numbers.Select(n => $"keep_alive_ip = {TestNetwork.KeepAliveAddress(n)}")),
            _ => { },
            Test,
            isPair: true
        );
        var (owner, backup) = (cluster.Daemons[0], cluster.Daemons[1]);
        var before = ClusterOfHosts.Tokens(await cluster.UntilAtHomeAsync(Test));
        using var observer = new AddressObserver(cluster.Network, address);

        var check = await backup.Host.RunAsync(
            ["env", $"DOTNET_ROOT={HostDaemon.DotnetRoot}", TestPrograms.Cli, "config", "check"],
            Test
        );
        var advised = check.Output.Split('\n').Where(l => l.StartsWith("  keep_alive_ip", StringComparison.Ordinal));
        Assert.Equal(numbers.Select(n => $"  keep_alive_ip = 10.89.0.1{n}, 10.88.0.1{n}  # node{n}"), advised);
        var answer = await backup.Control.CommandAsync(new ConfigApplyRequest(TextOf(advised)), Test);
        Assert.True(answer.Outcome == CommandOutcome.Committed, string.Join('\n', answer.Lines));
        await cluster.UntilAllAsync("both paths work", s => s.Nodes.Sum(n => n.Paths.Count(p => p.IsAlive)) == 4, Test);

        foreach (var daemon in cluster.Daemons)
            await ClusterOfHosts.RunSiteAsync(daemon.Host, DropFirstNetwork, Test);
        await cluster.UntilAllAsync(
            "the first network has been dead for D, and the log has a leader",
            s => s.Nodes.Sum(n => n.Paths.Count(p => p.IsAlive)) == 2 && s.Cluster.HasQuorum,
            Test
        );
        await cluster.NothingHasMovedAsync(before, backup, Test);
        TestRecord.InTime(observer.Changes.All(c => c.Holders is [_]), "the address was away");

        await owner.PowerOffAsync(Test);
        await cluster.UntilAllAsync("the address has failed over", s => ClusterOfHosts.IsWithout(s, owner.Name), Test);
    }

    /// <summary>Whether the daemon has accepted the command. There may be an election first.</summary>
    private static async Task<bool> EnterMaintenanceAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        try
        {
            // The leader may have the command although its answer was lost on the dead path. Then it refuses the next
            // one.
            var answer = await daemon.Control.CommandAsync(new MaintenanceOnRequest(), cancellationToken);
            return answer.Outcome is CommandOutcome.Committed or CommandOutcome.Refused;
        }
        catch (ControlException)
        {
            return false; // Nobody leads yet.
        }
    }

    /// <param name="second">Whether node2 and node3 also have an address in the second network.</param>
    private static string Text(bool second) =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {ClusterTiming.Story.IntervalMs}
            dead_node_count = {ClusterTiming.Story.DeadCount}
            election_timeout_ms = {ClusterTiming.Story.ElectionMs}
            [CM_IPADDRS]
            front, {TestNetwork.FloatingAddress(1)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {Node(1, $"{First}, 10.88.0.11", "node_floating_ip_addrs = front")}
            {Node(
                2,
                second ? $"10.88.0.12, {TestNetwork.KeepAliveAddress(2)}" : "10.88.0.12",
                "node_backup_floating_ip_addrs = node1:front"
            )}
            {Node(3, second ? $"10.88.0.13, {TestNetwork.KeepAliveAddress(3)}" : "10.88.0.13", "")}
            """;

    private static string Node(int number, string addresses, string lists) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\nkeep_alive_ip = {addresses}\n{lists}\n";
}
