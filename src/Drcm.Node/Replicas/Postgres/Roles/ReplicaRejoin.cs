using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Makes this node's data fit to follow the primary, with <c>pg_rewind</c> or a base backup.
/// <see cref="RejoinRule"/> chooses between them.</summary>
/// <remarks>A new node needs this, and so does a former primary after a failover. A copy is one node's data, named by
/// its <c>application_name</c>.</remarks>
/// <param name="progress">Receives the part of a base backup that has been copied: 0 to 1.</param>
internal sealed class ReplicaRejoin(
    ReplicaContext context,
    DatabaseServer server,
    MaintenanceHold maintenance,
    Action<double> progress
)
{
    private readonly BaseBackup _backup = new(context);

    /// <summary>Completes when data that was replaced earlier is removed. The next base backup needs its room and its
    /// folder.</summary>
    public Task Removal { get; init; } = Task.CompletedTask;

    /// <summary>A rewind, or the swap of the data directory for a new one, was interrupted. Such data take no part in a
    /// takeover, and a base backup replaces them.</summary>
    public bool IsDamaged => server.Running is null && new LocalSettings(context.Files, context.Folders).AreSaved;

    /// <summary>The data is not from drcm: an empty cluster, another database, or a replica that somebody has set up.
    /// It is replaced unless it is a replica of the primary.</summary>
    public bool IsForeign => !File.Exists(context.Files.OwnSettings);

    /// <summary>The data come from a backup or a rewind, and have not been started yet. They need WAL from a primary to
    /// start, so they take no part in a takeover.</summary>
    public bool IsUnstarted => server.Running is null && File.Exists(context.Files.BackupLabel);

    /// <summary>Whether the data is a replica of that server, so that it need not be copied. A clone of another host
    /// has the same identifier, but was a primary.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public async Task<bool> IsReplicaOfAsync(PrimaryAddress primary, CancellationToken cancellationToken) =>
        ControlFile.Of(context.Files) is { IsReplica: true } control
        && await OtherDatabase.SystemOfAsync(context.Files, primary, cancellationToken) == control.System;

    /// <summary>Rewinds a copy whose acknowledged commits the primary has. The server is stopped afterwards.</summary>
    /// <param name="end">End of its WAL.</param>
    /// <param name="evidence">A clause that says why the primary is known to have these commits.</param>
    /// <returns>False: it has to be replaced instead.</returns>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public async Task<bool> RewindAsync(
        PrimaryAddress primary,
        ImmutableArray<Promotion> history,
        WalEnd end,
        string evidence,
        CancellationToken cancellationToken
    )
    {
        if (
            history.LastOrDefault(p => p.From.Timeline == end.Timeline) is not { From: var fork }
            || !PgRewind.IsChosen(context.Files)
            || !await PgRewind.IsPossibleAsync(context.Files, primary, fork, cancellationToken)
        )
            return false;
        maintenance.ThrowIfOn();
        var rewind = new PgRewind(context.Files, context.Folders);
        await rewind.PrepareAsync(primary, fork, cancellationToken);
        new DivergedWal(context).Save(fork, end, evidence);
        maintenance.ThrowIfOn();
        await server.StopAsync(cancellationToken);
        var permit = context.Safety.Verified(context.Subject, context.Files.Data, $"they are rewound, and {evidence}");
        try
        {
            await rewind.RunAsync(primary, permit, cancellationToken);
            context.StateFile.ForgetWalEnd();
            new RewindMark(context.Files).Set(history[^1].At);
            return true;
        }
        catch (DatabaseException e)
        {
            // The data may be damaged now, or does not allow a rewind.
            context.Notice($"{context.Database}: {e.Message}; copying all data from the primary instead");
            return false;
        }
    }

    /// <summary>Replaces all data with a base backup of the primary. The copy gets a new name, so that what the former
    /// one has confirmed does not count for it.</summary>
    /// <exception cref="DatabaseException">The primary does not answer; the old data is still there.</exception>
    public async Task ReplaceAsync(PrimaryAddress primary, FormerData former, CancellationToken cancellationToken)
    {
        maintenance.ThrowIfOn();
        await Removal.WaitAsync(cancellationToken);
        var copied = await _backup.CopyAsync(primary, progress, cancellationToken);
        maintenance.ThrowIfOn();
        await server.StopAtOnceAsync();
        new FormerServer(context).Forget();
        context.StateFile.RenameForBaseBackup();
        await _backup.UseAsync(copied, context.Unused.IsIn(context.Files) ? FormerData.Unused : former);
        new RewindMark(context.Files).Remove();
        context.Agreement.Forget();
    }

    /// <summary>Removes the former data that are not kept. Call when the replica streams.</summary>
    public void RemoveFormerData() => _backup.RemoveOld();
}
