using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Databases;

/// <summary>The servers of one kind of database on this host.</summary>
internal interface IDatabaseServers
{
    /// <summary>Finds the server of a row.</summary>
    /// <param name="hasBegun">Whether the log has the database. Asked once, after the search.</param>
    /// <param name="progressed">Called when the next report will tell something new.</param>
    /// <exception cref="ReplicaException">There is none, or this node cannot run it. It may be repeated.</exception>
    /// <exception cref="IOException">A disk refuses.</exception>
    Task<IReplicaDriver> OpenAsync(
        DatabaseDefinition row,
        Func<bool> hasBegun,
        bool isMaintained,
        MoveCommands moves,
        Action progressed,
        CancellationToken cancellationToken
    );

    /// <summary>Ends the server of a row at once, if drcm has started it. The data stay.</summary>
    Task EndAsync(DatabaseDefinition row);

    /// <summary>An operator wants a new copy where the node finds no data any more.</summary>
    /// <exception cref="IOException">The spool refuses.</exception>
    void GiveUpReplica(DatabaseDefinition row);
}
