using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Runs the steps of a point-in-time restore in a folder beside the live data. Restores with pgBackRest, or
/// takes what another tool has restored.</summary>
/// <param name="ofRehearsal">The record of the folders of a rehearsal, which only tests the backups; null: this is a
/// real restore.</param>
internal sealed class Restorer(ReplicaContext context, OwnFolders? ofRehearsal = null) : IRestorer
{
    /// <summary>The free space that a replay leaves to the database on each disk: four segments of WAL.</summary>
    private const long ReserveBytes = 64 << 20;

    /// <summary>What a rehearsal leaves free beyond that, because nobody watches it.</summary>
    private const long RehearsalReserveBytes = 256 << 20;

    /// <summary>How often a restore that has ended within a <c>DROP DATABASE</c> is repeated up to the start of that
    /// drop. The start of one drop may be within another one.</summary>
    private const int StepsBackMax = 3;

    /// <summary>In the note of restored data (the first line of their settings, which names the target), it precedes
    /// the database whose drop the restore has avoided.</summary>
    private const string BeforeDrop = "\tbefore the drop of ";

    /// <summary>An empty commit. The replay ends at the first commit after its target, so there has to be
    /// one.</summary>
    private const string EmptyCommit =
        "select set_config('synchronous_commit', 'local', true), pg_logical_emit_message(true, 'drcm', '')";

    /// <summary>How long to wait for the newest WAL to be archived. An archive that lags may have the wanted time all
    /// the same.</summary>
    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly DatabaseFiles _files = context.Files;

    public string OwnFolder => SiblingFolders.Of(_files, FolderSuffix);

    public IRehearsal Rehearsal => new RestoreRehearsal(context);

    private string FolderSuffix => ofRehearsal is null ? "restored" : "rehearsal";

    private OwnFolders Folders => ofRehearsal ?? context.Folders;

    private long ExtraBytes => ofRehearsal is null ? 0 : RehearsalReserveBytes;

    /// <summary>The time from which the status names restored data that are neither used nor discarded.</summary>
    private DateTimeOffset? RemindAt => ofRehearsal is null ? context.Time.GetUtcNow() + DataSafety.RetiredAge : null;

    private bool HasCreatedFolder => Folders.All.Any(folder => folder.Path == OwnFolder);

    /// <summary>Whether drcm's folder already has a restore to that goal, so that the caller skips the restore. The
    /// target must be a time, or the operator must just have inspected the data: a name or a position may have been
    /// used again since.</summary>
    public bool HasRestored(RestoreGoal goal) =>
        (goal.Time is not null || goal.Options.IsInspected)
        && HasCreatedFolder
        && ServerOn(OwnFolder).Note?.Split(BeforeDrop) is [var note, .. var drop]
        && note == TargetNote(goal)
        && (drop.Length == 0 || goal.Options.Unchecked is null || goal.Options.IsInspected);

    /// <summary>Chooses the backup for a target, and checks that this node can restore it.</summary>
    public async Task<ChosenBackup> ChooseAsync(RestoreGoal goal, CancellationToken cancellationToken)
    {
        if (!HasCreatedFolder && Path.Exists(OwnFolder))
            throw new DatabaseException($"drcm needs the name {OwnFolder}; move that folder away, or remove it");
        var repository = await PgBackRest.OfAsync(context, cancellationToken);
        var backup = await repository.ChooseAsync(goal, cancellationToken);
        var tablespaces = await repository.TablespacesAsync(backup, cancellationToken);
        var why = RestoredCheck.WhyNewer(_files, tablespaces.Select(space => space.Number))
            ?? RestoredCheck.WhyNotPlaced(_files, OwnFolder, facts: null)
            ?? (HasCreatedFolder || new RestoreRehearsal(context).TakesRoom ? null : WhyNoRoom(backup, tablespaces));
        return why is null ? backup : throw new DatabaseException(why);
    }

