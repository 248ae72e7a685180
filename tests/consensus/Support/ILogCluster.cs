namespace Drcm.Consensus.Tests.Support;

/// <summary>A running cluster with any engine, and the few faults that every engine supports.</summary>
internal interface ILogCluster : IAsyncDisposable
{
    /// <summary>Members that have not been stopped.</summary>
    IReadOnlyCollection<string> Running { get; }

    IReplicatedLog this[string name] { get; }

    Task StopAsync(string name);

    Task RestartAsync(string name, CancellationToken cancellationToken);

    /// <summary>Starts a node that is not a member yet.</summary>
    Task<LogMember> StartNodeAsync(string name, CancellationToken cancellationToken);

    /// <summary>Makes the next append disappear without informing its caller, if the engine can do this on
    /// demand.</summary>
    void LoseNextAppend();
}
