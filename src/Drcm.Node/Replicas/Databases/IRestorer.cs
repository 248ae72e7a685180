using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's part in a point-in-time restore. It restores into a separate folder, and leaves the live data
/// as they are. One job uses it at a time. Each method throws <see cref="ReplicaException"/> or
/// <see cref="IOException"/> with the remedy.</summary>
/// <remarks><c>drcm postgres restore</c> drives these steps, so that the operator can inspect the result before it
/// replaces the database. A copy name identifies one node's data in the cluster log.</remarks>
internal interface IRestorer
{
    /// <summary>The folder into which drcm restores backups.</summary>
    string OwnFolder { get; }

    /// <summary>The test of a restore, which has a folder of its own.</summary>
    IRehearsal Rehearsal { get; }

    /// <summary>Whether <see cref="OwnFolder"/> has a complete restore to that goal. The job then uses those data
    /// instead of restoring again.</summary>
    bool HasRestored(RestoreGoal goal);

    /// <summary>Chooses the backup, and checks that there is room for it. Changes nothing.</summary>
    Task<ChosenBackup> ChooseAsync(RestoreGoal goal, CancellationToken cancellationToken);

    /// <summary>On the primary: has the server archive the WAL of all its commits. Gives up after a timeout.</summary>
    /// <param name="point">The name of a restore point to set after these commits; null: none.</param>
    Task ArchiveAsync(string? point, CancellationToken cancellationToken);

    /// <summary>Restores the backup into <see cref="OwnFolder"/>, in place of its content.</summary>
    Task RestoreAsync(ChosenBackup backup, CancellationToken cancellationToken);

    /// <summary>Throws if the folder cannot replace the live data. Changes nothing.</summary>
    Task CheckAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Runs a server on the folder that only this host can read, replays its WAL, and checks each database.
    /// If the goal's target is within the drop of a database, it restores again, to before that drop.</summary>
    /// <param name="say">Receives the progress.</param>
    Task<OpenedData> OpenAsync(
        string folder,
        RestoreGoal goal,
        Func<string, Task> say,
        CancellationToken cancellationToken
    );

    /// <summary>Stops the folder's server, on a timeline above <paramref name="highest"/>. The folder replaces the live
    /// data as soon as the cluster log names it.</summary>
    /// <returns>The copy name of the restored data, and the end of their WAL.</returns>
    Task<(string Copy, WalEnd End)> FinishAsync(
        string folder,
        RestoreGoal goal,
        int highest,
        CancellationToken cancellationToken
    );

    /// <summary>Ends the server of the folder, and deletes the folder if drcm has restored it.</summary>
    Task DiscardAsync(string folder);
}

/// <summary>A restore that only tests the backups. It throws as <see cref="IRestorer"/> does.</summary>
internal interface IRehearsal
{
    string Folder { get; }

    /// <inheritdoc cref="IRestorer.ChooseAsync"/>
    Task<ChosenBackup> ChooseAsync(RestoreGoal goal, CancellationToken cancellationToken);

    /// <summary>Restores, replays and checks. It deletes the folder however it ends.</summary>
    /// <returns>See <see cref="OpenedData.Findings"/>.</returns>
    Task<ImmutableArray<string>> RunAsync(
        ChosenBackup backup,
        Func<string, Task> say,
        CancellationToken cancellationToken
    );
}
