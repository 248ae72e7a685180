using Drcm.Consensus.Inspection;
using Drcm.Node.Spool.Storage;

namespace Drcm.Node.History.LogTool;

/// <summary>A log in the spool that belongs to a history which the node has left (T5). Its uncommitted entries exist
/// nowhere else.</summary>
/// <param name="Name">Name of its directory, as in <c>drcm log inspect --log</c>.</param>
/// <param name="LastIndex">Below <paramref name="FirstIndex"/>: it has no entries.</param>
/// <param name="Uncommitted">Entries with events that are not known to be committed; null: the log is damaged.</param>
internal sealed record SetAsideLog(string Name, long FirstIndex, long LastIndex, int? Uncommitted)
{
    /// <summary>The newest first.</summary>
    /// <exception cref="IOException">The spool cannot be read.</exception>
    public static IEnumerable<SetAsideLog> In(string spoolDir) =>
        LogGenerations
            .SetAside(spoolDir, LogGenerations.Present(spoolDir))
            .Select(name => Inspect(new StoredLog(spoolDir, name), name));

    /// <summary>For people.</summary>
    public override string ToString()
    {
        var entries = LastIndex < FirstIndex ? "no entries" : $"entries {FirstIndex} to {LastIndex}";
        var verdict = Uncommitted switch
        {
            null => "damaged",
            0 => "all of them known to be committed",
            1 => "1 of them not known to be committed",
            var more => $"{more} of them not known to be committed",
        };
        return $"Set aside: {Name}, {entries}, {verdict} (drcm log inspect --log {Name})";
    }

    private static SetAsideLog Inspect(StoredLog log, string name)
    {
        var report = log.Verify();
        return new SetAsideLog(
            name,
            report.FirstIndex,
            report.LastIndex,
            report.IsSound ? CountUncommitted(log, report) : null
        );
    }

    private static int CountUncommitted(StoredLog log, LogReport report)
    {
        var count = 0;
        log.Read(report, report.CommitIndex + 1, report.LastIndex, entry =>
            count += entry.Kind == InspectedKind.Payload ? 1 : 0
        );
        return count;
    }
}
