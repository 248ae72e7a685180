using System.Text.Json;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Runs pgBackRest to choose and restore backups, from the repository into which <c>archive_command</c>
/// writes.</summary>
internal sealed class PgBackRest(DatabaseFiles files, PgBackRestProgram program)
{
    private const string Program = "pgbackrest";
    private const string Setting = "archive_command";
    private const int TimelineChars = 8;

    private static readonly TimeSpan InfoTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RestoreTimeout = TimeSpan.FromDays(7);

    /// <exception cref="DatabaseException">The database does not archive with pgBackRest.</exception>
    public static async Task<PgBackRest> OfAsync(ReplicaContext context, CancellationToken cancellationToken) =>
        await FindAsync(context, cancellationToken)
        ?? throw new DatabaseException(
            $"drcm finds no {Program} archive-push in {Setting}; {PgBackRestProgram.HowToName}; "
                + $"otherwise restore with your own tool into a folder beside {context.Files.Data}, "
                + "and name that with --from"
        );

    /// <returns>Null: the database does not archive with pgBackRest.</returns>
    public static async Task<PgBackRest?> FindAsync(ReplicaContext context, CancellationToken cancellationToken) =>
        await PgBackRestProgram.FindAsync(context, cancellationToken) is { } found
            ? new PgBackRest(context.Files, found)
            : null;

    /// <summary>What the program says about its version: <c>pgBackRest 2.45</c>.</summary>
    /// <exception cref="DatabaseException">It does not run.</exception>
    public Task<string> VersionAsync(CancellationToken cancellationToken) =>
        program.VersionAsync(InfoTimeout, cancellationToken);

    /// <summary>The newest backup from which the WAL leads to that time. pgBackRest itself may choose one from a
    /// history that was given up.</summary>
    /// <exception cref="DatabaseException">There is none.</exception>
    public async Task<ChosenBackup> ChooseAsync(DateTimeOffset time, int timeline, CancellationToken cancellationToken)
    {
        var (archive, all) = await InfoAsync(cancellationToken);
        var history = await HistoryAsync(archive, timeline, cancellationToken);
        var usable = all.Where(b =>
                b.End.Timeline == timeline
                || history.Any(fork => b.End.Timeline == fork.Timeline && b.End.Position <= fork.Position)
            )
            .ToArray();
        if (usable.Where(b => b.Stop < time).MaxBy(b => b.Stop) is { } chosen)
            return new ChosenBackup(chosen.Label, chosen.Bytes, time, timeline);
        throw usable.MinBy(b => b.Stop) is { } first
            ? new DatabaseException(
                $"{TimeText.Exact(time)} is too early: for this major version and history, "
                    + $"the first backup has ended at {TimeText.Exact(first.Stop)}; name a later time"
            )
            : NoBackup();
    }

    /// <summary>The tablespaces of a backup, without their sizes.</summary>
    /// <exception cref="DatabaseException">The repository does not answer.</exception>
    public async Task<Tablespace[]> TablespacesAsync(ChosenBackup backup, CancellationToken cancellationToken)
    {
        // Older versions have them only in their text: "name (number) => location".
        var text = await RunAsync(["info", $"--set={backup.Label}"], InfoTimeout, cancellationToken);
        var lines = text.Split('\n').SkipWhile(line => line.Trim() != "tablespaces:");
        return
        [
            .. lines
                .Select(line => line.Split(") => ", 2))
                .Where(parts => parts.Length == 2)
                .Select(parts => new Tablespace(parts[0].Split('(')[^1], parts[1].Trim(), Bytes: 0)),
        ];
    }

