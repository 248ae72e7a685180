using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Makes a copy that has WAL of its own one that can follow the primary.</summary>
/// <param name="progress">Receives the part of a base backup that has been copied: 0 to 1.</param>
internal sealed class CopyReturn(CopySite site, DatabaseServer server, MaintenanceHold hold, Action<double> progress)
{
    private readonly BaseBackup _backup = new(site);

    /// <summary>Completes when data that was replaced earlier is removed. The next base backup needs its room and its folder.</summary>
    public Task Removal { get; init; } = Task.CompletedTask;

    /// <summary>An interrupted pg_rewind has left data that does not start.</summary>
    public bool IsDamaged => server.Running is null && new LocalSettings(site.Files, site.Folders).AreSaved;

    /// <summary>The data is not from drcm: an empty cluster, another database, or a standby that somebody has set up.</summary>
    public bool IsForeign => !File.Exists(site.Files.OwnSettings);

    /// <summary>The data is new. It starts only with the primary.</summary>
    public bool IsNew => server.Running is null && File.Exists(site.Files.BackupLabel);

    /// <summary>Whether the data is a standby of that server, so that it need not be copied. A clone of another host has the same
    /// identifier, but was a primary.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public async Task<bool> IsStandbyOfAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        var control = ControlFile.Of(site.Files);
        if (!control.IsStandby) return false;
        await using var session = await DatabaseSession.OpenAsync(primary, site.Files.Owner, cancellationToken);
        return await session.OneAsync("select system_identifier from pg_control_system()", cancellationToken) == $"{unchecked((long)control.System)}";
    }

    /// <summary>Rewinds the copy, or replaces it if that is not possible. The server is stopped afterwards.</summary>
    /// <param name="end">End of its WAL.</param>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public async Task RunAsync(
        PrimaryAddress primary, ImmutableArray<Promotion> history, WalEnd end, CancellationToken cancellationToken)
    {
        if (history.LastOrDefault(p => p.From.Timeline == end.Timeline) is { From: var fork }
            && CopyRewind.IsChosen(site.Files)
            && await CopyRewind.HasPlacesAsync(site.Files, primary, cancellationToken))
        {
            hold.RefuseChange();
            var rewind = new CopyRewind(site.Files, site.Folders);
            await rewind.PrepareAsync(primary, fork, end, cancellationToken);
            hold.RefuseChange();
            await server.StopAsync(cancellationToken);
            try
            {
                await rewind.RunAsync(primary, cancellationToken);
                site.Memory.Forget();
                new RewindMark(site.Files).Set(history[^1].At);
                return;
            }
            catch (DatabaseException e)
            {
                // The data may be damaged now, or does not allow a rewind.
                site.Notice($"{site.Database}: {e.Message}; copying all data from the primary instead");
            }
        }
        await ReplaceAsync(primary, isKept: true, cancellationToken);
    }

    /// <summary>Replaces all data by that of the primary. It is another copy then (rule 7).</summary>
    /// <param name="isKept">The old data may have rows that the primary lacks.</param>
    /// <exception cref="DatabaseException">The primary does not answer; the old data is still there.</exception>
    public async Task ReplaceAsync(PrimaryAddress primary, bool isKept, CancellationToken cancellationToken)
    {
        hold.RefuseChange();
        await Removal.WaitAsync(cancellationToken);
        var copied = await _backup.CopyAsync(primary, progress, cancellationToken);
        hold.RefuseChange();
        await server.StopAtOnceAsync();
        new FormerServer(site).Forget();
        site.Memory.Replace();
        var until = isKept && (!File.Exists(site.Files.Untouched) || KeptData.HasUserData(site.Files)) ? KeptData.Until : (DateTimeOffset?)null;
        var (former, left) = await _backup.UseAsync(copied, until);
        new RewindMark(site.Files).Remove();
        site.Notice(left.Length > 0 ? $"{site.Database}: the former data of this node stays in {former} until you delete it, because {string.Join(", ", left)} could not be moved out of it"
            : until is { } end
            ? string.Create(CultureInfo.InvariantCulture, $"{site.Database}: the former data of this node stays in {former} for {KeptData.Age.TotalDays:0} days, until {end:yyyy-MM-dd HH:mm} UTC")
            : $"{site.Database}: {former} has no row that the primary lacks, and is deleted when the new copy receives WAL");
    }

    /// <summary>The copy streams, so the data before it is not needed any more.</summary>
    public void Complete() => _backup.RemoveOld();
}
