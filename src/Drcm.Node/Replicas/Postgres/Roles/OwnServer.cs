using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>This node's PostgreSQL server and its settings, which the steps of all roles share.</summary>
internal sealed class OwnServer(ReplicaContext context, MaintenanceHold maintenance)
{
    public DatabaseServer Server { get; } =
        new(context.Files, text => context.Notice($"{context.Database}: {text}"))
        {
            AroundStart = new SettingsTrial(context).StartAsync,
        };

    public ServerLimits Limits { get; } = new(context.Files);

    public ReplayHolds ReplayHolds { get; } = new(context, maintenance);

    public DatabaseSettings Settings { get; } =
        new(context.Files, context.Nodes, context.Settings, context.Tls) { Slots = context.Slots };

    public RewindMark RewindMark { get; } = new(context.Files);

    public ClosedReplica ClosedServer { get; } = new(context.Files);

    public Postmaster RunningOrThrow => Server.Running ?? throw new DatabaseException("PostgreSQL does not run");

    /// <summary>Stops the server immediately. drcm may restart a server that it has stopped, even in
    /// maintenance.</summary>
    public async Task StopAtOnceAsync()
    {
        if (Server.Running is not null)
            maintenance.MayStart = true;
        await Server.StopAtOnceAsync();
    }

    /// <summary>Undoes an <c>ALTER SYSTEM</c> that overrides drcm's settings, except in maintenance. The log relies on
    /// these settings, above all on a primary's list of synchronous replicas.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public void UndoOverridingSettings()
    {
        if (
            !maintenance.IsOn
            && OverridingSettings.Remove(context.Files, text => context.Notice($"{context.Database}: {text}"))
        )
            Server.Reload();
    }
}
