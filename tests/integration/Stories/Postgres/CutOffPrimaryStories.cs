using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>The node of the primary loses its lease. Clients that name all hosts choose any server that is not in
/// recovery, so a primary that may have been replaced has to end (rule 10).</summary>
[Timed]
public sealed class CutOffPrimaryStories
{
    private const string IsInRecovery = """sql "select pg_is_in_recovery()" 2>/dev/null || echo stopped""";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The primary still lists both replicas in <c>pg_stat_replication</c>.</summary>
    [Fact]
    public async Task Primary_IsCutOff_EndsAndItsStatusSaysSo()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        var cut = await shop.UntilWholeAsync();
        await shop.UntilRowAsync();

        await cut.Host.CutLinkAsync(LinkDirection.Both, Test);

        await shop.Hosts.UntilAsync(cut, "it has no quorum", s => !s.Cluster.HasQuorum, Test);
        var page = await ShopCluster.RunAsync(cut, "! drcm postgres status");
        Assert.StartsWith($"NO QUORUM: {cut.Name} does not know", page, StringComparison.Ordinal);
        await UntilServerAsync(shop, cut, "t");
        await shop.UntilRowAsync(notBy: cut);
        await UntilStatusAsync(shop, cut, "accepts no writes");
        Assert.DoesNotMatch(@"replica .* yes", await ShopCluster.RunAsync(cut, "! drcm status"));
        await cut.Host.RestoreLinkAsync(Test);
        await shop.UntilWholeAsync();
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task Daemon_OfThePrimaryIsKilled_TheGuardStopsTheServer()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        var dead = await shop.UntilWholeAsync();
        await shop.UntilRowAsync();

        await dead.KillAsync(Test);

        await UntilServerAsync(shop, dead, "stopped");
        await shop.UntilRowAsync(notBy: dead);
        await dead.StartAsync(Test);
        await shop.UntilWholeAsync();
        await shop.NoRowIsLostAsync();
    }

    /// <summary>The other daemons end, and their replicas go on confirming until their hosts are cut off.</summary>
    [Fact]
    public async Task Quorum_IsLost_ThePrimaryServesWhileStandbysConfirmAndReturnsByItself()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        var primary = await shop.UntilWholeAsync();
        await shop.UntilRowAsync();
        var server = await ShopCluster.RunAsync(primary, "server");
        HostDaemon[] others = [.. shop.Hosts.Daemons.Where(daemon => daemon != primary)];

        await Task.WhenAll(others.Select(other => other.KillAsync(Test)));

        await UntilStatusAsync(shop, primary, "still runs as a primary");
        await OutlastsTheDeadlineAsync(shop, primary);
        // As renew and an upgrade do. The new daemon gets no entry of the log.
        await primary.KillAsync(Test);
        await primary.StartAsync(Test);
        await OutlastsTheDeadlineAsync(shop, primary);
        Assert.Equal(server, await ShopCluster.RunAsync(primary, "server"));

        await primary.Host.CutLinkAsync(LinkDirection.Both, Test);
        await UntilServerAsync(shop, primary, "stopped");
        await primary.Host.RestoreLinkAsync(Test);
        await Task.WhenAll(others.Select(other => other.StartAsync(Test)));
        await shop.UntilWholeAsync();
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Full]
    [Fact]
    public async Task Daemon_IsStoppedInMaintenance_ThePrimaryServesOn()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        var primary = await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(primary, "drcm maintenance on");

        await primary.TerminateAsync(Test);

        await shop.UntilAsync("its node is down", status => status.Databases[0].Primary is null);
        await OutlastsTheDeadlineAsync(shop, primary);
    }

    /// <param name="answer">Of <see cref="IsInRecovery"/>.</param>
    private static Task UntilServerAsync(ShopCluster shop, HostDaemon on, string answer) =>
        shop.Hosts.UntilAsync(
            $"the server on {on.Name} answers: {answer}",
            async _ => await ShopCluster.RunAsync(on, IsInRecovery) == answer,
            Test
        );

    private static Task UntilStatusAsync(ShopCluster shop, HostDaemon of, string text) =>
        shop.Hosts.UntilAsync(
            $"the status of {of.Name} has: {text}",
            async _ =>
                (await ShopCluster.RunAsync(of, "drcm status | tr -s ' \\n' ' '")).Contains(
                    $"postgres:shop on {of.Name} {text}",
                    StringComparison.Ordinal
                ),
            Test
        );

    /// <summary>Commits until one is acknowledged after the time within which rule 10 stops a primary.</summary>
    private static async Task OutlastsTheDeadlineAsync(ShopCluster shop, HostDaemon primary)
    {
        var end = shop.Hosts.Network.Now + TimeSpan.FromSeconds(5);
        await shop.Hosts.UntilAsync(
            "a commit after the deadline is acknowledged",
            async _ =>
            {
                var isLate = shop.Hosts.Network.Now > end;
                await ShopCluster.RunAsync(primary, """sql "select pg_logical_emit_message(true, 'test', '')" """);
                return isLate;
            },
            Test
        );
    }
}