    /// <summary>On the primary: switches to a new WAL file, and waits for the previous one to be archived.</summary>
    public async Task ArchiveAsync(string? point, CancellationToken cancellationToken)
    {
        await using var local = new LocalSession(_files);
        var session = await local.GetAsync(cancellationToken);
        _ = await session.AskAsync(EmptyCommit, cancellationToken);
        if (point is not null)
            _ = await session.AskAsync("select pg_create_restore_point($1)", cancellationToken, point);
        var file = await session.OneAsync("select pg_walfile_name(pg_switch_wal())", cancellationToken);
        var (queue, began) = (new ArchiveQueue(_files), context.Time.GetTimestamp());
        while (queue.Waits(file!) && context.Time.GetElapsedTime(began) < ArchiveTimeout)
            await Task.Delay(PollInterval, context.Time, cancellationToken);
    }

    public Task RestoreAsync(ChosenBackup backup, CancellationToken cancellationToken) =>
        RestoreAsync(backup, TargetNote(backup.Goal), cancellationToken);

    private async Task RestoreAsync(ChosenBackup backup, string note, CancellationToken cancellationToken)
    {
        if (ofRehearsal is null)
            await new RestoreRehearsal(context).UntilGoneAsync(cancellationToken);
        var repository = await PgBackRest.OfAsync(context, cancellationToken);
        await DiscardAsync(OwnFolder);
        var tablespaces = await repository.TablespacesAsync(backup, cancellationToken);
        if (WhyNoRoom(backup, tablespaces) is { } why)
            throw new DatabaseException(why);
        var folder = Folders.Make(OwnFolder, RemindAt);
        try
        {
            await repository.RestoreAsync(
                backup,
                folder,
                CreateWalAndTablespaceFolders(folder, tablespaces),
                cancellationToken
            );
            ServerOn(folder).Prepare(note, TargetSettings(backup.Goal));
        }
        catch (DatabaseException)
        {
            // It may have filled the disk of the database.
            await DiscardAsync(folder);
            throw;
        }
    }

    public async Task CheckAsync(string folder, CancellationToken cancellationToken)
    {
        if (
            !File.Exists(_files.OwnSettings)
            && context.StateFile.Stored.DurableWalEnd == default
            && ReplaceConsent.Fingerprint(_files) is not null
        )
        {
            throw new DatabaseException(
                $"{_files.Data} has another database, which drcm leaves alone; restore on a node that has a copy"
            );
        }
        if (ofRehearsal is null && ServerOn(folder).Files.Data == Rehearsal.Folder)
            throw new DatabaseException($"{folder} is for rehearsals, which delete it; restore into another folder");
        var others = await context.OtherFolders(cancellationToken);
        if (RestoredCheck.WhyNot(_files, ServerOn(folder), others) is { } why)
            throw new DatabaseException(why);
    }

    public async Task<OpenedData> OpenAsync(
        string folder,
        RestoreGoal goal,
        Func<string, Task> say,
        CancellationToken cancellationToken
    )
    {
        var skipped = goal.Options.Unchecked?.Split('\n') ?? [];
        for (var stepsBack = 0; ; stepsBack++)
        {
            await CheckAsync(folder, cancellationToken);
            var server = ServerOn(folder);
            try
            {
                var lastCommitTime = await ReplayWhileDisksHaveRoomAsync(
                    server,
                    end => server.OpenAsync(say, end),
                    cancellationToken
                );
                var all = await RestoredDatabases.CheckAsync(server.Files, skipped, cancellationToken);
                // One that cannot be saved comes first, and then the earliest drop.
                if (all.Where(d => d.WhyUnusable is not null).MinBy(d => d.DropStart ?? 0) is not { } unusable)
                    return Describe(server, lastCommitTime, all.Count, skipped);
                if (unusable.DropStart is not { } start || goal.Target is null || stepsBack == StepsBackMax)
                    throw Refusal(unusable);
                await say(
                    $"The replay has ended within the drop of the database {unusable.Name}. "
                        + $"The restore begins again, and ends before that drop, at {WalText.Of(start)}."
                );
                var options = goal.Options with { Lsn = WalText.Of(start), Xid = null, Point = null };
                var backup = await ChooseAsync(new RestoreGoal(null, options, goal.Timeline), cancellationToken);
                var note = TargetNote(goal) + BeforeDrop + unusable.Name.ReplaceLineEndings(" ");
                await RestoreAsync(backup, note, cancellationToken);
            }
            catch (DatabaseException)
            {
                await server.EndAsync();
                throw;
            }
        }
    }

