namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Removing a data directory can take minutes. The next order does not wait for that, because it may be a
/// takeover.</summary>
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
