using System.Collections.Concurrent;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <content>Requests to the history. Their callers wait for the thread; the thread does not wait for them.</content>
internal sealed partial class AuditWriter
{
    /// <summary>Limit for rebuilding the rows of a whole log. A working disk needs seconds.</summary>
    private static readonly TimeSpan RebuildTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Work for the thread between two transactions. It returns true if the file has to be reopened and the
    /// log read from its beginning.</summary>
    private readonly ConcurrentQueue<(
        Func<AuditDatabase, AuditProjector, bool> Run,
        TaskCompletionSource Done
    )> _requests = new();

    /// <summary>Completes when the history has reached this index, so that a crash after a compaction leaves no gap.
    /// Also completes at a time limit, because the daemon must not wait for a disk that hangs.</summary>
    public Task ReachAsync(LogIndex index) => ReachAsync(index, _options.ReachTimeout);

    /// <summary>Compares the stored rows with the log as it is now.</summary>
    /// <param name="live">The projection of the node loop.</param>
    public Task<AuditAnswer> VerifyAsync(ClusterState live, CancellationToken cancellationToken) =>
        Task.Run(
            async () =>
            {
                try
                {
                    return await new AuditCheck(_options.Path).RunAsync(
                        _log.ReadCommittedAsync(0, cancellationToken),
                        live,
                        cancellationToken
                    );
                }
                catch (Exception e) when (e is SqliteException or AuditDamagedException)
                {
                    return new AuditAnswer(false, [$"{_options.Path} cannot be read: {e.Message}"]);
                }
            },
            cancellationToken
        );

    /// <summary>Rewrites the rows whose entries the log still has. Older rows stay unchanged.</summary>
    public async Task<AuditAnswer> RebuildAsync(CancellationToken cancellationToken)
    {
        var (written, begin, isRead) = (LogIndex.None, LogIndex.None, false);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Trouble is { } trouble)
            return new AuditAnswer(false, [$"{_options.Path} cannot be written now: {trouble}"]);
        _requests.Enqueue((Rewind, done));
        _news.Set();
        try
        {
            await done.Task.WaitAsync(cancellationToken);
        }
        catch (Exception e) when (e is SqliteException or IOException or AuditDamagedException)
        {
            return new AuditAnswer(
                false,
                [
                    $"{_options.Path} cannot be rebuilt: {e.Message}; a damaged file is set aside and "
                        + "rebuilt automatically",
                ]
            );
        }
        if (!isRead)
        {
            return new AuditAnswer(
                false,
                [
                    $"the log gave no entry within {_options.FirstEntryTimeout.TotalSeconds} s, so the history was not "
                        + "rebuilt and is unchanged. Check the quorum with drcm status, then try again",
                ]
            );
        }
        await ReachAsync(written, RebuildTimeout);
        return new AuditAnswer(
            Applied >= written,
            [$"rebuilt from entry {begin.Value + 1} to {Applied}; older rows are unchanged"]
        );

        bool Rewind(AuditDatabase database, AuditProjector projector)
        {
            using var reader = new AuditReader(_log, _news);
            // Only rows whose entries the log still has may be deleted. Without the first entry of the log, they are
            // unknown, and no row is deleted.
            isRead = reader.TryNext(_options.FirstEntryTimeout, _stopping.Token, out var first);
            if (!isRead)
                return false;
            (written, begin) = (projector.Applied, first.IsSnapshot ? new LogIndex(first.Index) : LogIndex.None);
            AuditRewind.Run(database, begin);
            if (begin < written)
                Interlocked.Exchange(ref _applied, begin.Value);
            return true;
        }
    }

    private async Task ReachAsync(LogIndex index, TimeSpan timeout)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        limit.CancelAfter(timeout);
        while (true)
        {
            var advance = _advance.Next;
            if (Applied >= index)
                return;
            await advance.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (limit.IsCancellationRequested)
                return;
        }
    }

    /// <summary>Runs between two transactions. Only the callers of these requests wait.</summary>
    /// <returns>Whether the file has to be reopened.</returns>
    private bool Answer(AuditDatabase database, AuditProjector projector)
    {
        while (_requests.TryDequeue(out var request))
        {
            try
            {
                var isReopened = request.Run(database, projector);
                request.Done.TrySetResult();
                if (isReopened)
                    return true;
            }
            catch (Exception e) when (e is SqliteException or IOException or AuditDamagedException)
            {
                request.Done.TrySetException(e);
                throw;
            }
        }
        return false;
    }
}
