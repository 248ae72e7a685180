using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>The state that the work on an order shares with the replica's reports: its progress, its problems, and a
/// pending request of <c>drcm postgres reinit</c>.</summary>
/// <remarks>An order is what the cluster log demands of this server, such as to follow a primary. It is retried until
/// it succeeds. A replica answers a takeover by reporting the final end of its WAL.</remarks>
/// <param name="onProgress">Called when <see cref="Progress"/> has changed.</param>
public sealed class WorkState(Action onProgress)
{
    /// <summary>The answer to a reinit that another order has interrupted.</summary>
    public const string ReinitInterrupted = "the primary has changed or stopped meanwhile; repeat the command";

    /// <summary>How long the status shows a failed promotion. Switchovers avoid the node for the same time.</summary>
    private static readonly TimeSpan FailureShownFor = TimeSpan.FromMinutes(10);

    private Action<string?>? _reinitRequest;
    private volatile PromotionFailure? _promotionFailure;
    private volatile ReplicaProblem[] _orderProblems = [];
    private volatile ReplicaProblem[] _checkProblems = [];

    /// <summary>The progress of the newest order. Reports read it at any time.</summary>
    public OrderProgress Progress
    {
        get;
        set
        {
            field = value;
            onProgress();
        }
    } = new(LogIndex.None);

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

    /// <summary>Until this time, the replica lets others answer a takeover first; null: it does not, or the takeover
    /// has ended.</summary>
    public TimeSpan? PausedUntil { get; set; }

    /// <summary>Why the newest promotion has failed; null: the replica has served or followed since.</summary>
    public string? FailedPromotion { get; private set; }

    /// <summary>Since the start of the daemon and of the server, the data were compared with the primary, or were
    /// rewound or copied from it. Until then, drcm does not rewind them, and keeps them for the operator if it replaces
    /// them.</summary>
    public bool IsComparedWithPrimary { get; set; }

    /// <summary>The server whose data were last checked in a detach. Only that one may be promoted.</summary>
    internal int? CheckedServer { get; set; }

    /// <summary>The data directory holds an unrelated database, and nobody has agreed to its replacement. The node then
    /// refuses orders, and reports no replica.</summary>
    public bool HasOtherDatabase { get; set; }

    /// <summary>The replica comes straight from a takeover. It has not received the new timeline yet, and the new
    /// primary has not refused it. Meanwhile, it gets more time before its stream counts as lost, and waits only
    /// briefly for its replication slot.</summary>
    public bool IsFirstConnection { get; set; }

    public bool IsReinitRequested => _reinitRequest is not null;

    /// <summary>The problems that the work has met, the most urgent first.</summary>
    public ReplicaProblem[] ProblemsAt(TimeSpan now)
    {
        var orderProblems = _orderProblems;
        var startEffects = IsErrorOfStart ? ProblemEffects.FailsToStart : ProblemEffects.None;
        var recentFailure = _promotionFailure is { } failure && now - failure.At < FailureShownFor ? failure.Why : null;
        return
        [
            .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder | startEffects, LastError),
            .. orderProblems,
            .. _checkProblems.Where(found => !orderProblems.Any(listed => listed == Hindering(found))),
            .. ReplicaProblem.IfAny(ProblemEffects.PromotionAtRisk, recentFailure),
        ];
    }

    /// <summary>Registers an operator's request for a new base backup. The next attempt at an order takes it.</summary>
    /// <param name="answer">Receives why the data were not replaced; null: they were.</param>
    public void RequestReinit(Action<string?> answer) => _reinitRequest = TakeReinitRequest() + answer;

    /// <returns>What answers the request; null: there is none.</returns>
    public Action<string?>? TakeReinitRequest() => Interlocked.Exchange(ref _reinitRequest, null);

    /// <summary>Forgets the progress and the problems of the attempt before, except for a failed promotion.</summary>
    internal void Begin(ReplicaOrder order, bool isAfterTakeover)
    {
        IsFirstConnection = isAfterTakeover && order is Follow;
        Progress = new OrderProgress(order.Entry) { Loss = order.Loss };
        if (order is Follow)
            (FailedPromotion, PausedUntil) = (null, null);
        _orderProblems = PromotionProblems();
    }

    /// <summary>Another replica takes over within seconds, and this one may then look healthy. So the failure stays a
    /// warning for a while.</summary>
    public void NoteFailedPromotion(TimeSpan now, string why)
    {
        (_promotionFailure, FailedPromotion) = (new PromotionFailure(now, why), $"its promotion has failed: {why}");
        _orderProblems = PromotionProblems();
    }

    internal void NoteServing() =>
        (PausedUntil, FailedPromotion, _promotionFailure, _orderProblems) = (null, null, null, []);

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

    /// <summary>Forgets what has hindered the order.</summary>
    public void ClearOrderProblems() => _orderProblems = [];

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

    private sealed record PromotionFailure(TimeSpan At, string Why);
}
