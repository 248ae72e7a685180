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

    /// <summary>The newest backup from which the WAL leads to the target, in the first repository that has one.
    /// pgBackRest itself may choose one from a history that was given up.</summary>
    /// <exception cref="DatabaseException">There is none.</exception>
    public async Task<ChosenBackup> ChooseAsync(RestoreGoal goal, CancellationToken cancellationToken)
    {
        var (repositories, unreadable) = await InfoAsync(goal.Options.Repository, cancellationToken);
        List<string> reasons = [.. unreadable];
        foreach (var repository in repositories)
        {
            try
            {
                return Choose(repository, await HistoryAsync(repository, goal.Timeline, cancellationToken), goal);
            }
            catch (DatabaseException e) when (repositories.Length + unreadable.Length > 1)
            {
                reasons.Add($"repository {repository.Number}: {e.Message}");
            }
        }
        throw reasons.Count == 0 ? NoBackup() : new DatabaseException(string.Join("; ", reasons));
    }

    /// <summary>The tablespaces of a backup, without their sizes.</summary>
    /// <exception cref="DatabaseException">The repository does not answer.</exception>
    public async Task<Tablespace[]> TablespacesAsync(ChosenBackup backup, CancellationToken cancellationToken)
    {
        // Older versions have them only in their text: "name (number) => location".
        string[] arguments = ["info", $"--set={backup.Label}", .. Only($"{backup.Repository}")];
        var text = await RunAsync(arguments, InfoTimeout, cancellationToken);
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
        string[] arguments =
        [
            $"--set={backup.Label}",
            "--log-level-console=warn",
            .. options,
            // Without this option, the replay takes each WAL file from any repository that has it.
            .. Only(backup.Goal.Options.Repository),
            // drcm writes the target itself, because pgBackRest does not escape the name of a restore point.
            "--type=standby",
            $"--target-timeline={backup.Goal.Timeline}",
        ];
        return program.RestoreAsync(folder, arguments, RestoreTimeout, cancellationToken);
    }

    /// <summary>The timelines whose history file a repository has.</summary>
    /// <param name="only">The number of the only repository to ask; null: all.</param>
    /// <exception cref="DatabaseException">A repository does not answer.</exception>
    public async Task<int[]> TimelinesAsync(string? only, CancellationToken cancellationToken)
    {
        var (repositories, _) = await InfoAsync(only, cancellationToken);
        List<int> all = [];
        foreach (var repository in repositories)
            all.AddRange(await TimelinesInAsync(repository, cancellationToken));
        return repositories.Length > 0 ? [.. all] : throw NoBackup();
    }

    private static string[] Only(string? repository) =>
        string.IsNullOrEmpty(repository) ? [] : [$"--repo={repository}"];

    /// <summary>No backup records which transactions and restore points follow it, so these get the newest.</summary>
    private static ChosenBackup Choose(Repository repository, ImmutableArray<WalEnd> history, RestoreGoal goal)
    {
        var (label, position) = (goal.Options.Backup, WalText.Position(goal.Options.Lsn) ?? long.MaxValue);
        var usable = repository
            .Backups.Where(b => label is null || b.Label == label)
            .Where(b =>
                b.End.Timeline == goal.Timeline
                || history.Any(fork => b.End.Timeline == fork.Timeline && b.End.Position <= fork.Position)
            )
            .OrderBy(b => b.Stop)
            .ToArray();
        var time = goal.Time ?? DateTimeOffset.MaxValue;
        if (usable.LastOrDefault(b => b.Stop < time && b.End.Position <= position) is { } chosen)
            return new ChosenBackup(chosen.Label, chosen.Bytes, repository.Number, goal);
        if (usable is not [var first, ..])
        {
            throw label is null
                ? NoBackup()
                : new DatabaseException($"this major version and history have no backup '{label}'; see {Program} info");
        }
        var which = label is null ? "for this major version and history, the first backup" : $"the backup {label}";
        var end = goal.Time is null ? WalText.Of(first.End.Position) : TimeText.Exact(first.Stop);
        throw new DatabaseException($"{goal.Target} is too early: {which} has ended at {end}; name a later target");
    }

    private static DatabaseException NoBackup() => new($"{Program} has no backup of this database; see {Program} info");

    private async Task<int[]> TimelinesInAsync(Repository repository, CancellationToken cancellationToken) =>
        [
            .. from name in (await ReadAsync("repo-ls", repository, "", cancellationToken)).Split('\n')
            where name.Length > TimelineChars && name[TimelineChars..] == ".history"
            select Convert.ToInt32(name[..TimelineChars], 16),
        ];

    /// <summary>Reads from the archive where each earlier timeline ended. <c>archive-get</c> would need the present
    /// data, which may be gone.</summary>
    private async Task<ImmutableArray<WalEnd>> HistoryAsync(
        Repository repository,
        int timeline,
        CancellationToken cancellationToken
    )
    {
        if (timeline == 1)
            return [];
        if (!(await TimelinesInAsync(repository, cancellationToken)).Contains(timeline))
        {
            throw new DatabaseException(
                $"the archive lacks timeline {timeline}, which the database had then; make the archive work, or "
                    + $"restore with {Program} into a folder beside {files.Data}, and name that with --from"
            );
        }
        var text = await ReadAsync("repo-get", repository, $"/{timeline:X8}.history", cancellationToken);
        return TimelineFile.Parse(text);
    }

    private Task<string> ReadAsync(string verb, Repository source, string path, CancellationToken cancellationToken) =>
        RunAsync([verb, .. Only($"{source.Number}"), source.Archive + path], InfoTimeout, cancellationToken);

    /// <returns>The repositories that know this database, and a clause for each one that cannot be read.</returns>
    private async Task<(Repository[] Known, string[] Unreadable)> InfoAsync(
        string? only,
        CancellationToken cancellationToken
    )
    {
        var text = await RunAsync(["info", "--output=json", .. Only(only)], InfoTimeout, cancellationToken);
        try
        {
            using var info = JsonDocument.Parse(text[Math.Max(0, text.IndexOf("[{", StringComparison.Ordinal))..]);
            if (info.RootElement.GetArrayLength() != 1)
                throw new DatabaseException($"{Setting} names no stanza");
            var stanza = info.RootElement[0];
            if (IsUnreadable(stanza))
                throw new DatabaseException($"{Program} cannot read its repository; {Program} info shows why");
            JsonElement[] all = stanza.TryGetProperty("repo", out var listed) ? [.. listed.EnumerateArray()] : [];
            var unreadable = all.Where(IsUnreadable).Select(r => $"repository {r.GetProperty("key")} cannot be read");
            return (RepositoriesIn(stanza), [.. unreadable]);
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new DatabaseException($"drcm cannot read {Program} info: {e.Message}", e);
        }
    }

    /// <summary><c>info</c> exits with 0 also if it cannot read a repository.</summary>
    private static bool IsUnreadable(JsonElement part)
    {
        const int otherError = 99;
        return part.TryGetProperty("status", out var status) && status.GetProperty("code").GetInt32() == otherError;
    }

    /// <summary>After a major upgrade, a repository also has the backups of the former version. Each repository numbers
    /// the versions in its own way.</summary>
    private Repository[] RepositoriesIn(JsonElement stanza)
    {
        static (int? Repository, int Id) KeyOf(JsonElement db) =>
            (db.TryGetProperty("repo-key", out var number) ? number.GetInt32() : null, db.GetProperty("id").GetInt32());
        var system = RestoredCheck.SystemOf(files);
        var backups = stanza.GetProperty("backup").EnumerateArray().ToLookup(b => KeyOf(b.GetProperty("database")));
        return
        [
            .. stanza
                .GetProperty("db")
                .EnumerateArray()
                .Where(db => db.GetProperty("version").GetString() == $"{files.Version}")
                .Where(db => system is null || db.GetProperty("system-id").GetUInt64() == system)
                .Select(KeyOf)
                .OrderBy(key => (key.Repository, -key.Id))
                .DistinctBy(key => key.Repository)
                .Select(key => new Repository(
                    key.Repository,
                    $"archive/{stanza.GetProperty("name")}/{files.Version}-{key.Id}",
                    [.. backups[key].Select(Backup.Of)]
                )),
        ];
    }

    private Task<string> RunAsync(string[] arguments, TimeSpan timeout, CancellationToken cancellationToken) =>
        program.RunAsync(arguments, timeout, cancellationToken);

    /// <param name="Number">Null: this version of pgBackRest knows only one repository.</param>
    /// <param name="Archive">The folder of the database's WAL in the repository.</param>
    private sealed record Repository(int? Number, string Archive, Backup[] Backups);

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
