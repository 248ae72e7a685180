using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>A marker file beside the data directory, which names the promotion that the copy was rewound for. It exists
/// from the end of <c>pg_rewind</c> until the server accepts a session. Until then the replica needs WAL from the
/// primary of that promotion, and cannot report how much it has.</summary>
/// <remarks>After an interruption, the mark tells drcm whether to repeat the start, or to take a base backup because
/// another promotion has followed. A promotion is identified by its index in the cluster log.</remarks>
internal sealed class RewindMark(DatabaseFiles files)
{
    private readonly string _path = SiblingFolders.Of(files, "rewound");

    public bool IsSet => File.Exists(_path);

    public bool IsFor(LogIndex promotion) => IsSet && File.ReadAllText(_path) == TextOf(promotion);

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
