using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Checks;

public sealed class CheckRunTests
{
    [Fact]
    public async Task Start_ProbeLosesItsNews_StillNoticesTheChange()
    {
        var check = new CheckDefinition
        {
            Nickname = "web",
            Target = "process nginx",
            Interval = TimeSpan.FromMilliseconds(1),
            Fall = 1,
            Rise = 1,
        };
        using var changes = new SemaphoreSlim(0);
        var probe = new SilentProbe();
        using var run = new CheckRun(new CheckRecord(check), probe, () => changes.Release())
        {
            SettledInterval = TimeSpan.FromMilliseconds(10),
        };
        run.Start();
        while (run.Report is not null)
            await changes.WaitAsync(TestContext.Current.CancellationToken);

        probe.HasEnded = true;

        while (run.Report is null)
            await changes.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal("no process nginx runs", run.Report?.Why);
    }

    private sealed class SilentProbe : Probe
    {
        public bool HasEnded { get; set; }

        public override bool TellsChanges => true;

        public override ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken) =>
            new(HasEnded ? new CheckResult("no process nginx runs") : CheckResult.Good);
    }
}