    /// <param name="options">Where the WAL and the tablespaces go.</param>
    /// <exception cref="DatabaseException">It has failed.</exception>
    public Task RestoreAsync(ChosenBackup backup, string folder, string[] options, CancellationToken cancellationToken)
    {
        var time = backup.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture);
        string[] arguments =
        [
            $"--set={backup.Label}",
            "--log-level-console=warn",
            .. options,
            "--type=time",
            $"--target={time}+00",
            $"--target-timeline={backup.Timeline}",
            "--target-action=pause",
        ];
        return program.RestoreAsync(folder, arguments, RestoreTimeout, cancellationToken);
    }

    /// <summary>The timelines whose history file the archive has.</summary>
    /// <exception cref="DatabaseException">The repository does not answer.</exception>
    public async Task<int[]> TimelinesAsync(CancellationToken cancellationToken) =>
        await TimelinesAsync((await InfoAsync(cancellationToken)).Archive, cancellationToken);

    private static DatabaseException NoBackup() => new($"{Program} has no backup of this database; see {Program} info");

    private async Task<int[]> TimelinesAsync(string archive, CancellationToken cancellationToken) =>
        [
            .. from name in (await RunAsync(["repo-ls", archive], InfoTimeout, cancellationToken)).Split('\n')
            where name.Length > TimelineChars && name[TimelineChars..] == ".history"
            select Convert.ToInt32(name[..TimelineChars], 16),
        ];

    /// <summary>Reads from the archive where each earlier timeline ended. <c>archive-get</c> would need the present
    /// data, which may be gone.</summary>
    private async Task<ImmutableArray<WalEnd>> HistoryAsync(
        string archive,
        int timeline,
        CancellationToken cancellationToken
    )
    {
        if (timeline == 1)
            return [];
        if (!(await TimelinesAsync(archive, cancellationToken)).Contains(timeline))
        {
            throw new DatabaseException(
                $"the archive lacks timeline {timeline}, which the database had then; make the archive work, or "
                    + $"restore with {Program} into a folder beside {files.Data}, and name that with --from"
            );
        }
        string[] arguments = ["repo-get", $"{archive}/{timeline:X8}.history"];
        return TimelineFile.Parse(await RunAsync(arguments, InfoTimeout, cancellationToken));
    }

    /// <returns>The folder of the WAL in the repository, and the backups that belong to it.</returns>
    private async Task<(string Archive, Backup[] Backups)> InfoAsync(CancellationToken cancellationToken)
    {
        var text = await RunAsync(["info", "--output=json"], InfoTimeout, cancellationToken);
        try
        {
            using var info = JsonDocument.Parse(text[Math.Max(0, text.IndexOf("[{", StringComparison.Ordinal))..]);
            if (info.RootElement.GetArrayLength() != 1)
                throw new DatabaseException($"{Setting} names no stanza");
            var (stanza, system) = (info.RootElement[0], RestoredCheck.SystemOf(files));
            // info exits with 0 also if it cannot read the repository.
            const int otherError = 99;
            if (stanza.TryGetProperty("status", out var status) && status.GetProperty("code").GetInt32() == otherError)
                throw new DatabaseException($"{Program} cannot read its repository; {Program} info shows why");
            // After a major upgrade, the repository also has the backups of the former version.
            var id = stanza
                .GetProperty("db")
                .EnumerateArray()
                .Where(db => db.GetProperty("version").GetString() == $"{files.Version}")
                .Where(db => system is null || db.GetProperty("system-id").GetUInt64() == system)
                .Max(db => (int?)db.GetProperty("id").GetInt32())
                ?? throw NoBackup();
            var backups = stanza
                .GetProperty("backup")
                .EnumerateArray()
                .Where(backup => backup.GetProperty("database").GetProperty("id").GetInt32() == id);
            return ($"archive/{stanza.GetProperty("name")}/{files.Version}-{id}", [.. backups.Select(Backup.Of)]);
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new DatabaseException($"drcm cannot read {Program} info: {e.Message}", e);
        }
    }

    private Task<string> RunAsync(string[] arguments, TimeSpan timeout, CancellationToken cancellationToken) =>
        program.RunAsync(arguments, timeout, cancellationToken);

    /// <param name="End">The WAL position up to which the backup must be replayed to be consistent.</param>
    private sealed record Backup(string Label, DateTimeOffset Stop, WalEnd End, long Bytes)
    {
        public static Backup Of(JsonElement backup)
        {
            var segment = backup.GetProperty("archive").GetProperty("stop").GetString() ?? "00000000";
            var position = backup.TryGetProperty("lsn", out var lsn) ? lsn.GetProperty("stop").GetString() : null;
            // The stored time is rounded down.
            var stop = backup.GetProperty("timestamp").GetProperty("stop").GetInt64() + 1;
            return new Backup(
                backup.GetProperty("label").GetString()!,
                DateTimeOffset.FromUnixTimeSeconds(stop),
                new WalEnd(Convert.ToInt32(segment[..TimelineChars], 16), WalText.Position(position) ?? 0),
                backup.GetProperty("info").GetProperty("size").GetInt64()
            );
        }
    }
}
