using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Runs the switchover hooks <c>before_move</c> and <c>after_move</c> of one database on this node, one at a
/// time. They typically pause and resume a connection pooler. Nothing is stored: each primary runs <c>after_move</c>
/// once, because an earlier daemon may have run <c>before_move</c>. A promotion is the log entry that makes a node the
/// primary. Thread-safe.</summary>
/// <param name="notice">Receives what an administrator should know.</param>
internal sealed class SwitchoverHooks(NodeId self, TimeProvider time, Action<string> notice) : IAsyncDisposable
{
    /// <summary>How long <c>after_move</c> waits for a primary and its address. Then it runs anyway, and paused clients
    /// get errors.</summary>
    public static readonly TimeSpan ReachTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The longest delay before a failed <c>after_move</c> is retried. The delay doubles from one
    /// second.</summary>
    public static readonly TimeSpan RetryIntervalMax = TimeSpan.FromSeconds(30);

    /// <summary>Timeout of one run of <c>after_move</c>. Only the next attempt waits for that run.</summary>
    private static readonly TimeSpan AfterMoveTimeout = TimeSpan.FromSeconds(10);

    private static readonly ScriptRunner Runner = new();

    private readonly Lock _lock = new();
    private Task _runningHook = Task.CompletedTask;
    private CancellationTokenSource _cancel = new();
    private SwitchoverFacts? _facts;
    private bool _isPrimary;
    private bool _isDisposed;

    /// <summary>The <c>after_move</c> command of the switchover that is under way; null: none is.</summary>
    private string? _pendingAfterMove;

    /// <summary>Null: <c>after_move</c> is not due.</summary>
    private DueRun? _dueAfterMove;

    /// <summary>The promotion and the command for which <c>after_move</c> was last scheduled.</summary>
    private (Promotion, string)? _scheduledFor;

    /// <summary>Sends the replicated directories of the database's group to the next primary. <c>PrimarySwitchover</c>
    /// calls it while clients are still served. The result is why the switchover has to wait, or null.</summary>
    public Func<CancellationToken, Task<string?>> PushFiles { get; init; } = _ => Task.FromResult<string?>(null);

    /// <summary>Why <c>after_move</c> fails, with the remedy; null: it does not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Takes the facts after a new log entry, and starts <c>after_move</c> if it is due. Returns at
    /// once.</summary>
    public void Follow(SwitchoverFacts? facts)
    {
        lock (_lock)
        {
            if (facts?.Last != _facts?.Last)
                _isPrimary = false;
            _facts = facts;
            RunAfterMoveIfDue();
        }
    }

    /// <summary>Takes the result of a poll of the server, and starts <c>after_move</c> if it is due. Called at least
    /// once a second; returns at once.</summary>
    /// <param name="isPrimary">The server is primary under the newest promotion.</param>
    public void See(bool isPrimary)
    {
        lock (_lock)
        {
            _isPrimary = isPrimary;
            RunAfterMoveIfDue();
        }
    }

