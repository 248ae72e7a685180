using Drcm.Consensus;

namespace Drcm.Node.History.Audit;

/// <summary>Reads the committed log for a thread that may block. Returns the entries that are there now, and signals
/// when there are more.</summary>
internal sealed class AuditReader : IDisposable
{
    private readonly IAsyncEnumerator<CommittedEntry> _entries;
    private readonly ManualResetEventSlim _news;
    private readonly CancellationTokenSource _ending = new();
    private Task<bool>? _next;

    /// <param name="news">Set when <see cref="TryNext"/> has another entry.</param>
    /// <param name="after">Only entries above this index.</param>
    public AuditReader(IReplicatedLog log, ManualResetEventSlim news, long after = 0)
    {
        _entries = log.ReadCommittedAsync(after, _ending.Token).GetAsyncEnumerator(_ending.Token);
        _news = news;
    }

    /// <returns>False: there is no entry now.</returns>
    /// <exception cref="LogDamagedException">The log is damaged.</exception>
    public bool TryNext(out CommittedEntry entry)
    {
        entry = default;
        if (_next is null)
        {
            _next = _entries.MoveNextAsync().AsTask();
            if (!_next.IsCompleted)
                _ = SignalAsync(_next);
        }
        if (!_next.IsCompleted)
            return false;
        var moved = Result(_next);
        _next = null;
        if (!moved)
            throw new ObjectDisposedException(nameof(AuditReader), "the log has ended");
        entry = _entries.Current;
        return true;
    }

    /// <summary>As <see cref="TryNext(out CommittedEntry)"/>, but gives the log time to answer: the log of a learner
    /// asks another node.</summary>
    public bool TryNext(TimeSpan timeout, CancellationToken cancellationToken, out CommittedEntry entry)
    {
        if (TryNext(out entry))
            return true;
        Result(Task.WhenAny(_next!, Task.Delay(timeout, cancellationToken)));
        return TryNext(out entry);
    }

    public void Dispose()
    {
        _ending.Cancel();
        if (_next is not null)
            Result(EndedAsync(_next));
        Result(_entries.DisposeAsync().AsTask());
        _ending.Dispose();
    }

    private static async Task EndedAsync(Task next) =>
        await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task SignalAsync(Task<bool> next)
    {
        await EndedAsync(next);
        _news.Set();
    }

#pragma warning disable VSTHRD002 // Completed already, or on a thread of its own that has nothing else to do.
    private static bool Result(Task<bool> task) => task.GetAwaiter().GetResult();

    private static void Result(Task task) => task.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
}
