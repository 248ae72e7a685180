namespace Drcm.Node.Replicas.Drbd;

/// <summary>Follows the events of DRBD resources, to learn at once that something has changed. Nobody reads the events:
/// a look at the whole state follows.</summary>
internal sealed class DrbdEvents(DrbdPrograms programs) : IAsyncDisposable
{
    private volatile TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource _stop = new();
    private ImmutableArray<string> _disks = [];
    private Task[] _followers = [];

    /// <summary>Ends with the first event after this call. Call it before a look, so that no change during the look is
    /// missed.</summary>
    public Task NextAsync()
    {
        if (_next.Task.IsCompleted)
            _next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _next.Task;
    }

    /// <param name="disks">The resources that are up. A follower gets no events after the module was unloaded, so it
    /// ends when its resource is down.</param>
    /// <param name="mayRetry">Followers that have failed start again. Their error counts as an event, so this must not
    /// be true after each one.</param>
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