    /// <summary>Runs <c>before_move</c>, and returns within its time limit. <see cref="End"/> has to follow, also
    /// after an exception.</summary>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        Task beforeMove;
        TimeSpan limit;
        lock (_lock)
        {
            if (_isDisposed || _facts is not { Row.BeforeMove.Length: > 0 } facts)
                return;
            (_pendingAfterMove, _dueAfterMove, limit) = (facts.Row.AfterMove, null, facts.Row.BeforeMoveTimeout);
            StartHook(Call(facts, "before_move", facts.Row.BeforeMove, limit), result =>
            {
                if (result is not ({ Succeeded: true } or { Killed: true, TimedOut: false }))
                    notice($"{facts.Row.Id}: before_move has failed, and the move continues: {result.Summary}");
            });
            beforeMove = _runningHook;
        }
        await beforeMove
            .WaitAsync(limit, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Schedules <c>after_move</c>, because this node's part in the switchover has ended. Returns at
    /// once.</summary>
    /// <param name="isSwitchedOver">True: the server stops. False: it stays the primary.</param>
    public void End(bool isSwitchedOver)
    {
        lock (_lock)
        {
            if (_pendingAfterMove is null)
                return;
            _dueAfterMove = new DueRun(time.GetTimestamp())
            {
                FallbackCommand = _pendingAfterMove,
                StoppedPromotion = isSwitchedOver ? _facts?.Last : null,
            };
            if (_facts is { } facts)
                _scheduledFor = (facts.Last, facts.Row.AfterMove);
            _pendingAfterMove = null;
            RunAfterMoveIfDue();
        }
    }

    /// <summary>Runs <c>before_move</c> before a job, such as an upgrade, stops the database. <c>after_move</c> then
    /// runs by itself: for the next primary, or after <see cref="ReachTimeout"/> if the stop never comes.</summary>
    /// <exception cref="OperationCanceledException">Cancelled. <c>after_move</c> runs at once.</exception>
    public async Task PauseForStopAsync(CancellationToken cancellationToken)
    {
        var pause = BeginAsync(cancellationToken);
        await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End(isSwitchedOver: pause.IsCompletedSuccessfully);
        await pause;
    }

    /// <summary>Kills the running hook, if there is one.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
        }
        await _cancel.CancelAsync();
        await _runningHook;
        _cancel.Dispose();
    }

    private void RunAfterMoveIfDue()
    {
        if (_isDisposed || _pendingAfterMove is not null || _facts is not { } facts)
            return;
        var isPromotedHere = facts.Last.Node == self;
        if (isPromotedHere && _isPrimary && !facts.IsMaintained && _scheduledFor != (facts.Last, facts.Row.AfterMove))
        {
            _scheduledFor = (facts.Last, facts.Row.AfterMove);
            _dueAfterMove = new DueRun(time.GetTimestamp()) { FallbackCommand = _dueAfterMove?.FallbackCommand ?? "" };
        }
        if (_dueAfterMove is not { IsRunning: false } due)
            return;
        var command = facts.Row.AfterMove.Length > 0 ? facts.Row.AfterMove : due.FallbackCommand;
        var isPrimaryReady = facts.IsReachable && facts.Last != due.StoppedPromotion && (_isPrimary || !isPromotedHere);
        if (command.Length == 0)
            (_dueAfterMove, Problem) = (null, null);
        else if (facts.IsStoppedByJob && due.StoppedPromotion is not null)
            _dueAfterMove = due with { Since = time.GetTimestamp() };
        else if (time.GetElapsedTime(due.Since) >= (due.RetryDelay ?? (isPrimaryReady ? TimeSpan.Zero : ReachTimeout)))
        {
            var running = _dueAfterMove = due with { IsRunning = true };
            StartHook(Call(facts, "after_move", command, AfterMoveTimeout), result => RecordResult(running, result));
        }
    }

    private void RecordResult(DueRun due, ScriptResult result)
    {
        string message;
        lock (_lock)
        {
            if (_isDisposed || !ReferenceEquals(due, _dueAfterMove))
                return;
            var seconds = Math.Min(2 * due.RetryDelay?.TotalSeconds ?? 1, RetryIntervalMax.TotalSeconds);
            _dueAfterMove = result.Succeeded
                ? null
                : new DueRun(time.GetTimestamp())
                {
                    FallbackCommand = due.FallbackCommand,
                    RetryDelay = TimeSpan.FromSeconds(seconds),
                };
            Problem = result.Succeeded ? null : $"after_move fails on {self}, and is repeated: {result.Summary}";
            if (Problem is null || due.RetryDelay is not null)
                return;
            message = $"{_facts?.Row.Id}: {Problem}";
        }
        notice(message);
    }

    /// <summary>Starts a hook after killing the previous one, so that a slow <c>before_move</c> cannot pause clients
    /// that <c>after_move</c> has resumed.</summary>
    private void StartHook(ScriptCall call, Action<ScriptResult> onResult)
    {
        _cancel.Cancel();
        _cancel.Dispose();
        _cancel = new CancellationTokenSource();
        var (former, token) = (_runningHook, _cancel.Token);
        _runningHook = Task.Run(
            async () =>
            {
                await former;
                onResult(await Runner.RunAsync(call, token));
            },
            CancellationToken.None
        );
    }

    private ScriptCall Call(SwitchoverFacts facts, string hookName, string command, TimeSpan limit) =>
        new()
        {
            Resource = default,
            Action = ScriptAction.Start,
            Context = new ScriptContext(self, LogIndex.None, $"{hookName} of {facts.Row.Id}"),
            Problem = ShellWords.TrySplit(command, out var words, out var problem) ? null : problem,
            Words = words,
            Environment =
            [
                $"DRCM_RESOURCE={facts.Row.Id}",
                $"DRCM_ACTION={hookName}",
                $"DRCM_PRIMARY={facts.Last.Node}",
            ],
            Timeout = limit,
            Grace = TimeSpan.Zero,
        };

    /// <summary>A run of <c>after_move</c> that is due.</summary>
    private sealed record DueRun(long Since)
    {
        /// <summary>The command to run if <c>after_move</c> was removed from cm.cfg after <c>before_move</c>
        /// ran.</summary>
        public string FallbackCommand { get; init; } = "";

        /// <summary>A promotion whose server has stopped, although the log may not say so yet. <c>after_move</c> waits
        /// for the primary of a later promotion.</summary>
        public Promotion? StoppedPromotion { get; init; }

        /// <summary>Time until the next try; null: none has failed.</summary>
        public TimeSpan? RetryDelay { get; init; }

        public bool IsRunning { get; init; }
    }
}
