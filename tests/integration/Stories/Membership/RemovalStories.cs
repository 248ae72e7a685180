using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary><c>drcm node remove</c> with real daemons.</summary>
public sealed class RemovalStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private readonly StandIns _services = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _services.Dispose();
    }

    [Calm]
    [Fact]
    public async Task Remove_HomeNode_OnlyWhatRunsThereMovesAndItsDaemonEnds()
    {
        await StartAsync();
        await DoneAsync("resource", "move", "service:away", "n3", "--wait");
        await DoneAsync("resource", "stop", "service:stopped", "--wait");
        var before = _services.Done.Length;
        Assert.Contains("\n-nodename = n1\n", (await DoneAsync("node", "remove", "n1", "--dry-run")).Output);
        Assert.Equal(2, (await DrcmAsync("node", "remove", "n1")).Exit);
        Assert.Contains("n2 cannot remove itself", (await DrcmAsync("node", "remove", "n2", "--yes")).Errors);
        await DoneAsync("maintenance", "on");
        Assert.Contains("during a maintenance", (await DrcmAsync("node", "remove", "n1", "--yes")).Errors);
        await DoneAsync("maintenance", "off");
        _cluster.ExpectEnd(1);

        var removed = await DoneAsync("node", "remove", "n1", "--yes");

        Assert.Contains("n1 has left the cluster, and drcm ends there", removed.Output);
        Assert.Equal(78, await _cluster.ExitAsync(1, Test));
        Assert.DoesNotContain("did you mean", (await DrcmAsync("node", "remove", "n1", "--yes")).Errors);
        Assert.Equal(["n1 stop here", "n2 start here"], _services.Done[before..].Order(StringComparer.Ordinal));
        Assert.Equal("n2", _cluster.RunnerOf("app1"));
        var status = await _cluster.UntilAsync(3, "n3 has the file", s => s.Cluster.ConfigMatches == true, Test);
        Assert.True(LoopbackCluster.Votes(status, 2, 3, 4));
        Assert.Contains("nodes=n3 all # away", await File.ReadAllTextAsync(_cluster.ConfigOf(3), Test));

        // The slot is still watched under its new name.
        _services.Stop(3, "away");
        await _cluster.UntilAsync(
            3,
            "the failure counts",
            s => s.Slots.Any(l => l is { Slot: "service:away@n3", Failures: [_] }),
            Test
        );
    }

    [Calm]
    [Theory]
    [InlineData("node", "standby")]
    [InlineData("maintenance", "on")]
    public async Task Remove_NoOtherNodeTakesResources_IsRefused(string family, string command)
    {
        await StartAsync();
        foreach (var node in new[] { "n2", "n3", "n4" })
            await DoneAsync(family, command, node);

        var refused = await DrcmAsync("node", "remove", "n1", "--yes");

        Assert.Equal(1, refused.Exit);
        Assert.Contains("would stay down, so nothing was changed", refused.Errors);
    }

    [Calm]
    [Fact]
    public async Task Remove_ResourceIsBarredFromAnotherNode_IsRefused()
    {
        await StartAsync("[CM_OPTIONS]\nservice:here, migration_threshold=1\n");
        await DoneAsync("resource", "move", "service:here", "n2", "--wait");
        _services.Stop(2, "here");
        await _cluster.UntilAsync(
            2,
            "it is back",
            s => s.Slots.Any(l => l is { Nickname: "here", Owner: "n1", IsRunning: true }),
            Test
        );

        var refused = await DrcmAsync("node", "remove", "n1", "--yes");

        Assert.Equal(1, refused.Exit);
        Assert.Contains("service:here has failed on n2", refused.Errors);
    }

    [Calm]
    [Fact]
    public async Task Remove_StartFailsOnTheNextNode_TheNodeStaysAndRunsItAgain()
    {
        await StartAsync("[CM_OPTIONS]\nservice:here, migration_threshold=1\n");
        var file = await File.ReadAllTextAsync(_cluster.ConfigOf(2), Test);
        _services.Break(2, "here");

        var failed = await DrcmAsync("node", "remove", "n1", "--yes");

        Assert.Equal(1, failed.Exit);
        Assert.Contains("n1 stays in the cluster: service:here has failed on n2", failed.Errors);
        Assert.Equal(file, await File.ReadAllTextAsync(_cluster.ConfigOf(2), Test));
        await _cluster.UntilAsync(2, "it is back", _ => _services.Runs(1, "here"), Test);
    }

    [Calm]
    [Fact]
    public async Task Remove_IsInterruptedDuringAMove_SaysThatTheNodeStays()
    {
        await StartAsync();
        var file = await File.ReadAllTextAsync(_cluster.ConfigOf(2), Test);
        _services.Hold("here");
        using var removal = RunProgram.StartInterruptible(
            "node",
            "remove",
            "n1",
            "--yes",
            "--config",
            _cluster.ConfigOf(2),
            "--socket",
            _cluster.Socket(2)
        );
        await _cluster.UntilAsync(2, "n1 stops it", _ => _services.Asked.Contains("n1 stop here"), Test);

        await RunProgram.InterruptAsync(removal, Test);
        _services.Release("here");

        Assert.Equal(130, removal.ExitCode);
        Assert.Contains("Moving the resources off n1", await removal.StandardOutput.ReadToEndAsync(Test));
        Assert.Contains("n1 stays in the cluster", await removal.StandardError.ReadToEndAsync(Test));
        await _cluster.UntilAsync(2, "the move continues", _ => _services.Runs(2, "here"), Test);
        Assert.Equal(file, await File.ReadAllTextAsync(_cluster.ConfigOf(2), Test));
    }

    [Calm]
    [Fact]
    public async Task Remove_BackupNodeThatRunsAResource_ItStillFailsBack()
    {
        await StartAsync();
        await DoneAsync("node", "standby", "n4", "--wait");
        Assert.True(_services.Runs(1, "other"));
        _cluster.ExpectEnd(1);
        await DoneAsync("node", "remove", "n1", "--yes");
        Assert.Equal(78, await _cluster.ExitAsync(1, Test));

        await DoneAsync("node", "activate", "n4", "--wait");

        Assert.True(_services.Runs(4, "other"));
    }

    [Timed]
    [Fact]
    public async Task Remove_DeadNode_NothingIsRestarted()
    {
        _cluster.Timing = ClusterTiming.Story;
        await StartAsync();
        _cluster.Kill(1);
        await _cluster.UntilAsync(
            2,
            "n2 has taken over",
            s => s.Slots.All(l => l is { Phase: SlotPhase.Started, Owner: not "n1" }),
            Test
        );
        var before = _services.Done;

        var removed = await DoneAsync("node", "remove", "n1", "--yes");

        Assert.Contains("Its daemon could not be asked to end", removed.Output);
        await _cluster.UntilAtHomeAsync(2, [2, 3, 4], Test);
        Assert.Equal(before, _services.Done);
    }

    [Calm]
    [Fact]
    public async Task Remove_OneOfTwoNodes_TheOtherGoesOnAlone()
    {
        var text = _cluster.Text([1, 2]).Replace("initdead", "arbitration_ip = none\ninitdead");
        foreach (var node in new[] { 1, 2 })
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(2, [1, 2], Test);
        _cluster.ExpectEnd(1);

        await DoneAsync("node", "remove", "n1", "--yes");

        Assert.Equal(78, await _cluster.ExitAsync(1, Test));
        await DoneAsync("resource", "restart", "application:app1", "--wait");
        Assert.Equal("n2", _cluster.RunnerOf("app1"));
    }

    private async Task StartAsync(string options = "")
    {
        int[] nodes = [1, 2, 3, 4];
        string[] names = ["here", "away", "stopped"];
        var text =
            _cluster.Text(nodes, _ => "services_check = 1\n")
            + $"[CM_SERVICES]\nother, other, {_services.Script}, nodes=n4 all\n"
            + string.Concat(names.Select(name => $"{name}, {name}, {_services.Script}, nodes=all # {name}\n"))
            + options;
        foreach (var node in nodes)
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(2, nodes, Test);
    }

    private async Task<ProgramResult> DoneAsync(params string[] words)
    {
        var result = await DrcmAsync(words);
        Assert.True(result.Exit == 0, result.Output + result.Errors);
        return result;
    }

    private Task<ProgramResult> DrcmAsync(params string[] words) =>
        _cluster.RunAsync(2, [.. words, "--config", _cluster.ConfigOf(2)], Test);
}
