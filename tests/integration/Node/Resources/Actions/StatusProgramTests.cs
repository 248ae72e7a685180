using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>The <c>status_program</c> of an application only checks the application. It starts nothing.</summary>
public sealed class StatusProgramTests : IDisposable
{
    private readonly ActionBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Start_ApplicationRunsAlready_NoSecondCopyIsStarted()
    {
        var shop = Application(
            $"echo started >>{_bench.Directory["log"]}",
            $"[ -e {_bench.Directory["log"]} ] || exit 3"
        );

        var first = await _bench.RunAsync(shop, ActionKind.Start);
        var second = await _bench.RunAsync(shop, ActionKind.Start);

        Assert.Equal((ActionOutcome.Succeeded, ActionOutcome.Succeeded), (first.Outcome, second.Outcome));
        Assert.Equal(
            ["started"],
            await File.ReadAllLinesAsync(_bench.Directory["log"], TestContext.Current.CancellationToken)
        );
    }

    [Theory]
    [InlineData("exit 3", ActionOutcome.Succeeded)]
    [InlineData("exit 0", ActionOutcome.Failed)]
    [InlineData("exit 1", ActionOutcome.Failed)]
    public async Task Stop_StopProgramFails_TheStatusDecides(string status, ActionOutcome expected) =>
        Assert.Equal(expected, (await _bench.RunAsync(Application("true", status), ActionKind.Stop)).Outcome);

    private static ApplicationDefinition Application(string start, string status) =>
        ActionBench.Application(start, "exit 1") with
        {
            StatusProgram = status,
        };
}
