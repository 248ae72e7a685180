using System.Security.Cryptography;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Compares the newest WAL of this node's data (the copy) with that of the primary. Timeline and position do
/// not tell whether it is the same: a replica that somebody starts as a primary writes other records at the same
/// positions. <c>HistoryCheck</c> uses it on a replica from before <c>drcm postgres init</c>, which may have commits
/// that the primary lacks.</summary>
internal static class SharedWal
{
    /// <summary>Returns a row if the primary's segment begins with bytes of this digest. After a promotion, the segment
    /// may be there under the next timeline, or as a partial one.</summary>
    private const string DigestQuery = """
        select 1 from pg_ls_dir('pg_wal', true, false) f
        where case when f ~ ('^[0-9A-F]{8}' || $1 || '([.]partial)?$')
          then encode(sha256(pg_read_binary_file('pg_wal/' || f, 0, $2::bigint, true)), 'hex') = $3 end
        """;

    private const int TimelineDigits = 8;

    /// <summary>Whether the primary has the same bytes in the last segment of the copy, up to its end. False also if
    /// one of them lacks that segment.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    /// <exception cref="IOException">The own WAL cannot be read.</exception>
    public static async Task<bool> HasAsync(
        ISqlSession primary,
        DatabaseFiles files,
        WalEnd end,
        CancellationToken cancellationToken
    )
    {
        var segments = new WalSegments(files);
        var last = end with { Position = end.Position - 1 };
        var (name, bytes) = (segments.NameOf(last), (last.Position % segments.Bytes) + 1);
        return DigestOf(files, Path.Combine(files.Wal, name), bytes) is { } digest
            && await primary.OneAsync(DigestQuery, cancellationToken, name[TimelineDigits..], $"{bytes}", digest)
                is not null;
    }

    private static string? DigestOf(DatabaseFiles files, string path, long bytes)
    {
        using var file = files.Owner.Read(() => File.Exists(path) ? File.OpenRead(path) : null);
        if (file is null)
            return null;
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var piece = new byte[64 * 1024];
        for (var left = bytes; left > 0; left -= piece.Length)
        {
            var part = piece.AsSpan(0, (int)Math.Min(left, piece.Length));
            file.ReadExactly(part);
            digest.AppendData(part);
        }
        return Convert.ToHexStringLower(digest.GetHashAndReset());
    }
}
