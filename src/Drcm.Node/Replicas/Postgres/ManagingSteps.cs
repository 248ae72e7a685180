using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>The steps that prepare PostgreSQL for an order (what the cluster log demands of this server), shut it down,
/// and give it back to the administrator.</summary>
internal sealed class ManagingSteps(
    ReplicaContext context,
    LocalSession local,
    MaintenanceHold maintenance,
    OwnServer postgres,
    WorkState work,
    ServerUpkeep upkeep,
    OtherDatabase otherDatabase
)
{
    private bool _hasRunAnOrder;

    public async Task PrepareAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        // If the log has chosen restored data on this node, they take the place of the present data first.
        await new RestoredExchange(context).RunAsync(order, maintenance, cancellationToken);
        if (order is not StopManaging)
            await otherDatabase.RefuseWithoutConsentAsync(order, cancellationToken);
        else if (otherDatabase.MayBeInDataDirectory)
            return;
        if (postgres.Server.Running is { } server)
            await PrepareRunningServerAsync(server);
        _hasRunAnOrder = true;
        // A server that was started without drcm's settings cannot carry out an order.
        await new ForeignServer(context, postgres.Server, maintenance).EndAsync(order, cancellationToken);
        // A primary that refuses new sessions can neither prove its list of synchronous replicas nor switch over.
        // Stopping it leads to a takeover.
        var lostFiles = new LostFiles(context, maintenance, postgres);
        if (
            order is Serve or DemoteForSwitchover
            && await lostFiles.StopServerIfNeededAsync(mayLackSocket: false, cancellationToken)
        )
            throw new DatabaseException("PostgreSQL does not run");
        if (order is Follow && !maintenance.IsOn)
            await upkeep.SettingsRollout.AdoptProvenSettingsAsync(cancellationToken);
        // A replica is not detached for a primary whose address is unknown.
        if (order is Follow follow)
            _ = context.Addresses(follow.Primary);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        var isPrimary = postgres.Server.Running is { IsPrimary: true };
        await postgres.Server.StopAsync(cancellationToken);
        // Store the final WAL position, so that a later return to an older snapshot is noticed (rule 11 of
        // docs/internals/postgres.md). The last poll may have missed the last commits.
        if (
            isPrimary
            && ControlFile.Of(context.Files) is { IsStoppedPrimary: true } control
            && context.StateFile.Stored is { DurableWalEnd.Timeline: > 0 } stored
        )
            context.StateFile.StoreWalEnd(stored.Name, stored.DurableWalEnd with { Position = control.Checkpoint });
        if (isPrimary && upkeep.SettingsRollout.Report.HasLowerLimit)
            await LimitLowering.RunAsync(context);
        upkeep.Archive.NoteStop();
    }

    /// <summary>Stops the server, and removes drcm's settings and state. The data stay, but are no longer trusted: they
    /// may change before the node has this database again. An unrelated database keeps running.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        var isOwn = !otherDatabase.MayBeInDataDirectory;
        var wasPrimary = isOwn && postgres.Server.Running is { IsPrimary: true };
        if (isOwn)
        {
            work.ClearCheckResult();
            await postgres.Server.StopAsync(cancellationToken);
            ReplicaSlots.RemoveAll(context.Files);
            DatabaseSettings.Remove(context.Files);
        }
        new FormerServer(context).Forget();
        postgres.RewindMark.Remove();
        context.StateFile.BeginAnew();
        context.Settings.Forget();
        context.ReplaceConsent.Forget();
        if (wasPrimary)
            context.Notice(
                $"{context.Database}: this node had the primary; to run it without drcm, "
                    + $"remove {context.Files.StandbySignal}, then unmask and start its unit"
            );
    }

    /// <summary>Clears what an interrupted order has left on a running server.</summary>
    private async Task PrepareRunningServerAsync(Postmaster server)
    {
        DatabaseServer.EndLeftoverHalt(server.Id);
        // A daemon that was killed while it tried new settings may have left some that let no session in.
        if (!_hasRunAnOrder && server.IsOwn(context.Files) && BestEffort.Read(postgres.Settings.WriteIncluded, false))
            postgres.Server.Reload();
        // A smart shutdown waits for drcm's session. Close it here, because maintenance may refuse the order early.
        if (server.IsStopping)
            await local.DisposeAsync();
    }
}
