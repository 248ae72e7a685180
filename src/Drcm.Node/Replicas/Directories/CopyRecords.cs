using System.Collections.Concurrent;
using System.Security.Cryptography;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Identifies one replicated directory: that of a row of <c>[CM_REPLICATION]</c>, or one in a list of the
/// <c>file_system_sync</c> scripts.</summary>
/// <param name="Rules">The options that decide which files a push replaces.</param>
internal sealed record CopyPlace(CopyName Name, string Directory, string Rules = "")
{
    public static CopyPlace Of(ReplicationDefinition row) =>
        new(new CopyName(row.Name, IsList: false), row.Directory, $"{row.Mode} {row.Exclude}");
}

/// <summary>The <see cref="LocalCopy"/> of each replicated directory. Members throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/> if the spool or the directory fails. Thread-safe.</summary>
internal sealed class CopyRecords(string folder, string runDir)
{
    /// <summary>The most directories that one list may have. Each needs a file in the spool.</summary>
    private const int DirectoriesMax = 10_000;

    private const int HashBytes = 8;

    private readonly ConcurrentDictionary<CopyName, ConcurrentDictionary<string, LocalCopy>> _copies = new();
    private readonly string _bootId = IdentityReader.ReadBootId();

    /// <summary>The copies that this daemon has read.</summary>
    public IEnumerable<LocalCopy> Known => _copies.Values.SelectMany(copies => copies.Values);

    public DirectoryFacts FactsOf(CopyPlace place) => DirectoryInspector.FactsOf(place.Directory, place.Rules, _bootId);

    public LocalCopy Of(CopyPlace place)
    {
        var copies = Read(place.Name);
        return copies.Count < DirectoriesMax || copies.ContainsKey(place.Directory)
            ? copies.GetOrAdd(place.Directory, directory => Copy(place.Name, directory, CopyRecord.None))
            : throw new IOException($"{place.Name.Name} has more than {DirectoriesMax} directories; list a parent");
    }

    public ICollection<LocalCopy> All(CopyName name) => Read(name).Values;

    /// <summary>The copies of a list, or the one in the present directory of a row.</summary>
    public IEnumerable<LocalCopy> Of(ReplicatedFiles files) =>
        All(CopyName.Of(files)).Where(copy => (files.Row?.Directory ?? copy.Directory) == copy.Directory);

    /// <summary>The oldest stamp among the directories of the newest push; null: there was none.</summary>
    public CopyReport? ReportOf(ReplicatedFiles files)
    {
        var copies = Of(files);
        var stamps = copies.Select(copy => copy.Record.Stamp).OrderByDescending(s => s.Token).ThenBy(s => s.Through);
        return stamps.FirstOrDefault() is { Through: > 0 } stamp
            ? new(
                files.Name,
                stamp.Token,
                new(stamp.Through, TimeSpan.Zero),
                new(stamp.ChangedAt, TimeSpan.Zero),
                copies.Any(copy => copy.Incoming is not null)
            )
            : null;
    }

    private LocalCopy Copy(CopyName name, string directory, CopyRecord record)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(directory)), 0, HashBytes);
        return new(directory, record, folder, runDir, $"{CopyHistory.KeyOf(name)}@{hash}");
    }

    private ConcurrentDictionary<string, LocalCopy> Read(CopyName name) =>
        _copies.GetOrAdd(name, _ =>
            new(
                from path in Directory.Exists(folder) ? Directory.GetFiles(folder, $"{CopyHistory.KeyOf(name)}@?*") : []
                where !path.EndsWith(PlacedFiles.Unfinished, StringComparison.Ordinal)
                let parts = File.ReadAllText(path).Split('\n', 2)
                where parts.Length == 2
                group CopyRecord.Parse(parts[1]) by Uri.UnescapeDataString(parts[0]) into found
                select KeyValuePair.Create(found.Key, Copy(name, found.Key, found.First())),
                StringComparer.Ordinal
            )
        );
}
