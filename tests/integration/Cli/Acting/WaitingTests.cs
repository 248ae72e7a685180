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

/// <summary>How long <c>--wait</c> waits, with a daemon that reports one status after the other.</summary>
public sealed partial class WaitingTests
{
    private const string Web = "ip:web@n1";

    /// <summary>Index of the command.</summary>
    private const long Index = 60;

    private static readonly ForecastStepLine Start = new(100, StepKind.Start, Web, "n2", null, Fails: false, "");

    private static readonly ForecastStepLine Stop = new(0, StepKind.Stop, Web, "n2", null, Fails: false, "");

    /// <summary>The slot runs on n2 since index 41.</summary>
    private static readonly SlotLine Running = FakeDaemon.Status.Slots[0];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Restart_TheOldStartIsStillReported_WaitsForTheNewOne()
    {
        var missed = await MissedAsync(
            [Stop, Start],
            Running,
            Running with
            {
                Phase = SlotPhase.Revoked,
            },
            Running with
            {
                Token = 62,
            }
        );

        Assert.Empty(missed);
    }

    [Fact]
    public async Task Restart_AnotherSlotIsStartingMeanwhile_ItsStartCounts()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Forecast = served.Source.Forecast with { Steps = [Start], EndsMs = 3_600_000 };
        served.Source.Coming.Enqueue(Showing(Running with { Phase = SlotPhase.Assigned }));
        var waiting = await Waiting.BeginAsync(served.Client, Asked(), Test, new Hurry());
        served.Source.Coming.Enqueue(Showing(Running));

