using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>Stop commands that fail: some because nothing runs, as <c>pkill</c> does, others although something may
/// still run.</summary>
public sealed class FailedStopTests : IDisposable
{
    private readonly ActionBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Stop_ProgramHasEndedByItself_StoppedThoughItsStopCommandFindsNothing()
    {
        var tick = ActionBench.Application("sleep 600 &", "exit 1");
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(tick, ActionKind.Start)).Outcome);
        EndAll(tick.Id);

        var stopped = await _bench.RunAsync(tick, ActionKind.Stop);

        Assert.Equal(ActionOutcome.Succeeded, stopped.Outcome);
        Assert.Contains("none of its processes is left", stopped.Detail, StringComparison.Ordinal);
    }

    /// <summary>The next daemon reads the process groups from the run directory, even if a monitor has failed in
    /// between.</summary>
    [Fact]
    public async Task Stop_ByTheNextDaemon_KnowsWhereTheProgramLived()
    {
        var tick = ActionBench.Application("sleep 600 &", "exit 1", ensure: "exit 1");
        await _bench.RunAsync(tick, ActionKind.Start);
        EndAll(tick.Id);
        Assert.Equal(ActionOutcome.Failed, (await _bench.RunAsync(tick, ActionKind.Monitor)).Outcome);
        _bench.RestartDaemon();

        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(tick, ActionKind.Stop)).Outcome);
    }

    /// <summary>Like <c>pg_ctl</c> after a crash: the program cannot start again, and the stop command finds nothing to
    /// stop. Another node may take over.</summary>
    /// <param name="isRestarted">The daemon that had started it was killed in between, as on an overloaded
    /// host.</param>
    [Theory]
    [InlineData("sleep 600 &", false, false, ActionOutcome.Succeeded)]
    [InlineData("sleep 600 &", false, true, ActionOutcome.Succeeded)]
    [InlineData("sleep 600 &", true, false, ActionOutcome.Failed)]
    [InlineData("true", false, false, ActionOutcome.Failed)]
    public async Task Stop_AfterAStartThatFailed_DependsOnWhereTheProgramHasLived(
        string start,
        bool hasNewRow,
        bool isRestarted,
        ActionOutcome expected
    )
    {
        var gone = _bench.Directory["gone"];
        var tick = ActionBench.Application($"[ ! -e {gone} ] || exit 1; {start}", $"[ ! -e {gone} ]");
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(tick, ActionKind.Start)).Outcome);
        EndAll(tick.Id);
        if (isRestarted)
            _bench.RestartDaemon();
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(tick, ActionKind.Stop)).Outcome);
        await File.WriteAllTextAsync(gone, "", TestContext.Current.CancellationToken);
        if (hasNewRow)
            tick = ActionBench.Application("exit 1", "exit 1");
        Assert.Equal(ActionOutcome.Failed, (await _bench.RunAsync(tick, ActionKind.Start)).Outcome);

        Assert.Equal(expected, (await _bench.RunAsync(tick, ActionKind.Stop)).Outcome);
    }

    /// <summary>A program that makes itself a daemon leaves the process group of its start, but not its control
    /// group.</summary>
    [Calm]
    [Fact]
    public async Task Stop_DaemonHasLeftItsProcessGroup_StoppedWhenItHasEnded()
    {
        Assert.SkipUnless(ControlGroups.AreThere, "needs root and cgroup v2");
        var tick = ActionBench.Application(
            $"setsid sh -c 'echo $$ >{_bench.Directory["pid"]}; exec sleep 600' & until [ -s {_bench.Directory["pid"]} "
                + "]; do sleep 0.01; done",
            "exit 1"
        );
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(tick, ActionKind.Start)).Outcome);
        var daemon = ProcessGroups.OfLeader(
            int.Parse(await File.ReadAllTextAsync(_bench.Directory["pid"], TestContext.Current.CancellationToken), null)
        )!;
        try
        {
            Assert.Equal(ActionOutcome.Failed, (await _bench.RunAsync(tick, ActionKind.Stop)).Outcome);
        }
        finally
        {
            ProcessGroups.Kill(daemon, Posix.SigKill);
        }
        SpinWait.SpinUntil(() => ProcessGroups.IsEmpty(daemon));

        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(tick, ActionKind.Stop)).Outcome);
    }

    /// <summary>Both commands are missing on this host. If the start has left a daemon before it noticed that,
    /// something runs.</summary>
    [Calm]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stop_CommandIsMissing_IsFinalOnlyIfTheStartHasLeftNothing(bool leavesDaemon)
    {
        Assert.SkipUnless(ControlGroups.AreThere, "needs root and cgroup v2");
        var pid = _bench.Directory["pid"];
        var daemon =
            $"setsid sh -c 'echo $$ >{pid}; exec sleep 600' >/dev/null 2>&1 & until [ -s {pid} ]; do sleep 0.01; done;";
        var web = _bench.Service($"{(leavesDaemon ? daemon : "")} exit 127", "exit 127", status: "exit 127");
        Assert.True((await _bench.RunAsync(web, ActionKind.Start)).IsFinal);

        var stopped = await _bench.RunAsync(web, ActionKind.Stop);

        if (leavesDaemon)
            ProcessGroups.Kill(
                ProcessGroups.OfLeader(
                    int.Parse(await File.ReadAllTextAsync(pid, TestContext.Current.CancellationToken), null)
                )!,
                Posix.SigKill
            );
        Assert.Equal((ActionOutcome.Failed, !leavesDaemon), (stopped.Outcome, stopped.IsFinal));
    }

    /// <summary>Like <c>docker start</c>: the start leaves no process, but the application may run.</summary>
    [Theory]
    [InlineData("true", "")]
    [InlineData("sleep 600 &", "true")]
    public async Task Stop_ProgramRunsElsewhere_FailedIsFailed(string start, string ensure)
    {
        var container = ActionBench.Application(start, "exit 1", ensure);
        await _bench.RunAsync(container, ActionKind.Start);
        if (ensure.Length > 0)
        {
            EndAll(container.Id);
            Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(container, ActionKind.Monitor)).Outcome);
        }

        Assert.Equal(ActionOutcome.Failed, (await _bench.RunAsync(container, ActionKind.Stop)).Outcome);
    }

    [Theory]
    [InlineData("exit 3", ActionOutcome.Succeeded)]
    [InlineData("exit 0", ActionOutcome.Failed)]
    [InlineData("exit 2", ActionOutcome.Failed)]
    public async Task Stop_OfAService_ItsStatusDecides(string status, ActionOutcome expected)
    {
        var service = _bench.Service("exit 0", "exit 1", watch: ": >watched", status: status);

        Assert.Equal(expected, (await _bench.RunAsync(service, ActionKind.Stop)).Outcome);
    }

    private void EndAll(ResourceId resource)
    {
        foreach (var group in _bench.Groups.Of(resource))
        {
            ProcessGroups.Kill(group, Posix.SigKill);
            SpinWait.SpinUntil(() => ProcessGroups.IsEmpty(group));
        }
    }
}
