namespace Drcm.Node.Protection.Gate;

/// <summary>Measures for how long the gate has carried out no order while the node had a lease. Thread-safe.</summary>
internal sealed class GateStall
{
    private readonly Lock _lock = new();
    private TimeSpan? _since;
    private TimeSpan? _until;

    /// <summary>Records an order that opens the gate until that time; null: one that closes it.</summary>
    /// <returns>How long the oldest order of this lease has waited.</returns>
    public TimeSpan Ordered(TimeSpan now, TimeSpan? until)
    {
        lock (_lock)
        {
            Extend(now, until);
            return now - (_since ??= now);
        }
    }

    /// <summary>Records a renewal of the lease that needs no work of the gate.</summary>
    public void Extend(TimeSpan now, TimeSpan? until)
    {
        lock (_lock)
        {
            // A pause of the whole daemon ends the lease, and is no fault of the gate.
            if (!(now < _until))
                _since = null;
            _until = until;
        }
    }

    /// <summary>The kernel lets everything pass that is ordered.</summary>
    public void End()
    {
        lock (_lock)
            _since = null;
    }
}
