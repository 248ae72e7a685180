using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Three nodes with two groups, a disk in each, and a single service are upgraded from an earlier release, one
/// after the other.</summary>
[Timed]
public sealed class GroupUpgradeStories(EarlierReleases releases) : IDisposable
{
    private static readonly int[] All = [1, 2, 3];
    private readonly LoopbackCluster _cluster = new() { Timing = new ClusterTiming(200, 25, 2500) };
    private readonly StandIns _host = new();
    private readonly Dictionary<int, string?> _programs = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>n1 has the group g1, n2 has g2, and n3 has the service web. Each node is a backup for the
    /// others.</summary>
    private string Text
    {
        get
        {
            var port = _cluster.EndPoint(1).Port;
            string[] own =
            [
                "node_groups = g1\nnode_backup_groups = n2:g2\nnode_backup_services = n3:web\n",
                "node_groups = g2\nnode_backup_groups = n1:g1\n",
                "node_services = web\nnode_backup_groups = n1:g1, n2:g2\n",
            ];
            var nodes = All.Zip(own, (n, lines) =>
                $"[CM_NODE]\nnodename = n{n}\nhostname = n{n}\nkeep_alive_ip = {_cluster.Address(n)}\n"
                + $"services_check = 1\nfilesystems_check = 1\n{lines}"
            );
            return $"""
                [CM_SERVER]
                udpport = {port}
                tcpport = {port}
                http_port = 0
                {_cluster.Timing.Lines}
                initdead = 20
                [CM_FILESYSTEMS]
                d1, /dev/sdd1, /srv/d1, {_host.Script}
                d2, /dev/sdd2, /srv/d2, {_host.Script}
                [CM_SERVICES]
                db1, db1, {_host.Script}
                db2, db2, {_host.Script}
                web, web, {_host.Script}
                [CM_GROUPS]
                g1, filesystem:d1, service:db1
                g2, filesystem:d2, service:db2
                [CM_OPTIONS]
                filesystem:d1, probe=script
                filesystem:d2, probe=script
                service:web, exclusive=yes
                {string.Concat(nodes)}
                """;
        }
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _host.Dispose();
    }

    [Full]
    [Fact]
    public Task Upgrade_LeaderFirst_NothingRunsTwice() => UpgradeAsync(EarlierReleases.Second, LeaderFirst);

    [Full]
    [Fact]
    public Task Upgrade_LeaderLast_NothingRunsTwice() => UpgradeAsync(EarlierReleases.Second, LeaderLast);

    [Fact]
    public Task Upgrade_FromThePreviousReleaseLeaderFirst_NothingRunsTwice() =>
        UpgradeAsync(EarlierReleases.Previous, LeaderFirst);

    [Full]
    [Fact]
    public Task Upgrade_FromThePreviousReleaseLeaderLast_NothingRunsTwice() =>
        UpgradeAsync(EarlierReleases.Previous, LeaderLast);

    [Full]
    [Fact]
    public Task Upgrade_FromTheThirdReleaseLeaderFirst_NothingRunsTwice() =>
        UpgradeAsync(EarlierReleases.Third, LeaderFirst);

    [Full]
    [Fact]
    public Task Upgrade_FromTheThirdReleaseLeaderLast_NothingRunsTwice() =>
        UpgradeAsync(EarlierReleases.Third, LeaderLast);

    [Full]
    [Fact]
    public Task Upgrade_FromTheFourthReleaseLeaderFirst_NothingRunsTwice() =>
        UpgradeAsync(EarlierReleases.Fourth, LeaderFirst);

    [Full]
    [Fact]
    public Task Upgrade_FromTheFourthReleaseLeaderLast_NothingRunsTwice() =>
        UpgradeAsync(EarlierReleases.Fourth, LeaderLast);

    private static int LeaderFirst(int node, int leader) => node == leader ? 0 : 1;

    private static int LeaderLast(int node, int leader) => node == leader ? 1 : 0;

    /// <param name="turn">Of a node and the leader: nodes with lower numbers are upgraded first.</param>
    private async Task UpgradeAsync(string release, Func<int, int, int> turn)
    {
        var old = await releases.DaemonAsync(release);
        foreach (var node in All)
            Start(node, old);
        await AtHomeAsync();
        var first = await LeaderAsync();
        int[] order = [.. All.OrderBy(n => turn(n, first))];

        await ReplaceAsync(order[0]);
        await MoveAsync(through: order[0]);
        await TakeOverAsync(dies: order[2], asked: order[0]);

        await ReplaceAsync(order[1]);
        await MoveAsync(through: order[2]);
        await TakeOverAsync(dies: order[1], asked: order[2]);
        if (release == EarlierReleases.Second)
        {
            foreach (var node in order[..2])
            {
                AssertRefused(
                    $"restart in [CM_OPTIONS] needs a newer drcm on n{order[2]} (2.0.0+7c04e8e)",
                    await ApplyNewKeyAsync(node)
                );
                AssertRefused(
                    "this needs a newer release on every node",
                    await _cluster.RunAsync(node, ["maintenance", "on", "n1"], Test)
                );
            }
        }

        await ReplaceAsync(order[2]);
        foreach (var node in All)
            await _cluster.UntilAsync(
                node,
                "the new features are there",
                s => s.Cluster.FeatureLevel == FeatureLevel.Newest,
                Test
            );
        var applied = await ApplyNewKeyAsync(order[0]);
        Assert.True(applied.Exit == 0, applied.Errors);
        await AtHomeAsync();
        AssertNothingRanTwice();
        await _cluster.VerifyHistoriesAsync(Test);
    }

