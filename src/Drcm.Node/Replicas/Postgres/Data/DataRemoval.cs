namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Runs removals of former data in the background, one at a time. A removal can take minutes, and the next
/// order must not wait for it, because that order may be a takeover.</summary>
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
