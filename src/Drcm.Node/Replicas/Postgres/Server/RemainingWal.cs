using System.Buffers.Binary;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Measures how much WAL a recovery still has to replay, for the status. It counts whole segments, because
/// the exact end would cost a second reading of all that WAL.</summary>
internal sealed class RemainingWal(DatabaseFiles files)
{
    /// <summary>Where the header of a page has the position of that page.</summary>
    private const int PagePositionOffset = 8;

    /// <summary>Interval between measurements. A usual takeover ends before the first one, and so loses no
    /// time.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly ReplayWatch _replay = new(files);
    private readonly WalSegments _segments = new(files);
    private long? _lookedAt;
    private long? _end;
    private long _replayed;

    /// <summary>The most bytes that are left; 0: no recovery advances.</summary>
    public long Bytes { get; private set; }

    /// <summary>Updates <see cref="Bytes"/> if a measurement is due.</summary>
    /// <param name="mayRecover">The server runs, and is neither a primary nor receives WAL.</param>
    /// <param name="replayed">The replay position that the server shows; 0: it accepts no session yet.</param>
    public void See(bool mayRecover, long replayed)
    {
        if (!mayRecover)
            (_lookedAt, _end, Bytes) = (null, null, 0);
        else if (files.Time.GetElapsedTime(_lookedAt ??= files.Time.GetTimestamp()) >= LookInterval)
        {
            // A replica that cannot connect reads its last page again for each attempt, and replays nothing.
            var advances = _replay.HasAdvanced() && (replayed == 0 || replayed != _replayed);
            Bytes = advances ? BestEffort.Read(() => From(_replay.Segment!), 0) : 0;
            (_lookedAt, _replayed) = (files.Time.GetTimestamp(), replayed);
        }
    }

    /// <summary>The size of this segment and of all later ones that have WAL.</summary>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    internal long From(string segment)
    {
        _end ??= files
            .Owner.Read(() => Directory.GetFiles(files.Wal))
            .Select(path => (Path: path, Start: StartOf(Path.GetFileName(path))))
            .OrderByDescending(file => file.Start)
            .FirstOrDefault(file => file.Start > 0 && FirstPageOf(file.Path) == file.Start)
            .Start;
        return Math.Max(0, _end.Value - StartOf(segment)) + _segments.Bytes;
    }

    private long StartOf(string name) => _segments.FileOf(name)?.Position ?? 0;

    /// <summary>The position in the first page. A segment that waits to be used again has its former one.</summary>
    private long FirstPageOf(string path)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        using var file = files.Owner.Read(() => File.OpenHandle(path, share: FileShare.ReadWrite));
        return RandomAccess.Read(file, bytes, PagePositionOffset) == bytes.Length
            ? BinaryPrimitives.ReadInt64LittleEndian(bytes)
            : 0;
    }
}
