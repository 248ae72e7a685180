using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Creates the <see cref="PostgresDriver"/>, which controls the local server, for each database (a row of
/// <c>[CM_POSTGRES]</c> in cm.cfg). If the database is not initialised (<c>hasBegun</c>), it first clears what an
/// earlier <c>drcm postgres init</c> has left on this node.</summary>
/// <param name="contextOf">Finds the files of a row on this node.</param>
internal sealed class PostgresServers(Func<PostgresDefinition, CancellationToken, Task<ReplicaContext>> contextOf)
    : IDatabaseServers
{
    public async Task<IReplicaDriver> OpenAsync(
        DatabaseDefinition row,
        Func<bool> hasBegun,
        bool isMaintained,
        SwitchoverHooks hooks,
        Action progressed,
        CancellationToken cancellationToken
    )
    {
        var context = await contextOf((PostgresDefinition)row, cancellationToken) with { Hooks = hooks };
        var isBeforeInit = !hasBegun();
        if (isBeforeInit)
        {
            if (!isMaintained)
                await new FormerServer(context).PutBackAsync(cancellationToken);
            // What the node remembers is about a former database of that name.
            context.StateFile.BeginAnew();
            context.Settings.Forget();
        }
        _ = BestEffort.Do(() => KeptData.SetAsideUnrecorded(context));
        if (KeptData.Unrecorded(context) is [_, ..] folders)
        {
            context.Notice(
                $"{context.Database}: drcm has no record of {string.Join(", ", folders)}, "
                    + "and never deletes what it has not recorded"
            );
        }
        return new PostgresDriver(context)
        {
            Progressed = progressed,
            IsMaintained = isMaintained,
            IsOpenedBeforeInit = isBeforeInit,
        };
    }

    /// <summary>Receives the nickname of a database whose data have vanished. It deletes the replica's stored state, so
    /// that the node may take a base backup.</summary>
    public Action<string> GivesUp { get; init; } = _ => { };

    public void GiveUpReplica(DatabaseDefinition row) => GivesUp(row.Id.Nickname);

    public async Task EndAsync(DatabaseDefinition row)
    {
        try
        {
            var files = await new DatabaseSearch(programs: row.Programs).FindAsync(row.Cluster, CancellationToken.None);
            if (Postmaster.Of(files)?.IsOwn(files) == true)
                await new DatabaseServer(files).StopAtOnceAsync();
        }
        catch (DatabaseException)
        {
            // This host has no such database.
        }
    }
}
