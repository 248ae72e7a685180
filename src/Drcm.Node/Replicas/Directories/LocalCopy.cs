using System.Security.Cryptography;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.Node.Resources.Mounts;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>What this node knows about its copy of one directory: the <see cref="CopyRecord"/> in the spool, and the
/// <see cref="CopyLine"/> in <c>run_dir</c>. Thread-safe.</summary>
internal sealed class LocalCopy(string directory, CopyRecord stored, string folder, string runDir, string key)
{
    /// <summary>Begins the remedy for <see cref="WhyNoDisk"/>. A disk that returns later would count as a restore.
    /// </summary>
    public const string MountOrGiveUp = "mount it. If it is lost, remove it from fstab, and";

    /// <summary>A stamp is stored only after a flush of the file system, which is not free.</summary>
    private static readonly TimeSpan FlushInterval = TimeSpan.FromSeconds(30);

    /// <summary>The stamp of a copy that gets no files is stored when it is so much newer.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private CopyRecord _stored = stored;
    private CopyLine? _line = BestEffort.Read(
        () => CopyLine.Parse(File.ReadAllText(Path.Combine(runDir, CopyHistory.DirectoryName, key))),
        null
    );
    private TimeSpan _flushAt;

    /// <summary>When the resource has started here without a line, in ticks; null: not since the last push.</summary>
    private long? _startedAt;

    public string Directory => directory;

    public CopyRecord Record { get; private set; } = stored;

    /// <summary>The push to it that has begun, and is not complete; null: there is none.</summary>
    public (string Line, bool IsLast)? Incoming { get; private set; }

    public bool NeedsFlush =>
        MonotonicClock.Now >= _flushAt
        && (
            (Record.IsFinal, Record.Stamp with { Through = 0 }) != (_stored.IsFinal, _stored.Stamp with { Through = 0 })
            || Record.Stamp.Through - _stored.Stamp.Through > IdleInterval.Ticks
        );

    public static string NewName() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>The line under which this node pushes now. A full spool must not prevent that.</summary>
    /// <param name="mayBeEmptied">The deletions that have emptied the directory are ordinary changes.</param>
    public CopyLine Own(LogIndex token, DirectoryFacts facts, string revision, bool mayBeEmptied)
    {
        var isEmptied = !mayBeEmptied && DirectoryInspector.HasNoFiles(directory);
        lock (_lock)
        {
            var line = CopyLine.Of(_line, Record, token, facts, revision, NewName()).Seeing(isEmptied, NewName());
            line = _line is null ? line with { Began = _startedAt ?? line.Began } : line;
            _startedAt = null;
            Hold(line);
            // An empty directory in a new place may be a missing mount, which must not become the known place.
            if (!facts.IsEmpty || Record.Place == facts.Place)
                Note(Record.Writing(line, facts));
            return line;
        }
    }

    /// <summary>Whether the directory is missing, or has no files.</summary>
    public bool IsEmpty() => !System.IO.Directory.Exists(directory) || DirectoryInspector.HasNoFiles(directory);

    /// <summary>Whether the directory that the record describes is no longer at this path.</summary>
    public bool IsReplaced() => Record.Place.Length > 0 && !DirectoryInspector.IsRootOf(Record.Place, directory);

    /// <summary>A clause if the file system that has this copy is not mounted; otherwise null. The path then leads to
    /// other files, which must not be served, pushed or replaced without an operator's word.</summary>
    public string? WhyNoDisk() =>
        Record.Disk is [_, ..] disk && IsReplaced() && MountEntry.At(disk) is null
            ? $"the disk of {directory} is not mounted on {disk}"
            : null;

    /// <summary>Ends the line if the directory is empty, so that the next push keeps what it replaces.</summary>
    public void Look() =>
        ChangeLine(line =>
            line.Seeing(BestEffort.Read(() => DirectoryInspector.HasNoFiles(directory), true), NewName())
        );

    /// <summary>Notes that a resource starts which may write to the directory.</summary>
    public void Starting(long now)
    {
        Look();
        lock (_lock)
        {
            _startedAt = _line is null ? _startedAt ?? now : null;
            Hold(_line?.Starting(now));
        }
    }

    public void ChangeLine(Func<CopyLine, CopyLine?> change)
    {
        lock (_lock)
            Hold(_line is null ? null : change(_line));
    }

    /// <summary>Notes that the resource has stopped in order, after <see cref="Own"/>.</summary>
    public void Stopping(LogIndex token, long now)
    {
        lock (_lock)
        {
            if (Record.Token == token)
                Note(Record.Stopping(now));
            Hold(_line is { IsIdle: false } ? _line with { IsIdle = true } : _line);
        }
    }

    /// <summary>Notes that another node begins to push.</summary>
    public void Receiving(string line, bool isLast)
    {
        lock (_lock)
        {
            (Incoming, _startedAt) = ((line, isLast), null);
            Hold(null);
        }
    }

    /// <exception cref="IOException">The record is not on disk.</exception>
    public void Accept(LogIndex token, string line, DirectoryFacts facts)
    {
        lock (_lock)
            Record = Store(Record.Accepting(token, line, facts));
    }

    public void Received(CopyStamp stamp, DirectoryFacts facts)
    {
        lock (_lock)
        {
            Record = Record.Received(stamp, Incoming?.IsLast == true, facts.Now) with { Disk = facts.Disk };
            if (Record.IsFinal)
                Hold(CopyLine.Handed(Record, facts));
            Incoming = null;
        }
    }

    /// <summary>Stores the stamp, after the files that it stands for. It may take long.</summary>
    public void Flush()
    {
        var (record, before) = (Record, _stored);
        _flushAt = MonotonicClock.Now + FlushInterval;
        DirectoryInspector.Flush(directory);
        lock (_lock)
        {
            if (ReferenceEquals(_stored, before))
                _ = Store(record);
        }
    }

    /// <summary>For a directory that was replaced, or a push of a release that leaves no record.</summary>
    /// <exception cref="IOException">The record is still on disk.</exception>
    public void Forget()
    {
        lock (_lock)
        {
            DurableFile.Delete(Path.Combine(folder, key));
            Record = _stored = CopyRecord.None;
            Hold(null);
        }
    }

    /// <summary>An owner's record is only needed to spare its files a needless setting aside.</summary>
    private void Note(CopyRecord record)
    {
        if (record != Record)
            BestEffort.Do(() => Store(Record = record));
    }

    private CopyRecord Store(CopyRecord record)
    {
        System.IO.Directory.CreateDirectory(folder);
        DurableFile.Replace(
            Path.Combine(folder, key),
            Encoding.UTF8.GetBytes($"{Uri.EscapeDataString(directory)}\n{record}")
        );
        return _stored = record;
    }

    /// <summary>A line that cannot be written ends with the daemon.</summary>
    private void Hold(CopyLine? line)
    {
        if (line == _line)
            return;
        _line = line;
        var file = Path.Combine(runDir, CopyHistory.DirectoryName, key);
        if (File.Exists(file))
            File.Delete(file);
        if (line is not null && BestEffort.Do(() => System.IO.Directory.CreateDirectory(Path.GetDirectoryName(file)!)))
            BestEffort.Do(() => RunFile.ReplacePrivately(runDir, file, line.ToString()));
    }
}
