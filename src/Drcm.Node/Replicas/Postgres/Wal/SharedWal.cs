using System.Security.Cryptography;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Compares the newest WAL of this node's data (the copy) with that of the primary. Timeline and position do
/// not tell whether it is the same: a replica that somebody starts as a primary writes other records at the same
/// positions. The agent uses it to find a replica with commits that the primary lacks.</summary>
internal static class SharedWal
{
    /// <summary>Whether a part of the primary's segment has this digest; null without the segment. After a promotion,
    /// the segment may be there under the next timeline, or as a partial one.</summary>
    private const string DigestQuery = """
        select bool_or(encode(sha256(pg_read_binary_file('pg_wal/' || f, $2::bigint, $3::bigint, true)), 'hex') = $4)
        from pg_ls_dir('pg_wal', true, false) f where f ~ ('^[0-9A-F]{8}' || $1 || '([.]partial)?$')
        """;

    private const int TimelineDigits = 8;

    /// <summary>The default size of a segment.</summary>
    private const long ComparedBytesMax = 16 << 20;

    /// <summary>Whether the primary has the same bytes in the segment that reaches up to this position.</summary>
    /// <returns>Null: one of them lacks that segment.</returns>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    /// <exception cref="IOException">The own WAL cannot be read.</exception>
    public static async Task<bool?> IsSameAsync(
        ISqlSession primary,
        DatabaseFiles files,
        WalEnd end,
        CancellationToken cancellationToken
    )
    {
        var segments = new WalSegments(files);
        var lastByte = end with { Position = end.Position - 1 };
        var (segmentName, usedBytes) = (segments.NameOf(lastByte), (lastByte.Position % segments.Bytes) + 1);
        var bytes = Math.Min(usedBytes, ComparedBytesMax);
        if (DigestOf(files, Path.Combine(files.Wal, segmentName), usedBytes - bytes, bytes) is not { } digest)
            return null;
        string[] parameters = [segmentName[TimelineDigits..], $"{usedBytes - bytes}", $"{bytes}", digest];
        return await primary.OneAsync(DigestQuery, cancellationToken, parameters) is { } isSame ? isSame == "t" : null;
    }

    private static string? DigestOf(DatabaseFiles files, string path, long offset, long bytes)
    {
        using var file = files.Owner.Read(() => File.Exists(path) ? File.OpenRead(path) : null);
        if (file is null)
            return null;
        file.Position = offset;
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[64 * 1024];
        for (var remaining = bytes; remaining > 0; remaining -= buffer.Length)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(remaining, buffer.Length));
            file.ReadExactly(part);
            digest.AppendData(part);
        }
        return Convert.ToHexStringLower(digest.GetHashAndReset());
    }
}
