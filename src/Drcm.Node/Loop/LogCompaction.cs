using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Loop;

/// <summary>Keeps the log short: after enough entries since the newest snapshot, the state replaces the entries. Counts
/// on the loop's thread; encodes and writes on another one, one snapshot at a time, from an immutable state.</summary>
internal sealed partial class LogCompaction(IReplicatedLog log, EventHistory history, ILogger<LogCompaction> logger)
{
    /// <summary>Equals the number of entries that the store keeps after a snapshot for members that are slightly
    /// behind. A replay at the start stays below a second.</summary>
    private const int EntriesMax = 10_000;

    /// <summary>Half a segment of the store. Large batches reach this limit before the number of entries.</summary>
    private const long BytesMax = 8 * 1024 * 1024;

    /// <summary>Called before entries are deleted, so that another reader of the log can finish first. The callee
    /// limits how long it waits.</summary>
    public Func<LogIndex, Task> BeforeCompaction { get; set; } = _ => Task.CompletedTask;

    private long _entries;
    private long _bytes;
    private volatile Task _running = Task.CompletedTask;

    /// <summary>The newest snapshot, under way or done. A disk that refuses the snapshot does not fault this
    /// task.</summary>
    public Task Running => _running;

    /// <summary>One more entry was applied; <paramref name="state"/> is the result.</summary>
    public void Applied(ClusterState state, int bytes)
    {
        _entries++;
        _bytes += bytes;
        if ((_entries < EntriesMax && _bytes < BytesMax) || !_running.IsCompleted)
            return;
        Restored();
        _running = Task.Run(() => CompactAsync(state));
    }

    /// <summary>Restarts the count, because the projection came from a snapshot.</summary>
    public void Restored() => _entries = _bytes = 0;

    /// <summary>If the snapshot is refused, nothing changes. The count starts again and leads to the next
    /// attempt.</summary>
    private async Task CompactAsync(ClusterState state)
    {
        try
        {
            await BeforeCompaction(state.Version);
            var encoded = StateSnapshot.Encode(state);
            await log.CompactAsync(state.Version.Value, encoded, CancellationToken.None);
            history.Compacted(state.Version);
            LogCompacted(state.Version.Value, encoded.Length);
        }
        catch (Exception e)
            when (e is IOException or ArgumentException or LogDamagedException or ObjectDisposedException)
        {
            // The readers of a damaged log get the same error, and that ends the daemon.
            LogNotCompacted(e.Message, EntriesMax);
        }
    }

    [LoggerMessage(
        2050,
        LogLevel.Information,
        "compacted the log: its entries up to {Index} are in a snapshot of {Bytes} bytes"
    )]
    private partial void LogCompacted(long index, int bytes);

    [LoggerMessage(
        2051,
        LogLevel.Warning,
        "could not compact the log: {Reason}; it is tried again after {Entries} more entries"
    )]
    private partial void LogNotCompacted(string reason, int entries);
}
