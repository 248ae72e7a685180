namespace Drcm.Node.Service.Databases;

/// <summary>The race between an operator who cancels a job, and the job's point of no return. The first one wins.
/// Thread-safe.</summary>
/// <param name="stop">Ends with the daemon.</param>
internal sealed class JobCancellation(CancellationToken stop) : IDisposable
{
    public const string TooLate = "it has passed its point of no return, and continues";

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _source = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly TaskCompletionSource<string?> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isWanted;

    /// <summary>Ends with the daemon, and with a cancellation.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Whether the job has to end, and to undo its steps.</summary>
    public bool IsRequested => _isWanted && IsPossible;

    public bool IsPossible => !_outcome.Task.IsCompleted;

    public bool HasJobEnded { get; private set; }

    /// <summary>Cancels the job, if that is still possible. It may be repeated.</summary>
    /// <returns>Why the job is not undone, as a clause; null: it is.</returns>
    public Task<string?> RequestAsync()
    {
        lock (_lock)
        {
            if (IsPossible)
            {
                _isWanted = true;
                _ = _source.CancelAsync();
            }
            return _outcome.Task;
        }
    }

    /// <exception cref="OperationCanceledException">The job is cancelled.</exception>
    public void ThrowIfRequested()
    {
        if (IsRequested)
            throw new OperationCanceledException(Token);
    }

    /// <summary>Refuses all later cancellations. Call it before an action that cannot be undone.</summary>
    /// <exception cref="OperationCanceledException">The job is cancelled.</exception>
    public void PassPointOfNoReturn()
    {
        lock (_lock)
        {
            ThrowIfRequested();
            Answer(TooLate);
        }
    }

    /// <summary>Answers the present request and all later ones. Only the first answer counts.</summary>
    /// <param name="whyNotUndone">A clause; null: the job is undone.</param>
    public void Answer(string? whyNotUndone)
    {
        lock (_lock)
            _outcome.TrySetResult(whyNotUndone);
    }

    public void Dispose()
    {
        Answer("it has ended by itself");
        HasJobEnded = true;
        _source.Dispose();
    }
}
