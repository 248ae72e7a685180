using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>PostgreSQL's queue for the WAL archive: <c>NAME.ready</c> in <c>archive_status</c> for each file that
/// waits, and <c>NAME.done</c> afterwards.</summary>
/// <remarks>PostgreSQL treats WAL that a replica receives as archived. So after a failover, <c>WalArchive</c> edits
/// this queue to close the gap that the former primary has left. Restores and upgrades use the queue too. A mark is a
/// primary's published archiving progress. A <c>WalEnd</c> here identifies a file by timeline and first position, which
/// is 0 for a history file.</remarks>
internal sealed class ArchiveQueue(DatabaseFiles files)
{
    private const string Ready = ".ready";
    private const string Done = ".done";

    public WalSegments Segments { get; } = new(files);

    private string StatusFolder => Path.Combine(files.Wal, "archive_status");

    /// <summary>The files that wait.</summary>
    public WalEnd[] Waiting() => FilesWithStatus(Ready);

    /// <summary>The first file that the primary on this timeline has not archived. If none waits and no segment is
    /// done, the position is 1: after the timeline's history file, and before its segments.</summary>
    public WalEnd Next(int timeline) =>
        Waiting() is [_, ..] waiting
            ? waiting.Min()
            : FilesWithStatus(Done)
                .Where(f => f.Timeline == timeline && f.Position > 0)
                .Select(f => f with { Position = f.Position + Segments.Bytes })
                .Append(new WalEnd(timeline, 1))
                .Max();

    /// <summary>The newest timeline up to which no history file waits on the primary of this timeline.</summary>
    public int LastHistory(int timeline) =>
        Waiting().Where(f => f.Position == 0).Select(f => f.Timeline - 1).Append(timeline).Min();

    /// <summary>The history files and complete segments from <c>first</c> to the last fork. The segment that contains a
    /// fork belongs to the next timeline. PostgreSQL never uses segment 0.</summary>
    /// <param name="forks">Where each timeline was left.</param>
    public IEnumerable<WalEnd> From(WalEnd first, ImmutableArray<WalEnd> forks)
    {
        var (segmentBytes, timelineStart) = (Segments.Bytes, 0L);
        foreach (var (timeline, timelineEnd) in forks)
        {
            if (timeline > 1 && new WalEnd(timeline, 0) >= first)
                yield return new WalEnd(timeline, 0);
            var position = Math.Max(
                segmentBytes,
                Math.Max(timelineStart, timeline == first.Timeline ? first.Position : 0) / segmentBytes * segmentBytes
            );
            for (; timeline >= first.Timeline && position + segmentBytes <= timelineEnd; position += segmentBytes)
                yield return new WalEnd(timeline, position);
            timelineStart = timelineEnd;
        }
    }

    /// <summary>Queues those of the wanted files that are in <c>pg_wal</c>.</summary>
    public void Add(IEnumerable<WalEnd> wanted)
    {
        foreach (var name in wanted.Where(Present().Contains).Select(Segments.NameOf))
        {
            if (!TryChangeStatus(name, Done, Ready))
                files.Owner.Do(() => File.WriteAllBytes(Path.Combine(StatusFolder, name + Ready), []));
        }
    }

    /// <summary>The segments and history files in <c>pg_wal</c>.</summary>
    public HashSet<WalEnd> Present() =>
        [
            .. files
                .Owner.Read(() => Directory.GetFiles(files.Wal))
                .Select(path => Segments.FileOf(Path.GetFileName(path)))
                .OfType<WalEnd>(),
        ];

    public bool Waits(string name) => files.Owner.Read(() => File.Exists(Path.Combine(StatusFolder, name + Ready)));

    public bool HasArchived(WalEnd file) =>
        files.Owner.Read(() => File.Exists(Path.Combine(StatusFolder, Segments.NameOf(file) + Done)));

    /// <summary>Marks a queued file as done, so that the archiver skips it.</summary>
    public void Remove(string name) => _ = TryChangeStatus(name, Ready, Done);

    /// <summary>Takes the files that the mark shows as archived out of the queue. That includes partial segments and
    /// backup history files, which begin with the name of a segment.</summary>
    /// <returns>False: none has waited.</returns>
    public bool RemoveArchived(ArchiveMark mark)
    {
        string[] names =
        [
            .. NamesWithStatus(Ready)
                .Where(n => (Segments.FileOf(n) ?? Segments.FileOf(n.Split('.')[0])) is { } file && mark.Covers(file)),
        ];
        foreach (var name in names)
            Remove(name);
        return names.Length > 0;
    }

    /// <summary>Whether a backup that began on this timeline or later has ended, and is archived. drcm's base backups
    /// for other nodes do not count.</summary>
    public bool HasBackupSince(int timeline) =>
        NamesWithStatus($".backup{Done}")
            .Any(name =>
                Segments.FileOf(name.Split('.')[0])?.Timeline >= timeline
                && files.Owner.TextOf(Path.Combine(files.Wal, name)) is { Length: > 0 } text
                && !text.Contains($"LABEL: {BaseBackup.Label}\n", StringComparison.Ordinal)
            );

    private IEnumerable<string> NamesWithStatus(string suffix) =>
        files
            .Owner.Read(() => Directory.GetFiles(StatusFolder, $"*{suffix}"))
            .Select(path => Path.GetFileNameWithoutExtension(path));

    private WalEnd[] FilesWithStatus(string suffix) =>
        [.. NamesWithStatus(suffix).Select(Segments.FileOf).OfType<WalEnd>()];

    private bool TryChangeStatus(string name, string from, string to)
    {
        try
        {
            files.Owner.Do(() =>
                File.Move(
                    Path.Combine(StatusFolder, name + from),
                    Path.Combine(StatusFolder, name + to),
                    overwrite: true
                )
            );
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