        Assert.Empty(await waiting.MissedAsync(Index, Test));
    }

    /// <summary>The log does not show that a node restarts something because its row has changed.</summary>
    [Fact]
    public async Task RestartInPlace_NodeHasNotReadTheCommand_WaitsForTheNode()
    {
        await using var served = await ServedSocket.StartAsync();
        var status = Showing(Running);
        served.Source.Forecast = served.Source.Forecast with { Steps = [Start with { InPlace = true }] };
        var waiting = await Waiting.BeginAsync(served.Client, Asked(), Test, new Hurry());
        served.Source.Coming.Enqueue(status with { Cluster = status.Cluster with { Applied = Index - 1 } });
        served.Source.Coming.Enqueue(
            status with
            {
                Nodes = [.. status.Nodes.Select(n => n with { Applied = Index - 1 })],
            }
        );
        served.Source.Coming.Enqueue(status);

        Assert.Empty(await waiting.MissedAsync(Index, Test));
        Assert.Empty(served.Source.Coming);
        Assert.Equal($"Running on n2: {Web}.", waiting.Result());
    }

    [Fact]
    public async Task Standby_NodeIsNamedByItsHost_IsSentWithItsNodename()
    {
        await using var served = await ServedSocket.StartAsync();
        var node = FakeDaemon.Status.Nodes[0] with { Hostname = "h3.example.com" };
        served.Source.Coming.Enqueue(FakeDaemon.Status with { Nodes = [node] });

        var sent = await NodeCommand.NodenameAsync(served.Client, node.Hostname, Test);

        Assert.Equal(node.Name, sent);
    }

    /// <summary>A database may need minutes for its start.</summary>
    [Fact]
    public async Task Start_TakesLong_IsWaitedFor()
    {
        var starting = Running with { Phase = SlotPhase.Assigned, Token = 62 };

        Assert.Empty(
            await MissedAsync(
                [Stop, Start],
                [.. Enumerable.Repeat(starting, 300), starting with { Phase = SlotPhase.Started }]
            )
        );
    }

    /// <summary>Ten seconds without any news end the waiting, not ten seconds in which it waits for something
    /// else.</summary>
    [Fact]
    public async Task Start_SomethingHappensNowAndThen_IsWaitedFor()
    {
        var waits = Running with { Phase = SlotPhase.Assigned, Token = 62, WaitsFor = "filesystem:srv" };
        var next = waits with { Failures = [new FailureLine("n2", 1)] };

        Assert.Empty(
            await MissedAsync(
                [Stop, Start],
                [
                    .. Enumerable.Repeat(waits, 60),
                    .. Enumerable.Repeat(next, 60),
                    waits with
                    {
                        Phase = SlotPhase.Started,
                    },
                ]
            )
        );
    }

    /// <summary>It was broken before, and the command is about something else.</summary>
    [Fact]
    public async Task Start_ForecastKnowsThatItFails_IsNotWaitedFor() =>
        Assert.Empty(
            await MissedAsync(
                [Stop, Start with { Fails = true }],
                Running with
                {
                    Phase = SlotPhase.Revoked,
                },
                Running with
                {
                    Phase = SlotPhase.Free,
                    Owner = null,
                }
            )
        );

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_ForecastKnowsThatItFails_IsMissed(bool isStartTried)
    {
        var line = Assert.Single(
            await MissedAsync(
                isStartTried ? [Stop, Start with { Fails = true }] : [Stop],
                [.. Enumerable.Repeat(Running with { Phase = SlotPhase.Free, Owner = null }, 200)],
                isToTheEnd: false,
                Asked() with
                {
                    Resource = Web,
                }
            )
        );

        Assert.Equal($"{Web} does not run on n2: n1 was down; drcm why {Web} says more", line);
    }

    [Fact]
    public async Task Start_FailsAgainAndAgain_ReturnsWithTheFailure()
    {
        var failing = Running with
        {
            Phase = SlotPhase.Assigned,
            Token = 62,
            IsFailing = true,
            LastFailure = "no room",
        };

        var line = Assert.Single(
            await MissedAsync([Stop, Start], [.. Enumerable.Repeat(failing, 200)], isToTheEnd: false)
        );

        Assert.Equal($"{Web} does not run on n2: no room; drcm why {Web} says more", line);
    }

    [Fact]
    public async Task Stop_SlotStaysWhereItIs_ReturnsWithTheReason()
    {
        var line = Assert.Single(await MissedAsync([Stop], [.. Enumerable.Repeat(Running, 200)], isToTheEnd: false));

        Assert.Equal($"{Web} is not stopped: n1 was down; drcm why {Web} says more", line);
    }

    /// <summary>Without a quorum, the status never shows that the stop has ended.</summary>
    [Fact]
    public async Task Stop_QuorumIsLostMeanwhile_ReturnsAndSaysSo()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Forecast = served.Source.Forecast with { Steps = [Stop] };
        var waiting = await Waiting.BeginAsync(served.Client, Asked(), Test, new Hurry());
        var stopping = Showing(Running with { Phase = SlotPhase.Releasing });
        var alone = stopping with { Cluster = stopping.Cluster with { HasQuorum = false } };
        foreach (var status in Enumerable.Repeat(alone, 200))
            served.Source.Coming.Enqueue(status);

        var line = Assert.Single(await waiting.MissedAsync(Index, Test));

        Assert.Contains("has lost the quorum", line, StringComparison.Ordinal);
        Assert.NotEmpty(served.Source.Coming);
    }

    /// <summary>Otherwise a node on standby for an hour would be waited for until it is back.</summary>
    [Fact]
    public async Task Forecast_ContainsWhatEndsLater_IsNotWaitedFor() =>
        Assert.Empty(
            await MissedAsync(
                [Stop, Start with { AtMs = 3_600_000 }],
                Running,
                Running with
                {
                    Phase = SlotPhase.Free,
                    Owner = null,
                }
            )
        );

    /// <summary>The forecast has it fail here and move. It starts where it is, under the token that it had.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Clear_SlotWasFailing_WaitsUntilItRunsAnywhere(bool isMended)
    {
        await using var served = await ServedSocket.StartAsync();
        var failing = Running with { Phase = SlotPhase.Assigned, IsFailing = true, LastFailure = "no room" };
        served.Source.Shown = Showing(failing);
        served.Source.Forecast = served.Source.Forecast with
        {
            Steps = [Start with { Fails = true }, Stop, Start with { Node = "n3" }],
        };
        var clear = new ResourceClearRequest(Web);
        var waiting = await Waiting.BeginAsync(served.Client, clear, Test, new Hurry());
        served.Source.Shown = Showing(isMended ? Running : failing);

        Assert.Equal(
            isMended ? [] : [$"{Web} does not run: no room; drcm why {Web} says more"],
            await waiting.MissedAsync(Index, Test)
        );
    }

    [Theory]
    [InlineData(ControlProtocol.ClusterStart, false)]
    [InlineData(ControlProtocol.ClusterStart, true)]
    [InlineData(ControlProtocol.ResourceStart, false)]
    public async Task Start_ForecastHasNoStep_IsMissedUnlessAnOperatorKeepsItStopped(string command, bool isKept)
    {
        await using var served = await ServedSocket.StartAsync();
        var stopped = Running with { Phase = SlotPhase.Free, Owner = null, StoppedWith = Web };
        var stop = new WishLine(WishKind.Stop, "", null, "root", null, null);
        served.Source.Shown = Showing(stopped) with
        {
            Wishes =
                command == ControlProtocol.ResourceStart ? [stop with { Subject = Web }]
                : isKept ? [stop, stop with { Subject = Web }]
                : [stop],
        };
        served.Source.Forecast = served.Source.Forecast with { Steps = [] };
        ControlRequest start =
            command == ControlProtocol.ResourceStart ? new ResourceStartRequest(Web) : new ClusterStartRequest();
        var waiting = await Waiting.BeginAsync(served.Client, start, Test, new Hurry());
        served.Source.Shown = Showing(isKept ? stopped : stopped with { StoppedWith = null, Lacks = "postgres:shop" });

        Assert.Equal(
            isKept ? [] : [$"{Web} does not run: postgres:shop has to run first; drcm why {Web} says more"],
            await waiting.MissedAsync(Index, Test)
        );
    }

    [Fact]
    public async Task ClusterStart_RunsOnAnotherNodeThanForecast_IsReached()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Showing(Running with { Phase = SlotPhase.Free, Owner = null });
        served.Source.Forecast = served.Source.Forecast with { Steps = [Start], EndsMs = 3_600_000 };
        var start = new ClusterStartRequest();
        var waiting = await Waiting.BeginAsync(served.Client, start, Test, new Hurry());
        served.Source.Shown = Showing(Running with { Owner = "n3", Token = 62 });

        Assert.Empty(await waiting.MissedAsync(Index, Test));
    }

    [Fact]
    public async Task ClusterStop_OwnerIsCutOffMeanwhile_WarnsOfThatNode()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Forecast = served.Source.Forecast with { Steps = [Stop] };
        var stop = new ClusterStopRequest();
        var waiting = await Waiting.BeginAsync(served.Client, stop, Test, new Hurry());
        var after = Showing(Running with { Phase = SlotPhase.Free, Owner = null });
        served.Source.Shown = after with { Nodes = [after.Nodes[0], after.Nodes[1] with { Status = NodeStatus.Down }] };

        Assert.Empty(await waiting.MissedAsync(Index, Test));
        Assert.StartsWith("warning: n2 is down", Assert.Single(waiting.Warnings()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clear_OfAFailedStop_NamesTheOptionThatCannotBeGiven()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await RunCommand.ToEndAsync(
            ["resource", "clear", Web, "--stopped", "--yes", "--wait", "--socket", served.Path],
            Test
        );

        Assert.Equal(2, result.Exit);
        Assert.Contains("leave out --wait", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Command_Refused_IsNotWaitedFor()
    {
        await using var served = await ServedSocket.StartAsync();
        var waiting = await Waiting.BeginAsync(served.Client, Asked(), Test, new Hurry());
        served.Source.Coming.Enqueue(FakeDaemon.Status);

        Assert.Equal(
            7,
            await waiting.EndAsync(
                new TextTerminal(),
                new CommandAnswer(CommandOutcome.Refused, 0, ["no"]),
                isJson: false,
                _ => 7,
                Test
            )
        );
        Assert.Single(served.Source.Coming);
    }

    private static Task<ImmutableArray<string>> MissedAsync(
        ImmutableArray<ForecastStepLine> steps,
        params SlotLine[] shown
    ) => MissedAsync(steps, shown, isToTheEnd: true);

    /// <param name="shown">The slot in one status after the other.</param>
    /// <param name="isToTheEnd">The last of them ends the waiting.</param>
    private static async Task<ImmutableArray<string>> MissedAsync(
        ImmutableArray<ForecastStepLine> steps,
        SlotLine[] shown,
        bool isToTheEnd,
        ControlRequest? request = null
    )
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Forecast = served.Source.Forecast with { Steps = steps, EndsMs = 3_600_000 };
        var waiting = await Waiting.BeginAsync(served.Client, request ?? Asked(), Test, new Hurry());
        foreach (var slot in shown)
            served.Source.Coming.Enqueue(Showing(slot));
        var missed = await waiting.MissedAsync(Index, Test);
        Assert.Equal(isToTheEnd, served.Source.Coming.Count == 0);
        return missed;
    }

    private static ResourceRestartRequest Asked() => new("service:other@n1");

    private static ClusterStatus Showing(SlotLine slot) =>
        FakeDaemon.Status with
        {
            Cluster = FakeDaemon.Status.Cluster with { Applied = Index },
            Nodes = [.. FakeDaemon.Status.Nodes.Select(n => n with { Applied = Index })],
            Slots = [slot],
        };

    /// <summary>A clock on which every pause is over at once.</summary>
    private sealed class Hurry : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _now += dueTime.Ticks;
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