    private static DatabaseException Refusal(CheckedDatabase unusable) =>
        new(
            $"the restored database {unusable.Name} is unusable: {unusable.WhyUnusable}; "
                + (
                    unusable.DropStart is { } start
                        ? $"restore only the WAL before {WalText.Of(start)}"
                        : "try an earlier target or another backup"
                )
                + $", or accept that with --skip-check {ShellWords.Quoted(unusable.Name)}"
        );

    private OpenedData Describe(RestoredServer server, string? lastCommitTime, int databases, string[] skipped)
    {
        var folder = server.Files.Data;
        List<string> findings = [];
        if (server.Note?.Split(BeforeDrop, 2) is [_, var name])
            findings.Add($"The restore has gone back to the last commit before the drop of the database {name}.");
        findings.Add(
            lastCommitTime is null
                ? "The server has replayed no commit."
                : $"The restored data have the commits up to {lastCommitTime}."
        );
        var except = skipped.Length == 0 ? "" : $" Not checked: {string.Join(", ", skipped)}.";
        findings.Add($"{databases} databases have passed the check.{except}");
        var psql = $"psql -h {ShellWords.Quoted(folder)} -p {_files.Port}";
        return new([.. findings], $"To look at its rows:  sudo -u {ShellWords.Quoted(_files.Owner.Name)} {psql}");
    }

    /// <summary>Promotes and stops the temporary server, and records its data for the swap with the live
    /// data.</summary>
    public async Task<(string Copy, WalEnd End)> FinishAsync(
        string folder,
        RestoreGoal goal,
        int highest,
        CancellationToken cancellationToken
    )
    {
        var server = ServerOn(folder);
        var archived = await ArchivedTimelinesAsync(goal.Options.Repository, cancellationToken);
        var end = await server.FinishAsync(highest, archived, cancellationToken);
        return (new RestoredExchange(context).Offer(server.Files.Data), end);
    }

    public async Task DiscardAsync(string folder)
    {
        var server = ServerOn(folder);
        // Stop the server only if its settings have the header of a restore. Otherwise it may be the live one.
        if (server.Note is not null)
            await server.EndAsync();
        if (folder != OwnFolder || !HasCreatedFolder)
            return;
        PgBackRestProgram.KillOrphans(folder);
        Folders.Remove(recorded => recorded.Path == folder);
        if (HasCreatedFolder)
            throw new DatabaseException($"{folder} cannot be deleted; end what uses it");
    }

