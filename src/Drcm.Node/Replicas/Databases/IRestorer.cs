using Drcm.StateMachine.Events.Databases;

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

    /// <summary>Whether <see cref="OwnFolder"/> has a complete restore to that time.</summary>
    bool HasRestored(DateTimeOffset time);

    /// <summary>Chooses the backup, and checks that there is room for it. Changes nothing.</summary>
    /// <param name="timeline">The timeline that the database was on at that time.</param>
    Task<ChosenBackup> ChooseAsync(DateTimeOffset time, int timeline, CancellationToken cancellationToken);

    /// <summary>On the primary: has the server archive the WAL of all its commits. Gives up after a timeout.</summary>
    Task ArchiveAsync(CancellationToken cancellationToken);

    /// <summary>Restores the backup into <see cref="OwnFolder"/>, in place of its content.</summary>
    Task RestoreAsync(ChosenBackup backup, CancellationToken cancellationToken);

    /// <summary>Throws if the folder cannot replace the live data. Changes nothing.</summary>
    Task CheckAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Runs a server on the folder that only this host can read, and replays its WAL.</summary>
    /// <param name="say">Receives the progress.</param>
    /// <returns>Sentences for the operator: what the folder contains, and how to inspect it.</returns>
    Task<ImmutableArray<string>> OpenAsync(string folder, Func<string, Task> say, CancellationToken cancellationToken);

    /// <summary>Stops the folder's server, on a timeline above <paramref name="highest"/>. The folder replaces the live
    /// data as soon as the cluster log names it.</summary>
    /// <returns>The copy name of the restored data, and the end of their WAL.</returns>
    Task<(string Copy, WalEnd End)> FinishAsync(string folder, int highest, CancellationToken cancellationToken);

    /// <summary>Ends the server of the folder, and deletes the folder if drcm has restored it.</summary>
    Task DiscardAsync(string folder);
}

/// <summary>The backup from which a restore starts, and the recovery target.</summary>
/// <param name="Label">The backup's name in the repository.</param>
/// <param name="Time">The time up to which WAL is replayed, on the way to <paramref name="Timeline"/>.</param>
internal sealed record ChosenBackup(string Label, long Bytes, DateTimeOffset Time, int Timeline);
