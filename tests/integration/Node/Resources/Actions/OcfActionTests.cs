using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Protection;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>How the daemon and its guard interpret the results of agents.</summary>
[Calm]
public sealed class OcfActionTests : IDisposable
{
    private readonly ActionBench _bench = new();

    public OcfActionTests() =>
        Assert.SkipUnless(File.Exists("/usr/lib/ocf/resource.d/heartbeat/Dummy"), "needs the package resource-agents");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Dummy_FromStartToStop_AnswersAsItIs()
    {
        var dummy = Service($"Dummy state={_bench.Directory["state"]}") with { Probe = ProbeKind.Script };

        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(dummy, ActionKind.Start)).Outcome);
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(dummy, ActionKind.Monitor)).Outcome);
        Assert.True(File.Exists(_bench.Directory["state"]));
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(dummy, ActionKind.Stop)).Outcome);
        var monitored = await _bench.RunAsync(dummy, ActionKind.Monitor);

        Assert.Equal((ActionOutcome.Failed, false), (monitored.Outcome, monitored.IsFinal));
        Assert.StartsWith("not running (exit 7 after ", monitored.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_ProgramIsNotInstalled_CannotSucceedHereAndSaysWhy()
    {
        var started = await _bench.RunAsync(Service("mysql binary=/nonexistent/mysqld"), ActionKind.Start);

        Assert.Equal((ActionOutcome.Failed, true), (started.Outcome, started.IsFinal));
        Assert.Matches("^not possible on this node \\(exit 5 after .*\\): .*/nonexistent/mysqld", started.Detail);
    }

    /// <summary>Like named and postfix, this agent wants its program for every action.</summary>
    [Fact]
    public async Task Stop_ProgramIsNotInstalled_IsAsImpossibleAsTheStart()
    {
        Assert.SkipWhen(File.Exists("/usr/sbin/slapd"), "needs a host without slapd");
        var started = await _bench.RunAsync(Service("slapd"), ActionKind.Start);
        var stopped = await _bench.RunAsync(Service("slapd"), ActionKind.Stop);

        Assert.Equal((ActionOutcome.Failed, true), (started.Outcome, started.IsFinal));
        Assert.Equal((ActionOutcome.Failed, true), (stopped.Outcome, stopped.IsFinal));
        Assert.Contains("exit 5", stopped.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_AgentNeedsPromotion_IsNotBegun()
    {
        var started = await _bench.RunAsync(Service("Stateful"), ActionKind.Start);

        Assert.Equal((ActionOutcome.Failed, false), (started.Outcome, started.HasBegun));
        Assert.Contains("only when one of several instances is promoted", started.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Timeout_NoOptionGivesOne_IsWhatTheAgentAdvises()
    {
        var agents = new OcfAgents(new NodeId("n1"), new ScriptRunner());
        var open = Service("pgsql") with { StartTimeout = new TimeLimit(TimeSpan.FromSeconds(60), IsOpen: true) };

        Assert.Equal(TimeSpan.FromSeconds(120), await agents.TimeoutAsync(open, ScriptAction.Start));
        Assert.Null(await agents.TimeoutAsync(open, ScriptAction.Stop));
    }

    /// <summary>The daemon is dead, and its lease is over.</summary>
    [Fact]
    public async Task Deadline_AgentRuns_TheGuardStopsIt()
    {
        using var run = new GuardRun();
        var groups = new StartedGroups(run.RunDir, isSameBoot: false);
        var dummy = Service($"Dummy state={run["state"]}") with { IsExclusive = true };
        Assert.True(
            (
                await new ScriptRunner().RunAsync(ResourceCalls.For(dummy, ScriptAction.Start, Sample.Context)!, Test)
            ).Succeeded
        );
        Assert.True(File.Exists(run["state"]));

        run.List([
            .. new ReleaseEntries(new NodeId("n1"), groups).Of(
                new RunTable([
                    new RunEntry(new SlotId(dummy.Id, new NodeId("n1")), new LogIndex(7), IsSettled: true, dummy),
                ])
            ),
        ]);
        run.KillDaemon();
        await run.StartAsync(Test);
        run.Give(new GuardOrder(MonotonicClock.Now, IsAcknowledged: false));

        await run.UntilAsync("the guard has released it", () => run.ReleasedCount == 1, Test);
        Assert.False(File.Exists(run["state"]));
    }

    private static ServiceDefinition Service(string agent) => Sample.Service("web", $"ocf:heartbeat:{agent}");
}