    /// <summary>Moves a group and back, and checks that nothing else moves.</summary>
    private async Task MoveAsync(int through)
    {
        var before = _host.Done.Length;
        await DoneAsync(through, "resource", "move", "group:g1", "n3");
        await _cluster.UntilAsync(through, "g1 has moved", s => IsOn(s, "group:g1", "n3"), Test);
        await DoneAsync(through, "resource", "move", "group:g1", "n1");
        await AtHomeAsync();
        Assert.All(_host.Done[before..], a =>
            Assert.EndsWith("d1", a.Replace("db1", "d1", StringComparison.Ordinal), StringComparison.Ordinal)
        );
    }

    /// <summary>Kills a node, and starts the same release on it again after another node has taken over.</summary>
    private async Task TakeOverAsync(int dies, int asked)
    {
        _cluster.Kill(dies);
        await _cluster.UntilAsync(
            asked,
            "it is dead, and its guard has released everything",
            s => s.Nodes[dies - 1].Status == NodeStatus.Down && _host.IsIdle(dies),
            Test
        );
        await DoneAsync(asked, "node", "confirm-down", $"n{dies}", "--yes");
        await _cluster.UntilAsync(
            asked,
            "others have taken over",
            s => s.Slots.All(l => l.Phase == SlotPhase.Started && l.Owner != $"n{dies}"),
            Test
        );
        Start(dies, _programs[dies]);
        await AtHomeAsync();
    }

    /// <summary>Stops a node in a planned way, and starts this release on the same files.</summary>
    private async Task ReplaceAsync(int node)
    {
        Assert.Equal(0, await _cluster.TerminateAsync(node, Test));
        Start(node, program: null);
        await AtHomeAsync();
    }

    private void Start(int node, string? program)
    {
        _programs[node] = program;
        _cluster.Start(node, Text, program);
    }

    /// <summary>Waits until everything runs at home, and all nodes have the same state.</summary>
    private async Task AtHomeAsync()
    {
        foreach (var node in All)
            await _cluster.UntilAtHomeAsync(node, All, Test);
        await _cluster.UntilEqualAsync(Test);
    }

    private async Task<int> LeaderAsync()
    {
        var status = await _cluster.UntilAsync(1, "somebody leads", s => s.Cluster.Leader is not null, Test);
        return int.Parse(status.Cluster.Leader![1..], CultureInfo.InvariantCulture);
    }

    /// <summary>Applies a configuration with a key that the second release does not know.</summary>
    private Task<ProgramResult> ApplyNewKeyAsync(int through) =>
        _cluster.ApplyAsync(
            through,
            Text.Replace(
                    "[CM_GROUPS]",
                    $"[CM_APPLICATIONS]\nnap, {Me.User}:{Me.Group}, setsid sleep 600 >/dev/null 2>&1 &, true\n"
                        + "[CM_GROUPS]",
                    StringComparison.Ordinal
                )
                .Replace(
                    "service:web, exclusive=yes",
                    "service:web, exclusive=yes\napplication:nap, restart=always",
                    StringComparison.Ordinal
                )
                .Replace(
                    "node_services = web",
                    "node_services = web\nnode_applications = nap",
                    StringComparison.Ordinal
                ),
            Test
        );

    private async Task DoneAsync(int through, params string[] words)
    {
        var result = await _cluster.RunAsync(through, words, Test);
        Assert.True(result.Exit == 0, $"drcm {string.Join(' ', words)}: {result.Output}{result.Errors}");
    }

    private static bool IsOn(ClusterStatus status, string group, string node) =>
        status.Slots.Count(s => s.Group == group && s.Phase == SlotPhase.Started && s.Owner == node) == 2;

    private static void AssertRefused(string why, ProgramResult result)
    {
        Assert.Equal(1, result.Exit);
        Assert.Contains($"drcm: refused: {why}", result.Errors, StringComparison.Ordinal);
    }

    /// <summary>Each service and disk has stopped before it started elsewhere.</summary>
    private void AssertNothingRanTwice()
    {
        var runs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var words in _host.Done.Select(a => a.Split(' ')))
        {
            if (words is [var node, "start", var name])
                Assert.True(
                    runs.TryAdd(name, node),
                    $"{name} started on {node} beside {runs[name]}:\n{string.Join('\n', _host.Done)}"
                );
            else
                Assert.True(runs.Remove(words[2]));
        }
    }
}
