using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Consensus.Storage;

/// <summary>The log entries, the vote and the newest snapshot of one member, on disk. One thread appends at a time (the
/// engine, under its own lock); any number of threads read. Appended entries can be read at once. They are on stable
/// storage when <see cref="FlushedAsync"/> completes: one thread writes all waiting entries, flushes once, and wakes
/// all callers that wait for the flush.</summary>
internal sealed partial class EntryStore : IDisposable
{
    private static readonly byte[] Zeros = new byte[64 * 1024];

    private readonly StoreOptions _options;
    private readonly IStoreFiles _files;
    private readonly ILogger _logger;

    /// <summary>Guards the files; taken before <see cref="_sync"/>.</summary>
    private readonly Lock _disk = new();

    /// <summary>Guards the data in memory.</summary>
    private readonly Lock _sync = new();
    private readonly Lock _marking = new();
    private readonly List<Segment> _segments = [];
    private readonly TermRuns _terms = new();
    private readonly StoredLists _lists = new();
    private readonly Tail _tail;
    private readonly VoteFile _vote;
    private readonly MarkFile _mark;
    private readonly Thread _writer;
    private StoredSnapshot? _snapshot;
    private long _lastIndex;
    private long _flushedIndex;
    private long _commitIndex;

    private EntryStore(StoreOptions options, IStoreFiles files, ILogger logger)
    {
        (_options, _files, _logger) = (options, files, logger);
        _tail = new(options.TailBytes, options.TailEntries);
        _vote = new(files.Open(PathOf(VoteFile.Name)));
        _mark = new(files.Open(PathOf(MarkFile.Name)));
        _writer = new(WriteUntilClosed) { IsBackground = true, Name = "log writer" };
    }

    /// <summary>Opens the store in the directory, or creates a new one if the directory is empty.</summary>
    /// <exception cref="LogDamagedException">Acknowledged data is missing or damaged; the message names the file and
    /// the remedy.</exception>
    public static EntryStore Open(StoreOptions options, IStoreFiles files, ILogger? logger = null)
    {
        var store = new EntryStore(options, files, logger ?? NullLogger.Instance);
        try
        {
            store.Load();
        }
        catch
        {
            store.CloseFiles();
            throw;
        }

        store._writer.Start();
        return store;
    }

    public long LastIndex => Volatile.Read(ref _lastIndex);

    /// <summary>Index of the oldest entry that is still stored.</summary>
    public long FirstIndex
    {
        get
        {
            lock (_sync)
            {
                return _segments.Count == 0 ? _lastIndex + 1 : _segments[0].FirstIndex;
            }
        }
    }

    public long FlushedIndex => Volatile.Read(ref _flushedIndex);

    /// <summary>Newest index known to be committed. After a restart it may be older, because not every commit is
    /// written to disk.</summary>
    public long CommitIndex => Volatile.Read(ref _commitIndex);

    /// <summary>The newest snapshot. Entries up to its index may have been deleted.</summary>
    public StoredSnapshot? Snapshot => Volatile.Read(ref _snapshot);

    public long Term => _vote.Term;

    public byte[]? VotedFor => _vote.VotedFor;

    /// <summary>Stores the term and the vote; they are flushed when this method returns.</summary>
    /// <exception cref="StoreUnavailableException">The disk refuses writes.</exception>
    public void SaveVote(long term, byte[]? votedFor) => Change(() => _vote.Save(term, votedFor));

    /// <summary>Term of the entry at an index; 0 for index 0 and for deleted entries.</summary>
    public long TermAt(long index)
    {
        lock (_sync)
        {
            return Snapshot is { } s && index == s.Index ? s.Term
                : index > _lastIndex ? 0
                : _terms.TermAt(index);
        }
    }

    /// <summary>The newest member list in the log, committed or not; index 0 if there is none.</summary>
    public (long Index, ReadOnlyMemory<byte> Bytes) NewestList
    {
        get
        {
            lock (_sync)
            {
                return _lists.Newest;
            }
        }
    }

    /// <summary>Whether a member list after index <paramref name="floor"/> contains the member.</summary>
    public bool HasListWith(string name, long floor)
    {
        lock (_sync)
        {
            return _lists.Any((index, bytes) => index > floor && MemberList.Read(bytes.Span)?.Find(name) is not null);
        }
    }

    /// <summary>The member list that was in force at an index; index 0 if there was none.</summary>
    public (long Index, ReadOnlyMemory<byte> Bytes) ListAt(long index)
    {
        lock (_sync)
        {
            return _lists.At(index);
        }
    }

    /// <summary>Records that the entries up to an index are committed.</summary>
    public void Commit(long index)
    {
        if (index <= CommitIndex)
        {
            return;
        }

        Volatile.Write(ref _commitIndex, index);
        try
        {
            lock (_marking)
            {
                _mark.Save(_mark.FlushedIndex, _mark.FlushedTerm, index);
            }
        }
        catch (Exception e) when (Refuses(e))
        {
            // The commit index on disk is only needed at the next start, so the error is ignored. The writer will meet
            // the same problem and report it.
        }
    }

    public void Dispose()
    {
        if (Volatile.Read(ref _isClosed))
        {
            return;
        }

        Close();
        if (_writer.IsAlive)
        {
            _writer.Join();
        }

        CloseFiles();
        _wake.Dispose();
    }

    private void CloseFiles()
    {
        lock (_disk)
        {
            foreach (var segment in _segments)
            {
                segment.Dispose();
            }

            _vote.Dispose();
            _mark.Dispose();
        }
    }

    private string PathOf(string name) => Path.Combine(_options.Directory, name);
}
