using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>The state that the work on an order shares with the replica's reports: its progress, its problems, and a
/// pending request of <c>drcm postgres reinit</c>.</summary>
/// <remarks>An order is what the cluster log demands of this server, such as to follow a primary. It is retried until
/// it succeeds. A replica answers a takeover by reporting the final end of its WAL.</remarks>
/// <param name="onProgress">Called when <see cref="ReportedProgress"/> has changed.</param>
internal sealed class WorkState(TimeProvider time, Action onProgress)
{
    /// <summary>The answer to a reinit that another order has interrupted.</summary>
    public const string ReinitInterrupted = "the primary has changed or stopped meanwhile; repeat the command";

    private TaskCompletionSource<string?>? _reinitRequest;
    private volatile ReplicaProblem[] _orderProblems = [];
    private volatile ReplicaProblem[] _checkProblems = [];

    /// <summary>The progress of the newest order. Reports read it at any time.</summary>
    public OrderProgress ReportedProgress
    {
        get;
        set
        {
            field = value;
            onProgress();
        }
    } = new(LogIndex.None);

    /// <summary>The problems that the work has met, the most urgent first.</summary>
    public ReplicaProblem[] Problems
    {
        get
        {
            var orderProblems = _orderProblems;
            var startEffects = IsErrorOfStart ? ProblemEffects.FailsToStart : ProblemEffects.None;
            return
            [
                .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder | startEffects, LastError),
                .. orderProblems,
                .. _checkProblems.Where(found => !orderProblems.Any(listed => listed == Hindering(found))),
                .. ReplicaProblem.IfAny(ProblemEffects.PromotionAtRisk, RecentPromotionFailure.Reason),
            ];
        }
    }

    /// <summary>The error of the last attempt; null: there was none, or the next attempt has come further.</summary>
    public string? LastError { get; set; }

    /// <summary>The last error came after long work, which the next attempt repeats. So the error stays in the status
    /// while the next base backup makes progress.</summary>
    public bool IsErrorCostly { get; set; }

    /// <summary>The last error came from a start of the server. The node reports that, so that a switchover does not
    /// choose it.</summary>
    public bool IsErrorOfStart { get; set; }

    /// <summary>Copied part of a base backup: 0 to 1.</summary>
    public double BackupProgress { get; set; }

    /// <summary>The pause in which this replica lets others answer a takeover first; null: it does not, or the takeover
    /// has ended.</summary>
    public (long Since, TimeSpan Time)? TakeoverPause { get; set; }

    /// <summary>Why the newest promotion has failed; null: the replica has served or followed since.</summary>
    public string? FailedPromotion { get; set; }

    /// <summary>Completes when the primary has stopped in a switchover, or after a timeout. The report waits for that,
    /// because the floating address moves after the report. A client whose connection the kernel has accepted would
    /// otherwise never learn that the server has ended.</summary>
    public Task SwitchoverStop { get; set; } = Task.CompletedTask;

    /// <summary>A failed promotion that stays a warning for a while, even after the replica works again.</summary>
    public PromotionFailure RecentPromotionFailure { get; } = new(time);

    /// <summary>The data directory holds an unrelated database, and nobody has agreed to its replacement. The node then
    /// refuses orders, and reports no replica.</summary>
    public bool HasOtherDatabase { get; set; }

    /// <summary>The replica comes straight from a takeover. It has not received the new timeline yet, and the new
    /// primary has not refused it. Meanwhile, it gets more time before its stream counts as lost, and waits only
    /// briefly for its replication slot.</summary>
    public bool IsFirstConnection { get; set; }

    public bool IsReinitRequested => _reinitRequest is not null;

    /// <summary>Registers an operator's request for a new base backup. The next attempt at an order takes it.</summary>
    /// <returns>Why the data were not replaced; null: they were.</returns>
    public Task<string?> RequestReinitAsync() =>
        (_reinitRequest ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <returns>Null: there is no request.</returns>
    public TaskCompletionSource<string?>? TakeReinitRequest() => Interlocked.Exchange(ref _reinitRequest, null);

    /// <summary>Records the progress of a base backup. Clears the error of an attempt that failed at once, because this
    /// one has come further.</summary>
    public void RecordBackupProgress(double part)
    {
        BackupProgress = part;
        if (part > 0 && !IsErrorCostly)
            LastError = null;
    }

    /// <summary>Records why the present attempt waits, and clears the error of the attempt before.</summary>
    public void SetWaitReason(string why)
    {
        _orderProblems = [new(ProblemEffects.HindersOrder, why)];
        LastError = null;
    }

    /// <summary>How long a replica may receive nothing before commits stop waiting for it. Hosts are busiest after a
    /// takeover, so a running server gets <c>hang_timeout</c> for its first connection.</summary>
    public TimeSpan LostAfter(ReplicaContext context, ServerFacts? facts) =>
        IsFirstConnection && facts is not null && context.HungAfter() > context.LostAfter
            ? context.HungAfter()
            : context.LostAfter;

    /// <summary>Ends <see cref="IsFirstConnection"/> if a poll shows the stream of the order's timeline. A replica may
    /// connect before the promotion has ended, and then loses its stream once more.</summary>
    public void NoteStream(ReplicaOrder? order, ServerFacts? facts)
    {
        if (facts is { IsStreaming: true } && facts.End.Timeline > order?.History.LastOrDefault()?.From.Timeline)
            IsFirstConnection = false;
    }

    /// <summary>Forgets what has hindered the order.</summary>
    public void ClearOrderProblems() => _orderProblems = [];

    /// <summary>Forgets what has hindered the order, except for <see cref="FailedPromotion"/>.</summary>
    public void KeepOnlyFailedPromotion() => _orderProblems = PromotionProblems();

    /// <summary>Takes the result of the periodic check. Each problem is listed twice: for the present order, which
    /// a new order clears, and as needing repair, which only a later check clears.</summary>
    public void SetCheckResult(ReplicaProblem[] found)
    {
        _checkProblems =
        [
            .. found.Select(p => p with { Effects = p.Effects | ProblemEffects.NeedsRepair, IsFromCheck = true }),
        ];
        _orderProblems =
        [
            .. PromotionProblems().Select(p => p with { IsFromCheck = true }),
            .. _checkProblems.Select(Hindering),
        ];
    }

    public void ClearCheckResult() => _checkProblems = [];

    private static ReplicaProblem Hindering(ReplicaProblem problem) =>
        problem with
        {
            Effects = problem.Effects | ProblemEffects.HindersOrder,
        };

    private ReplicaProblem[] PromotionProblems() => ReplicaProblem.IfAny(ProblemEffects.HindersOrder, FailedPromotion);
}
