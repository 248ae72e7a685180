using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Every command of drcm that asks a daemon, between this release and each earlier one. During an upgrade,
/// people use whichever drcm their host has.</summary>
[Calm]
public sealed class CommandStories(EarlierReleases releases) : IDisposable
{
    /// <summary>The commands in an order in which none prevents the next one. The file is added to those that end with
    /// a blank.</summary>
    /// <remarks>Level of the first release that knows the command, its exit status, and its words.</remarks>
    private static readonly (int Level, int Exit, string Words)[] Commands =
    [
        (1, 0, "version"),
        (1, 0, "ping"),
        (1, 0, "ping --json"),
        (5, 0, "timing"),
        (5, 0, "logs app1"),
        (1, 0, "status"),
        (1, 0, "status --check"),
        (1, 0, "status --json"),
        (3, 0, "status --state"),
        (1, 0, "why app1"),
        (1, 0, "why n1 --json"),
        (1, 0, "events tail -n 5"),
        (1, 0, "events tail -n 5 --json"),
        (3, 0, "drill n1 --dry-run --force"),
        (1, 0, "alerts list"),
        (1, 0, "alerts list --json"),
        (1, 0, "alerts test"),
        (1, 0, "alerts silence n2 1h"),
        (1, 0, "sync status"),
        (1, 2, "sync run nothing"),
        (1, 0, "sync begin nothing n1 n2"),
        (1, 1, "sync end nothing n1 n2 --token 1"),
        (6, 1, "sync push nothing n1 n2 --token 1 --to n2 --ssh ssh --rsync rsync"),
        (6, 1, "aside restore n1 /nothing"),
        (3, 0, "config apply --dry-run "),
        (1, 0, "config apply "),
        (3, 1, "drbd accept-loss nothing n1"),
        (3, 1, "drbd init r9 --disk /dev/null --nodes n1,n2 --yes"),
        (3, 1, "postgres init nothing"),
        (3, 1, "postgres accept-loss nothing n1 --yes"),
        (3, 1, "postgres restart nothing"),
        (4, 1, "postgres reload nothing"),
        (4, 1, "postgres restart nothing --all"),
        (4, 1, "postgres switchover nothing"),
        (4, 1, "postgres reinit nothing n1"),
        (4, 1, "postgres restore nothing --to 1h --yes"),
        (4, 1, "postgres upgrade nothing 18 --yes"),
        (4, 0, "cluster stop --wait false"),
        (4, 0, "cluster start --wait false"),
        (4, 0, "node invite"),
        (1, 0, "maintenance on"),
        (1, 0, "maintenance off"),
        (1, 0, "node standby n3"),
        (1, 0, "node activate n3"),
        (1, 1, "node confirm-down n3 --yes --reason test"),
        (3, 0, "node standby n3 --dry-run"),
        (3, 0, "simulate --fail n3"),
        (1, 0, "resource move app1 n2"),
        (1, 0, "resource move app1"),
        (1, 1, "resource clear app1"),
        (2, 0, "resource restart app2"),
        (2, 0, "resource stop app2"),
        (2, 0, "resource start app2"),
        (1, 0, "audit --since 1h"),
        (1, 0, "audit --owners --json"),
        (1, 0, "audit verify"),
        (1, 0, "audit rebuild"),
        (2, 1, "cluster recover --dry-run"),
        (1, 0, "auth rotate"),
        (3, 0, "resource move app1 n2 --until 23:59"),
        (3, 0, "resource stop app1 --for 1h"),
        (3, 0, "node standby n3 --for 1h"),
        (3, 0, "maintenance on --for 1h"),
        (1, 0, "status --json"),
    ];

    /// <summary>Commands that only this release's drcm has. They need no new request, so every daemon answers
    /// them.</summary>
    private static readonly (int Level, int Exit, string Words)[] WithEarlierRequests =
    [
        (1, 0, "runs-here app1"),
        (1, 1, "runs-here app2"),
        (1, 0, "events -n 5"),
    ];

