using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>A marker file beside the data directory: <c>pg_rewind</c> has ended, but the data may not be consistent
/// yet. They need WAL from the primary of the promotion that the file names, and until then count in no takeover. The
/// mark is removed when the server accepts a session, when the primary shows that it has replayed enough
/// (<c>ClosedReplicaStream</c>), or when a base backup replaces the data.</summary>
/// <remarks>After an interruption, the mark tells drcm whether to repeat the start, or to take a base backup because
/// another promotion has followed. A promotion is identified by its index in the cluster log.</remarks>
internal sealed class RewindMark(DatabaseFiles files)
{
    private readonly string _path = SiblingFolders.Of(files, "rewound");

    public bool IsSet => File.Exists(_path);

    /// <summary>Null: the mark is not set. One that cannot be read names no promotion of the log.</summary>
    public LogIndex? Promotion =>
        !IsSet ? null
        : long.TryParse(BestEffort.Read(() => File.ReadAllText(_path), ""), out var index) ? new LogIndex(index)
        : LogIndex.None;

    /// <exception cref="IOException">Not stored.</exception>
    public void Set(LogIndex promotion) => DurableFile.Replace(_path, Encoding.UTF8.GetBytes(TextOf(promotion)));

    /// <exception cref="IOException">The file may still be there.</exception>
    public void Remove()
    {
        if (!IsSet)
            return;
        File.Delete(_path);
        DurableFile.FlushDirectory(Path.GetDirectoryName(_path)!);
    }

    private static string TextOf(LogIndex promotion) =>
        string.Create(CultureInfo.InvariantCulture, $"{promotion.Value}\n");
}
