using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Tests.Storage;

/// <summary>Real files. Writes and flushes are recorded, and can be made to fail.</summary>
internal sealed class WatchedFiles : IStoreFiles
{
    private readonly DiskFiles _disk = new();
    private readonly Lock _sync = new();
    private readonly List<string> _notes = [];
    private int _openFiles;

    /// <summary>If set, every write throws this exception.</summary>
    public Func<Exception>? WriteFails { get; set; }

    /// <summary>Called before each change except a flush, with the text that would be recorded. If it returns an
    /// exception, the change throws it.</summary>
    public Func<string, Exception?>? Refuses { get; set; }

    /// <summary>If set, every flush of a file throws this exception.</summary>
    public Func<Exception>? FlushFails { get; set; }

    /// <summary>Called before every flush of a file; may block.</summary>
    public Action? BeforeFlush { get; set; }

    /// <summary>If set, a flush reports success but does nothing.</summary>
    public bool FlushesLie { get; set; }

    /// <summary>The recorded operations, in order: "write NAME", "flush NAME", and entries that the test
    /// adds.</summary>
    public IReadOnlyList<string> Notes
    {
        get
        {
            lock (_sync)
            {
                return [.. _notes];
            }
        }
    }

    /// <summary>Files that were opened and not closed.</summary>
    public int OpenFiles => Volatile.Read(ref _openFiles);

    public void Note(string what)
    {
        lock (_sync)
        {
            _notes.Add(what);
        }
    }

    public IStoreFile Open(string path)
    {
        var file = new WatchedFile(this, _disk.Open(path));
        Interlocked.Increment(ref _openFiles);
        return file;
    }

    public bool Exists(string path) => _disk.Exists(path);

    public void Delete(string path)
    {
        Change($"delete {Path.GetFileName(path)}");
        _disk.Delete(path);
    }

    public void Rename(string from, string to)
    {
        Change($"rename {Path.GetFileName(to)}");
        _disk.Rename(from, to);
    }

    public void FlushDirectory(string directory)
    {
        Note("flush directory");
        _disk.FlushDirectory(directory);
    }

    private void Change(string what)
    {
        if (Refuses?.Invoke(what) is { } refusal)
        {
            throw refusal;
        }

        Note(what);
    }

    public IReadOnlyList<string> List(string directory) => _disk.List(directory);

    private sealed class WatchedFile(WatchedFiles owner, IStoreFile file) : IStoreFile
    {
        private bool _isClosed;

        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> buffer, long offset) => file.Read(buffer, offset);

        public void Write(ReadOnlySpan<byte> buffer, long offset)
        {
            if (owner.WriteFails is { } fails)
            {
                throw fails();
            }

            owner.Change($"write {System.IO.Path.GetFileName(Path)}");
            file.Write(buffer, offset);
        }

        public void Flush()
        {
            owner.BeforeFlush?.Invoke();
            if (owner.FlushFails is { } fails)
            {
                throw fails();
            }

            if (!owner.FlushesLie)
            {
                file.Flush();
                owner.Note($"flush {System.IO.Path.GetFileName(Path)}");
            }
        }

        public void SetLength(long length)
        {
            owner.Change($"set length {System.IO.Path.GetFileName(Path)}");
            file.SetLength(length);
        }

        public void Dispose()
        {
            file.Dispose();
            if (!_isClosed)
            {
                _isClosed = true;
                Interlocked.Decrement(ref owner._openFiles);
            }
        }
    }
}
