using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>A cluster that runs, but has faults that would show in the next failure.</summary>
[Calm]
public sealed class ReadinessStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Check_FaultsBetweenTheNodes_NamesEachUntilItIsRepaired()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var text = ClusterConfiguration.Text(ClusterTiming.Calm);
        await using var cluster = await ClusterOfHosts.StartAsync(ClusterTiming.Calm, text, _ => { }, Test);
        await cluster.UntilAtHomeAsync(Test);
        // The log does not need the way between two followers, so nothing moves.
        var leader = cluster.DaemonOf(await cluster.LeaderAsync(Test)).Host;
        var followers = cluster.Network.Hosts.Where(h => h != leader).ToArray();
        var (a, b) = (followers[0], followers[1]);
        var definition = CmConfigReader.Read(text).Definition!;
        var mac = (await ShellAsync(leader, "ip -br link show eth0")).Split(' ', StringSplitOptions.RemoveEmptyEntries)[
            2
        ];
        foreach (var host in followers)
            await ShellAsync(host, $"ip neigh replace {leader.Address} lladdr {mac} dev eth0 nud permanent");

        await CloseAsync(b, $"ip saddr {a.Address} tcp dport {definition.TcpPort} reject with tcp reset");
        await CloseAsync(a, $"ip saddr {b.Address} udp dport {definition.UdpPort} drop");
        await ShellAsync(a, "ip link set eth0 mtu 2000; echo '# older' >>/etc/drcm/resources/init.sh");
        await ShellAsync(a, "cd /etc/drcm; chmod 755 . .auth; chmod 644 .auth/authkey");
        await ClientAsync(cluster, "add", leader);
        var found = await DrcmAsync(leader, "config check --cluster");

        string[] expected =
        [
            $"{a.Name} cannot connect to {b.Name}: TCP port {definition.TcpPort} of {b.Address} refuses it; "
                + "open that port",
            $"datagrams of {b.Name} do not reach {a.Name}: none arrives at UDP port {definition.UdpPort} of "
                + $"{a.Address}; check that network, and open that port",
            $"large packets of {a.Name} do not reach {leader.Name}: packets of 2000 bytes to {leader.Address} are lost",
            $"another machine has {leader.Address}, the keep_alive_ip of {leader.Name}: 02:00:00:88:00:",
            $"{a.Name} exposes a secret: /etc/drcm/.auth/authkey has mode 0644",
            $"/etc/drcm/resources/init.sh differs between the nodes: {a.Name} has another text than",
        ];
        Assert.All(expected, finding => Assert.Contains(finding, found, StringComparison.Ordinal));
        var status = await cluster.UntilAllAsync(
            "the log has the findings",
            s => s.Unfit.Count(u => u.Node == a.Name) == 4,
            Test
        );
        Assert.Contains(Health.Of(status).Sentences, s => s.StartsWith(expected[0], StringComparison.Ordinal));
        Assert.DoesNotContain(status.Counters, c => c is { Name: "datagrams_rejected", Count: > 0 });

        foreach (var host in followers)
            await ShellAsync(host, "nft delete table ip closed");
        await ShellAsync(a, "ip link set eth0 mtu 1500; chmod 600 /etc/drcm/.auth/authkey");
        HostFiles.WriteScript(a, "init.sh", HostFiles.InitScript);
        await ClientAsync(cluster, "del", leader);
        await cluster.RepairAsync(Test);
        Assert.DoesNotContain(
            "was not checked",
            await DrcmAsync(leader, "config check --cluster"),
            StringComparison.Ordinal
        );
        await cluster.UntilAllAsync("no finding is left", s => s.Unfit.IsEmpty, Test);

        // Only node2 gets the script of a new service, and node3 is its backup.
        HostFiles.WriteScript(cluster.Network.Hosts[1], "shop.sh", HostFiles.InitScript);
        await File.WriteAllTextAsync(
            Path.Combine(leader.ConfigurationDirectory, "next.cfg"),
            ClusterConfiguration.Text(ClusterTiming.Calm, "shop"),
            Test
        );
        var plan = await DrcmAsync(leader, "config apply --dry-run /etc/drcm/next.cfg");
        Assert.Equal(
            "  node3 could not take over service:shop: the script /etc/drcm/resources/shop.sh of service:shop is "
                + "missing or cannot be read",
            Assert.Single(plan.Split('\n'), line => line.Contains("could not take over", StringComparison.Ordinal))
        );
    }

    private static Task<string> CloseAsync(TestHost host, string rule) =>
        ShellAsync(host, $"nft 'table ip closed {{ chain in {{ type filter hook input priority 0; {rule}; }}; }}'");

    private static async Task ClientAsync(ClusterOfHosts cluster, string verb, TestHost of) =>
        Assert.Equal(
            0,
            (
                await cluster.Network.Client.RunAsync(["ip", "address", verb, $"{of.Address}/32", "dev", "eth0"], Test)
            ).ExitCode
        );

    private static Task<string> DrcmAsync(TestHost host, string words) =>
        ShellAsync(host, $"DOTNET_ROOT={HostDaemon.DotnetRoot} {TestPrograms.Cli} {words} 2>&1 </dev/null || true");

    private static async Task<string> ShellAsync(TestHost host, string command)
    {
        var result = await host.RunAsync(["sh", "-ec", command], Test);
        Assert.True(result.ExitCode == 0, $"{command}: {result.Output}");
        TestContext.Current.TestOutputHelper?.WriteLine(result.Output);
        return result.Output;
    }
}
