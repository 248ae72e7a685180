namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Runs the cleanup of PostgreSQL data directories that are no longer in use in the background, one at a time.
/// A removal can take minutes, and the server's next change of role must not wait for it, because that may be a
/// failover.</summary>
internal sealed class DataRemoval
{
    /// <summary>Completes when the newest removal has ended, also if it has failed.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <exception cref="OperationCanceledException">The removal goes on.</exception>
    public async Task RunAsync(Action remove, CancellationToken cancellationToken)
    {
        await Ended.WaitAsync(cancellationToken);
        var removing = Task.Run(remove, CancellationToken.None);
        Ended = removing.ContinueWith(_ => { }, TaskScheduler.Default);
        await removing.WaitAsync(cancellationToken);
    }
}
