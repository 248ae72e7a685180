using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>How far the work on a copy has come, and what hinders it.</summary>
/// <param name="progressed">Called when <see cref="Progress"/> has changed.</param>
internal sealed class WorkState(Action progressed)
{
    /// <summary>Why data are not replaced if another order comes.</summary>
    public const string Interrupted = "the primary has changed or stopped meanwhile; repeat the command";

    private TaskCompletionSource<string?>? _replacement;

    /// <summary>Read by reports at any time.</summary>
    public CopyProgress Progress
    {
        get;
        set
        {
            field = value;
            progressed();
        }
    } = new(LogIndex.None);

    /// <summary>Why an order takes so long, or what has to be corrected, with the remedy; null: nothing is
    /// known.</summary>
    public string? Trouble { get; set; }

    /// <summary>Why the last try has failed; null: it has not, or the next one has come further.</summary>
    public string? Failure { get; set; }

    /// <summary>That try has failed after long work, which the next one repeats.</summary>
    public bool IsFailureCostly { get; set; }

    /// <summary>What the last look at the settings has found. Unlike <see cref="Trouble"/>, it lasts through the next order.</summary>
    public string? Faults { get; set; }

    /// <summary>Copied part of a base backup: 0 to 1.</summary>
    public double Copied { get; set; }

    /// <summary>Until when the copy lets others answer first; null: it does not, or the takeover has ended.</summary>
    public (long Since, TimeSpan Time)? Pause { get; set; }

    /// <summary>Why the newest promotion has failed; null: the copy has served or followed since.</summary>
    public string? FailedPromotion { get; set; }

    /// <summary>In a handover, the report waits for this, because the address leaves after it. A client whose
    /// connection the kernel has accepted would otherwise never learn that the server has ended.</summary>
    public Task PortClosed { get; set; } = Task.CompletedTask;

    public PromotionFailure LastFailure { get; } = new();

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
        if (part > 0 && !IsFailureCostly) Failure = null;
    }

    /// <summary>The present try waits, so the failure of the one before is out of date.</summary>
    public void WaitsFor(string why)
    {
        Trouble = why;
        Failure = null;
    }
}
