using System.Collections.Concurrent;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Stores the lineage of each replicated directory or list on this node: which owners' changes the local copy
/// contains. A push compares lineages, so that stale data do not overwrite newer data. Each lineage is a small file in
/// <c>spool_dir/copies</c>, flushed before it counts. Thread-safe.</summary>
/// <remarks>A push is an rsync run from the active node (the owner). Each ownership has a fencing token, and a lineage
/// is a sequence of them. A list is a set of directories that a cron script pushes.</remarks>
internal sealed class CopyHistory(string spoolDir, string runDir)
{
    public const string DirectoryName = "copies";

    /// <summary>File name prefix for the lists of the <c>file_system_sync</c> scripts; rows of cm.cfg have another
    /// one.</summary>
    public const string ListPrefix = "list-";

    private readonly ConcurrentDictionary<string, CopyLineage> _known = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    public string Folder { get; } = Path.Combine(spoolDir, DirectoryName);

    /// <summary>The records of the pushes that each directory has had.</summary>
    public CopyRecords Records { get; } = new(Path.Combine(spoolDir, DirectoryName), runDir);

    public static string KeyOf(CopyName name) => name.IsList ? ListPrefix + name.Name : $"row-{name.Name}";

    /// <exception cref="IOException">The file is damaged or cannot be read. Then no push to or from this copy is
    /// allowed.</exception>
    /// <exception cref="UnauthorizedAccessException">As above.</exception>
    public CopyLineage Of(CopyName name)
    {
        var key = KeyOf(name);
        if (_known.TryGetValue(key, out var known))
            return known;
        var path = Path.Combine(Folder, key);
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
            SetLineage(name, Of(name).Writing(token));
    }

    /// <summary>Records that the copy is complete and has the history of its source, or that an operator gave up the
    /// changes of other owners.</summary>
    /// <exception cref="IOException">The record is not on disk.</exception>
    /// <exception cref="UnauthorizedAccessException">The record is not on disk.</exception>
    public void SetLineage(CopyName name, CopyLineage lineage)
    {
        lock (_lock)
        {
            if (BestEffort.Read(() => $"{Of(name)}", null) == $"{lineage}")
                return;
            Directory.CreateDirectory(Folder);
            DurableFile.Replace(Path.Combine(Folder, KeyOf(name)), Encoding.ASCII.GetBytes($"{lineage}\n"));
            _known[KeyOf(name)] = lineage;
        }
    }
}

/// <summary>Identifies replicated data: a row of <c>[CM_REPLICATION]</c>, or a list of the scripts
/// (<c>testfs</c>).</summary>
internal sealed record CopyName(string Name, bool IsList)
{
    /// <summary>The command with which an operator overwrites the changes that only the other node has.</summary>
    public string Overwriting =>
        ReplicatedFiles.Pushing(IsList ? ReplicatedFiles.NameOf(Name) : Name, overwrites: true);

    public static CopyName Of(ReplicatedFiles files) =>
        ReplicatedFiles.ListOf(files.Name) is { } list ? new(list, IsList: true) : new(files.Name, IsList: false);
}
