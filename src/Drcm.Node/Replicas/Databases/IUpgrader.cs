namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's part in a major upgrade. The new version gets a place of its own, which counts when the row of
/// the database names it. Each method throws <see cref="ReplicaException"/> or <see cref="IOException"/> with the
/// remedy.</summary>
internal interface IUpgrader
{
    /// <summary>Refuses what cannot be upgraded. Changes nothing.</summary>
    Task<UpgradeFacts> InspectAsync(UpgradeGoal goal);

    /// <summary>Makes that place, and tries the new version there, while the server runs. The node removes it by itself
    /// after the next promotion of the former version.</summary>
    Task<UpgradeFacts> PrepareAsync(UpgradeGoal goal);

    /// <summary>Upgrades the data of the primary when it has stopped. The node undoes that by itself if the database
    /// starts with its former row.</summary>
    Task<UpgradeFacts> RunAsync(UpgradeGoal goal);

    /// <summary>Removes what <see cref="PrepareAsync"/> has made. Only before the database is stopped for it.</summary>
    Task DiscardAsync();
}

/// <param name="Version">The new major version.</param>
/// <param name="After">Log index of the promotion under which the primary serves.</param>
internal sealed record UpgradeGoal(int Version, long After);

/// <param name="Cluster">The new value for the row of the database.</param>
/// <param name="Warnings">Sentences for the plan.</param>
/// <param name="Tasks">Sentences: what is left to the operator afterwards.</param>
/// <param name="Copy">Name of the upgraded data as a copy; empty: there are none yet.</param>
/// <param name="Position">End of their WAL.</param>
internal sealed record UpgradeFacts(
    string Cluster,
    string[] Warnings,
    string[] Tasks,
    string Copy = "",
    long Position = 0
);
