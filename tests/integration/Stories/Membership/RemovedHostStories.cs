using Drcm.Integration.Tests.Cli;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>From its removal on, a node gets no key and no say (O22), with real daemons.</summary>
[Calm]
public sealed class RemovedHostStories : IDisposable
{
    private const string NoSay = "n4 is not in the configuration of the cluster, so it has no say";

    private readonly LoopbackCluster _cluster = new();

    private readonly StandIns _services = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _services.Dispose();
    }

    [Fact]
    public async Task Rotate_HostThatWasRemovedWhileOffIsBack_ItGetsNothingAndTheStatusNamesIt()
    {
        await StartAsync(_cluster.Text([1, 2, 3, 4]));
        Assert.Equal(0, await _cluster.TerminateAsync(4, Test));
        await DoneAsync(1, "node", "remove", "n4", "--yes", "--config", _cluster.ConfigOf(1));
        await ApplyAsync($"# after-removal-7\n{await File.ReadAllTextAsync(_cluster.ConfigOf(1), Test)}");

        _cluster.Start(4, "");

        var own = await _cluster.UntilAsync(4, "it knows", s => s.IsRemoved, Test);
        Assert.Contains("does not name this node, n4", Assert.Single(Health.Of(own).Sentences));
        var seen = await _cluster.UntilAsync(1, "n1 names it", s => !s.RemovedHosts.IsEmpty, Test);
        Assert.Equal(new RemovedLine("n4", _cluster.Address(4), HasKey: true), Assert.Single(seen.RemovedHosts));
        AssertNoted(seen, "and has the auth key");
        Assert.Contains(NoSay, (await _cluster.RunAsync(4, ["maintenance", "on"], Test)).Errors);
        Assert.Contains(NoSay, (await _cluster.RunAsync(4, ["auth", "rotate"], Test)).Errors);
        var recovery = await _cluster.RunAsync(4, ["cluster", "recover", "--dry-run"], Test);
        Assert.Contains("this node was removed", recovery.Output + recovery.Errors);
        var asked = await RunProgram.ToEndAsync(
            TestHosts.TestPrograms.Daemon,
            ["ask", "--config", _cluster.ConfigOf(4), "--node", "n4"],
            Test
        );
        Assert.Equal(3, asked.Output.Split('\n').Count(line => line.Contains(NoSay, StringComparison.Ordinal)));

        await DoneAsync(1, "auth", "rotate");

        seen = await _cluster.UntilAsync(
            1,
            "its key is refused",
            s => s is { RemovedHosts: [{ HasKey: false }], Key.RotatesTo: null },
            Test
        );
        AssertNoted(seen, "and is refused");
        Assert.False(seen.Cluster.InMaintenance);
        Assert.NotEqual(own.Key, seen.Key);
        await AssertKeepsKeyAsync(own);
        var versions = Directory.GetFiles(_cluster.SpoolOf(4), "*.cfg", SearchOption.AllDirectories);
        Assert.NotEmpty(versions);
        Assert.DoesNotContain(versions, file => File.ReadAllText(file).Contains("after-removal-7"));
    }

    [Fact]
    public async Task Rotate_NodeStillHandsOver_ItHasNoSayAndTheRotationWaitsUntilItHasLeft()
    {
        string Text(int[] nodes, string home) =>
            $"{_cluster.Text(nodes)}[CM_SERVICES]\nslow, slow, {_services.Script}, nodes={home} all\n";
        await StartAsync(Text([1, 2, 3, 4], "n4"));
        var own = await _cluster.Control(4).StatusAsync(Test);
        _services.Hold("slow");
        await ApplyAsync(Text([1, 2, 3], "n1"));
        await _cluster.UntilAsync(4, "it stops the service", _ => _services.Asked.Contains("n4 stop slow"), Test);
        await _cluster.UntilAsync(
            1,
            "it does not vote",
            s => s.Cluster.Leader is not (null or "n4") && s.Nodes.Length == 3,
            Test
        );

        var command = await _cluster.RunAsync(4, ["maintenance", "on"], Test);
        var rotation = await _cluster.RunAsync(1, ["auth", "rotate", "--timeout", "0"], Test);

        Assert.Contains(NoSay, command.Errors);
        Assert.Equal(1, rotation.Exit);
        await TestHosts.Wait.UntilAsync(
            "the rotation waits for n4",
            async limit =>
                (await _cluster.Control(1).KeyProgressAsync(limit)).WaitingFor is [var only]
                && only.StartsWith("n4: it gets no key", StringComparison.Ordinal),
            Test
        );
        _services.Release("slow");
        await _cluster.UntilAsync(1, "the key is new", s => s.Key is { RotatesTo: null } && s.Key != own.Key, Test);
        await _cluster.UntilAsync(1, "n1 has the service", _ => _services.Runs(1, "slow"), Test);
        await AssertKeepsKeyAsync(own);
    }

    /// <summary>The daemon is killed, so its application is left. It reads nothing of its removal in the log.</summary>
    [Timed]
    [Fact]
    public async Task Start_RemovedWhileItsApplicationRanOn_StopsItAndARollbackBringsTheNodeBack()
    {
        _cluster.Timing = Clusters.ClusterTiming.Story;
        await StartAsync(_cluster.Text([1, 2, 3, 4]));
        _cluster.Kill(4);
        await _cluster.UntilAsync(1, "it is down", s => s.Slots.All(l => l.Owner is not (null or "n4")), Test);
        await DoneAsync(1, "node", "remove", "n4", "--yes", "--config", _cluster.ConfigOf(1));
        Assert.Contains("n4", _cluster.RunnerOf("app4"));

        _cluster.Start(4, "");

        await _cluster.UntilAsync(4, "it has stopped", s => s.IsRemoved && _cluster.RunnerOf("app4") == "n1", Test);
        await DoneAsync(1, "config", "rollback", "--config", ConfigWithSpool());
        await _cluster.UntilAsync(4, "it is back", s => !s.IsRemoved && _cluster.RunnerOf("app4") == "n4", Test);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3, 4], Test);
    }

    [Fact]
    public async Task Rollback_PastAJoinAtATerminal_AsksBeforeTheNodeLeaves()
    {
        const string Terminal = "/usr/bin/script";
        Assert.SkipUnless(File.Exists(Terminal), $"{Terminal} is missing: install util-linux");
        _cluster.Start(1, _cluster.Text([1]));
        await _cluster.UntilAtHomeAsync(1, [1], Test);
        var second = $"[CM_NODE]\nnodename = n2\nhostname = n2\nkeep_alive_ip = {_cluster.Address(2)}\n";
        await ApplyAsync(_cluster.Text([1]) + second);
        var versions = Path.Combine(_cluster.SpoolOf(1), "configurations");
        await _cluster.UntilAsync(1, "both are kept", _ => Directory.GetFiles(versions, "*.cfg").Length == 2, Test);
        var rollback = $"{RunProgram.Drcm} config rollback --config {ConfigWithSpool()} --socket {_cluster.Socket(1)}";
        Task<ProgramResult> AnswerAsync(string word) =>
            RunProgram.ToEndAsync("/bin/sh", ["-c", $"echo {word} | {Terminal} -qec '{rollback}' /dev/null"], Test);

        var declined = await AnswerAsync("no");

        Assert.Equal(1, declined.Exit);
        Assert.Contains("use drcm node remove n2", declined.Output);
        Assert.Contains("Type yes to confirm that n2 leaves the cluster", declined.Output);
        Assert.Equal(2, (await _cluster.Control(1).StatusAsync(Test)).Nodes.Length);
        Assert.Equal(0, (await AnswerAsync("yes")).Exit);
        await _cluster.UntilAsync(1, "n2 has left", s => s.Nodes.Length == 1, Test);
    }

    [Fact]
    public async Task Apply_NewHostRunsAlready_ItGetsTheLogOnlyThen()
    {
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, _cluster.Text([1, 2, 3]));
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        _cluster.Start(4, _cluster.Text([1, 2, 3, 4]));
        Assert.Equal(0, (await _cluster.UntilAsync(4, "it is refused", s => s.IsRemoved, Test)).Cluster.Applied);

        await ApplyAsync(_cluster.Text([1, 2, 3, 4]));

        Assert.False((await _cluster.UntilAtHomeAsync(4, [1, 2, 3, 4], Test)).IsRemoved);
        Assert.Empty((await _cluster.UntilAtHomeAsync(1, [1, 2, 3, 4], Test)).RemovedHosts);
    }

    /// <summary>A rollback finds the earlier files by <c>spool_dir</c>, which these daemons get as an option.</summary>
    private string ConfigWithSpool()
    {
        var (own, section) = (_cluster.ConfigOf(1), "[CM_SERVER]\n");
        var text = File.ReadAllText(own)
            .Replace(section, $"{section}spool_dir = {_cluster.SpoolOf(1)}\n", StringComparison.Ordinal);
        File.WriteAllText($"{own}.spool", text);
        return $"{own}.spool";
    }

    private static void AssertNoted(ClusterStatus status, string words)
    {
        var findings = Health.Of(status).Findings.Where(finding => finding.Subjects.Contains("n4"));
        Assert.Equal(HealthLevel.Good, Assert.Single(findings).Severity);
        Assert.Contains(words, findings.Single().Sentence);
    }

    private async Task AssertKeepsKeyAsync(ClusterStatus before)
    {
        Assert.Equal(before.Key!.Fingerprint, (await _cluster.Control(4).StatusAsync(Test)).Key!.Fingerprint);
        var folder = Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(4))!, ".auth");
        Assert.False(File.Exists(Path.Combine(folder, "authkey.next")));
    }

    private async Task StartAsync(string text)
    {
        int[] nodes = [1, 2, 3, 4];
        foreach (var node in nodes)
            _cluster.Start(node, text);
        foreach (var node in nodes)
            await _cluster.UntilAtHomeAsync(node, nodes, Test);
    }

    private async Task ApplyAsync(string text)
    {
        var applied = await _cluster.ApplyAsync(through: 1, text, Test);
        Assert.True(applied.Exit == 0, applied.Errors);
    }

    private async Task DoneAsync(int through, params string[] words)
    {
        var result = await _cluster.RunAsync(through, words, Test);
        Assert.True(result.Exit == 0, result.Output + result.Errors);
    }
}
