using Drcm.Cli.Changing;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Acting;

/// <content>Moves and failbacks.</content>
public sealed partial class WaitingTests
{
    /// <summary>The forecast knows that the move fails, and what follows from that. The command asked for n3.</summary>
    [Theory]
    [InlineData(Web)]
    [InlineData("group:www")]
    public async Task Move_ForecastEndsElsewhere_IsMissed(string name)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Forecast = served.Source.Forecast with { Steps = [Stop, Start] };
        served.Source.Shown = Showing(
            Running with
            {
                Token = 62,
                Group = "group:www",
                Failures = [new FailureLine("n3", 1)],
            }
        );
        var move = new ResourceMoveRequest(name, "n3");

        var waiting = await Waiting.BeginAsync(served.Client, move, Test, new Hurry());

        Assert.Equal(
            [$"{Web} does not run on n3: no such device; drcm why {Web} says more"],
            await waiting.MissedAsync(Index, Test)
        );
    }

    /// <summary>A failure from before the command does not end the waiting while the move is still requested.</summary>
    [Fact]
    public async Task Move_StartFailsAndSlotGoesBack_ReturnsAtOnce()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Showing(Running);
        var waiting = await Waiting.BeginAsync(served.Client, new ResourceMoveRequest(Web, "n3"), Test, new Hurry());
        var failed = Running with { Failures = [new FailureLine("n3", 1)], MoveTarget = null };
        SlotLine[] shown =
        [
            failed with
            {
                MoveTarget = "n3",
            },
            failed with
            {
                Phase = SlotPhase.Assigned,
                Token = 64,
            },
            failed with
            {
                Token = 64,
            },
            failed,
        ];
        foreach (var slot in shown)
            served.Source.Coming.Enqueue(Showing(slot));

        Assert.Single(await waiting.MissedAsync(Index, Test));
        Assert.Single(served.Source.Coming);
    }

    [Fact]
    public async Task Move_AnotherMemberFailsAndTheGroupGoesBack_ReturnsAtOnce()
    {
        await using var served = await ServedSocket.StartAsync();
        var address = Running with { MoveTarget = null, Failures = [] };
        var service = address with { Slot = "service:web@n1", Kind = "service", Failures = [new("n3", 1)] };
        var status = Showing(address) with { Slots = [address, service] };
        served.Source.Shown = status;
        served.Source.Forecast = served.Source.Forecast with
        {
            Steps = [Start with { Slot = service.Slot, Node = "n3" }],
        };
        var waiting = await Waiting.BeginAsync(served.Client, new ResourceMoveRequest(Web, "n3"), Test, new Hurry());
        served.Source.Coming.Enqueue(status);
        served.Source.Coming.Enqueue(status);

        Assert.Equal(2, (await waiting.MissedAsync(Index, Test)).Length);
        Assert.Single(served.Source.Coming);
    }

    /// <summary>The forecast has no step, because the home node first needs a push.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Activate_FailbackIsHeld_WaitsForItOrWarns(bool returns)
    {
        await using var served = await ServedSocket.StartAsync();
        var away = Running with { MoveTarget = null };
        served.Source.Shown = Showing(away);
        served.Source.Forecast = served.Source.Forecast with { Steps = [] };
        var waiting = await Waiting.BeginAsync(served.Client, new NodeActivateRequest("n1"), Test, new Hurry());
        foreach (var status in Enumerable.Repeat(Showing(away), 30))
            served.Source.Coming.Enqueue(status);
        served.Source.Shown = Showing(returns ? away with { Owner = "n1", Token = 62 } : away);

        Assert.Empty(await waiting.MissedAsync(Index, Test));
        Assert.Equal($"Running on {(returns ? "n1" : "n2")}: {Web}.", waiting.Result());
        Assert.Equal(
            returns ? [] : [$"warning: {Web} has not returned to n1 yet; drcm why {Web} says what it waits for"],
            waiting.Warnings()
        );
    }

    [Fact]
    public async Task Activate_SlotFailsBackOnlyByHand_IsNotWaitedFor()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Showing(Running with { MoveTarget = null, StaysAway = true });
        served.Source.Forecast = served.Source.Forecast with { Steps = [] };
        var waiting = await Waiting.BeginAsync(served.Client, new NodeActivateRequest("n1"), Test, new Hurry());

        Assert.Empty(await waiting.MissedAsync(Index, Test));
        Assert.Null(waiting.Result());
    }

    /// <summary>The checkpoint of a large database takes minutes, and no slot changes meanwhile.</summary>
    [Fact]
    public async Task Move_PrimaryPreparesItsHandoverForLong_IsWaitedFor()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Forecast = served.Source.Forecast with { Steps = [Stop, Start] };
        var waiting = await Waiting.BeginAsync(served.Client, Asked(), Test, new Hurry());
        var shop = new DatabaseLine("postgres:shop", "n1", SyncMode.Available, 1, 1, true, [], 0, null, null, [])
        {
            MovesTo = "n2",
        };
        foreach (
            var status in Enumerable.Repeat(Showing(Running with { Owner = "n1" }) with { Databases = [shop] }, 200)
        )
            served.Source.Coming.Enqueue(status);
        served.Source.Coming.Enqueue(Showing(Running with { Token = 62 }));

        Assert.Empty(await waiting.MissedAsync(Index, Test));
    }
}
