using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Runs <c>before_move</c> and <c>after_move</c> of one database on this node, one at a time. Nothing is
/// stored: each primary runs <c>after_move</c> once, because a daemon that has ended may have run
/// <c>before_move</c>. Thread-safe.</summary>
/// <param name="notice">Receives what an administrator should know.</param>
internal sealed class MoveCommands(NodeId self, TimeProvider time, Action<string> notice) : IAsyncDisposable
{
    /// <summary>Paused clients wait at most this long for a primary and its address. Then they get errors.</summary>
    public static readonly TimeSpan ReachTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The pause after a failure doubles from a second up to this.</summary>
    public static readonly TimeSpan RetryIntervalMax = TimeSpan.FromSeconds(30);

    /// <summary>Nothing but the next try waits for <c>after_move</c>.</summary>
    private static readonly TimeSpan AfterTimeout = TimeSpan.FromSeconds(10);

    private static readonly ScriptRunner Runner = new();

    private readonly Lock _lock = new();
    private Task _running = Task.CompletedTask;
    private CancellationTokenSource _cancel = new();
    private SwitchoverFacts? _scene;
    private bool _isPrimary;
    private bool _isDisposed;

    /// <summary>The <c>after_move</c> that belongs to a handover which is under way; null: none is.</summary>
    private string? _undo;

    /// <summary>Null: <c>after_move</c> is not due.</summary>
    private Debt? _debt;

    /// <summary>For which promotion of this node which command has become due.</summary>
    private (Promotion, string)? _served;

    /// <summary>Why <c>after_move</c> fails, with the remedy; null: it does not.</summary>
    public string? Problem { get; private set; }

    /// <summary>The node has applied another entry of the log. Returns at once.</summary>
    public void Follow(SwitchoverFacts? scene)
    {
        lock (_lock)
        {
            if (scene?.Last != _scene?.Last)
                _isPrimary = false;
            _scene = scene;
            Step();
        }
    }

    /// <summary>The server was looked at, as it is at least once a second. Returns at once.</summary>
    /// <param name="isPrimary">It serves under the newest promotion.</param>
    public void See(bool isPrimary)
    {
        lock (_lock)
        {
            _isPrimary = isPrimary;
            Step();
        }
    }

    /// <summary>Runs <c>before_move</c>, and returns within its time limit. <see cref="End"/> has to follow, also
    /// after an exception.</summary>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        Task ran;
        TimeSpan limit;
        lock (_lock)
        {
            if (_isDisposed || _scene is not { Row.BeforeMove.Length: > 0 } scene)
                return;
            (_undo, _debt, limit) = (scene.Row.AfterMove, null, scene.Row.BeforeMoveTimeout);
            Start(Call(scene, "before_move", scene.Row.BeforeMove, limit), result =>
            {
                if (result is not ({ Succeeded: true } or { Killed: true, TimedOut: false }))
                    notice($"{scene.Row.Id}: before_move has failed, and the move continues: {result.Summary}");
            });
            ran = _running;
        }
        await ran.WaitAsync(limit, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>The handover has ended. Returns at once.</summary>
    /// <param name="isSwitchedOver">The server stops. False: it serves on.</param>
    public void End(bool isSwitchedOver)
    {
        lock (_lock)
        {
            if (_undo is null)
                return;
            _debt = new Debt(time.GetTimestamp()) { Undo = _undo, Ended = isSwitchedOver ? _scene?.Last : null };
            if (_scene is { } scene)
                _served = (scene.Last, scene.Row.AfterMove);
            _undo = null;
            Step();
        }
    }

    /// <summary>Kills a command that runs.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
        }
        await _cancel.CancelAsync();
        await _running;
        _cancel.Dispose();
    }

    private void Step()
    {
        if (_isDisposed || _undo is not null || _scene is not { } scene)
            return;
        var isOwn = scene.Last.Node == self;
        if (isOwn && _isPrimary && !scene.IsMaintained && _served != (scene.Last, scene.Row.AfterMove))
        {
            _served = (scene.Last, scene.Row.AfterMove);
            _debt = new Debt(time.GetTimestamp()) { Undo = _debt?.Undo ?? "" };
        }
        if (_debt is not { IsRunning: false } debt)
            return;
        var command = scene.Row.AfterMove.Length > 0 ? scene.Row.AfterMove : debt.Undo;
        var isServed = scene.IsReachable && scene.Last != debt.Ended && (_isPrimary || !isOwn);
        if (command.Length == 0)
            (_debt, Problem) = (null, null);
        else if (time.GetElapsedTime(debt.Since) >= (debt.Pause ?? (isServed ? TimeSpan.Zero : ReachTimeout)))
        {
            var running = _debt = debt with { IsRunning = true };
            Start(Call(scene, "after_move", command, AfterTimeout), result => Settle(running, result));
        }
    }

    private void Settle(Debt debt, ScriptResult result)
    {
        string news;
        lock (_lock)
        {
            if (_isDisposed || !ReferenceEquals(debt, _debt))
                return;
            var seconds = Math.Min(2 * debt.Pause?.TotalSeconds ?? 1, RetryIntervalMax.TotalSeconds);
            _debt = result.Succeeded ? null : new Debt(time.GetTimestamp()) { Pause = TimeSpan.FromSeconds(seconds) };
            Problem = result.Succeeded ? null : $"after_move fails on {self}, and is repeated: {result.Summary}";
            if (Problem is null || debt.Pause is not null)
                return;
            news = $"{_scene?.Row.Id}: {Problem}";
        }
        notice(news);
    }

    /// <summary>Kills the command before it, so that a late pause cannot follow its own end.</summary>
    private void Start(ScriptCall call, Action<ScriptResult> ended)
    {
        _cancel.Cancel();
        _cancel.Dispose();
        _cancel = new CancellationTokenSource();
        var (former, token) = (_running, _cancel.Token);
        _running = Task.Run(
            async () =>
            {
                await former;
                ended(await Runner.RunAsync(call, token));
            },
            CancellationToken.None
        );
    }

    private ScriptCall Call(SwitchoverFacts scene, string key, string command, TimeSpan limit) =>
        new()
        {
            Resource = default,
            Action = ScriptAction.Start,
            Context = new ScriptContext(self, LogIndex.None, $"{key} of {scene.Row.Id}"),
            Problem = ShellWords.TrySplit(command, out var words, out var problem) ? null : problem,
            Words = words,
            Environment = [$"DRCM_RESOURCE={scene.Row.Id}", $"DRCM_ACTION={key}", $"DRCM_PRIMARY={scene.Last.Node}"],
            Timeout = limit,
            Grace = TimeSpan.Zero,
        };

    /// <summary>A run of <c>after_move</c> that is due.</summary>
    private sealed record Debt(long Since)
    {
        /// <summary>The command if cm.cfg has lost it since <c>before_move</c>.</summary>
        public string Undo { get; init; } = "";

        /// <summary>A promotion whose server has stopped, although the log may not say so yet.</summary>
        public Promotion? Ended { get; init; }

        /// <summary>Time until the next try; null: none has failed.</summary>
        public TimeSpan? Pause { get; init; }

        public bool IsRunning { get; init; }
    }
}
