using System.Collections.Concurrent;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Stores the lineage of each replicated directory or list on this node: which owners' changes the local copy
/// contains. A push compares lineages, so that stale data do not overwrite newer data. Each lineage is a small file in
/// <c>spool_dir/copies</c>, flushed before it counts. Thread-safe.</summary>
/// <remarks>A push is an rsync run from the active node (the owner). Each ownership has a fencing token, and a lineage
/// is a sequence of them. A list is a set of directories that a cron script pushes.</remarks>
internal sealed class CopyHistory(string spoolDir)
{
    public const string DirectoryName = "copies";

    /// <summary>File name prefix for the lists of the <c>file_system_sync</c> scripts; rows of cm.cfg have another
    /// one.</summary>
    private const string ListPrefix = "list-";

    private readonly string _directory = Path.Combine(spoolDir, DirectoryName);
    private readonly ConcurrentDictionary<string, CopyLineage> _known = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    /// <summary>The lists that <see cref="CheckBeforeStart"/> has read since their last push or owner. <c>Writing</c>
    /// skips its own check for them, which would count the new owner's writes as changes.</summary>
    private readonly HashSet<CopyName> _checked = [];

    /// <summary>The records of the pushes that each directory has had.</summary>
    public CopyRecords Records
    {
        get
        {
            lock (_lock)
                return field ??= new CopyRecords(_directory, Write);
        }
    }

    public CopyRevisions Revisions
    {
        get
        {
            lock (_lock)
                return field ??= new CopyRevisions(spoolDir, Records);
        }
    }

    public static string KeyOf(CopyName name) => name.IsList ? ListPrefix + name.Name : $"row-{name.Name}";

    /// <exception cref="IOException">The file is damaged or cannot be read. Then no push to or from this copy is
    /// allowed.</exception>
    /// <exception cref="UnauthorizedAccessException">As above.</exception>
    public CopyLineage Of(CopyName name)
    {
        var key = KeyOf(name);
        if (_known.TryGetValue(key, out var known))
            return known;
        var path = Path.Combine(_directory, key);
        if (!File.Exists(path))
            return CopyLineage.None;
        var lineage = CopyLineage.Parse(File.ReadAllText(path))
            ?? throw new IOException($"{path} is damaged; compare the copies, then remove it");
        return _known.GetOrAdd(key, lineage);
    }

    /// <summary>Records that this node writes to the copy as the owner from now on.</summary>
    /// <exception cref="IOException">The record is not on disk.</exception>
    /// <exception cref="UnauthorizedAccessException">The record is not on disk.</exception>
    public void Writing(CopyName name, LogIndex token)
    {
        lock (_lock)
        {
            var before = Of(name);
            var after = before.Writing(token);
            if (after == before)
                return;
            if (!_checked.Remove(name))
                Records.NoteChanged(name);
            Store(name, after);
        }
    }

    /// <summary>Looks for changed files before the first resource of a list starts. The list gets its token only when
    /// all of them run, and by then they have written.</summary>
    public void CheckBeforeStart(CopyName name)
    {
        lock (_lock)
        {
            if (!_checked.Contains(name))
                Records.NoteChanged(name);
            _checked.Add(name);
        }
    }

    /// <summary>Records that the copy is complete and has the history of its source, or that an operator gave up the
    /// changes of other owners.</summary>
    /// <exception cref="IOException">The record is not on disk.</exception>
    /// <exception cref="UnauthorizedAccessException">The record is not on disk.</exception>
    public void SetLineage(CopyName name, CopyLineage lineage)
    {
        lock (_lock)
        {
            _checked.Remove(name);
            Store(name, lineage);
        }
    }

    private void Store(CopyName name, CopyLineage lineage)
    {
        Write(KeyOf(name), lineage + "\n");
        _known[KeyOf(name)] = lineage;
    }

    private void Write(string key, string text)
    {
        Directory.CreateDirectory(_directory);
        DurableFile.Replace(Path.Combine(_directory, key), Encoding.ASCII.GetBytes(text));
    }
}

/// <summary>Identifies replicated data: a row of <c>[CM_REPLICATION]</c>, or a list of the scripts
/// (<c>testfs</c>).</summary>
internal sealed record CopyName(string Name, bool IsList)
{
    /// <summary>The command with which an operator overwrites the changes that only the other node has.</summary>
    public string Overwriting => IsList ? $"SYNC_OVERWRITE=yes sync_{Name}.sh" : $"drcm sync run {Name} --overwrite";
}
