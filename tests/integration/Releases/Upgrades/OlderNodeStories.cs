using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>What <c>drcm status</c> reports about nodes with an older release (O23).</summary>
[Calm]
public sealed class OlderNodeStories(EarlierReleases releases) : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Upgrade_HalfDone_NamesWhoIsWaitedForUntilThatNodeIsUpgraded()
    {
        var old = await releases.DaemonAsync(EarlierReleases.First);
        var text = _cluster.Text([1, 2, 3]);
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text, old);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);

        await ReplaceAsync(1, text);
        await ReplaceAsync(2, text);
        var between = await _cluster.UntilAsync(
            1,
            "n3 is waited for",
            s => s.UpgradeWaitsFor.Length == 1 && s.Cluster.Leader is not null,
            Test
        );
        Assert.Equal(new BehindLine("n3", "2.0.0-dev+370a1c6 or older"), between.UpgradeWaitsFor[0]);
        Assert.Equal(FeatureLevel.First, between.Cluster.FeatureLevel);
        Assert.Contains(Health.Of(between).Sentences, s =>
            s.Contains("new features wait for n3 (2.0.0-dev+370a1c6 or older)", StringComparison.Ordinal)
        );

        await ReplaceAsync(3, text);
        var after = await _cluster.UntilAsync(
            1,
            "the features are there",
            s => s.Cluster.FeatureLevel == FeatureLevel.Newest,
            Test
        );
        Assert.Empty(after.UpgradeWaitsFor);
        Assert.Single(after.Nodes.Select(n => n.Version).Distinct());
    }

    [Fact]
    public async Task Status_BesideTheThirdRelease_EachNodeShowsBothVersions()
    {
        var old = await releases.DaemonAsync(EarlierReleases.Third);
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Start(1, text);
        _cluster.Start(2, text, old);
        _cluster.Start(3, text, old);

        var ofThis = await _cluster.UntilAsync(
            1,
            "all have reported",
            s => s.Nodes.Count(n => n.Version is not null) == 3,
            Test
        );
        var ofOld = await _cluster.UntilAsync(
            2,
            "all have reported",
            s => s.Nodes.Count(n => n.Version is not null) == 3,
            Test
        );

        Assert.Equal([ofThis.Nodes[0].Version, "2.0.0+fc604eb", "2.0.0+fc604eb"], ofThis.Nodes.Select(n => n.Version));
        Assert.Equal(ofThis.Nodes.Select(n => n.Version), ofOld.Nodes.Select(n => n.Version));
        Assert.StartsWith(ofOld.Nodes[0].Version, ofThis.Cluster.Version, StringComparison.Ordinal);
    }

    /// <summary>A rolling upgrade waits for <c>status --check</c> after each node.</summary>
    [Fact]
    public async Task Upgrade_FromThePreviousRelease_IsHealthyForBothReleasesAfterEachNode()
    {
        var old = await releases.DaemonAsync(EarlierReleases.Previous);
        string[] programs = [await releases.CliAsync(EarlierReleases.Previous), RunProgram.Drcm];
        int[] all = [1, 2, 3];
        var text = _cluster.Text(all);
        foreach (var node in all)
            _cluster.Start(node, text, old);
        await _cluster.UntilAtHomeAsync(1, all, Test);

        foreach (var upgraded in all)
        {
            await ReplaceAsync(upgraded, text);
            foreach (var node in all)
            {
                await _cluster.UntilAsync(node, "it is healthy", s => Health.Of(s).Level == HealthLevel.Good, Test);
                foreach (var drcm in programs)
                {
                    var check = await _cluster.RunAsync(node, ["status", "--check"], Test, drcm);
                    Assert.True(check.Exit == 0, $"{drcm} on n{node}, after n{upgraded}: {check.Output}");
                }
            }
        }
        await _cluster.UntilAsync(1, "the level rises", s => s.Cluster.FeatureLevel == FeatureLevel.Newest, Test);
    }

    /// <summary>The older nodes would neither know nor end it.</summary>
    [Fact]
    public async Task StandbyWithAnEnd_OtherNodesAreOlder_IsRefusedAndChangesNothing()
    {
        var old = await releases.DaemonAsync(EarlierReleases.Second);
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Start(1, text);
        _cluster.Start(2, text, old);
        _cluster.Start(3, text, old);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);

        var refused = await _cluster.RunAsync(1, ["node", "standby", "n3", "--for", "1h"], Test);

        Assert.Equal(1, refused.Exit);
        Assert.Equal(
            "drcm: refused: an end needs a newer release on every node; 'drcm status' shows the release of each\n",
            refused.Errors
        );
        var status = await _cluster.UntilAsync(1, "n1 answers", _ => true, Test);
        Assert.All(status.Nodes, n => Assert.Equal(StandbyKind.None, n.Standby));
    }

    /// <summary>During an upgrade, the new drcm can be installed while the older daemon still runs. That daemon ignores
    /// keys that it does not know.</summary>
    [Theory]
    [InlineData(EarlierReleases.First, "with=filesystem:data", "with")]
    [InlineData(EarlierReleases.Second, "restart=always", "restart")]
    public async Task Apply_KeyThatTheAskedDaemonLacks_IsRefusedAndNamed(string release, string option, string key)
    {
        var old = await releases.DaemonAsync(release);
        var text = _cluster.Text([1]);
        _cluster.Start(1, text, old);
        await _cluster.UntilAtHomeAsync(1, [1], Test);

        text += $"[CM_FILESYSTEMS]\ndata, /dev/data, /srv/data, /bin/true\n[CM_OPTIONS]\napplication:app1, {option}\n";
        var refused = await _cluster.ApplyAsync(1, text, Test);

        Assert.Equal(1, refused.Exit);
        Assert.Contains("\ndrcm: the daemon of n1 (2.0.0", refused.Errors, StringComparison.Ordinal);
        Assert.EndsWith(
            $") is too old for {key} in [CM_OPTIONS], nothing was changed; "
                + "upgrade drcm there; if it is upgraded, restart drcmd\n",
            refused.Errors,
            StringComparison.Ordinal
        );
    }

    /// <summary>With an empty spool, the older daemon only notices the newer features when it reads the log.</summary>
    [Fact]
    public async Task OlderDaemon_JoinsWithAnEmptySpool_EndsAndIsNamedWithTheRemedy()
    {
        var old = await releases.DaemonAsync(EarlierReleases.First);
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Start(1, text);
        _cluster.Start(2, text);
        await _cluster.UntilAsync(
            1,
            "two nodes begin with all features",
            s => s.Cluster.FeatureLevel == FeatureLevel.Newest && s.Nodes.Count(n => n.Status == NodeStatus.Up) == 2,
            Test
        );

        _cluster.Start(3, text, old);
        Assert.Equal(1, await _cluster.ExitAsync(3, Test));

        Assert.Contains("install the release that wrote it", _cluster.SaidBy(3), StringComparison.Ordinal);
        _cluster.Kill(3);
        Assert.All(new[] { 1, 2, 3 }, n =>
            Assert.DoesNotContain("n3", _cluster.RunnerOf($"app{n}"), StringComparison.Ordinal)
        );
        var status = await _cluster.UntilAsync(1, "n3 is named", s => s.Nodes[2].IsTooOld, Test);
        Assert.NotEqual(NodeStatus.Up, status.Nodes[2].Status);
        Assert.Contains(Health.Of(status).Sentences, s =>
            s.StartsWith("n3 runs drcm 2.0.0-dev+370a1c6 or older", StringComparison.Ordinal)
            && s.EndsWith("upgrade drcm there.", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(2, "n2 has an earlier release, and cannot become the home of")]
    [InlineData(3, "n3 stays in the cluster: service:web has failed on")]
    public async Task Remove_OneNodeIsOlderAndTheStartWouldFail_TheNodeStaysAndRunsIt(int older, string expected)
    {
        using var services = new StandIns();
        var old = await releases.DaemonAsync(EarlierReleases.Third);
        var text =
            _cluster.Text([1, 2, 3], n => n == 3 ? "node_services = web\n" : "node_backup_services = n3:web\n")
            + $"[CM_SERVICES]\nweb, web, {services.Script}\n[CM_OPTIONS]\nservice:web, migration_threshold=1\n";
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text, node == older ? old : null);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        await _cluster.UntilAsync(1, "one node is waited for", s => s.UpgradeWaitsFor.Length == 1, Test);
        foreach (var node in new[] { 1, 2 })
            services.Break(node, "web");

        var failed = await _cluster.RunAsync(
            1,
            ["node", "remove", "n3", "--yes", "--config", _cluster.ConfigOf(1)],
            Test
        );

        Assert.Contains(expected, failed.Errors, StringComparison.Ordinal);
        await _cluster.UntilAsync(1, "n3 runs it", _ => services.Runs(3, "web"), Test);
    }

    private async Task ReplaceAsync(int node, string text)
    {
        Assert.Equal(0, await _cluster.TerminateAsync(node, Test));
        _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(node, [1, 2, 3], Test);
    }
}
