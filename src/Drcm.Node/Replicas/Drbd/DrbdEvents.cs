namespace Drcm.Node.Replicas.Drbd;

/// <summary>Wakes <see cref="DiskMonitor"/> as soon as a DRBD resource changes. Runs one <c>drbdsetup events2</c> (a
/// "follower") for each resource. The events are not parsed, because the monitor then polls the whole state.</summary>
internal sealed class DrbdEvents(DrbdPrograms programs) : IAsyncDisposable
{
    private volatile TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource _stop = new();
    private ImmutableArray<string> _disks = [];
    private Task[] _followers = [];

    /// <summary>Completes at the first event after this call. Call it before a poll, so that no change during the poll
    /// is missed.</summary>
    public Task NextAsync()
    {
        if (_next.Task.IsCompleted)
            _next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _next.Task;
    }

    /// <param name="disks">The resources that are up. A follower gets no events after the module was unloaded, so it
    /// ends when its resource is down.</param>
    /// <param name="mayRetry">Restarts followers that have failed. A failure counts as an event, so passing true after
    /// each event would cause a busy loop.</param>
    public async Task FollowAsync(ImmutableArray<string> disks, bool mayRetry)
    {
        if (disks.SequenceEqual(_disks) && !(mayRetry && _followers.Any(f => f.IsCompleted)))
            return;
        await DisposeAsync();
        (_stop, _disks) = (new CancellationTokenSource(), disks);
        _followers = [.. disks.Select(disk => programs.FollowAsync(disk, () => _next.TrySetResult(), _stop.Token))];
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_followers);
        _stop.Dispose();
    }
}