    /// <summary>Runs the replay, and discards the restore if a disk is nearly full. The WAL may need far more room than
    /// the backup, on the disks of the database that serves.</summary>
    private async Task<string?> ReplayWhileDisksHaveRoomAsync(
        RestoredServer server,
        Func<CancellationToken, Task<string?>> replay,
        CancellationToken cancellationToken
    )
    {
        var files = server.Files;
        string[] places = [files.Data, files.Wal, .. TablespaceLink.In(files.Data).Select(link => link.Location)];
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var replayTask = replay(end.Token);
        while (
            await Task.WhenAny(replayTask, Task.Delay(PollInterval, context.Time, CancellationToken.None)) != replayTask
        )
        {
            if (places.FirstOrDefault(IsNearlyFull) is not { } full)
                continue;
            await end.CancelAsync();
            await ((Task)replayTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await DiscardAsync(files.Data);
            throw new DatabaseException(
                $"the replay would fill the disk of {full}; make room there, or restore on another node"
            );
        }
        return await replayTask;
    }

    private bool IsNearlyFull(string place) =>
        BestEffort.Read(() => new DriveInfo(place).AvailableFreeSpace < ReserveBytes + ExtraBytes, false);

    /// <summary>The timelines that the archive has.</summary>
    /// <returns>Null: another tool has the archive, or it does not answer.</returns>
    private async Task<int[]?> ArchivedTimelinesAsync(string? only, CancellationToken cancellationToken)
    {
        try
        {
            return await (await PgBackRest.OfAsync(context, cancellationToken)).TimelinesAsync(only, cancellationToken);
        }
        catch (DatabaseException)
        {
            return null;
        }
    }

    /// <summary>Why the backup does not fit; null: it does. A backup does not give the size of each tablespace, so the
    /// present size is used.</summary>
    private string? WhyNoRoom(ChosenBackup backup, Tablespace[] tablespaces)
    {
        var present = TablespaceLink
            .In(_files.Data)
            .ToLookup(link => Path.GetFileName(link.Link), link => link.TablesOf(_files));
        long BytesOf(Tablespace space) =>
            present[space.Number]
                .OfType<string>()
                .Sum(tables => BestEffort.Read(() => UserFiles.BytesOf(new DirectoryInfo(tables)), 0));
        Tablespace[] sized = [.. tablespaces.Select(space => space with { Bytes = BytesOf(space) })];
        var bytes = Math.Max(backup.Bytes, sized.Sum(space => space.Bytes));
        return Tablespace.WhyNotCopied(sized, _files, bytes + ExtraBytes);
    }

    /// <summary>Gives the WAL and each tablespace a new folder on its disk.</summary>
    /// <returns>The options that send them there.</returns>
    private string[] CreateWalAndTablespaceFolders(string folder, Tablespace[] tablespaces)
    {
        var ending = BaseBackup.New + SiblingFolders.Timestamp(context.Time);
        (string Option, string Path)[] parts =
        [
            .. from space in tablespaces
            select ($"--tablespace-map={space.Number}", $"{space.Place}/{TablespaceLink.OwnPrefix}{ending}"),
        ];
        if (WalDisk.Of(_files) is { } disk)
            parts = [.. parts, ("--link-map=pg_wal", disk.Beside(ending))];
        parts = [.. parts.Select(part => part with { Path = Folders.Make(part.Path, RemindAt) })];
        Folders.Record(folder, RemindAt, [.. parts.Select(part => part.Path)]);
        return [.. parts.Select(part => $"{part.Option}={part.Path}")];
    }

    /// <summary>The lines of PostgreSQL's settings that end the replay at the target.</summary>
    private static string[] TargetSettings(RestoreGoal goal)
    {
        var time = goal.Time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture);
        var (kind, value) =
            time is not null ? ("time", $"{time}+00")
            : goal.Options.Lsn is { } lsn ? ("lsn", lsn)
            : goal.Options.Xid is { } xid ? ("xid", xid)
            : ("name", goal.Options.Point!);
        return
        [
            $"recovery_target_{kind} = {PostgresSections.Quote(value)}",
            $"recovery_target_inclusive = {(time is null ? "off" : "on")}",
        ];
    }

    private static string TargetNote(RestoreGoal goal)
    {
        var target = goal.Time?.UtcDateTime.ToString("O", CultureInfo.InvariantCulture) ?? goal.Target;
        return $"to {target} {goal.Options.Backup} {goal.Options.Repository}".TrimEnd();
    }

    private RestoredServer ServerOn(string folder) =>
        new(_files, FileFacts.RealPath(folder).TrimEnd('/'), FolderSuffix);
}
