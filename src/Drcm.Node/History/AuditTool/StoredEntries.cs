using System.Runtime.CompilerServices;
using Drcm.Consensus;
using Drcm.Consensus.Inspection;
using Drcm.Node.History.LogTool;
using Drcm.Node.Spool.Storage;

namespace Drcm.Node.History.AuditTool;

/// <summary>The log of a stopped node, as its daemon would read it: the snapshot, then the effective entries.</summary>
internal static class StoredEntries
{
    /// <param name="upTo">Entries up to here are known to be committed, even if the stored commit index is
    /// lower.</param>
    /// <exception cref="UsageException">There is no log, or it is damaged.</exception>
    public static IReadOnlyList<CommittedEntry> Read(string spoolDir, long upTo)
    {
        var log = new StoredLog(spoolDir, LogGenerations.Present(spoolDir).Directory);
        if (!log.Exists)
            throw new UsageException($"there is no log in {spoolDir}");
        var report = log.Verify();
        if (!report.IsSound)
            throw new UsageException($"the log in {report.Directory} is damaged; drcm log verify tells where");
        var entries = new List<CommittedEntry>();
        var begin = 0L;
        if (report.Snapshot is { } snapshot)
        {
            entries.Add(new CommittedEntry(snapshot.Index, snapshot.Term, log.ReadSnapshot(report), IsSnapshot: true));
            begin = snapshot.Index;
        }
        log.Read(report, begin + 1, Math.Max(report.CommitIndex, upTo), entry =>
        {
            if (entry.Kind == InspectedKind.Payload && entry.IsEffective == true)
                entries.Add(new CommittedEntry(entry.Index, entry.Term, entry.Payload.ToArray()));
        });
        return entries;
    }

    public static async IAsyncEnumerable<CommittedEntry> OneByOneAsync(
        IEnumerable<CommittedEntry> entries,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var entry in entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return entry;
        }
        await Task.CompletedTask;
    }
}
