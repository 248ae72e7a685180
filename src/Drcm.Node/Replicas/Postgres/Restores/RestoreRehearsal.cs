using System.Collections.Concurrent;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>A restore that only tests the backups. A file of its own, the record, lists its folders. So they are always
/// deleted and never kept, and restored data that wait for an operator stay as they are.</summary>
internal sealed class RestoreRehearsal : IRehearsal
{
    /// <summary>The lock on the folders of each record. A rehearsal may outlive the context of its database.</summary>
    private static readonly ConcurrentDictionary<string, SemaphoreSlim> Locks = new(StringComparer.Ordinal);

    /// <summary>How long a real restore waits for the room of a rehearsal that is ending.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly string _record;
    private readonly OwnFolders _folders;
    private readonly Restorer _restorer;
    private readonly TimeProvider _time;

    public RestoreRehearsal(ReplicaContext context)
    {
        _record = $"{context.StateFile.Path}@rehearsal";
        _folders = new OwnFolders(_record, context.Files.Owner, _ => { }) { Linked = context.Folders.Linked };
        _restorer = new Restorer(context, _folders);
        _time = context.Time;
    }

    public string Folder => _restorer.OwnFolder;

    /// <summary>Whether a rehearsal runs, or has left folders. A real restore then checks the free space only after
    /// their removal.</summary>
    public bool TakesRoom => File.Exists(_record) && !_folders.All.IsEmpty;

    private SemaphoreSlim FolderLock => Locks.GetOrAdd(_record, _ => new SemaphoreSlim(1));

    public Task<ChosenBackup> ChooseAsync(RestoreGoal goal, CancellationToken cancellationToken) =>
        _restorer.ChooseAsync(goal, cancellationToken);

    public async Task<ImmutableArray<string>> RunAsync(
        ChosenBackup backup,
        Func<string, Task> say,
        CancellationToken cancellationToken
    )
    {
        await FolderLock.WaitAsync(cancellationToken);
        try
        {
            await _restorer.RestoreAsync(backup, cancellationToken);
            await say("The backup is restored, and the replay begins.");
            return (await _restorer.OpenAsync(Folder, backup.Goal, say, cancellationToken)).Findings;
        }
        finally
        {
            await RemoveAndUnlockAsync();
        }
    }

    /// <summary>Before a real restore: waits for a rehearsal to end, and removes what it has left.</summary>
    public async Task UntilGoneAsync(CancellationToken cancellationToken)
    {
        var began = _time.GetTimestamp();
        while (FolderLock.CurrentCount == 0 && _time.GetElapsedTime(began) < EndTimeout)
            await Task.Delay(PollInterval, _time, cancellationToken);
        await RemoveIfUnusedAsync();
    }

    /// <summary>Removes in the background what the rehearsal of an earlier daemon has left.</summary>
    public void RemoveLeftovers()
    {
        if (File.Exists(_record))
            _ = Task.Run(RemoveIfUnusedAsync);
    }

    private bool TryLock() => FolderLock.Wait(0, CancellationToken.None);

    private async Task RemoveIfUnusedAsync()
    {
        try
        {
            if (TryLock())
                await RemoveAndUnlockAsync();
        }
        catch (Exception e) when (e is ReplicaException or IOException or UnauthorizedAccessException)
        {
            // The folder stays recorded, and the next rehearsal fails with the reason.
        }
    }

    private async Task RemoveAndUnlockAsync()
    {
        try
        {
            if (TakesRoom)
                await _restorer.DiscardAsync(Folder);
            _folders.Remove(_ => true);
            if (!TakesRoom)
                File.Delete(_record);
        }
        finally
        {
            FolderLock.Release();
        }
    }
}
