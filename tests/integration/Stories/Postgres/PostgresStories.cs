using System.Text.RegularExpressions;
using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Node.Service.Monitoring;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A PostgreSQL with a copy on each of three hosts, without a shared disk.</summary>
[Timed]
public sealed partial class PostgresStories
{
    [Fact]
    public async Task Primary_MovesAndLosesItsPower_EveryAcknowledgedRowIsThere()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(PostgresProgram.Directory is not null, PostgresProgram.WhyUnavailable);
        var report = await CopiesRun.RunAsync(cuts: 2, moves: 3, TestContext.Current.CancellationToken);
        TestContext.Current.SendDiagnosticMessage($"{report}");
        Assert.Empty(report.Lost);
        Assert.NotEqual(0, report.Acknowledged);
        var dashboard = new DashboardFile("cluster.json").Expressions;
        var shown = dashboard.SelectMany(e => DatabaseMetric().Matches(e)).Select(m => m.Value).Distinct().ToArray();
        Assert.NotEmpty(shown);
        // This database has no backups.
        var expected = shown.Where(name => !name.Contains("_backup_", StringComparison.Ordinal));
        Assert.All(expected, name => Assert.Contains($"\n{name}{{", report.Metrics, StringComparison.Ordinal));
    }

    [Fact]
    public async Task PrimaryIsLostForGood_OperatorGivesUpItsRows_OlderCopyContinues()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(PostgresProgram.Directory is not null, PostgresProgram.WhyUnavailable);
        Assert.Empty(await CopiesRun.GiveUpAsync(TestContext.Current.CancellationToken));
    }

    /// <summary>What drcm says about a command is what happens, and the command returns when it has.</summary>
    [Fact]
    public async Task Commands_OnTheNodesOfADatabase_HappenAsForecast()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(PostgresProgram.Directory is not null, PostgresProgram.WhyUnavailable);
        var moves = await CommandedCopies.RunAsync(TestContext.Current.CancellationToken);
        Assert.All(moves, m =>
            Assert.Equal((m.Command, 0, m.Happened, m.Happened), (m.Command, m.Exit, m.Forecast, m.Simulated))
        );
    }

    /// <summary>In a planned move, the former primary goes on voting.</summary>
    [Full]
    [Fact]
    public async Task RestartAll_OneOfThreeHostsIsOff_LeavesItOutAndMovesThePrimary()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        await shop[3].PowerOffAsync(TestContext.Current.CancellationToken);
        await shop.UntilAsync("node3 has left the list", s =>
            s.Databases[0] is { IsListInForce: true, Copies: [_, { IsAwaited: true }, { Role: null }] }
        );

        var said = await ShopCluster.RunAsync(shop[1], "drcm postgres restart shop --all");

        Assert.EndsWith("node2 is the primary of postgres:shop.", said, StringComparison.Ordinal);
        await shop.NoRowIsLostAsync();
    }

    /// <summary>The node stays up, so its primary has to move by a switchover, over the second network.</summary>
    [Fact]
    public async Task Primary_LosesTheFirstOfTwoNetworks_MovesAndBecomesAReplica()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, hasTwoNetworks: true);
        await shop.BeginAsync();
        await shop.UntilRowAsync();

        await shop[1].Host.UnplugAsync(TestContext.Current.CancellationToken);

        await shop.UntilRowAsync(notBy: shop[1]);
        Assert.NotSame(shop[1], await shop.UntilWholeAsync());
        await shop.NoRowIsLostAsync();
    }

    [GeneratedRegex(@"drcm_database_\w+", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex DatabaseMetric();
}
