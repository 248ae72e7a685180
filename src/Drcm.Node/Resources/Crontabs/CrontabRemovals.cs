using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Removes the files of stopped crontabs whose jobs check the lease and the token (O21). Such a file starts
/// nothing, so a disk that hangs or is read-only must not fail the stop and hold up the crontab's group. Thread-safe.
/// </summary>
internal sealed class CrontabRemovals
{
    /// <summary>How long a stop waits for the disk.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<ResourceId, Removal> _removals = new();

    /// <summary>The crontab is stopped, but its file may still be there.</summary>
    public bool IsPending(ResourceId crontab) => _removals.GetValueOrDefault(crontab)?.Done.IsCompleted == false;

    /// <summary>Goes on in the background until it succeeds, or the crontab starts again.</summary>
    /// <param name="tryRemove">May block. False: the file is still there.</param>
    /// <returns>False: it has not succeeded yet.</returns>
    public async Task<bool> RemoveAsync(ResourceId crontab, Func<bool> tryRemove)
    {
        var removal = new Removal();
        removal.Done = RepeatAsync(tryRemove, removal.Unwanted.Task);
        _removals[crontab] = removal;
        return await EndsWithinAsync(removal.Done, Patience);
    }

    /// <summary>Waits until no removal can hit the next file any more.</summary>
    /// <returns>False: it was cancelled.</returns>
    public async Task<bool> EndAsync(ResourceId crontab, CancellationToken cancellationToken)
    {
        if (_removals.GetValueOrDefault(crontab) is not { } removal)
            return true;
        removal.Unwanted.TrySetResult();
        await removal.Done.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return removal.Done.IsCompleted;
    }

    private static async Task RepeatAsync(Func<bool> tryRemove, Task unwanted)
    {
        const TaskCreationOptions ownThread = TaskCreationOptions.LongRunning;
        while (
            !await Task.Factory.StartNew(tryRemove, CancellationToken.None, ownThread, TaskScheduler.Default)
            && !await EndsWithinAsync(unwanted, RetryPause)
        ) { }
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan time)
    {
        await task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private sealed class Removal
    {
        public TaskCompletionSource Unwanted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Done { get; set; } = Task.CompletedTask;
    }
}
