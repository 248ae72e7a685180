using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Asks the primary whether it has the WAL that a replica needs. A checkpoint may have removed it, and a
/// primary that began as a base backup has never had the WAL before that backup.</summary>
internal static class PrimaryWal
{
    /// <summary>Finds a segment between the position and the end of the WAL that the primary has on no timeline. The
    /// oldest segment proves nothing, because it may still wait for the archive.</summary>
    private const string MissingSegmentQuery = """
        with segment as (select pg_size_bytes(current_setting('wal_segment_size')) as size)
        select generate_series(div($1::pg_lsn - '0/0', size), div(pg_current_wal_lsn() - '0/1', size)) from segment
        except
        select div((substr(f, 9, 8) || '/0')::pg_lsn - '0/0', size) + ('x' || right(f, 8))::bit(32)::bigint
        from segment, pg_ls_dir('pg_wal', true, false) f where f ~ '^[0-9A-F]{24}$' limit 1
        """;

    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public static async Task<bool> IsCompleteFromAsync(
        ISqlSession primary,
        long position,
        CancellationToken cancellationToken
    ) => await primary.OneAsync(MissingSegmentQuery, cancellationToken, WalText.Of(position)) is null;
}
