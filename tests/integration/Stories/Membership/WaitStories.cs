using System.Text.Json;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary><c>--wait</c>: when the command returns, what it says is true.</summary>
[Calm]
public sealed class WaitStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Wait_StandbyRestartStopAndAFailingMove_ReturnWhenItIsSoOrCannotBe()
    {
        var start = _files.Write(
            "start",
            "#!/bin/sh\ncase $1 in */app3.n2) echo no room here; exit 1 ;; esac\ntouch \"$1\"\n",
            isProgram: true
        );
        var text = _cluster.Text([1, 2, 3]).Replace(" touch ", $" {start} ", StringComparison.Ordinal);
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text);
        foreach (var node in new[] { 1, 2, 3 })
            await _cluster.UntilAtHomeAsync(node, [1, 2, 3], Test);

        await DoneAsync("node", "standby", "n1", "--for", "1h");
        Assert.NotEqual("n1", (await SlotAsync("app1")).Owner);
        await DoneAsync("node", "activate", "n1");
        Assert.Equal("n1", (await SlotAsync("app1")).Owner);

        var before = await SlotAsync("app2");
        var restarted = await _cluster.RunAsync(3, ["resource", "restart", "app2", "--wait", "--json"], Test);
        Assert.True((await SlotAsync("app2")).Token > before.Token, restarted.Output);
        var told = JsonSerializer.Deserialize(restarted.Output, ControlJson.Default.WaitedAnswer)!;
        Assert.True(told is { TookMs: > 0, Missed: [] }, restarted.Output);

        await DoneAsync("resource", "stop", "app2");
        Assert.Null((await SlotAsync("app2")).Owner);

        var moved = await _cluster.RunAsync(3, ["resource", "move", "app3", "n2", "--wait"], Test);
        Assert.Equal(1, moved.Exit);
        Assert.StartsWith("drcm: application:app3@n3 does not run on n2: ", moved.Errors, StringComparison.Ordinal);
        Assert.Contains("no room here", moved.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Standby_StartThatFailsElsewhere_IsRefusedOrGoesBack()
    {
        const string OnlyAtHome = "case $1 in */app1.n[23]) echo no room here; exit 1 ;; esac\n";
        var start = Program("");
        var text = _cluster.Text([1, 2, 3]).Replace(" touch ", $" {start} ", StringComparison.Ordinal);
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text);
        foreach (var node in new[] { 1, 2, 3 })
            await _cluster.UntilAtHomeAsync(node, [1, 2, 3], Test);
        await _cluster.UntilAsync(3, "all features are on", s => s.Cluster.FeatureLevel == FeatureLevel.Newest, Test);
        var before = await SlotAsync("app1");

        File.Delete(start);
        Assert.Contains("could not take over application:app1", await UnsafeAsync(), StringComparison.Ordinal);
        Assert.Equal(before.Token, (await SlotAsync("app1")).Token);

        Program(OnlyAtHome);
        Assert.Contains("no room here", await UnsafeAsync("--wait"), StringComparison.Ordinal);
        Assert.True(await SlotAsync("app1") is { Owner: "n1" } back && back.Token > before.Token);
        Assert.Contains("a reboot of n1 is not safe", await UnsafeAsync(), StringComparison.Ordinal);

        Program("");
        await _cluster.RunAsync(3, ["resource", "clear", "app1"], Test);
        await DoneAsync("node", "standby", "n1");
        Assert.NotEqual("n1", (await SlotAsync("app1")).Owner);

        string Program(string first) => _files.Write("start", $"#!/bin/sh\n{first}touch \"$1\"\n", isProgram: true);

        async Task<string> UnsafeAsync(params string[] options)
        {
            var result = await _cluster.RunAsync(3, ["node", "standby", "n1", .. options], Test);
            Assert.True(result.Exit == 1, result.Output);
            return result.Errors;
        }
    }

    private async Task DoneAsync(params string[] words)
    {
        var result = await _cluster.RunAsync(3, [.. words, "--wait"], Test);
        Assert.True(result.Exit == 0, result.Errors);
        Assert.Matches(@"\nIn effect after \d+\.\d s\.\n((Running on n\d|Stopped): .*\.\n)?$", result.Output);
    }

    private async Task<SlotLine> SlotAsync(string nickname)
    {
        var status = await _cluster.Control(3).StatusAsync(Test);
        var slot = status.Slots.Single(s => s.Nickname == nickname);
        Assert.True(slot.IsRunning || slot.Owner is null, $"{slot}");
        return slot;
    }
}
