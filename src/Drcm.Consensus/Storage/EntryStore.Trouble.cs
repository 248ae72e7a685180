using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Storage;

internal sealed partial class EntryStore
{
    private string? _trouble;
    private LogDamagedException? _broken;
    private TimeSpan _retry;
    private long _droppedTerm = -1;
    private readonly ChangeSignal _healed = new();

    /// <summary>Why the disk refuses writes now; null if it accepts them. The store continues by itself when it can
    /// write again.</summary>
    public string? Trouble => Volatile.Read(ref _trouble);

    /// <summary>Whether this member must no longer lead in a term, because it has dropped entries. A leader sends
    /// entries before its own flush, so others may have them. They could not tell them from new entries with the same
    /// index and term (Raft, figure 3, Leader Append-Only).</summary>
    public bool HasDroppedEntriesSince(long term) => term <= Volatile.Read(ref _droppedTerm);

    /// <summary>Set once, when a flush has failed: the process must end.</summary>
    public LogDamagedException? Broken => Volatile.Read(ref _broken);

    /// <summary>Called on a thread of the store when <see cref="Trouble"/> or <see cref="Broken"/> changes; must not
    /// block.</summary>
    public Action? HealthChanged { get; set; }

    /// <summary>Completes when the disk accepts writes again, or when the store has failed for good or was
    /// closed.</summary>
    public async Task UsableAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var healed = _healed.Next;
            if (Trouble is null || Broken is not null || Volatile.Read(ref _isClosed))
            {
                return;
            }

            await healed.WaitAsync(cancellationToken);
        }
    }

    private bool IsUsable => Trouble is null && Broken is null && !Volatile.Read(ref _isClosed);

    private void ThrowIfUnusable()
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isClosed), this);
        if (Broken is { } broken)
        {
            throw new LogDamagedException(broken.Message, broken);
        }

        if (Trouble is { } trouble)
        {
            throw new StoreUnavailableException(trouble);
        }
    }

    /// <summary>The disk has no space or quota left, is read-only, or has failed. Entries that were not written were
    /// never acknowledged, so they are dropped.</summary>
    private StoreUnavailableException BeginTrouble(Exception cause)
    {
        var message =
            $"{_options.Directory}: the disk refuses writes ({cause.Message}); this node takes no part until "
            + "it can write again";
        var exception = new StoreUnavailableException(message, cause);
        lock (_sync)
        {
            Volatile.Write(ref _trouble, message);
            _retry = _options.RetryFirst;
            _writing.Clear();
            if (_lastIndex > _flushedIndex)
                Volatile.Write(ref _droppedTerm, Math.Max(_droppedTerm, TermAt(_lastIndex)));
            Forget(_flushedIndex + 1);
            _waiters.Fail(exception);
        }

        LogTrouble(_logger, message);
        HealthChanged?.Invoke();
        _wake.Set();
        return exception;
    }

    private LogDamagedException Break(FlushFailedException cause)
    {
        var broken = new LogDamagedException(
            $"a flush failed ({cause.Message}): data in the kernel's cache cannot be trusted. Check the disk; "
                + "drcmd restarts when it works again",
            cause
        );
        lock (_sync)
        {
            Volatile.Write(ref _broken, broken);
            _writing.Clear();
            _waiters.Fail(broken);
        }

        LogBroken(_logger, broken.Message);
        _healed.Raise();
        HealthChanged?.Invoke();
        return broken;
    }

    /// <summary>Changes files under their lock. A refused change begins a <see cref="Trouble"/>; after a failed flush,
    /// the store is broken.</summary>
    /// <param name="temporary">File to delete if the disk refuses.</param>
    /// <exception cref="StoreUnavailableException">The disk refuses writes.</exception>
    private void Change(Action files, string? temporary = null)
    {
        lock (_disk)
        {
            ThrowIfUnusable();
            try
            {
                files();
            }
            catch (Exception e) when (Refuses(e))
            {
                TryDelete(temporary);
                throw BeginTrouble(e);
            }
            catch (FlushFailedException e)
            {
                throw Break(e);
            }
        }
    }

    private TimeSpan NextRetry()
    {
        var pause = _retry;
        _retry = _retry * 2 < _options.RetryMax ? _retry * 2 : _options.RetryMax;
        return pause;
    }

    /// <summary>Tries to write again after a refused write. True if no further attempt is needed.</summary>
    private bool TryRecover()
    {
        if (Trouble is null || Broken is not null || Volatile.Read(ref _isClosed))
        {
            return true;
        }

        lock (_disk)
        {
            try
            {
                MendFiles();
                ZeroAhead(_segments[^1], _segments[^1].End + 1);
                _segments[^1].File.Flush();
                SaveMark(FlushedIndex, TermAt(FlushedIndex), isFlushed: true);
            }
            catch (Exception e) when (Refuses(e))
            {
                return false;
            }
            catch (FlushFailedException e)
            {
                Break(e);
                return true;
            }
        }

        Volatile.Write(ref _trouble, null);
        LogRecovered(_logger, _options.Directory);
        _healed.Raise();
        HealthChanged?.Invoke();
        return true;
    }

    /// <summary>Operations that the disk refused were undone in memory. This method undoes them in the files.</summary>
    private void MendFiles()
    {
        if (_segments.Count > 0)
        {
            CutFiles(FlushedIndex + 1);
        }

        if (_segments.Count == 0 || _segments[^1].LastIndex != FlushedIndex)
        {
            // A leader's snapshot was installed. The entries that it replaced are still in the files, or there is no
            // segment yet.
            RemoveSegments();
            Begin();
        }
    }

    private static bool Refuses(Exception e) => e is IOException or UnauthorizedAccessException;

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Path}: a write was cut short at offset {Offset}, after entry {Index}; "
            + "it was never acknowledged and is removed"
    )]
    private static partial void LogTorn(ILogger logger, string path, int offset, long index);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Message}")]
    private static partial void LogTrouble(ILogger logger, string message);

    [LoggerMessage(Level = LogLevel.Critical, Message = "{Message}")]
    private static partial void LogBroken(ILogger logger, string message);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "{Directory}: the disk takes writes again; this node takes part again"
    )]
    private static partial void LogRecovered(ILogger logger, string directory);
}
