using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>How far the work on a copy has come, and what hinders it.</summary>
/// <param name="progressed">Called when <see cref="Progress"/> has changed.</param>
internal sealed class WorkState(TimeProvider time, Action progressed)
{
    /// <summary>Why data are not replaced if another order comes.</summary>
    public const string Interrupted = "the primary has changed or stopped meanwhile; repeat the command";

    private TaskCompletionSource<string?>? _replacement;
    private volatile ReplicaProblem[] _ofOrder = [];
    private volatile ReplicaProblem[] _ofCheck = [];

    /// <summary>Read by reports at any time.</summary>
    public OrderProgress Progress
    {
        get;
        set
        {
            field = value;
            progressed();
        }
    } = new(LogIndex.None);

    /// <summary>The problems that the work has met, the most urgent first.</summary>
    public ReplicaProblem[] Problems
    {
        get
        {
            var ofOrder = _ofOrder;
            var ofStart = IsErrorOfStart ? ProblemEffects.FailsToStart : ProblemEffects.None;
            return
            [
                .. ReplicaProblem.IfAny(ProblemCode.OrderFailed, ProblemEffects.HindersOrder | ofStart, LastError),
                .. ofOrder,
                .. _ofCheck.Where(found => !ofOrder.Any(listed => listed == Hindering(found))),
                .. ReplicaProblem.IfAny(
                    ProblemCode.PromotionFailed,
                    ProblemEffects.PromotionAtRisk,
                    RecentPromotionFailure.Reason
                ),
            ];
        }
    }

    /// <summary>The error of the last attempt; null: there was none, or the next attempt has come further.</summary>
    public string? LastError { get; set; }

    /// <summary>The last error came after long work, which the next attempt repeats.</summary>
    public bool IsErrorCostly { get; set; }

    /// <summary>The last error came from a start of the server.</summary>
    public bool IsErrorOfStart { get; set; }

    /// <summary>Copied part of a base backup: 0 to 1.</summary>
    public double Copied { get; set; }

    /// <summary>Until when the copy lets others answer first; null: it does not, or the takeover has ended.</summary>
    public (long Since, TimeSpan Time)? Pause { get; set; }

    /// <summary>Why the newest promotion has failed; null: the copy has served or followed since.</summary>
    public string? FailedPromotion { get; set; }

    /// <summary>In a handover, the report waits for this, because the address leaves after it. A client whose
    /// connection the kernel has accepted would otherwise never learn that the server has ended.</summary>
    public Task PortClosed { get; set; } = Task.CompletedTask;

    public PromotionFailure RecentPromotionFailure { get; } = new(time);

    /// <summary>Another database is in the place of the copy, and nobody has agreed to its replacement.</summary>
    public bool HasOtherDatabase { get; set; }

    public bool IsReplacementAsked => _replacement is not null;

    /// <summary>An operator wants all data copied again. The next try of an order takes the request.</summary>
    /// <returns>Why the data were not replaced; null: they were.</returns>
    public Task<string?> AskReplacementAsync() =>
        (_replacement ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <returns>Null: there is no request.</returns>
    public TaskCompletionSource<string?>? TakeReplacement() => Interlocked.Exchange(ref _replacement, null);

    /// <summary>The present try copies, so it has come further than one that failed at once.</summary>
    public void Copies(double part)
    {
        Copied = part;
        if (part > 0 && !IsErrorCostly)
            LastError = null;
    }

    /// <summary>The present try waits, so the failure of the one before is out of date.</summary>
    public void WaitsFor(string why)
    {
        _ofOrder = [new(ProblemCode.OrderWaits, ProblemEffects.HindersOrder, why)];
        LastError = null;
    }

    /// <summary>Forgets what has hindered the order.</summary>
    public void ClearOrderProblems() => _ofOrder = [];

    /// <summary>Forgets what has hindered the order, except for <see cref="FailedPromotion"/>.</summary>
    public void KeepOnlyFailedPromotion() => _ofOrder = PromotionProblems();

    /// <summary>Takes the result of the periodic check. Its problems hinder only the present order, but need repair
    /// until a check no longer finds them.</summary>
    public void SetCheckResult(ReplicaProblem[] found)
    {
        _ofCheck =
        [
            .. found.Select(p => p with { Effects = p.Effects | ProblemEffects.NeedsRepair, IsFromCheck = true }),
        ];
        _ofOrder = [.. PromotionProblems().Select(p => p with { IsFromCheck = true }), .. _ofCheck.Select(Hindering)];
    }

    public void ClearCheckResult() => _ofCheck = [];

    private static ReplicaProblem Hindering(ReplicaProblem problem) =>
        problem with
        {
            Effects = problem.Effects | ProblemEffects.HindersOrder,
        };

    private ReplicaProblem[] PromotionProblems() =>
        ReplicaProblem.IfAny(ProblemCode.PromotionFailed, ProblemEffects.HindersOrder, FailedPromotion);
}
