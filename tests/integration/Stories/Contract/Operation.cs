namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>What an operator or a failure does to all resources. Each one needs a row in
/// <see cref="ContractTable"/>.</summary>
internal enum Operation
{
    Restart,
    Stop,
    Start,
    Move,
    CancelMove,
    Standby,
    Activate,

    /// <summary>In maintenance, somebody stops the resource by hand.</summary>
    Maintenance,

    EndMaintenance,
    ChangeRow,
    Rollback,

    /// <summary><c>systemctl stop drcm</c> on the home node.</summary>
    StopDaemon,

    StartDaemon,

    /// <summary>The host of the home node shuts down.</summary>
    Shutdown,

    RemoveNode,
    RemoveRow,

    /// <summary>The daemons of the release before are replaced, one after the other.</summary>
    Upgrade,

    /// <summary>All hosts but the second one are lost for good.</summary>
    Recover,

    /// <summary>Of two nodes without a witness, the home node loses its power.</summary>
    TwoNodes,
}
