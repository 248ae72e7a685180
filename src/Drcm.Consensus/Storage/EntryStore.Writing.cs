using System.Buffers;
using System.Diagnostics;

namespace Drcm.Consensus.Storage;

internal sealed partial class EntryStore
{
    private static readonly TimeSpan Forever = Timeout.InfiniteTimeSpan;
    private readonly AutoResetEvent _wake = new(false);
    private readonly IndexWaiters _waiters = new();
    private readonly Queue<Task> _changes = new();
    private List<StoredEntry> _gathered = [];
    private List<StoredEntry> _writing = [];
    private bool _isClosed;

    /// <summary>Calls a method of this store that flushes on the writer's thread.</summary>
    public Task RunAsync(Action change)
    {
        var task = new Task(change, TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_sync)
        {
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _isClosed), this);
            _changes.Enqueue(task);
            _wake.Set();
        }

        return task;
    }

    /// <summary>Runs on the writer's own thread, so that a flush blocks nothing else.</summary>
    private void WriteUntilClosed()
    {
        var pause = Forever;
        while (!Volatile.Read(ref _isClosed))
        {
            _wake.WaitOne(pause);
            pause = TryRecover() ? Forever : NextRetry();
            do
            {
                RunChanges();
            } while (WriteGathered());
        }

        // These fail, because the store is closed.
        RunChanges();
    }

    private void RunChanges()
    {
        while (true)
        {
            Task? change;
            lock (_sync)
            {
                if (!_changes.TryDequeue(out change))
                {
                    return;
                }
            }

            change.RunSynchronously(TaskScheduler.Default);
        }
    }

    /// <summary>Writes all entries that are waiting, with one flush.</summary>
    private bool WriteGathered()
    {
        lock (_disk)
        {
            lock (_sync)
            {
                if (_gathered.Count == 0 || !IsUsable)
                {
                    return false;
                }

                (_gathered, _writing) = (_writing, _gathered);
            }

            try
            {
                WriteAndFlush();
            }
            catch (Exception e) when (Refuses(e))
            {
                BeginTrouble(e);
                return false;
            }
            catch (FlushFailedException e)
            {
                Break(e);
                return false;
            }

            var last = _writing[^1];
            lock (_sync)
            {
                Volatile.Write(ref _flushedIndex, last.Index);
                _tail.Trim(last.Index + 1);
                _waiters.Reach(last.Index);
            }

            _writing.Clear();
        }

        return true;
    }

    private void WriteAndFlush()
    {
        for (var i = 0; i < _writing.Count; )
        {
            if (_segments[^1].End >= _options.SegmentBytes)
            {
                Roll(_writing[i].Index);
            }

            i = WriteRun(_segments[^1], i);
            var began = Stopwatch.GetTimestamp();
            _segments[^1].File.Flush();
            LogMeter.Flushed(began);
        }

        SaveMark(_writing[^1].Index, _writing[^1].Term, isFlushed: false);
    }

    /// <summary>Writes as many entries as fit into the segment, in one write.</summary>
    private int WriteRun(Segment segment, int from)
    {
        var (bytes, to) = (0, from);
        while (to < _writing.Count && (to == from || segment.End + bytes < _options.SegmentBytes))
        {
            bytes += Record.SizeOf(_writing[to++].Payload.Length);
        }

        var buffer = ArrayPool<byte>.Shared.Rent(bytes);
        try
        {
            var position = 0;
            for (var i = from; i < to; i++)
            {
                Record.Write(buffer.AsSpan(position), _writing[i]);
                position += Record.SizeOf(_writing[i].Payload.Length);
            }

            Reserve(segment, segment.End + bytes);
            segment.File.Write(buffer.AsSpan(0, bytes), segment.End);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        lock (_sync)
        {
            for (var i = from; i < to; i++)
            {
                segment.Added(Record.SizeOf(_writing[i].Payload.Length));
            }
        }

        return to;
    }

    /// <summary>Keeps at least half of <see cref="StoreOptions.ZeroedBytes"/> ready, if the disk has room.</summary>
    private void Reserve(Segment segment, int needed)
    {
        if (needed + (_options.ZeroedBytes / 2) <= segment.ZeroedTo)
        {
            return;
        }

        try
        {
            ZeroAhead(segment, needed);
        }
        catch (IOException) when (needed <= segment.ZeroedTo)
        {
            // The entries fit into what was reserved before the disk became full.
        }
    }

    private void ZeroAhead(Segment segment, int needed)
    {
        for (var to = needed + _options.ZeroedBytes; segment.ZeroedTo < to; )
        {
            var piece = Zeros.AsSpan(0, Math.Min(Zeros.Length, to - segment.ZeroedTo));
            segment.File.Write(piece, segment.ZeroedTo);
            segment.ZeroedTo += piece.Length;
        }
    }

    /// <summary>Starts a new segment, whose first entry is <paramref name="firstIndex"/>.</summary>
    private void Roll(long firstIndex)
    {
        var path = PathOf(Segment.FileName(firstIndex));
        Segment? next = null;
        try
        {
            next = Segment.Create(_files.Open(path), firstIndex, TermAt(firstIndex - 1));
            _files.FlushDirectory(_options.Directory);
        }
        catch (Exception e) when (Refuses(e))
        {
            next?.Dispose();
            TryDelete(path);
            throw;
        }

        lock (_sync)
        {
            _segments.Add(next);
        }
    }

    private void SaveMark(long flushedIndex, long flushedTerm, bool isFlushed)
    {
        lock (_marking)
        {
            _mark.Save(flushedIndex, flushedTerm, CommitIndex, isFlushed);
        }
    }

    private void Close()
    {
        Volatile.Write(ref _isClosed, true);
        lock (_sync)
        {
            _waiters.Fail(new ObjectDisposedException("the log was stopped"));
        }

        _healed.Raise();
        _wake.Set();
    }
}
