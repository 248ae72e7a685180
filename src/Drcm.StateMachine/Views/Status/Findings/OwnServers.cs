using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>What the database servers of a node without a quorum do. A primary does not end with the lease, as
/// exclusive resources do (rule 10 of docs/internals/postgres.md).</summary>
internal static class OwnServers
{
    /// <summary>Sentences that continue the finding, each after a full stop; empty: the node has no copy.</summary>
    public static string Of(ClusterStatus status) =>
        string.Concat(
            from line in status.Databases
            from copy in line.Copies
            where !line.IsNew && copy.Node == status.Cluster.Node
            select $". The server of {line.Database} on {copy.Node} {StateOf(copy.Role)}"
        );

    private static string StateOf(ReplicaRole? role) =>
        role switch
        {
            ReplicaRole.Primary or ReplicaRole.Promoting => "still runs as a primary",
            ReplicaRole.Standby or ReplicaRole.Down => "accepts no writes",
            null => "may still run as a primary",
        };
}
