using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Runs the steps of a point-in-time restore in a folder beside the live data. Restores with pgBackRest, or
/// takes what another tool has restored.</summary>
internal sealed class Restorer(ReplicaContext context) : IRestorer
{
    private const string FolderSuffix = "restored";

    /// <summary>The free space that a replay leaves to the database on each disk: four segments of WAL.</summary>
    private const long ReserveBytes = 64 << 20;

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

    /// <summary>The time from which the status names restored data that are neither used nor discarded.</summary>
    private DateTimeOffset RemindAt => context.Time.GetUtcNow() + DataSafety.RetiredAge;

    private bool HasCreatedFolder => context.Folders.All.Any(folder => folder.Path == OwnFolder);

    public bool HasRestored(DateTimeOffset time) => HasCreatedFolder && ServerOn(OwnFolder).Note == TargetNote(time);

    /// <summary>Chooses the backup for a target time, and checks that this node can restore it.</summary>
    public async Task<ChosenBackup> ChooseAsync(DateTimeOffset time, int timeline, CancellationToken cancellationToken)
    {
        if (!HasCreatedFolder && Path.Exists(OwnFolder))
            throw new DatabaseException($"drcm needs the name {OwnFolder}; move that folder away, or remove it");
        var repository = await PgBackRest.OfAsync(context, cancellationToken);
        var backup = await repository.ChooseAsync(time, timeline, cancellationToken);
        var tablespaces = await repository.TablespacesAsync(backup, cancellationToken);
        var why = RestoredCheck.WhyNewer(_files, tablespaces.Select(space => space.Number))
            ?? RestoredCheck.WhyNotPlaced(_files, OwnFolder, facts: null)
            ?? (HasCreatedFolder ? null : WhyNoRoom(backup, tablespaces));
        return why is null ? backup : throw new DatabaseException(why);
    }

    /// <summary>On the primary: switches to a new WAL file, and waits for the previous one to be archived.</summary>
    public async Task ArchiveAsync(CancellationToken cancellationToken)
    {
        await using var local = new LocalSession(_files);
        var session = await local.GetAsync(cancellationToken);
        _ = await session.AskAsync(EmptyCommit, cancellationToken);
        var file = await session.OneAsync("select pg_walfile_name(pg_switch_wal())", cancellationToken);
        var (queue, began) = (new ArchiveQueue(_files), context.Time.GetTimestamp());
        while (queue.Waits(file!) && context.Time.GetElapsedTime(began) < ArchiveTimeout)
            await Task.Delay(PollInterval, context.Time, cancellationToken);
    }

    public async Task RestoreAsync(ChosenBackup backup, CancellationToken cancellationToken)
    {
        var repository = await PgBackRest.OfAsync(context, cancellationToken);
        await DiscardAsync(OwnFolder);
        var tablespaces = await repository.TablespacesAsync(backup, cancellationToken);
        if (WhyNoRoom(backup, tablespaces) is { } why)
            throw new DatabaseException(why);
        var folder = context.Folders.Make(OwnFolder, RemindAt);
        try
        {
            await repository.RestoreAsync(
                backup,
                folder,
                CreateWalAndTablespaceFolders(folder, tablespaces),
                cancellationToken
            );
            ServerOn(folder).Prepare(TargetNote(backup.Time));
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
            && Agreement.NameOf(_files) is not null
        )
        {
            throw new DatabaseException(
                $"{_files.Data} has another database, which drcm leaves alone; restore on a node that has a copy"
            );
        }
        var others = await context.OtherFolders(cancellationToken);
        if (RestoredCheck.WhyNot(_files, ServerOn(folder), others) is { } why)
            throw new DatabaseException(why);
    }

    /// <summary>Replays the WAL in a temporary server, and returns instructions for inspecting the result.</summary>
    public async Task<ImmutableArray<string>> OpenAsync(
        string folder,
        Func<string, Task> say,
        CancellationToken cancellationToken
    )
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
            var psql = $"psql -h {ShellWords.Quoted(server.Files.Data)} -p {_files.Port}";
            return
            [
                lastCommitTime is null ? $"{folder} is open." : $"{folder} has the commits up to {lastCommitTime}.",
                $"To look at its rows:  sudo -u {ShellWords.Quoted(_files.Owner.Name)} {psql}",
            ];
        }
        catch (DatabaseException)
        {
            await server.EndAsync();
            throw;
        }
    }

    /// <summary>Promotes and stops the temporary server, and records its data for the swap with the live
    /// data.</summary>
    public async Task<(string Copy, WalEnd End)> FinishAsync(
        string folder,
        int highest,
        CancellationToken cancellationToken
    )
    {
        var server = ServerOn(folder);
        var end = await server.FinishAsync(highest, await ArchivedTimelinesAsync(cancellationToken), cancellationToken);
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
        context.Folders.Remove(recorded => recorded.Path == folder);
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

    private static bool IsNearlyFull(string place) =>
        BestEffort.Read(() => new DriveInfo(place).AvailableFreeSpace < ReserveBytes, false);

    /// <summary>The timelines that the archive has.</summary>
    /// <returns>Null: another tool has the archive, or it does not answer.</returns>
    private async Task<int[]?> ArchivedTimelinesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await (await PgBackRest.OfAsync(context, cancellationToken)).TimelinesAsync(cancellationToken);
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
        return Tablespace.WhyNotCopied(sized, _files, Math.Max(backup.Bytes, sized.Sum(space => space.Bytes)));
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
        parts = [.. parts.Select(part => part with { Path = context.Folders.Make(part.Path, RemindAt) })];
        context.Folders.Record(folder, RemindAt, [.. parts.Select(part => part.Path)]);
        return [.. parts.Select(part => $"{part.Option}={part.Path}")];
    }

    private static string TargetNote(DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"to {time.UtcDateTime:O}");

    private RestoredServer ServerOn(string folder) => new(_files, FileFacts.RealPath(folder).TrimEnd('/'));
}
