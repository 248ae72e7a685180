using Drcm.Node.Host.Files;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Stores the newest revision that this node has seen of each row of <c>[CM_REPLICATION]</c> and of each list
/// of the scripts. An edit that it has missed may have left files out for a while, so the next push keeps what it
/// replaces. Thread-safe.</summary>
/// <remarks>The revision of a row is the log index of the configuration. That of a list is a checksum of the change
/// times of its files.</remarks>
internal sealed class CopyRevisions(string spoolDir, CopyRecords records)
{
    private readonly string _folder = Path.Combine(spoolDir, "revisions");
    private readonly Lock _lock = new();

    /// <summary>Records the present revision.</summary>
    /// <param name="unchangedSince">The revision since which the same files are copied; null: they differ.</param>
    /// <exception cref="IOException">The edit is not on record, so a push is not safe.</exception>
    /// <exception cref="UnauthorizedAccessException">As above.</exception>
    public void See(CopyName name, string revision, string? unchangedSince)
    {
        var path = Path.Combine(_folder, CopyHistory.KeyOf(name));
        lock (_lock)
        {
            var stored = File.Exists(path) ? File.ReadAllText(path) : null;
            if (stored == revision)
                return;
            if (unchangedSince is null || (stored is not null && stored != unchangedSince))
            {
                foreach (var (directory, _) in records.All(name))
                    records.Change(new CopyPlace(name, directory), record => record.Missing());
            }
            // A full spool must not prevent the last push.
            BestEffort.Do(() =>
            {
                Directory.CreateDirectory(_folder);
                DurableFile.Replace(path, Encoding.UTF8.GetBytes(revision));
            });
        }
    }
}
