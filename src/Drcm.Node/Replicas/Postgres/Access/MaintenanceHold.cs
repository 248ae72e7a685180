namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>In maintenance, a node leaves its server and its files to the administrator. A server that drcm has started
/// goes on following the log, because commits and takeovers of the other nodes wait for it.</summary>
internal sealed class MaintenanceHold
{
    private volatile bool _isOn;
    private volatile bool _mayStart;

    public bool IsOn
    {
        get => _isOn;
        set => _isOn = value;
    }

    /// <summary>drcm has stopped the server itself, or an operator has asked for a restart.</summary>
    public bool MayStart
    {
        get => _mayStart;
        set => _mayStart = value;
    }

    /// <exception cref="DatabaseException">It is in maintenance.</exception>
    public void RefuseStart()
    {
        if (IsOn && !MayStart)
            throw new DatabaseException("PostgreSQL is stopped, and stays so until the maintenance ends");
    }

    /// <exception cref="DatabaseException">It is in maintenance.</exception>
    public void RefuseChange()
    {
        if (IsOn)
            throw new DatabaseException("PostgreSQL or its data need a repair, which waits until the maintenance ends");
    }
}