    /// <summary>They have no request of their own: they read files and variables first, or what every daemon answers to
    /// <c>status</c>.</summary>
    private static readonly string[] WithoutRequest =
    [
        "aside list",
        "aside remove",
        "config edit",
        "config rollback",
        "drbd fence-peer",
        "node remove",
        "postgres cancel",
        "postgres status",
    ];

    private readonly LoopbackCluster _cluster = new();
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public void Commands_ThatAskADaemon_AreAllTried()
    {
        var known = File.ReadLines(
                Path.Combine(RepositoryScripts.Root, "tests/property/testdata/interfaces/commands.txt")
            )
            .Select(l => l.Split(' '))
            .Where(w => w is ["drcm", .., "--run-dir", "VALUE"])
            .Select(w => string.Join(' ', w[1..^2]));

        Assert.All(known.Except(WithoutRequest), name =>
            Assert.Contains([.. WithEarlierRequests, .. Commands], c =>
                c.Words == name || c.Words.StartsWith($"{name} ", StringComparison.Ordinal)
            )
        );
    }

    [Theory]
    [InlineData(EarlierReleases.First, FeatureLevel.First)]
    [InlineData(EarlierReleases.Second, FeatureLevel.Second)]
    [InlineData(EarlierReleases.Third, FeatureLevel.Third)]
    [InlineData(EarlierReleases.Fourth, FeatureLevel.Fourth)]
    [InlineData(EarlierReleases.Fifth, FeatureLevel.Fifth)]
    public async Task Drcm_OfThisRelease_WorksWithAnEarlierDaemon(string release, int level) =>
        await TryAllAsync(
            RunProgram.Drcm,
            await releases.DaemonAsync(release),
            level,
            "use a drcm of the same release"
        );

    [Theory]
    [InlineData(EarlierReleases.First, FeatureLevel.First)]
    [InlineData(EarlierReleases.Second, FeatureLevel.Second)]
    [InlineData(EarlierReleases.Third, FeatureLevel.Third)]
    [InlineData(EarlierReleases.Fourth, FeatureLevel.Fourth)]
    [InlineData(EarlierReleases.Fifth, FeatureLevel.Fifth)]
    public async Task Drcm_OfAnEarlierRelease_WorksWithThisDaemon(string release, int level) =>
        await TryAllAsync(await releases.CliAsync(release), TestPrograms.Daemon, level, "--help", "did you mean");

    /// <param name="level">Newest feature level that both programs know.</param>
    /// <param name="remedies">One is part of the refusal of a command that only one of them knows.</param>
    private async Task TryAllAsync(string drcm, string drcmd, int level, params string[] remedies)
    {
        var text = $"{_cluster.Text([1, 2, 3])}[CM_ALERTS]\nexec, program=/bin/true\n";
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text, drcmd);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        // One of the commands has this as its exit status. A guard may be ready only after the applications.
        await _cluster.UntilAsync(1, "it is healthy", s => Health.Of(s).Level == HealthLevel.Good, Test);
        var file = _files.Write("changed.cfg", $"# changed\n{text}");

        var wrong = new List<string>();
        foreach (var (since, exit, words) in drcm == RunProgram.Drcm ? WithEarlierRequests.Concat(Commands) : Commands)
        {
            var run = await _cluster.RunAsync(
                1,
                [
                    .. words.Split(' ', StringSplitOptions.RemoveEmptyEntries),
                    .. words.EndsWith(' ') ? [file] : Array.Empty<string>(),
                ],
                Test,
                drcm
            );
            var isKnown = since <= level;
            var hasRemedy = remedies.Any(r => run.Errors.Contains(r, StringComparison.Ordinal));
            // This command applies its own rules to the state, so it refuses that of a later level.
            if (isKnown && drcmd == TestPrograms.Daemon && words.StartsWith("simulate", StringComparison.Ordinal))
            {
                if (run.Exit != 1 || !run.Errors.Contains("; use drcm ", StringComparison.Ordinal))
                    wrong.Add($"drcm {words}: exit status {run.Exit}\n{run.Errors}");
            }
            else if (run.Exit != (isKnown ? exit : 2) || !(isKnown || hasRemedy))
                wrong.Add($"drcm {words}: exit status {run.Exit}\n{run.Output}\n{run.Errors}");
        }
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }
}
