using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Stops a PostgreSQL server that the distribution or an administrator has started, and masks its unit. Such a
/// server does not read drcm's settings, so drcm has to restart it.</summary>
internal sealed class ForeignServer(ReplicaContext context, DatabaseServer server, MaintenanceHold maintenance)
{
    /// <exception cref="OperationCanceledException">It may still run.</exception>
    public async Task EndAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        if (server.Running is not { } running || running.IsOwn(context.Files))
            return;
        if (maintenance.IsOn)
            throw new DatabaseException("PostgreSQL runs without drcm's settings until the maintenance ends");
        new FormerServer(context).Note(running);
        if (running.Unit() is { } unit)
            await DistributionUnit.MaskAsync(context, unit, cancellationToken);
        await PrepareStopAsync(running, cancellationToken);
        // If another node was promoted last, a primary without user data is an unrelated, empty cluster. Its orderly
        // stop would archive a WAL segment under a name that the real database uses too.
        if (
            running.IsPrimary
            && order.History is [.., var last]
            && last.Node != context.Self
            && !StoredData.HasUserData(context.Files)
        )
            await server.StopAtOnceAsync();
        await server.StopAsync(cancellationToken);
    }

    /// <summary>Makes a checkpoint while clients are still served, which shortens the stop. Then asks whether anybody
    /// has used the cluster, because unused data need not be kept when a base backup replaces them.</summary>
    private async Task PrepareStopAsync(Postmaster running, CancellationToken cancellationToken)
    {
        if (!running.IsPrimary)
            return;
        try
        {
            await using var session = await DatabaseSession.OpenAsync(running, context.Files.Owner, cancellationToken);
            _ = await session.AskAsync("checkpoint", cancellationToken);
            await context.Unused.AskAsync(context.Files, running, cancellationToken);
        }
        catch (DatabaseException e)
        {
            context.Notice($"{context.Database}: the server did not answer before its restart: {e.Message}");
        }
    }
}
