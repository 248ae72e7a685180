namespace Drcm.Node.Host.Logging;

/// <summary>A log file of limited size. Above <c>max_log_size</c> it is renamed to <c>file.1</c>, the former
/// <c>file.1</c> to <c>file.2</c>, and so on; at most <c>num_logs_to_keep</c> old files are kept. Thread-safe within
/// one process. A full or broken disk never stops the caller: failed writes are counted.</summary>
internal sealed class RotatingFile : IDisposable
{
    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly long _bytesMax;
    private readonly int _keep;
    private FileStream? _stream;
    private bool _isClosed;

    /// <param name="path">Created at the first write, with mode 0640 less the umask. An older log that every user may
    /// read gets that mode too.</param>
    /// <param name="bytesMax">Size above which the file is rotated before the next write.</param>
    /// <param name="keep">Number of old files to keep. With 0, the file is truncated instead of renamed.</param>
    public RotatingFile(string path, long bytesMax, int keep)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytesMax);
        ArgumentOutOfRangeException.ThrowIfNegative(keep);
        (_path, _bytesMax, _keep) = (path, bytesMax, keep);
    }

    /// <summary>Writes lost to a full or unwritable disk.</summary>
    public long LostWrites { get; private set; }

    /// <summary>Why the newest lost write was lost; null if none was.</summary>
    public string? LastProblem { get; private set; }

    public void Append(string text) => Append(Encoding.UTF8.GetBytes(text));

    /// <summary>Appends with a single write to the kernel. False: the write failed and was counted.</summary>
    public bool Append(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            try
            {
                _stream ??= Open();
                if (_stream.Length > 0 && _stream.Length + bytes.Length > _bytesMax)
                    Rotate();
                (_stream ??= Open()).Write(bytes);
                return true;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LostWrites++;
                LastProblem = e.Message;
                _stream?.Dispose();
                _stream = null;
                return false;
            }
        }
    }

    /// <summary>Renames the present file to <c>file.1</c>. If the disk refuses that, the same file is
    /// continued.</summary>
    public void BeginAnew()
    {
        lock (_lock)
        {
            if (new FileInfo(_path) is { Exists: true, Length: > 0 })
                BestEffort.Do(Rotate, why => LastProblem = why);
        }
    }

    /// <summary>The next line opens the file again, for example after a tool has moved it.</summary>
    public void Reopen()
    {
        lock (_lock)
        {
            _stream?.Dispose();
            _stream = null;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            _stream?.Dispose();
            _stream = null;
        }
    }

    private FileStream Open()
    {
        // Only files with content are changed, never a device such as /dev/null.
        foreach (
            var path in Enumerable.Range(1, _keep).Select(n => $"{_path}.{n}").TakeWhile(File.Exists).Prepend(_path)
        )
        {
            BestEffort.Do(() =>
            {
                if (
                    new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 } log
                    && log.UnixFileMode.HasFlag(UnixFileMode.OtherRead)
                )
                    log.UnixFileMode &= ~UnixFileMode.OtherRead;
            });
        }
        return OpenOrCreate();
    }

    private FileStream OpenOrCreate() =>
        new(
            _path,
            new FileStreamOptions
            {
                Mode = FileMode.Append,
                Access = FileAccess.Write,
                Share = FileShare.ReadWrite | FileShare.Delete,
                BufferSize = 0,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead,
            }
        );

    private void Rotate()
    {
        _stream?.Dispose();
        _stream = null;
        if (_keep == 0)
        {
            File.Delete(_path);
            return;
        }
        for (var number = _keep - 1; number >= 1; number--)
        {
            if (File.Exists($"{_path}.{number}"))
                File.Move($"{_path}.{number}", $"{_path}.{number + 1}", overwrite: true);
        }
        File.Move(_path, $"{_path}.1", overwrite: true);
    }
}
