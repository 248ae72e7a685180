using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Acting;

/// <summary><c>drcm maintenance on</c> while a resource moves.</summary>
public sealed class MaintenanceCommandTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("moving", 3, 0)]
    [InlineData("not_found", 1, 1)]
    public async Task On_LeaderRefusesTwice_IsRepeatedOnlyForAMove(string refusal, int requests, int exit)
    {
        await using var served = await ServedSocket.StartAsync();
        var refused = new CommandAnswer(CommandOutcome.Refused, 0, ["not now"]) { Refusal = refusal };
        served.Source.FirstAnswers.Enqueue(refused);
        served.Source.FirstAnswers.Enqueue(refused);
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 60, ["begun"]);

        var result = await RunCommand.ToEndAsync(["maintenance", "on", "--socket", served.Path], Test);

        Assert.Equal(exit, result.Exit);
        Assert.Single(result.Errors.Split('\n'), line => line.EndsWith("not now", StringComparison.Ordinal));
        Assert.Equal(
            Enumerable.Repeat<ControlRequest>(new MaintenanceOnRequest { AwaitsMoves = true }, requests),
            served.Source.Commands.Select(command => command.Request)
        );
    }

    [Fact]
    public async Task On_Forced_AwaitsNoMove()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 60, ["begun"]);

        _ = await RunCommand.ToEndAsync(["maintenance", "on", "--force", "--socket", served.Path], Test);

        Assert.Equal(new MaintenanceOnRequest(), Assert.Single(served.Source.Commands).Request);
    }
}
