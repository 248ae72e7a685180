using System.Buffers.Binary;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>A <c>DROP DATABASE</c> within which a replay has ended. PostgreSQL marks the database as invalid and
/// removes its files before the commit, and no rollback undoes that.</summary>
/// <param name="IsMarked">False: only the files are gone. Minor versions before August 2023 set no mark.</param>
/// <param name="Transaction">The transaction of the drop.</param>
/// <param name="File">The file number of <c>pg_database</c>.</param>
/// <param name="Page">The page of that file with the row of the database.</param>
/// <param name="Item">The number of the row on that page.</param>
internal sealed record UnfinishedDrop(bool IsMarked, uint Transaction, uint File, uint Page, uint Item)
{
    // A record has its transaction at 4, its operation at 16, and its resource manager at 17.
    private const int DatabaseManager = 4;
    private const int HeapManager = 10;
    private const int InPlace = 0x70;
    private const uint GlobalTablespace = 1664;

    /// <summary>The byte after the address of the page. The next one is the length of the record's last part.</summary>
    private const byte ShortData = 255;

    /// <summary>The headers of a record about one page end within so many bytes.</summary>
    private const int HeadersBytesMax = 56;

    /// <summary>The WAL position of the first record that harms the database; null: the files lack it.</summary>
    /// <param name="replayed">Where the replay has ended.</param>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    public long? FindStart(DatabaseFiles files, long replayed, CancellationToken cancellationToken)
    {
        foreach (var (position, record) in WalReader.Before(files, replayed))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (IsMarked ? SetsMark(record) : RemovesFiles(record))
                return position;
        }
        return null;
    }

    private bool RemovesFiles(byte[] record) =>
        record[17] == DatabaseManager && BinaryPrimitives.ReadUInt32LittleEndian(record.AsSpan(4)) == Transaction;

    /// <summary>Whether the record overwrites the row of the database. It may belong to no transaction.</summary>
    private bool SetsMark(byte[] record)
    {
        if (record[17] != HeapManager || (record[16] & InPlace) != InPlace)
            return false;
        uint[] numbers = [GlobalTablespace, 0, File, Page];
        byte[] address = [.. numbers.SelectMany(number => BitConverter.GetBytes(number)), ShortData];
        var at = record.AsSpan(0, Math.Min(record.Length, HeadersBytesMax)).IndexOf(address);
        return at >= 0
            && BinaryPrimitives.ReadUInt16LittleEndian(record.AsSpan(record.Length - record[at + address.Length]))
                == Item;
    }
}
