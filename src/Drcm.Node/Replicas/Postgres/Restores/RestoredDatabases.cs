using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>The result of the check of one restored database.</summary>
/// <param name="WhyUnusable">A clause; null: it is usable.</param>
/// <param name="DropStart">The WAL position before which it is intact; null: none is known.</param>
internal sealed record CheckedDatabase(string Name, string? WhyUnusable, long? DropStart = null);

/// <summary>The check of each database on a <see cref="RestoredServer"/>: it is not half dropped, it accepts a session,
/// and each table and index has a file. It reads no rows of users.</summary>
internal static class RestoredDatabases
{
    /// <summary>For each database: its name; whether it allows sessions, is marked as invalid by a drop (limit -2), or
    /// has lost its files; whether that drop was aborted; the replay position; the numbers for <c>UnfinishedDrop</c>.
    /// <c>txid_status</c> needs the epoch of a transaction, which the snapshot supplies.</summary>
    private const string DatabasesQuery = """
        select datname, datallowconn, datconnlimit = -2, pg_database_size(oid) is null,
            case when datconnlimit = -2 and xmax::text <> '0'
                then txid_status(newest + (xmax::text::bigint - newest)::bit(32)::int) = 'aborted' end,
            pg_last_wal_replay_lsn(),
            concat_ws(',', xmax, pg_relation_filenode('pg_database'), btrim(ctid::text, '()'))
        from pg_database, txid_snapshot_xmax(txid_current_snapshot()) newest order by datname
        """;

    /// <summary>It locks no table of a user, because the paused replay may hold such locks forever.</summary>
    private const string MissingFileQuery = """
        select oid::regclass from pg_class, pg_relation_filepath(oid) path
        where relpersistence = 'p' and path is not null and (pg_stat_file(path, true)).size is null limit 1
        """;

    /// <summary>The limit on one query, which may look at a million files or wait for a lock on the catalog.</summary>
    private const string SetTimeout = "set statement_timeout = '10min'";

    /// <param name="skipped">The databases that are left out.</param>
    /// <exception cref="DatabaseException">The server does not list its databases.</exception>
    public static async Task<List<CheckedDatabase>> CheckAsync(
        DatabaseFiles files,
        string[] skipped,
        CancellationToken cancellationToken
    )
    {
        await using var local = new LocalSession(files);
        var session = await local.GetAsync(cancellationToken);
        _ = await session.AskAsync(SetTimeout, cancellationToken);
        List<CheckedDatabase> all = [];
        foreach (var row in await session.AskAsync(DatabasesQuery, cancellationToken))
        {
            var (name, isOpen, isMarked, isGone) = (row[0]!, row[1] == "t", row[2] == "t", row[3] == "t");
            if (skipped.Contains(name, StringComparer.Ordinal))
                continue;
            if (!isMarked && !isGone)
            {
                all.Add(new(name, isOpen ? await WhyUnusableAsync(files, name, cancellationToken) : null));
                continue;
            }
            uint[] numbers = [.. row[6]!.Split(',').Select(text => uint.Parse(text, CultureInfo.InvariantCulture))];
            var drop = new UnfinishedDrop(isMarked, numbers[0], numbers[1], numbers[2], numbers[3]);
            // A drop that has failed may be long ago, so only the operator may discard the commits since then.
            var hasFailed = row[4] == "t";
            var start = hasFailed ? null : drop.FindStart(files, WalText.Position(row[5]) ?? 0, cancellationToken);
            all.Add(new(name, isMarked ? "a DROP DATABASE had begun" : "its files are gone", start));
        }
        return all;
    }

    private static async Task<string?> WhyUnusableAsync(
        DatabaseFiles files,
        string name,
        CancellationToken cancellationToken
    )
    {
        var server = Postmaster.Of(files) ?? throw new DatabaseException($"it has crashed; see {files.Log}");
        try
        {
            await using var session = await DatabaseSession.OpenAsync(server, files.Owner, cancellationToken, name);
            _ = await session.AskAsync(SetTimeout, cancellationToken);
            return await session.OneAsync(MissingFileQuery, cancellationToken) is { } table
                ? $"the file of {table} is missing"
                : null;
        }
        catch (DatabaseException e)
        {
            return e.Message;
        }
    }
}
