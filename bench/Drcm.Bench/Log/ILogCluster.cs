namespace Drcm.Bench.Log;

/// <summary>Three members in three processes on one disk, and a load on their leader.</summary>
internal interface ILogCluster : IAsyncDisposable
{
    string Name { get; }

    Task StartAsync(CancellationToken cancellationToken);

    Task<LoadFigures> LoadAsync(int proposers, TimeSpan time, CancellationToken cancellationToken);

    /// <summary>Kills the leading process under the load of one proposer. Returns the time between the last successful
    /// write before that and the first one after it.</summary>
    Task<TimeSpan> KillLeaderAsync(CancellationToken cancellationToken);
}
