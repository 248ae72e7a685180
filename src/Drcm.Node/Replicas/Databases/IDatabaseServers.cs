using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Finds this host's servers of one database product, such as PostgreSQL, and creates their drivers.</summary>
/// <remarks>It keeps <c>LocalReplica</c>, the control loop of a database, independent of the product. A driver starts,
/// stops and promotes one server. <c>row</c> is the database's line in cm.cfg.</remarks>
internal interface IDatabaseServers
{
    /// <summary>Finds the server of a configured database, and returns a driver for it.</summary>
    /// <param name="hasBegun">Whether the cluster log has the database as initialised. Called once, after the
    /// search.</param>
    /// <param name="progressed">Called when the driver has something new to report.</param>
    /// <exception cref="ReplicaException">There is no such server, or this node cannot run it. The call may be
    /// retried.</exception>
    /// <exception cref="IOException">A disk refuses.</exception>
    Task<IReplicaDriver> OpenAsync(
        DatabaseDefinition row,
        Func<bool> hasBegun,
        bool isMaintained,
        SwitchoverHooks hooks,
        Action progressed,
        CancellationToken cancellationToken
    );

    /// <summary>Stops the database's server at once, if drcm has started it. The data stay.</summary>
    Task EndAsync(DatabaseDefinition row);

    /// <summary>Gives up a replica whose data the node no longer finds, because an operator has asked for a new base
    /// backup.</summary>
    /// <exception cref="IOException">drcm's state directory cannot be written.</exception>
    void GiveUpReplica(DatabaseDefinition row);
}
