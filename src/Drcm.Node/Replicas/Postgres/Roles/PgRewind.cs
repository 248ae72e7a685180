using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Runs <c>pg_rewind</c>, which undoes the changes in this node's data that the new primary lacks. The server
/// must be stopped, as a replica and not by a crash.</summary>
internal sealed class PgRewind(DatabaseFiles files, OwnFolders folders)
{
    /// <summary>Finds a commit that has waited 5 s for a synchronous replica. Such clients do not free their
    /// connections.</summary>
    private const string StuckCommitQuery = """
        select 1 from pg_stat_activity where wait_event = 'SyncRep' and query_start < now() - interval '5 s' limit 1
        """;

    /// <summary>Time to read all changed blocks of a large database over the network.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(24);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly LocalSettings _settings = new(files, folders);

    /// <summary>Why a rewind would harm the administrator's files. pg_rewind deletes all that the primary lacks, also
    /// on other disks.</summary>
    /// <returns>Null: it would delete none of the administrator's files.</returns>
    /// <exception cref="DatabaseException">The WAL is missing.</exception>
    public static string? WhyNotSafe(DatabaseFiles files) =>
        WhyTablespacesNotSafe(files)
        ?? new UserFiles(files).WhyNotSaved()
        ?? (
            WalDisk.Of(files)?.UserFile is { } entry
                ? $"a rewind would delete {entry}; move it, or give the WAL a folder of its own on that disk"
                : null
        );

    /// <summary>Chooses between a rewind (true) and a base backup (false). The base backup is chosen if a rewind would
    /// harm the administrator's files.</summary>
    /// <exception cref="DatabaseException">A rewind is not safe, and a mount point keeps a base backup from replacing
    /// the data directory.</exception>
    public static bool IsChosen(DatabaseFiles files) =>
        WhyNotSafe(files) switch
        {
            null => true,
            _ when BaseBackup.WhyNotExchangeable(files) is null => false,
            var why => throw new DatabaseException(why),
        };

    /// <summary>Whether <c>pg_rewind</c> will get its session, the primary has all WAL since the fork, and there is a
    /// place for each tablespace that was created while the replica was away. If not, the caller takes a base backup,
    /// which needs no ordinary session.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public static async Task<bool> IsPossibleAsync(
        DatabaseFiles files,
        PrimaryAddress primary,
        WalEnd fork,
        CancellationToken cancellationToken
    )
    {
        await using var session = await WalSenderSession.OpenOrFallBackAsync(primary, files, cancellationToken);
        if (session is WalSenderSession && await session.OneAsync(StuckCommitQuery, cancellationToken) is not null)
            return false;
        // pg_rewind would succeed, and PostgreSQL would replay this copy's diverged segment instead of the missing one.
        if (!await PrimaryWal.IsCompleteFromAsync(session, fork.Position, cancellationToken))
            return false;
        return (await Tablespace.OfAsync(session, cancellationToken)).All(space => space.AllowsRewind(files));
    }

    /// <summary>Waits until the primary is ready for the rewind.</summary>
    /// <param name="fork">Where the primary has left the history of this copy.</param>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public Task PrepareAsync(PrimaryAddress primary, WalEnd fork, CancellationToken cancellationToken) =>
        WaitForCheckpointAsync(primary, fork.Timeline, cancellationToken);

    /// <exception cref="DatabaseException">The data may be damaged: it needs a base backup.</exception>
    public async Task RunAsync(PrimaryAddress primary, Permit permit, CancellationToken cancellationToken)
    {
        permit.Require(files.Data);
        if (_settings.Save() is [var left, ..])
        {
            _settings.Restore();
            throw new DatabaseException($"{left} cannot be saved before a rewind");
        }
        new UserFiles(files).MakeReplaceable();
        string[] words = [Into(files), "--source-server", $"{primary.PublicInfo("drcm_rewind")} dbname=postgres"];
        _ = await new DatabasePrograms(files).RunAsync(
            "pg_rewind",
            words,
            Timeout,
            cancellationToken,
            environment: primary.Environment
        );
        // Two histories may have the same timeline number. Then pg_rewind succeeds, and has done nothing.
        if (!File.Exists(files.BackupLabel))
            throw new DatabaseException("pg_rewind sees no difference to the primary");
        _settings.Restore();
    }

    /// <summary>Kills a rewind that has outlived its daemon. It opens each file by its path, and so would write into
    /// the base backup that replaces these data.</summary>
    public static void KillOrphans(DatabaseFiles files) => Orphans.Kill(Into(files), files.Data);

    private static string Into(DatabaseFiles files) => $"--target-pgdata={files.Data}";

    /// <summary>Why a rewind would delete files beside a tablespace; null: it would not. The location of a tablespace
    /// may have other files, such as those of another major version.</summary>
    private static string? WhyTablespacesNotSafe(DatabaseFiles files) =>
        files.Owner.Read(() =>
            Directory
                .GetDirectories(Path.Combine(files.Data, "pg_tblspc"))
                .SelectMany(link => Directory.EnumerateFileSystemEntries(FileFacts.RealPath(link)))
                .FirstOrDefault(entry =>
                    !Path.GetFileName(entry).StartsWith($"PG_{files.Version}_", StringComparison.Ordinal)
                )
        )
            is { } other
            ? $"a rewind would delete {other}; move it out of the directory of the tablespace"
            : null;

    /// <summary>Waits for the primary's first checkpoint after its promotion. Before that, pg_rewind reads the former
    /// timeline, and reports that nothing has to be rewound.</summary>
    private async Task WaitForCheckpointAsync(PrimaryAddress primary, int old, CancellationToken cancellationToken)
    {
        await using var session = await DatabaseSession.OpenAsync(primary, files.Owner, cancellationToken);
        while (
            await session.OneAsync("select timeline_id from pg_control_checkpoint()", cancellationToken) is { } timeline
            && int.Parse(timeline, CultureInfo.InvariantCulture) <= old
        )
        {
            await Task.Delay(PollInterval, files.Time, cancellationToken);
        }
    }
}
