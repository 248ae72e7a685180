using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Protection;

/// <summary>The daemon is dead and the deadline has passed: cases in which the guard accepts a failed stop script,
/// because nothing of the resource is left. In other cases it would reset the host.</summary>
[Calm]
public sealed class LenientStopTests : IDisposable
{
    private static readonly NodeId Self = new("n1");

    private readonly GuardRun _run = new();
    private readonly StartedGroups _groups;

    public LenientStopTests() => _groups = new StartedGroups(_run.RunDir, isSameBoot: false);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _run.Dispose();

    [Fact]
    public async Task Deadline_ProgramHasEnded_StopCommandFindsNothing_Released()
    {
        var tick = Sample.Application(Environment.UserName, "", "sleep 600 &", "exit 1") with { IsExclusive = true };
        var call = ResourceCalls.For(tick, ScriptAction.Start, Sample.Context)! with
        {
            OnStarted = g => _groups.Remember(tick.Id, g, GroupWork.Start),
        };
        Assert.True((await new ScriptRunner().RunAsync(call, Test)).Succeeded);
        _groups.Tidy(tick.Id, tick);
        foreach (var group in _groups.Of(tick.Id))
            ProcessGroups.Kill(group, Posix.SigKill);

        await PassDeadlineAsync(tick);

        await _run.UntilAsync("the application counts as stopped", () => _run.ReleasedCount == 1, Test);
    }

    [Fact]
    public async Task Deadline_ServiceDoesNotRun_ItsStatusDecides()
    {
        var script = _run.WriteScript(
            "web.sh",
            $"echo $2 $DRCM_EXCLUSIVE >>{_run["asked"]}; [ $2 = status ] && exit 3; exit 1"
        );

        await PassDeadlineAsync(Sample.Service("web", script) with { IsExclusive = true });

        await _run.UntilAsync("the service counts as stopped", () => _run.ReleasedCount == 1, Test);
        Assert.Equal("stop 1\nstatus 1\n", await File.ReadAllTextAsync(_run["asked"], Test));
    }

    private async Task PassDeadlineAsync(ResourceDefinition resource)
    {
        var running = new RunTable([
            new RunEntry(new SlotId(resource.Id, Self), new LogIndex(7), IsSettled: true, resource),
        ]);
        _run.List([.. new ReleaseEntries(Self, _groups).Of(running)]);
        _run.KillDaemon();
        await _run.StartAsync(Test);
        _run.Give(new GuardOrder(MonotonicClock.Now, IsAcknowledged: false));
    }
}
