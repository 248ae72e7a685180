using System.Buffers.Binary;
using System.Numerics;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Finds the end of the WAL in the files of this node, where PostgreSQL's replay ends: after the last record
/// that is whole. A failover needs that position to choose the new primary, also from a replica that accepts no
/// session. <c>pg_waldump</c> does not print that position, and reads only one timeline.</summary>
internal sealed class WalReader : IDisposable
{
    private const int PageBytes = 8192;
    private const int Alignment = 8;

    // A page begins with its flags at 2 and its position at 8. The first one of a segment has the size of a page at 36.
    private const int ShortHeader = 24;
    private const int LongHeader = 40;
    private const int ContinuesRecord = 1;
    private const int DropsRecord = 8;

    // A record begins with its length, has the position of the one before at 8, its kind at 16, and its checksum at 20.
    private const int RecordHeader = 24;
    private const int ChecksumPlace = 20;
    private const int KindMask = 0xFFF0;
    private const int EndsSegment = 0x0040;

    /// <summary>Enough for a record with the image of one page. A record may have a gigabyte.</summary>
    private const int KeptBytesMax = 2 * PageBytes;

    private readonly DatabaseFiles _files;
    private readonly WalSegments _segments;
    private readonly byte[] _page = new byte[PageBytes];

    /// <summary>Where each timeline begins, the newest first.</summary>
    private readonly WalEnd[] _timelines;

    private (SafeFileHandle File, WalEnd Segment)? _open;
    private long _pageAt = -1;
    private long _at;

    /// <summary>Receives the record that is read, up to <see cref="KeptBytesMax"/>; null: nobody needs it.</summary>
    private List<byte>? _record;

    private WalReader(DatabaseFiles files)
    {
        (_files, _segments) = (files, new WalSegments(files));
        var newest = TimelineFile.Newest(files);
        var forks = TimelineFile.ForksOf(files, newest);
        _timelines =
        [
            .. forks
                .Select(f => f.Timeline)
                .Append(newest)
                .Zip(forks.Select(f => f.Position).Prepend(0), (t, p) => new WalEnd(t, p))
                .OrderDescending(),
        ];
    }

    private int Flags => BinaryPrimitives.ReadUInt16LittleEndian(_page.AsSpan(2));

    /// <exception cref="IOException">The WAL of the last checkpoint cannot be read.</exception>
    public static WalEnd EndOf(DatabaseFiles files, CancellationToken cancellationToken)
    {
        while (true)
        {
            var checkpoint = ControlFile.Of(files).Checkpoint;
            using var reader = new WalReader(files);
            var end = reader.EndAfter(checkpoint, cancellationToken);
            // After a newer checkpoint, the server may have removed what was still to be read.
            if (ControlFile.Of(files).Checkpoint != checkpoint)
                continue;
            return end != default
                ? end
                : throw new IOException($"{files.Wal} lacks the checkpoint at {WalText.Of(checkpoint)}");
        }
    }

