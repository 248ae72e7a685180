using System.Threading.Channels;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>Applications without an <c>ensure_script</c>: their end is noticed, and how they ended.</summary>
public sealed class ApplicationEndTests : IDisposable
{
    private readonly ActionBench _bench = new();
    private readonly Channel<ResourceId> _ended = Channel.CreateUnbounded<ResourceId>();
    private readonly ExitMonitor<ResourceId> _exits = new();

    public ApplicationEndTests()
    {
        _exits.Ended = id => _ended.Writer.TryWrite(id);
        _bench.Actions.Exits = _exits;
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _exits.Dispose();
        _bench.Dispose();
    }

    /// <summary>The start command ends at once, and leaves a program that waits for a file.</summary>
    [Calm]
    [Theory]
    [InlineData("exit 0", false, "it has ended with exit code 0")]
    [InlineData("exit 7", true, "it has ended with exit code 7")]
    [InlineData("kill -9 $$", true, "it has ended by signal 9")]
    [InlineData("kill -15 $$", false, "it has ended by signal 15")]
    public async Task ProgramEnds_IsToldWithItsExitCode(string end, bool isFault, string detail)
    {
        var shop = await StartAsync(end);
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(shop, ActionKind.Monitor)).Outcome);

        var seen = await EndAsync(shop);

        Assert.Equal(ActionOutcome.Failed, seen.Outcome);
        Assert.SkipWhen(seen.IsFault is null, "needs Linux 6.15");
        Assert.Equal((isFault, detail), (seen.IsFault, seen.Detail));
    }

    /// <summary>The next daemon did not start the program. It adopts it.</summary>
    [Calm]
    [Fact]
    public async Task ProgramEndsAfterARestartOfTheDaemon_IsToldAsWell()
    {
        var shop = await StartAsync("exit 7");
        _bench.RestartDaemon();
        _bench.Actions.Exits = _exits;
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(shop, ActionKind.Monitor)).Outcome);

        Assert.Equal(ActionOutcome.Failed, (await EndAsync(shop)).Outcome);
    }

    /// <summary>As after <c>docker start</c>, the application does not run below its start command.</summary>
    [Fact]
    public async Task StartLeavesNoProcess_NothingIsKnown()
    {
        var shop = ActionBench.Application("true", "true");
        await _bench.RunAsync(shop, ActionKind.Start);
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(shop, ActionKind.Monitor)).Outcome);
    }

    [Theory]
    [InlineData("exit 0", ActionOutcome.Succeeded)]
    [InlineData("exit 3", ActionOutcome.Failed)]
    [InlineData("exit 1", ActionOutcome.Succeeded)]
    public async Task StartLeavesNoProcess_TheStatusProgramTells(string status, ActionOutcome expected)
    {
        var shop = ActionBench.Application("true", "true") with { StatusProgram = status };
        await _bench.RunAsync(shop, ActionKind.Start);
        Assert.Equal(expected, (await _bench.RunAsync(shop, ActionKind.Monitor)).Outcome);
    }

    private async Task<ApplicationDefinition> StartAsync(string end)
    {
        Assert.SkipUnless(ControlGroups.AreThere, "needs root and cgroup v2: the program leaves its process group");
        var (file, there) = (_bench.Directory["end"], _bench.Directory["there"]);
        var program = _bench.Directory.Write(
            "shop",
            $"#!/bin/sh\ntouch {there}\nwhile [ ! -e {file} ]; do sleep 0.02; done\n{end}\n",
            isProgram: true
        );
        var shop = ActionBench.Application(
            $"setsid {program} >/dev/null 2>&1 & while [ ! -e {there} ]; do sleep 0.01; done",
            "true"
        );
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(shop, ActionKind.Start)).Outcome);
        return shop;
    }

    private async Task<ActionResult> EndAsync(ApplicationDefinition shop)
    {
        _bench.Directory.Write("end", "");
        Assert.Equal(shop.Id, await _ended.Reader.ReadAsync(Test));
        return await _bench.RunAsync(shop, ActionKind.Monitor);
    }
}
