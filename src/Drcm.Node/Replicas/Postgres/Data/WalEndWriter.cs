using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Stores the server's WAL position, so that drcm notices if the data return to an older state. It writes in
/// the background, so that no health report waits for the disk, and skips to the newest position.</summary>
internal sealed class WalEndWriter(ReplicaStateFile file, TimeProvider time) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly WriteWait _wait = new(time);
    private (string Copy, WalEnd End)? _next;
    private Task _writes = Task.CompletedTask;
    private (WalEnd End, long Since) _newest;
    private volatile string? _problem;

    /// <summary>Why the last write has failed; null: it has not.</summary>
    public string? Problem => _problem;

    public TimeSpan WaitsFor => _wait.Lasted;

    /// <summary>How long the polls have found the same position.</summary>
    public TimeSpan StandsFor => time.GetElapsedTime(_newest.Since);

    /// <inheritdoc cref="ReplicaStateFile.StoreWalEnd" path="/param"/>
    public void Begin(string copy, WalEnd end)
    {
        // A poll without an answer has no position.
        if (end != default && end != _newest.End)
            _newest = (end, time.GetTimestamp());
        if (end <= file.Stored.DurableWalEnd && _problem is null)
            return;
        lock (_lock)
        {
            if (_next is null)
                _writes = WriteAfterAsync(_writes);
            _next = (copy, end);
        }
    }

    /// <summary>Waits for the writes, because the next driver uses the same file.</summary>
    public async ValueTask DisposeAsync() => await _writes;

    private async Task WriteAfterAsync(Task former)
    {
        await former.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        (string Copy, WalEnd End) next;
        lock (_lock)
            (next, _next) = (_next.GetValueOrDefault(), null);
        string? why = null;
        _ = _wait.Measure(() => BestEffort.Do(() => file.StoreWalEnd(next.Copy, next.End), reason => why = reason));
        _problem = why;
    }
}
