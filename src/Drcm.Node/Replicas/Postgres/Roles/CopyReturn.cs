using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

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
    public async Task<bool> IsStandbyOfAsync(PrimaryAddress primary, CancellationToken cancellationToken) =>
        ControlFile.Of(site.Files) is { IsStandby: true } control
        && await OtherDatabase.SystemOfAsync(site.Files, primary, cancellationToken) == control.System;

    /// <summary>Rewinds a copy whose acknowledged commits the primary has. The server is stopped afterwards.</summary>
    /// <param name="end">End of its WAL.</param>
    /// <param name="evidence">A clause that says so.</param>
    /// <returns>False: it has to be replaced instead.</returns>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public async Task<bool> RewindAsync(
        PrimaryAddress primary, ImmutableArray<Promotion> history, WalEnd end, string evidence,
        CancellationToken cancellationToken)
    {
        if (history.LastOrDefault(p => p.From.Timeline == end.Timeline) is not { From: var fork }
            || !CopyRewind.IsChosen(site.Files)
            || !await CopyRewind.IsPossibleAsync(site.Files, primary, cancellationToken))
            return false;
        hold.RefuseChange();
        var rewind = new CopyRewind(site.Files, site.Folders);
        await rewind.PrepareAsync(primary, fork, cancellationToken);
        new DivergedWal(site).Save(fork, end, evidence);
        hold.RefuseChange();
        await server.StopAsync(cancellationToken);
        site.Safety.Verified(site.Subject, site.Files.Data, $"they are rewound, and {evidence}");
        try
        {
            await rewind.RunAsync(primary, cancellationToken);
            site.Memory.Forget();
            new RewindMark(site.Files).Set(history[^1].At);
            return true;
        }
        catch (DatabaseException e)
        {
            // The data may be damaged now, or does not allow a rewind.
            site.Notice($"{site.Database}: {e.Message}; copying all data from the primary instead");
            return false;
        }
    }

    /// <summary>Replaces all data by that of the primary. It is another copy then (rule 7).</summary>
    /// <exception cref="DatabaseException">The primary does not answer; the old data is still there.</exception>
    public async Task ReplaceAsync(PrimaryAddress primary, FormerData former, CancellationToken cancellationToken)
    {
        hold.RefuseChange();
        await Removal.WaitAsync(cancellationToken);
        var copied = await _backup.CopyAsync(primary, progress, cancellationToken);
        hold.RefuseChange();
        await server.StopAtOnceAsync();
        new FormerServer(site).Forget();
        site.Memory.Replace();
        await _backup.UseAsync(copied, site.Unused.IsIn(site.Files) ? FormerData.Unused : former);
        new RewindMark(site.Files).Remove();
        site.Agreement.Forget();
    }

    /// <summary>The copy streams, so the data before it is not needed any more.</summary>
    public void Complete() => _backup.RemoveOld();
}
