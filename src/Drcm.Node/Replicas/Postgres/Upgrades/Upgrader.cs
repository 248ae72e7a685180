using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>Carries out this node's part of a major upgrade of PostgreSQL. It prepares an empty cluster while the
/// database runs, and runs <c>pg_upgrade</c> on the stopped primary. An upgrade that fails, or that the replicated log
/// does not accept, is undone. Thread-safe.</summary>
/// <remarks>The note is the upgrade's state on disk. Its <c>After</c> is the log index of the promotion on which the
/// upgrade is based; 0: the upgrade is undone. Its <c>Copy</c> names the upgraded data, and is empty until
/// <c>pg_upgrade</c> may have changed the former data. An order is what the cluster log demands of this server. The
/// numbered rules are in docs/internals/postgres.md.</remarks>
/// <param name="dataLock">The lock on the data directory, which the orders of the log take too.</param>
/// <param name="stoppedAfter">The last promotion, if the order to stop is the newest one and is done.</param>
internal sealed class Upgrader(ReplicaContext context, SemaphoreSlim dataLock, Func<LogIndex?> stoppedAfter)
    : IUpgrader,
        IAsyncDisposable
{
    /// <summary>How long to wait for the local server to stop. The node that runs the job may have applied the order to
    /// stop before this node.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The most statements for updating extensions that are shown.</summary>
    private const int ExtensionUpdatesMax = 40;

    private readonly DatabaseFiles _files = context.Files;
    private readonly UpgradeStateFile _stateFile = new(context.StateFile);
    private readonly CancellationTokenSource _disposal = new();

    /// <summary>The lock on the new cluster. No order waits for it.</summary>
    private readonly SemaphoreSlim _newClusterLock = new(1);
    private volatile CancellationTokenSource? _cancelUpgrade;
    private volatile Prepared? _prepared;

    private OwnFolders Folders => _stateFile.FoldersOf(_files.Owner);

    /// <summary>Checks whether this node can be upgraded.</summary>
    public Task<UpgradeFacts> InspectAsync(UpgradeGoal goal) =>
        WithNewClusterLockAsync(() => new UpgradeCheck(context, PlacesOf(goal), Folders).RunAsync(_disposal.Token));

    /// <summary>Creates the empty cluster and runs <c>pg_upgrade --check</c>, while the database serves. On the
    /// primary, it also tests that the new version accepts the schema.</summary>
    public Task<UpgradeFacts> PrepareAsync(UpgradeGoal goal, CancellationToken cancellationToken) =>
        WithNewClusterLockAsync(async () =>
        {
            var places = PlacesOf(goal);
            var facts = await new UpgradeCheck(context, places, Folders).RunAsync(_disposal.Token);
            await RemoveNewClusterAsync();
            var unit = context.Unit is null ? null : DistributionUnit.Of(places.Cluster);
            var unitToMask = unit is null || DistributionUnit.IsMasked(unit) ? "" : unit;
            _stateFile.Store(new UpgradeNote(places.Cluster, places.Data, _files.Data, goal.After, Unit: unitToMask));
            if (unitToMask.Length > 0)
                await DistributionUnit.MaskAsync(context, unitToMask, _disposal.Token);
            var cluster = new NewCluster(context, places, Folders);
            var (files, role) = await cluster.MakeAsync(_disposal.Token);
            var pgUpgrade = new PgUpgrade(_files, files, places.Work, role);
            await pgUpgrade.CheckAsync(_disposal.Token);
            // The programs above are not cancelled: a cluster that is half made would look as if somebody had used it.
            using var end = CancellationTokenSource.CreateLinkedTokenSource(_disposal.Token, cancellationToken);
            if (ControlFile.Of(_files).IsPrimary)
                await pgUpgrade.TrySchemaAsync(Folders, end.Token);
            // Without drcm's settings, the empty cluster cannot be mistaken for this node's data of the database.
            DatabaseSettings.Remove(files);
            _prepared = new Prepared(goal, files, pgUpgrade);
            var notCopied = cluster
                .LeftOut()
                .Select(name => $"{name} in {_files.Data} is not copied to the new version.");
            return facts with { Warnings = [.. facts.Warnings, .. notCopied] };
        });

    /// <summary>Waits for the primary to stop, verifies that its data are current, and upgrades them.</summary>
    public Task<UpgradeFacts> RunAsync(UpgradeGoal goal, CancellationToken cancellationToken) =>
        WithNewClusterLockAsync(async () =>
        {
            if (_prepared is not { } prepared || prepared.Goal != goal || _stateFile.Note is not { Copy: "" } note)
                throw new DatabaseException("its daemon has restarted since the checks");
            _prepared = null;
            var cancellation = _cancelUpgrade = CancellationTokenSource.CreateLinkedTokenSource(
                _disposal.Token,
                cancellationToken
            );
            var began = context.Time.GetTimestamp();
            while (stoppedAfter() is null && context.Time.GetElapsedTime(began) < StopTimeout)
                await Task.Delay(PollInterval, context.Time, cancellation.Token);
            await dataLock.WaitAsync(cancellation.Token);
            try
            {
                if (stoppedAfter()?.Value != goal.After || context.StateFile.Stored.UsedPromotion.Value != goal.After)
                    throw new DatabaseException("the database is not stopped, or has had another primary");
                if (!ControlFile.Of(_files).IsStoppedPrimary)
                    throw new DatabaseException("it has not stopped in order");
                // A checkpoint before the stored WAL position means that somebody has restored older data (rule 7).
                if (ControlFile.Of(_files).Checkpoint < context.StateFile.Stored.DurableWalEnd.Position)
                    throw new DatabaseException("its data are older than those with which it has served");
                return await UpgradeAsync(
                    prepared,
                    note with
                    {
                        Copy = context.StateFile.NewName(),
                    },
                    cancellation.Token
                );
            }
            finally
            {
                _cancelUpgrade = null;
                dataLock.Release();
            }
        });

    public Task DiscardAsync() => WithNewClusterLockAsync(RemoveNewClusterAsync);

    /// <summary>Cancels a running upgrade, so that it releases the lock on the data directory.</summary>
    public Task CancelAsync() => _cancelUpgrade?.CancelAsync() ?? Task.CompletedTask;

    /// <summary>Removes the new cluster of an upgrade that the completed order has made obsolete.</summary>
    public async Task RemoveObsoleteAsync(ReplicaOrder order)
    {
        // A takeover must not wait for the deletion.
        if (order is StopManaging)
            await RemoveIfPreparedBeforeAsync(long.MaxValue);
        else if (order is (Serve or Follow) and { History: [.., var last] } && _stateFile.Note?.After < last.At.Value)
            _ = Task.Run(() => RemoveIfPreparedBeforeAsync(last.At.Value), CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _disposal.CancelAsync();
        await _newClusterLock.WaitAsync();
        _newClusterLock.Release();
    }

    private UpgradePlaces PlacesOf(UpgradeGoal goal) => new(_files, context.Cluster, goal.Version);

    private async Task<T> WithNewClusterLockAsync<T>(Func<Task<T>> work)
    {
        await _newClusterLock.WaitAsync();
        try
        {
            _disposal.Token.ThrowIfCancellationRequested();
            return await work();
        }
        catch (OperationCanceledException e)
        {
            throw new DatabaseException("the database has been started meanwhile, or the daemon ends", e);
        }
        finally
        {
            _newClusterLock.Release();
        }
    }

    private async Task<UpgradeFacts> UpgradeAsync(Prepared prepared, UpgradeNote note, CancellationToken token)
    {
        var (files, isDone) = (prepared.Files, false);
        _stateFile.Store(note);
        try
        {
            // Record a promotion in progress. After a power cut, the missing standby.signal would otherwise look like a
            // promotion by hand (rule 9).
            context.StateFile.Change(memory => memory.Promoting(memory.UsedPromotion));
            _files.Owner.Do(() => File.Delete(_files.StandbySignal));
            NewCluster.WriteSettings(context, files);
            await prepared.Program.RunAsync(token);
            new DatabaseServer(files).WriteStandbySignal();
            DurableFile.FlushDirectory(Path.Combine(_files.Data, "global"));
            isDone = true;
        }
        finally
        {
            if (!isDone)
                await UndoAsync();
        }
        var updates = prepared.Program.ExtensionUpdates.Take(ExtensionUpdatesMax).Select(line => $"  {line}").ToArray();
        string[] operatorTasks = updates.Length == 0 ? [] : ["To update the extensions, run in psql:", .. updates];
        if (BestEffort.Read(() => new ArchiveQueue(_files).Waiting().Length, 0) is > 0 and var unarchived)
        {
            operatorTasks =
            [
                .. operatorTasks,
                $"warning: {unarchived} WAL files in {_files.Wal} were not archived, so the former backups "
                    + "do not reach up to the upgrade.",
            ];
        }
        return new UpgradeFacts(note.Cluster, [], operatorTasks, note.Copy, ControlFile.Of(files).Checkpoint);
    }

    /// <summary>Undoes an upgrade that the log has not accepted, if there is one. The caller holds the lock on the data
    /// directory. Both clusters have the same files, so the new one is made unusable first.</summary>
    /// <exception cref="IOException">The former data are not back; it may be repeated.</exception>
    public async Task UndoAsync()
    {
        if (_stateFile.Note is not { Copy.Length: > 0 } note || note.FormerData != _files.Data)
            return;
        await PgUpgrade.EndAsync(_files with { Data = note.Data }, UpgradePlaces.WorkOf(note.Data));
        await new DatabaseServer(_files).StopAtOnceAsync();
        var (formerControlFile, newControlFile) = (
            Path.Combine(_files.Data, ControlFile.Name),
            Path.Combine(note.Data, ControlFile.Name)
        );
        _files.Owner.Do(() =>
        {
            // pg_upgrade --link disables the former cluster by renaming its pg_control to pg_control.old.
            if (File.Exists(newControlFile))
                SiblingFolders.Move(newControlFile, $"{newControlFile}.old");
            if (!File.Exists(formerControlFile))
                SiblingFolders.Move($"{formerControlFile}.old", formerControlFile);
        });
        new DatabaseServer(_files).WriteStandbySignal();
        context.StateFile.Change(memory => memory with { IsPromoting = false });
        _stateFile.Store(note with { After = 0, Copy = "" });
        context.Notice($"{context.Database}: the upgrade is undone, and PostgreSQL {_files.Version} continues");
    }

    /// <summary>Removes a new cluster that was prepared before this promotion, unless another step holds its
    /// lock.</summary>
    /// <param name="promotion">Log index of the newest promotion of the former version.</param>
    private async Task RemoveIfPreparedBeforeAsync(long promotion)
    {
        if (_newClusterLock.CurrentCount == 0)
            return;
        try
        {
            _ = await WithNewClusterLockAsync(async () =>
                _stateFile.Note?.After < promotion && await RemoveNewClusterAsync()
            );
        }
        catch (Exception e) when (e is DatabaseException or IOException)
        {
            // The next poll tries again.
        }
    }

    /// <returns>False: there was no new cluster.</returns>
    private async Task<bool> RemoveNewClusterAsync()
    {
        _prepared = null;
        if (_stateFile.Note is not { } note)
            return false;
        if (note.Copy.Length > 0)
            throw new DatabaseException("an upgrade is not undone yet; repeat the command");
        // Somebody may have put the new data into use under another name.
        if (FileFacts.RealPath(note.Data) != _files.Data)
        {
            if (Folders.All.Any(folder => folder.Path == note.Data))
                await PgUpgrade.EndAsync(_files with { Data = note.Data }, UpgradePlaces.WorkOf(note.Data));
            // Keep a new cluster that has user data, unless those are only the former version's tables from an undone
            // pg_upgrade.
            if (note.After != 0 && ReplaceConsent.Fingerprint(_files with { Data = note.Data }) is not null)
                context.Safety.SetAside(
                    context.Subject,
                    note.Data,
                    "somebody has used the new cluster of a failed upgrade"
                );
            else
                Folders.Remove(_ => true);
            if (note.Unit.Length > 0)
                await DistributionUnit.UnmaskAsync(context, note.Unit);
        }
        _stateFile.Forget();
        return true;
    }

    private sealed record Prepared(UpgradeGoal Goal, DatabaseFiles Files, PgUpgrade Program);
}
