using System.Diagnostics;

namespace Drcm.Node.Host.Files;

/// <summary>Small questions about the host's files and accounts, for threads that must not wait for a disk. Another
/// thread asks. While it hangs, the question gets its previous answer. Thread-safe.</summary>
internal static class RecentAnswer
{
    /// <summary>Several questions for each resource of the largest cluster.</summary>
    private const int CountMax = 100_000;

    /// <summary>While this many questions hang, no further one is asked, because each would cost a wait.</summary>
    private const int HangingMax = 2;

    /// <summary>An answer is reused for this time, so that a thousand resources with one script ask once.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromMilliseconds(50);

    /// <summary>Longest wait: as long as a turn of the node loop.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(20);

    private static readonly Lock Changing = new();
    private static readonly Dictionary<string, Entry> Known = new(StringComparer.Ordinal);
    private static readonly HashSet<Task> Hanging = [];

    /// <summary>The first call for a question asks on the calling thread. So make it early, where waiting does no
    /// harm.</summary>
    /// <param name="question">Identifies the question and its subject.</param>
    public static T Of<T>(string question, Func<T> ask)
    {
        if (Renewed(question, () => ask()) is not { } entry)
            return First(question, ask());
        var (asking, rest) = (entry.Asking, WaitMax - Stopwatch.GetElapsedTime(entry.AskedAt));
#pragma warning disable VSTHRD002 // The wait is bounded, and the task has a thread of its own.
        if (rest > TimeSpan.Zero)
            _ = Task.WaitAny([asking], rest);
#pragma warning restore VSTHRD002
        if (!asking.IsCompleted)
        {
            lock (Changing)
                Hanging.Add(asking);
        }
        return (T)entry.Answer!;
    }

    /// <returns>Null: the question is new.</returns>
    private static Entry? Renewed(string question, Func<object?> ask)
    {
        lock (Changing)
        {
            Hanging.RemoveWhere(asking => asking.IsCompleted);
            if (
                Known.TryGetValue(question, out var entry)
                && entry.Asking.IsCompleted
                && Stopwatch.GetElapsedTime(entry.AskedAt) >= FreshFor
                && Hanging.Count < HangingMax
            )
            {
                entry.AskedAt = Stopwatch.GetTimestamp();
                entry.Asking = Task.Factory.StartNew(
                    () => entry.Answer = ask(),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                );
            }
            return entry;
        }
    }

    private static T First<T>(string question, T answer)
    {
        lock (Changing)
        {
            if (Known.Count < CountMax)
                Known.TryAdd(question, new Entry { Answer = answer });
        }
        return answer;
    }

    private sealed class Entry
    {
        public object? Answer { get; set; }

        public long AskedAt { get; set; } = Stopwatch.GetTimestamp();

        public Task Asking { get; set; } = Task.CompletedTask;
    }
}
