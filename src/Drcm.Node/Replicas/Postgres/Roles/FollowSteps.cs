using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>The steps that make this node's data a replica of the primary: the comparison, <c>pg_rewind</c>, the base
/// backup, and the stream.</summary>
internal sealed class FollowSteps(
    ReplicaContext context,
    LocalSession local,
    MaintenanceHold maintenance,
    OwnServer postgres,
    WorkState work,
    DataRemoval removal
)
{
    private const string HistoryQuery = """
        select system_identifier, (select encode(pg_read_binary_file('pg_wal/' || max(f)), 'escape')
          from pg_ls_dir('pg_wal', true, false) f where f ~ '^[0-9A-F]{8}[.]history$'),
          case when not pg_is_in_recovery() then (pg_current_wal_insert_lsn() - '0/0')::bigint end
        from pg_control_system()
        """;

    private readonly BaseBackup _backup = new(context);
    private (string Data, string? Wal) _copied;

    public OtherDatabase OtherDatabase { get; } = new(context, work);

    private DatabaseFiles Files => context.Files;

    private ReplicaStream Stream => new(context, postgres.Settings) { Work = work, MayRestart = RunsReplacedProgram };

    /// <summary>Refuses to continue while a tablespace is missing. A replay would write into the empty mount point, and
    /// a base backup would fill the parent file system.</summary>
    /// <exception cref="DatabaseException">One is missing. The server is stopped, except in maintenance.</exception>
    public async Task RefuseWithoutTablespaceAsync(CancellationToken cancellationToken)
    {
        if (TablespaceLink.WhyLacking(Files) is null)
            return;
        // The server may be replaying a DROP TABLESPACE, so look again after a moment.
        if (postgres.Server.Running is not null)
            await Task.Delay(TablespaceLink.DropTime, context.Time, cancellationToken);
        if (TablespaceLink.WhyLacking(Files) is not { } why)
            return;
        if (!maintenance.IsOn)
            await postgres.StopAtOnceAsync();
        throw new DatabaseException(why);
    }

    /// <summary>Whether data that drcm has not set up are a replica of that primary. The system identifier alone does
    /// not prove it: a clone of another host has the same one, but was a primary.</summary>
    public async Task<bool> IsReplicaOfAsync(NodeId primary, CancellationToken cancellationToken) =>
        ControlFile.Of(Files) is { IsReplica: true } control
        && await OtherDatabase.SystemOfAsync(Files, context.Addresses(primary), cancellationToken) == control.System;

    public async Task ReachAsync(NodeId primary, CancellationToken cancellationToken)
    {
        var address = context.Addresses(primary);
        await using var session = await WalSenderSession.OpenOrFallBackAsync(address, Files, cancellationToken);
    }

    public async Task<PrimaryHistory> CompareAsync(Step.Compare step, CancellationToken cancellationToken)
    {
        var address = context.Addresses(step.Primary);
        await using var session = await WalSenderSession.OpenOrFallBackAsync(address, Files, cancellationToken);
        var columns = (await session.AskAsync(HistoryQuery, cancellationToken))[0];
        var history = new PrimaryHistory(
            address.Host,
            IsSameSystem: columns[0] == $"{unchecked((long)ControlFile.Readable(Files).System)}",
            TimelineFile.Parse(columns[1] ?? ""),
            long.TryParse(columns[2], out var position) ? position : null
        );
        return step.SharedEnd(history) is { } end
            ? history with
            {
                HasSameWal = await SharedWal.IsSameAsync(session, Files, end, cancellationToken),
            }
            : history;
    }

    public async Task<bool> PrepareRewindAsync(Step.PrepareRewind step, CancellationToken cancellationToken)
    {
        var primary = context.Addresses(step.Primary);
        if (!PgRewind.IsChosen(Files) || !await PgRewind.IsPossibleAsync(Files, primary, step.Fork, cancellationToken))
            return false;
        await new PgRewind(Files, context.Folders).PrepareAsync(primary, step.Fork, cancellationToken);
        new DivergedWal(context).Save(step.Fork, step.End, step.Evidence);
        return true;
    }

    public async Task<bool> RewindAsync(Step.Rewind step, CancellationToken cancellationToken)
    {
        await postgres.Server.StopAsync(cancellationToken);
        var permit = context.Safety.Verified(context.Subject, Files.Data, $"they are rewound, and {step.Evidence}");
        try
        {
            var primary = context.Addresses(step.Primary);
            await new PgRewind(Files, context.Folders).RunAsync(primary, permit, cancellationToken);
            return true;
        }
        catch (DatabaseException e)
        {
            context.Notice($"{context.Database}: {e.Message}; copying all data from the primary instead");
            return false;
        }
    }

    /// <summary>Takes a base backup beside the present data. First waits until earlier replaced data are deleted,
    /// because it needs their disk space.</summary>
    public async Task CopyAsync(NodeId primary, CancellationToken cancellationToken)
    {
        PgRewind.KillOrphans(Files);
        await removal.Ended.WaitAsync(cancellationToken);
        _copied = await _backup.CopyAsync(context.Addresses(primary), work.RecordBackupProgress, cancellationToken);
    }

    public async Task ExchangeAsync(FormerData former)
    {
        new FormerServer(context).Forget();
        await _backup.UseAsync(_copied, context.Unused.IsIn(Files) ? FormerData.Unused : former);
        postgres.RewindMark.Remove();
        context.ReplaceConsent.Forget();
    }

    public Task StartAsync(NodeId primary, CancellationToken cancellationToken) =>
        Stream.StartAsync(context.Addresses(primary), postgres.Server, cancellationToken);

    /// <summary>Connects the replica, and waits for WAL. Reconnects for a new address or password.</summary>
    /// <returns>What prevents the stream; null: the replica receives WAL.</returns>
    public async Task<StreamObstacle?> ReceiveAsync(NodeId node, CancellationToken cancellationToken)
    {
        var (primary, stream) = (context.Addresses(node), Stream);
        if (context.LacksSlot || !File.Exists(Files.OwnPassword))
            work.Progress = work.Progress with { FollowedPrimary = null };
        if (work.Progress.FollowedPrimary != primary)
            await stream.ConnectAsync(primary, postgres.Server, cancellationToken);
        if (await stream.WaitUntilAcceptsSessionsAsync(primary, postgres, work, cancellationToken) is { } obstacle)
            return obstacle;
        postgres.RewindMark.Remove();
        work.Progress = work.Progress.Following(primary);
        await stream.DisableArchivingAsync(primary, await local.GetAsync(cancellationToken), cancellationToken);
        return await stream.WaitUntilStreamingAsync(
            primary,
            local,
            postgres.ReplayHolds,
            work.SetWaitReason,
            cancellationToken
        );
    }

    public Task RemoveFormerDataAsync(CancellationToken cancellationToken)
    {
        new FormerServer(context).Forget();
        return removal.RunAsync(_backup.RemoveOld, cancellationToken);
    }

    private bool RunsReplacedProgram() =>
        !maintenance.IsOn && postgres.Server.Running is { IsPrimary: false } server && server.HasReplacedProgram();
}
