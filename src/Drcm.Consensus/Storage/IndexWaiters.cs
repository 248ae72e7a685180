namespace Drcm.Consensus.Storage;

/// <summary>Callers that wait until the log has reached an index. Not thread-safe. The callers continue on threads of
/// their own, never under the owner's lock.</summary>
internal sealed class IndexWaiters
{
    private readonly PriorityQueue<TaskCompletionSource, long> _waiting = new();

    public Task AddAsync(long index)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting.Enqueue(waiter, index);
        return waiter.Task;
    }

    /// <summary>Wakes the callers whose index has been reached.</summary>
    public void Reach(long index)
    {
        while (_waiting.TryPeek(out var waiter, out var wanted) && wanted <= index)
        {
            _waiting.Dequeue();
            waiter.TrySetResult();
        }
    }

    public void Fail(Exception cause)
    {
        while (_waiting.TryDequeue(out var waiter, out _))
        {
            waiter.TrySetException(cause);
        }
    }
}
