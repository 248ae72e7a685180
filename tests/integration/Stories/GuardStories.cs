using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Network;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Faults of the guard.</summary>
[Timed]
public sealed class GuardStories
{
    private static readonly IPAddress Front1 = ClusterConfiguration.AddressOf(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The next guard uses the table of the previous one, without new data from the daemon.</summary>
    [Fact]
    public async Task GuardKilled_ReplacedWithNothingMoving_AndTheNewOneReleasesForAKilledDaemon()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var daemon = cluster.Daemons[0];
        var before = ClusterOfHosts.Tokens(await cluster.StatusAsync(daemon, Test));
        using var observer = cluster.Observe();
        await SignalGuardAsync(cluster, daemon, "-KILL");
        await cluster.NothingHasMovedAsync(before, daemon, Test);
        Assert.Equal(ClusterConfiguration.AtHome(1), (await HostView.OfAsync(daemon.Host, Test)).Resources);
        await daemon.KillAsync(Test);
        await cluster.UntilAllAsync("node1 owns nothing", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        await cluster.RepairAsync(Test);
        await cluster.WithinTimeoutAsync(
            "node1 alone has its address",
            ct => observer.WaitForAsync(Front1, ct, "node1"),
            Test
        );
        Assert.Equal(0, observer.DoubleSamples);
    }

    [Fact]
    public async Task GuardFrozen_KilledAndReplacedWithNothingMoving()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var daemon = cluster.Daemons[1];
        var before = ClusterOfHosts.Tokens(await cluster.StatusAsync(daemon, Test));
        await SignalGuardAsync(cluster, daemon, "-STOP");
        await cluster.NothingHasMovedAsync(before, daemon, Test);
        Assert.Equal(ClusterConfiguration.AtHome(2), (await HostView.OfAsync(daemon.Host, Test)).Resources);
    }

    /// <summary>A daemon that has handed over everything may take longer to end than its last lease lasts. Here another
    /// program keeps the history locked.</summary>
    [Fact]
    public async Task DaemonEndsLaterThanItsLease_EndsInOrderAndIsNotKilled()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var daemon = cluster.Daemons[0];
        await using (
            var other = new SqliteConnection(
                $"Data Source={Path.Combine(daemon.Host.SpoolDirectory, "audit.db")};Pooling=False"
            )
        )
        {
            await other.OpenAsync(Test);
            await using var transaction = other.BeginTransaction(deferred: false);
            Assert.Equal(0, await daemon.TerminateAsync(Test));
        }
        await cluster.RepairAsync(Test);
    }

    /// <summary>Neither the daemon nor the guard can release the address. The kernel blocks it, and whichever of the
    /// two starts first removes it.</summary>
    [Theory]
    [InlineData("guard")]
    [InlineData("daemon")]
    public async Task GuardAndDaemonKilled_AddressIsSilentUntilTheNextStartRemovesIt(string first)
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var daemon = cluster.Daemons[0];
        using var asker = cluster.Network.Client.Ask(Front1);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );
        await cluster.UntilAsync("it relies on the gate", () => Held().Any(a => !a.Expires), Test);
        var killedAt = cluster.Network.Now;
        daemon.ExpectEnd();
        // Killed one after the other, the guard might still release the address for the dead daemon.
        await daemon.Host.RunAsync(["sh", "-c", "pkill -STOP -x drcmd; pkill -KILL -x drcmd"], Test);
        var answer = await cluster.WithinTimeoutAsync(
            "another answers",
            ct => asker.FirstAsync(h => h != "node1", killedAt, ct),
            Test
        );
        Assert.NotEmpty(Held());
        Assert.DoesNotContain(asker.Answers, a => a.Host == "node1" && a.ReceivedAt >= answer.SentAt);
        if (first == "daemon")
            await daemon.StartAsync(Test);
        else
            await daemon.Host.StartAsync(
                ["env", $"DOTNET_ROOT={HostDaemon.DotnetRoot}", daemon.Program, "guard"],
                Test
            );
        await cluster.UntilAsync("it is gone", () => Held().Count == 0, Test);
        await cluster.RepairAsync(Test);

        List<InterfaceAddress> Held() =>
            daemon.Host.Within(NetlinkAddresses.List).FindAll(a => a.Address.Equals(Front1));
    }

    /// <summary>Sends the signal, and waits until the daemon has a new guard.</summary>
    private static async Task SignalGuardAsync(ClusterOfHosts cluster, HostDaemon daemon, string signal)
    {
        var first = "";
        await cluster.UntilAsync("a guard", async _ => (first = await GuardOfAsync(daemon)) != "", Test);
        await daemon.Host.RunAsync(["sh", "-c", $"kill {signal} {first}"], Test);
        await cluster.UntilAsync(
            "another guard",
            async _ => await GuardOfAsync(daemon) is var now && now != "" && now != first,
            Test
        );
    }

    private static async Task<string> GuardOfAsync(HostDaemon daemon) =>
        (await daemon.Host.RunAsync(["pgrep", "-o", "-f", "^drcmd guard"], Test)).Output.Trim();
}
