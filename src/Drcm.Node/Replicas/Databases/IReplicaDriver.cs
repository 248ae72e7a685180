using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Controls this node's server of one database, as primary or as replica. <see cref="LocalReplica"/> derives
/// an order from the cluster log, such as to follow a primary or to stop. The driver carries out the newest order in
/// the background, and reports the server's state. Orders may come at any time and may repeat; reports are requested
/// one at a time. The server outlives its driver.</summary>
internal interface IReplicaDriver : IAsyncDisposable
{
    /// <summary>The id of the server's main process; null: the server does not run.</summary>
    int? Server { get; }

    /// <summary>Whether the order <see cref="StopManaging"/> is done, or nothing was ever ordered. The removal of a
    /// database from this node waits for that.</summary>
    bool HasStopped { get; }

    /// <summary>The last promotion, if <see cref="StayStopped"/> is the newest order and is done.</summary>
    LogIndex? StoppedAfter { get; }

    /// <summary>Whether drcm has stopped the server, as in a switchover, and is about to start it again.</summary>
    bool IsRestarting { get; }

    /// <summary>Whether the query for the last report still waits for the server's answer. The caller then polls again
    /// after its shortest interval.</summary>
    bool IsQueryPending { get; }

    /// <summary>Whether the driver was opened before the database was initialised, so that it knows the files as they
    /// were then. After the initialisation, the caller replaces such a driver with a new one.</summary>
    bool IsOpenedBeforeInit { get; }

    /// <summary>Whether initialisation is under way: orders have changed a server that ran without drcm, and the server
    /// has neither served as primary nor followed one since. If the log withdraws the initialisation meanwhile, the
    /// caller opens a new driver.</summary>
    bool IsInitUnderWay { get; }

    /// <summary>Whether the data directory holds an unrelated database. The driver leaves that database alone, and the
    /// node has no replica to report.</summary>
    bool HasOtherDatabase => false;

    /// <summary>Maintenance mode: the server and its files are left to the administrator.</summary>
    bool IsMaintained { get; set; }

    /// <summary>Whether the data directory may have moved since the driver was opened. If so, the caller opens a new
    /// driver when maintenance ends.</summary>
    bool MayHaveMoved { get; }

    /// <summary>All known problems of the replica, the most urgent first. Asks neither server nor disk.</summary>
    IReadOnlyList<ReplicaProblem> Problems { get; }

    /// <summary>The state of the server's settings. It shows a reload at once, unlike the reports.</summary>
    ReplicaSettings Settings { get; }

    IRestorer Restorer { get; }

    IUpgrader Upgrader { get; }

    /// <summary>Checks the server's configuration files with the settings of cm.cfg, and reloads them. Completes only
    /// while the server is primary or follows one.</summary>
    /// <returns>Why the server keeps its former settings; null: the reload has succeeded.</returns>
    Task<string?> ReloadAsync();

    /// <summary>Runs a checkpoint, so that the server's next stop is short.</summary>
    /// <exception cref="ReplicaException">The server cannot be asked.</exception>
    Task FlushAsync(CancellationToken cancellationToken);

    /// <summary>Requests a new base backup of a replica, which begins at the next <see cref="Take"/>. The former data
    /// are set aside.</summary>
    /// <returns>Why the base backup has failed; null: the replica has the new data.</returns>
    Task<string?> ReplaceAsync();

    /// <summary>Ends that base backup at the next <see cref="Take"/>, unless it is complete.</summary>
    void CancelReplace();

    /// <summary>Sets the order to carry out, in place of the previous one. Repeating an order changes
    /// nothing.</summary>
    void Take(ReplicaOrder order);

    /// <exception cref="ReplicaException">The server cannot be asked.</exception>
    Task<ReplicaReport> ReportAsync(CancellationToken cancellationToken);

    /// <summary>Stops the server for a restart: the current order starts it again.</summary>
    void StopForRestart();

    /// <summary>Makes the next order count as new, whatever its log index is.</summary>
    void ForgetOrder();

    /// <summary>Shuts the server down cleanly, if drcm has started it. Called after the driver is disposed
    /// of.</summary>
    /// <exception cref="OperationCanceledException">The server is still stopping.</exception>
    Task StopServerAsync(CancellationToken cancellationToken);
}
