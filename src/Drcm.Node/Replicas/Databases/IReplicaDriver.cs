using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Runs the copy of one database on this node: carries out the newest order, and reports. Orders may come at
/// any time and as often as wanted; reports are asked for one at a time. The server outlives its driver.</summary>
internal interface IReplicaDriver : IAsyncDisposable
{
    /// <summary>The main process of the server; null: it does not run.</summary>
    int? Server { get; }

    /// <summary><see cref="StopReplica"/> is done, or nothing was ever ordered.</summary>
    bool HasStopped { get; }

    /// <summary>The last report has got no answer of the server yet.</summary>
    bool IsAsking { get; }

    /// <summary>The driver has the files as they were before the database began.</summary>
    bool IsOpenedBeforeInit { get; }

    /// <summary>Orders have changed a server that ran without drcm, and it has neither served nor followed
    /// since.</summary>
    bool IsBeginning { get; }

    /// <summary>Another database is in the place of the copy, and is left alone. The node has no copy to report.
    /// </summary>
    bool HasOtherDatabase => false;

    /// <summary>The server and the files are left to the administrator.</summary>
    bool IsMaintained { get; set; }

    /// <summary>The data may be elsewhere than where they were found.</summary>
    bool MayHaveMoved { get; }

    /// <summary>All known problems of the replica, the most urgent first. Asks neither server nor disk.</summary>
    IReadOnlyList<ReplicaProblem> Problems { get; }

    /// <summary>The settings have a lower limit than the server, which only a stop of the primary lowers.</summary>
    bool HasLowerLimit { get; }

    IRestorer Restorer { get; }

    IUpgrader Upgrader { get; }

    /// <summary>Checks the files of the server with the settings of cm.cfg, and has it read them. Completes only
    /// while it serves or follows.</summary>
    /// <returns>Why it keeps its former settings; null: it does not.</returns>
    Task<string?> ReloadAsync();

    /// <summary>Has the server write what it has in memory, so that its next stop is short.</summary>
    /// <exception cref="ReplicaException">The server cannot be asked.</exception>
    Task FlushAsync(CancellationToken cancellationToken);

    /// <summary>At the next <see cref="Take"/>, a replica copies all data again, and keeps those that it has.</summary>
    /// <returns>Why that has failed; null: it has the new data.</returns>
    Task<string?> ReplaceAsync();

    /// <summary>Replaces the order before. The same order again changes nothing.</summary>
    void Take(ReplicaOrder order);

    /// <exception cref="ReplicaException">The server cannot be asked.</exception>
    Task<ReplicaReport> ReportAsync(CancellationToken cancellationToken);

    /// <summary>Has the server end. The present order starts it again.</summary>
    void EndServer();

    /// <summary>The next order counts as a new one, whatever its index is.</summary>
    void Forget();

    /// <summary>After the driver is disposed of: stops the server in order, if drcm has started it.</summary>
    /// <exception cref="OperationCanceledException">The server is still stopping.</exception>
    Task StopServerAsync(CancellationToken cancellationToken);
}
