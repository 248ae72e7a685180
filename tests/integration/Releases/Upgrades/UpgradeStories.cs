using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Three nodes and a witness are upgraded from an earlier release one after the other while they serve. Each
/// status is compared: nodes of both releases must have the same state at the same index.</summary>
[Timed]
public sealed class UpgradeStories(EarlierReleases releases) : IDisposable
{
    private const int Witness = 4;

    /// <summary>The first node that keeps this release.</summary>
    private const int Upgraded = 2;

    private static readonly int[] Workers = [1, 2, 3];
    private static readonly int[] All = [.. Workers, Witness];
    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Loopback };
    private readonly TemporaryDirectory _files = new();
    private readonly Dictionary<int, string?> _programs = [];
    private string _text = "";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>File with a line for each alert message.</summary>
    private string Alerts => _files["alerts"];

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Full]
    [Fact]
    public async Task Upgrade_NodeByNode_EitherReleaseLeadsTheOtherUntilNewFeaturesComeAndTheOldOneIsRefused()
    {
        var old = await releases.DaemonAsync(EarlierReleases.First);
        await LeadInTurnAsync(old);

        Assert.DoesNotContain(
            "features.enabled",
            (await _cluster.RunAsync(Upgraded, ["events", "tail", "-n", "1000"], Test)).Output,
            StringComparison.Ordinal
        );
        foreach (var node in All.Where(n => n != Upgraded))
            await ReplaceAsync(node, program: null);
        foreach (var node in All)
            await _cluster.UntilEventAsync(node, "features.enabled", about: null, Test);
        await _cluster.VerifyHistoriesAsync(Test);

        Assert.Equal(0, await _cluster.TerminateAsync(Upgraded, Test));
        Start(Upgraded, old);
        Assert.NotEqual(0, await _cluster.ExitAsync(Upgraded, Test));
        Assert.Contains("start the release that wrote it", _cluster.SaidBy(Upgraded), StringComparison.Ordinal);
        Start(Upgraded, program: null);
        await AtHomeAsync();
    }

    /// <summary>A node can go back until the last one is upgraded.</summary>
    [Fact]
    public Task Upgrade_FromThePreviousRelease_EitherReleaseLeadsTheOtherUntilNewFeaturesCome() =>
        UpgradeAsync(EarlierReleases.Previous);

    [Full]
    [Fact]
    public Task Upgrade_FromTheThirdRelease_EitherReleaseLeadsTheOtherUntilNewFeaturesCome() =>
        UpgradeAsync(EarlierReleases.Third);

    [Full]
    [Fact]
    public Task Upgrade_FromTheFourthRelease_EitherReleaseLeadsTheOtherUntilNewFeaturesCome() =>
        UpgradeAsync(EarlierReleases.Fourth);

    private async Task UpgradeAsync(string release)
    {
        var old = await releases.DaemonAsync(release);
        await LeadInTurnAsync(old);

        foreach (var node in All.Where(n => n != Upgraded))
            await ReplaceAsync(node, program: null);
        foreach (var node in All)
            await _cluster.UntilAsync(
                node,
                "all features are there",
                s => s.Cluster.FeatureLevel == FeatureLevel.Newest,
                Test
            );
        await _cluster.VerifyHistoriesAsync(Test);

        Assert.Equal(0, await _cluster.TerminateAsync(Upgraded, Test));
        Start(Upgraded, old);
        Assert.NotEqual(0, await _cluster.ExitAsync(Upgraded, Test));
        Assert.Contains(
            "install the release that the other nodes run",
            _cluster.SaidBy(Upgraded),
            StringComparison.Ordinal
        );
    }

    /// <summary>Starts a cluster of the old release, and lets each release lead the other. In the end, only
    /// <see cref="Upgraded"/> has this release.</summary>
    private async Task LeadInTurnAsync(string old)
    {
        var program = _files.Write("alert.sh", $"#!/bin/sh\necho >>{Alerts}\n", isProgram: true);
        _text = $"{_cluster.Text(All, witness: Witness)}[CM_ALERTS]\nexec, program={program}\n";
        foreach (var node in All)
            Start(node, old);
        await AtHomeAsync();

        // The old release leads two newer nodes. n1 is the first candidate of an election, and n2 is the first without
        // n1.
        await ReplaceAsync(Upgraded, program: null);
        await ReplaceAsync(3, program: null);
        await LedByAsync(1);
        await ServeAsync(dies: 2, asked: 1);

        // A newer node leads, and all its followers are old.
        await ReplaceAsync(3, old);
        await LedByAsync(Upgraded);
        await ServeAsync(dies: 1, asked: Upgraded);
    }

    /// <summary>Applies a new configuration, tests an alert, changes the key during a standby, and kills a node so that
    /// another one takes over.</summary>
    private async Task ServeAsync(int dies, int asked)
    {
        _text = $"# changed by n{asked}\n{_text}";
        var applied = await _cluster.ApplyAsync(asked, _text, Test);
        Assert.True(applied.Exit == 0, applied.Errors);
        File.Delete(Alerts);
        await DoneAsync(dies, "alerts", "test");
        await _cluster.UntilAsync(asked, "somebody is told", _ => File.Exists(Alerts), Test);
        await DoneAsync(asked, "node", "standby", "n1");
        await DoneAsync(dies, "auth", "rotate");
        await _cluster.UntilAsync(
            asked,
            "n1 serves nothing",
            s => s.Slots.All(l => l is { Phase: SlotPhase.Started, Owner: not "n1" }),
            Test
        );
        await DoneAsync(dies, "node", "activate", "n1");
        await AtHomeAsync();

        _cluster.Kill(dies);
        await _cluster.UntilAsync(
            asked,
            $"n{dies} is taken over",
            s => s.Slots.All(l => l.Phase == SlotPhase.Started && l.Owner != $"n{dies}"),
            Test
        );
        Start(dies, _programs[dies]);
        await AtHomeAsync();
    }

    /// <summary>Stops a node in a planned way, and starts the other release on the same files.</summary>
    private async Task ReplaceAsync(int node, string? program)
    {
        Assert.Equal(0, await _cluster.TerminateAsync(node, Test));
        Start(node, program);
        await AtHomeAsync();
    }

    private void Start(int node, string? program)
    {
        _programs[node] = program;
        _cluster.Start(node, _text, program);
    }

    private async Task AtHomeAsync()
    {
        foreach (var node in All)
            await _cluster.UntilAtHomeAsync(node, All, Test);
        await _cluster.UntilEqualAsync(Test);
        foreach (var node in Workers)
            Assert.Equal($"n{node}", _cluster.RunnerOf($"app{node}"));
    }

    /// <summary>Restarts each other leader, so that it hands the leadership over. A busy machine may cause an election
    /// at any time.</summary>
    private async Task LedByAsync(int node)
    {
        while (true)
        {
            var status = await _cluster.UntilAsync(1, "somebody leads", s => s.Cluster.Leader is not null, Test);
            var leader = int.Parse(status.Cluster.Leader![1..], CultureInfo.InvariantCulture);
            if (leader == node)
                return;
            await ReplaceAsync(leader, _programs[leader]);
        }
    }

    private async Task DoneAsync(int through, params string[] words)
    {
        var result = await _cluster.RunAsync(through, words, Test);
        Assert.True(result.Exit == 0, $"drcm {string.Join(' ', words)}: {result.Errors}");
    }
}
