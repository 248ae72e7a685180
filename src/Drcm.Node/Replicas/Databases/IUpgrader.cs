using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's part in a major upgrade. The new version gets its own data directory, which is used once the
/// database's row in cm.cfg names it. Each method throws <see cref="ReplicaException"/> or <see cref="IOException"/>
/// with the remedy.</summary>
/// <remarks><c>drcm postgres upgrade</c> drives these steps. A promotion is the entry in the cluster log that allows
/// one start as a primary. A copy name identifies one node's data in that log.</remarks>
internal interface IUpgrader
{
    /// <summary>Throws if the database cannot be upgraded. Changes nothing.</summary>
    Task<UpgradeFacts> InspectAsync(UpgradeGoal goal);

    /// <summary>Creates the new data directory, and tries the new version there while the old server runs. The node
    /// removes the directory by itself after the next promotion of the former version.</summary>
    Task<UpgradeFacts> PrepareAsync(UpgradeGoal goal, CancellationToken cancellationToken);

    /// <summary>Upgrades the data of the primary once it has stopped. The node undoes the upgrade by itself if the
    /// database starts with its former row of cm.cfg.</summary>
    Task<UpgradeFacts> RunAsync(UpgradeGoal goal, CancellationToken cancellationToken);

    /// <summary>Removes what <see cref="PrepareAsync"/> has made. Allowed only before the database is stopped for the
    /// upgrade, or when that is undone.</summary>
    Task DiscardAsync();
}

/// <param name="Version">The new major version.</param>
/// <param name="After">Log index of the promotion under which the primary serves.</param>
internal sealed record UpgradeGoal(int Version, long After);

/// <summary>The result of one step of an upgrade on one node.</summary>
/// <param name="Cluster">The new PostgreSQL cluster, as the database's row in cm.cfg has to name it.</param>
/// <param name="Warnings">Sentences for the plan.</param>
/// <param name="Tasks">Sentences: what is left to the operator afterwards.</param>
/// <param name="Copy">The copy name of the upgraded data; empty: there are none yet.</param>
/// <param name="Position">The end of the WAL of the upgraded data.</param>
/// <param name="Programs">The option <c>programs</c> for the new version; empty: it is not set.</param>
internal sealed record UpgradeFacts(
    string Cluster,
    string[] Warnings,
    string[] Tasks,
    string Copy = "",
    long Position = 0,
    string Programs = ""
);
