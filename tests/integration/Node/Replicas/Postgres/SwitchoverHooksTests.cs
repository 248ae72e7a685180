using System.Collections.Concurrent;
using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>When the commands around a planned move run on the node a.</summary>
public sealed class SwitchoverHooksTests : IAsyncDisposable
{
    private static readonly NodeId A = new("a");
    private static readonly NodeId B = new("b");

    private readonly string _file = Path.GetTempFileName();
    private readonly ConcurrentQueue<string> _notices = [];
    private readonly Clock _clock = new();
    private readonly SwitchoverHooks _commands;
    private PostgresDefinition _row;

    public SwitchoverHooksTests()
    {
        _commands = new SwitchoverHooks(A, _clock, _notices.Enqueue);
        _row = new PostgresDefinition
        {
            Id = new ResourceId(ResourceKind.Postgres, "shop"),
            Cluster = "/data",
            BeforeMove = Noting(""),
            AfterMove = Noting(""),
            BeforeMoveTimeout = Wait.Limit,
        };
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task End_HandedOver_WaitsForTheNextPrimaryAndItsAddress()
    {
        await ServeAsync();
        await _commands.BeginAsync(Test);

        _commands.End(isSwitchedOver: true);
        _commands.See(isPrimary: true);
        Follow(new NodeId("c"), at: 2, isReachable: false);
        Follow(B, at: 3);

        await UntilAsync("after_move a", "before_move a", "after_move b");
    }

    [Theory]
    [InlineData(true, "after_move b")]
    [InlineData(false, "after_move a")]
    public async Task PauseForStopAsync_MuchTimePasses_ClientsWaitOnlyDuringTheStop(bool isStopped, string resumed)
    {
        await ServeAsync();
        await _commands.PauseForStopAsync(Test);
        var promotion = new Promotion(new(1), A, "copy", default);
        _commands.Follow(new(_row, promotion, IsReachable: true, IsMaintained: false) { IsStoppedByJob = isStopped });

        _clock.Pass(10 * SwitchoverHooks.ReachTimeout);
        _commands.See(isPrimary: false);
        Follow(B, at: 2);

        await UntilAsync("after_move a", "before_move a", resumed);
    }

    [Fact]
    public async Task End_NoPrimaryFollows_LetsClientsGoAtLast()
    {
        await ServeAsync();
        await _commands.BeginAsync(Test);
        _commands.End(isSwitchedOver: true);

        _clock.Pass(SwitchoverHooks.ReachTimeout);
        _commands.See(isPrimary: false);

        await UntilAsync("after_move a", "before_move a", "after_move a");
    }

    [Fact]
    public async Task End_CancelledWhileTheCommandHangsAndCmCfgLosesBoth_UndoesItAllTheSame()
    {
        _row = _row with { BeforeMove = Noting("exec sleep 3600") };
        await ServeAsync();
        using var order = CancellationTokenSource.CreateLinkedTokenSource(Test);
        var begun = _commands.BeginAsync(order.Token);
        await UntilAsync("after_move a", "before_move a");
        _row = _row with { BeforeMove = "", AfterMove = "" };
        Follow(A, at: 1);

        await order.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => begun);
        _commands.End(isSwitchedOver: false);

        await UntilAsync("after_move a", "before_move a", "after_move a");
    }

    [Theory]
    [InlineData("sleep 3600", "timed out")]
    [InlineData("/missing", "could not be started")]
    public async Task BeginAsync_CommandHangsOrIsMissing_ReturnsAndSaysSo(string command, string said)
    {
        _row = _row with { BeforeMove = command, BeforeMoveTimeout = TimeSpan.FromMilliseconds(50) };
        await ServeAsync();

        await _commands.BeginAsync(Test).WaitAsync(Wait.Limit, Test);

        await Wait.UntilAsync(() => _notices.Any(n => n.Contains(said, StringComparison.Ordinal)), Test);
    }

    [Fact]
    public async Task See_DaemonStartsInAMaintenanceOrOnAStandby_RunsNothing()
    {
        Follow(B, at: 1);
        _commands.See(isPrimary: false);
        Follow(A, at: 2, isMaintained: true);
        _commands.See(isPrimary: true);

        await _commands.BeginAsync(Test);

        await UntilAsync("before_move a");
    }

    [Fact]
    public async Task See_AfterMoveFails_RepeatsItUntilItWorks()
    {
        _row = _row with { AfterMove = Noting($"test $(wc -l <{_file}) = 2") };
        await ServeAsync();
        await Wait.UntilAsync(() => _commands.Problem is not null, Test);

        _clock.Pass(SwitchoverHooks.RetryIntervalMax);
        _commands.See(isPrimary: true);

        await Wait.UntilAsync(() => _commands.Problem is null, Test);
        await UntilAsync("after_move a", "after_move a");
    }

    public async ValueTask DisposeAsync()
    {
        await _commands.DisposeAsync();
        File.Delete(_file);
    }

    private string Noting(string then) => $"sh -c 'echo $DRCM_ACTION $DRCM_PRIMARY >>{_file}; {then}'";

    private void Follow(NodeId primary, long at, bool isReachable = true, bool isMaintained = false) =>
        _commands.Follow(new(_row, new Promotion(new(at), primary, "copy", default), isReachable, isMaintained));

    /// <summary>A daemon that finds its primary running cannot know whether the one before has paused.</summary>
    private Task ServeAsync()
    {
        Follow(A, at: 1);
        _commands.See(isPrimary: true);
        return UntilAsync("after_move a");
    }

    private Task UntilAsync(params string[] runs) =>
        Wait.UntilAsync(
            string.Join(", ", runs),
            () => File.ReadAllLines(_file).SequenceEqual(runs),
            Test,
            () => File.ReadAllTextAsync(_file, Test)
        );

    private sealed class Clock : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Volatile.Read(ref _now);

        public void Pass(TimeSpan time) => Interlocked.Add(ref _now, time.Ticks);
    }
}
