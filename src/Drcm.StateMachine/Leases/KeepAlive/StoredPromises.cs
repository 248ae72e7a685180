namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>This node's promises (O6): the wanted ones, those that are being written, and those on disk.</summary>
internal sealed class StoredPromises(PromiseTable stored)
{
    private PromiseTable? _inFlight;
    private long _writeId;
    private bool _forgets;

    /// <summary>Promises that are on disk, so that they count.</summary>
    public PromiseTable Stored { get; private set; } = stored;

    /// <summary>Promises including those that are still to be written.</summary>
    public PromiseTable Wanted { get; private set; } = stored;

    /// <summary>Earliest time of the next try after a failed write; null: no write has failed.</summary>
    public TimeSpan? RetryAt { get; private set; }

    /// <summary>A generation is about to start: until then no node is acknowledged, and no promise is made.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>All promises have been written.</summary>
    public bool IsFlushed => _inFlight is null && RetryAt is null;

    public Promise Of(NodeId id) => Wanted.Promises.GetValueOrDefault(id);

    /// <summary>All promises about the node are on disk.</summary>
    public bool IsStored(NodeId id) => Stored.Promises.GetValueOrDefault(id) == Of(id);

    public void Change(PromiseTable wanted) => Wanted = wanted;

    public void Make(NodeId id, Promise promise) =>
        Wanted = Wanted with { Promises = Wanted.Promises.SetItem(id, promise) };

    /// <summary>Raises the oldest epoch for which the node is acknowledged. A voter stores it because its projection
    /// may be older after a restart. Done only where a vote counts.</summary>
    public void RaiseFloor(NodeId id, LogIndex epoch)
    {
        var promise = Of(id);
        if (epoch > promise.EpochFloor)
            Make(id, promise with { EpochFloor = epoch });
    }

    /// <summary>Starts a write if none is running. Later changes are part of the next write.</summary>
    public void Store(LeaseOutputs o)
    {
        if (IsSuspended || !IsFlushed || ReferenceEquals(Wanted, Stored))
            return;
        _inFlight = Wanted;
        o.Write(++_writeId, Wanted);
    }

    /// <returns>False: it is not the newest write.</returns>
    public bool EndWrite(long writeId)
    {
        if (writeId != _writeId || _inFlight is not { } table)
            return false;
        Stored = table;
        _inFlight = null;
        return true;
    }

    /// <returns>False: it is not the newest write.</returns>
    public bool FailWrite(long writeId, TimeSpan retryAt)
    {
        if (writeId != _writeId || _inFlight is null)
            return false;
        _inFlight = null;
        RetryAt = retryAt;
        return true;
    }

    public void Retry(TimeSpan now, LeaseOutputs o)
    {
        if (RetryAt is not { } at || now < at)
            return;
        RetryAt = null;
        Store(o);
    }

    /// <summary>Makes no promises until <see cref="Enter"/> or <see cref="Resume"/>.</summary>
    /// <param name="forgets">The generation begins without the present promises.</param>
    /// <returns>Content that the promise file needs before the generation counts.</returns>
    public PromiseTable Suspend(Generation next, bool forgets)
    {
        (IsSuspended, _forgets) = (true, forgets);
        return forgets ? StepDown(next) : Wanted with { Generation = next };
    }

    /// <summary>Whether a promise is about a later entry. A node without a vote stores no entries, so its state may be
    /// older than its promises after a restart.</summary>
    public bool AreNewerThan(LogIndex index) =>
        Wanted.VotersAt > index
        || Wanted.TimingAt > index
        || Wanted.Promises.Values.Any(promise => promise.EpochFloor > index || promise.ExpiredInRound > index);

    /// <summary>The generation could not be started, so the present one continues.</summary>
    public void Resume() => IsSuspended = false;

    /// <summary>Content of the file after this node has given up its history for a newer one: no promises of the former
    /// one, but still the mark that a recovered cluster has discarded its spool.</summary>
    public PromiseTable StepDown(Generation newer) =>
        PromiseTable.Empty with
        {
            Generation = newer,
            DiscardedIn = Wanted.DiscardedIn,
        };

    /// <summary>A new generation has started. Its table replaces all earlier writes.</summary>
    public void Enter(PromiseTable table)
    {
        IsSuspended = false;
        Stored = table;
        Wanted = _forgets ? table : Wanted with { Generation = table.Generation };
    }
}
