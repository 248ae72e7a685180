using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Gives each row of <c>[CM_POSTGRES]</c> its <see cref="CopyDriver"/>.</summary>
/// <param name="siteOf">Finds the files of a row on this node.</param>
internal sealed class PostgresServers(Func<PostgresDefinition, CancellationToken, Task<CopySite>> siteOf)
    : IDatabaseServers
{
    public async Task<ICopyDriver> OpenAsync(
        DatabaseDefinition row, Func<bool> hasBegun, bool isMaintained, MoveCommands moves, Action progressed,
        CancellationToken cancellationToken)
    {
        var site = await siteOf((PostgresDefinition)row, cancellationToken) with { Moves = moves };
        var isEarly = !hasBegun();
        if (isEarly)
        {
            if (!isMaintained) await new FormerServer(site).PutBackAsync(cancellationToken);
            // What the node remembers is about a former database of that name.
            site.Memory.BeginAnew();
            site.Settings.Forget();
        }
        _ = BestEffort.Do(() => KeptData.SetAsideUnrecorded(site));
        if (KeptData.Unrecorded(site) is [_, ..] folders)
        {
            site.Notice($"{site.Database}: drcm has no record of {string.Join(", ", folders)}, "
                + "and never deletes what it has not recorded");
        }
        return new CopyDriver(site) { Progressed = progressed, IsMaintained = isMaintained, IsFoundEarly = isEarly };
    }

    /// <summary>Receives the nickname of a database, see <see cref="GiveUpCopy"/>.</summary>
    public Action<string> GivesUp { get; init; } = _ => { };

    public void GiveUpCopy(DatabaseDefinition row) => GivesUp(row.Id.Nickname);

    public async Task EndAsync(DatabaseDefinition row)
    {
        try
        {
            var files = await new DatabaseSearch().FindAsync(row.Cluster, CancellationToken.None);
            if (Postmaster.Of(files)?.IsOwn(files) == true) await new DatabaseServer(files).StopAtOnceAsync();
        }
        catch (DatabaseException)
        {
            // This host has no such database.
        }
    }
}
