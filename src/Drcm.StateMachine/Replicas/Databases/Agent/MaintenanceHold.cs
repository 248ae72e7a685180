namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Blocks starts and repairs of PostgreSQL in maintenance mode, when server and files are left to the
/// administrator. A server that drcm has started still follows the cluster log, because commits and takeovers on the
/// other nodes wait for it.</summary>
public sealed class MaintenanceHold
{
    private volatile bool _isOn;
    private volatile bool _mayStart;

    public bool IsOn
    {
        get => _isOn;
        set => _isOn = value;
    }

    /// <summary>Whether a start is allowed despite maintenance: drcm has stopped the server itself, or an operator has
    /// asked for a restart. Such a stop does not count as a crash. The next start clears the flag.</summary>
    public bool MayStart
    {
        get => _mayStart;
        set => _mayStart = value;
    }

    /// <exception cref="ReplicaException">Maintenance forbids the start.</exception>
    public void ThrowIfStartForbidden()
    {
        if (IsOn && !MayStart)
            throw new ReplicaException("PostgreSQL is stopped, and stays so until the maintenance ends");
    }

    /// <exception cref="ReplicaException">The database is in maintenance.</exception>
    public void ThrowIfOn()
    {
        if (IsOn)
            throw new ReplicaException("PostgreSQL or its data need a repair, which waits until the maintenance ends");
    }
}
