using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Restores a database beside this node's copy, which it leaves as it is. One job uses it at a time. Each
/// method throws <see cref="ReplicaException"/> or <see cref="IOException"/> with the remedy.</summary>
internal interface IRestorer
{
    /// <summary>Receives what drcm restores itself.</summary>
    string OwnFolder { get; }

    /// <summary>Whether <see cref="OwnFolder"/> has a complete restore to that time.</summary>
    bool HasRestored(DateTimeOffset time);

    /// <summary>Chooses the backup, and checks that there is room for it. Changes nothing.</summary>
    /// <param name="timeline">The history that had the rows at that time.</param>
    Task<ChosenBackup> ChooseAsync(DateTimeOffset time, int timeline, CancellationToken cancellationToken);

    /// <summary>On the primary: has it archive all that it has committed. Gives up after a while.</summary>
    Task ArchiveAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the content of <see cref="OwnFolder"/>.</summary>
    Task RestoreAsync(ChosenBackup backup, CancellationToken cancellationToken);

    /// <summary>Refuses a folder that cannot replace the copy. Changes nothing.</summary>
    Task CheckAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Runs a server on the folder that only this host can read, and replays its WAL.</summary>
    /// <param name="say">Receives the progress.</param>
    /// <returns>Sentences: what the folder has, and how to look at it.</returns>
    Task<ImmutableArray<string>> OpenAsync(string folder, Func<string, Task> say, CancellationToken cancellationToken);

    /// <summary>Ends that server, on a timeline above <paramref name="highest"/>. The folder takes the place of the
    /// copy as soon as the log names it.</summary>
    /// <returns>Its name as a copy, and the end of its WAL.</returns>
    Task<(string Copy, WalEnd End)> FinishAsync(string folder, int highest, CancellationToken cancellationToken);

    /// <summary>Ends the server of the folder, and deletes the folder if drcm has restored it.</summary>
    Task DiscardAsync(string folder);
}

/// <param name="Label">Its name in the repository.</param>
/// <param name="Time">Up to which its WAL is replayed, on the way to <paramref name="Timeline"/>.</param>
internal sealed record ChosenBackup(string Label, long Bytes, DateTimeOffset Time, int Timeline);