    /// <summary>The records before the one at <paramref name="position"/>, the newest first, as far as the files have
    /// them. Long records are cut off. A restore finds the start of a <c>DROP DATABASE</c> that way.</summary>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    public static IEnumerable<(long Position, byte[] Bytes)> Before(DatabaseFiles files, long position)
    {
        List<byte> record = [];
        using var reader = new WalReader(files);
        reader._record = record;
        for (var at = position; at > 0; record.Clear())
        {
            reader._at = at;
            if (!(at % PageBytes != 0 ? reader.Load() : reader.Enter(isInRecord: false)) || !reader.ReadRecord(0))
                yield break;
            byte[] bytes = [.. record];
            if (at < position)
                yield return (at, bytes);
            var previous = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(8));
            at = previous < at ? previous : 0;
        }
    }

    public void Dispose() => _open?.File.Dispose();

    private WalEnd EndAfter(long checkpoint, CancellationToken cancellationToken)
    {
        (WalEnd End, long Start) last = default;
        for (_at = checkpoint; _at % PageBytes != 0 ? Load() : Enter(isInRecord: false); )
        {
            cancellationToken.ThrowIfCancellationRequested();
            var start = _at;
            if (ReadRecord(last.Start))
                last = (
                    new WalEnd(
                        Math.Min(_timelines.First(t => t.Position <= start).Timeline, _open!.Value.Segment.Timeline),
                        _at
                    ),
                    start
                );
            // After a crash in the middle of a record, the primary has continued on a page with this flag.
            else if (_at != _pageAt || (Flags & DropsRecord) == 0)
                break;
        }
        return last.End;
    }

    /// <summary>Reads the next record, and returns whether it is complete and its checksum is right.</summary>
    /// <param name="before">Position of the record before; 0: not known.</param>
    private bool ReadRecord(long before)
    {
        Span<byte> header = stackalloc byte[RecordHeader];
        for (var rest = header; !rest.IsEmpty; )
        {
            var part = Take(rest.Length);
            if (part.IsEmpty)
                return false;
            part.CopyTo(rest);
            rest = rest[part.Length..];
        }
        var left = BinaryPrimitives.ReadInt32LittleEndian(header) - (long)RecordHeader;
        if (left < 0 || (before != 0 && BinaryPrimitives.ReadInt64LittleEndian(header[8..]) != before))
            return false;
        var sum = uint.MaxValue;
        while (left > 0)
        {
            var part = Take(left);
            if (part.IsEmpty)
                return false;
            (sum, left) = (Crc(sum, part), left - part.Length);
        }
        if (~Crc(sum, header[..ChecksumPlace]) != BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumPlace..]))
            return false;
        var unit =
            (BinaryPrimitives.ReadUInt16LittleEndian(header[16..]) & KindMask) == EndsSegment
                ? _segments.Bytes
                : Alignment;
        _at = (_at + unit - 1) / unit * unit;
        return true;
    }

    private static uint Crc(uint sum, ReadOnlySpan<byte> bytes)
    {
        foreach (var value in bytes)
            sum = BitOperations.Crc32C(sum, value);
        return sum;
    }

    /// <returns>The next bytes of a record, as far as they are on one page; empty: it does not go on.</returns>
    private ReadOnlySpan<byte> Take(long wanted)
    {
        if (_at % PageBytes == 0 && !Enter(isInRecord: true))
            return [];
        var part = _page.AsSpan((int)(_at - _pageAt), (int)Math.Min(wanted, _pageAt + PageBytes - _at));
        _at += part.Length;
        if (_record is { Count: < KeptBytesMax })
            _record.AddRange((ReadOnlySpan<byte>)part);
        return part;
    }

    /// <summary>Passes the header of the next page.</summary>
    private bool Enter(bool isInRecord)
    {
        if (!Load() || (Flags & ContinuesRecord) != 0 != isInRecord)
            return false;
        var isFirst = _at % _segments.Bytes == 0;
        if (isFirst && BinaryPrimitives.ReadInt32LittleEndian(_page.AsSpan(36)) != PageBytes)
            throw new IOException($"the pages in {_files.Wal} have an unusual size");
        _at += isFirst ? LongHeader : ShortHeader;
        return true;
    }

    /// <summary>Loads the page of the present position.</summary>
    /// <returns>False: the page is not there. A segment that is used again still has the pages of its former
    /// position.</returns>
    private bool Load()
    {
        var (page, segment) = (_at / PageBytes * PageBytes, _at / _segments.Bytes * _segments.Bytes);
        if (page == _pageAt)
            return true;
        if (_open?.Segment.Position != segment)
            Open(segment);
        var isThere =
            _open is var (file, _)
            && RandomAccess.Read(file, _page, page - segment) == PageBytes
            && BinaryPrimitives.ReadInt64LittleEndian(_page.AsSpan(8)) == page;
        _pageAt = isThere ? page : -1;
        return isThere;
    }

    /// <summary>Opens the segment at this position. As PostgreSQL does, it takes the file of the newest timeline that
    /// has begun by then.</summary>
    private void Open(long position)
    {
        Dispose();
        _open = null;
        foreach (
            var segment in _timelines
                .Where(t => t.Position < position + _segments.Bytes)
                .Select(t => t with { Position = position })
        )
        {
            var path = Path.Combine(_files.Wal, _segments.NameOf(segment));
            if (!_files.Owner.Read(() => File.Exists(path)))
                continue;
            _open = (_files.Owner.Read(() => File.OpenHandle(path, share: FileShare.ReadWrite)), segment);
            return;
        }
    }
}
