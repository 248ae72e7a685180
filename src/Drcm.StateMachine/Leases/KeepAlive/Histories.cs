namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>The generation that this node uses, and others that it has learned of (T5).</summary>
internal sealed class Histories(StoredPromises promises)
{
    /// <summary>This node's generation; only <see cref="Enter"/> changes it.</summary>
    public Generation Own { get; private set; } = promises.Stored.Generation;

    /// <summary>The newest history that this node has learned of, if it is newer than its own. This node has then
    /// stepped down and has to adopt it. Kept until the daemon ends, so that an older history never regains a vote. A
    /// previous run may have learned of it and ended before it gave up its own history; the promise file has it
    /// then.</summary>
    public Generation? Newer { get; private set; } =
        promises.Stored.DiscardedIn > promises.Stored.Generation ? promises.Stored.DiscardedIn : null;

    /// <summary>The newest older history that may have been started independently of this node's own; learned of in
    /// this run. Null: none. The log knows whether its own continues that one
    /// (<see cref="State.PairState.IsNewLoser"/>).</summary>
    public Generation? Lost { get; private set; }

    /// <summary>Generation of a cluster that continued without this node's spool; the first generation means none. Its
    /// write to disk starts when it is set.</summary>
    public Generation DiscardedIn => promises.Wanted.DiscardedIn;

    public bool IsDiscarded => !DiscardedIn.IsFirst;

    /// <summary>A message from another generation has arrived. If that generation is newer, this node steps down. If it
    /// is older, the sender steps down when it receives a message from this node.</summary>
    /// <returns>True: the generation is newer than all known ones.</returns>
    public bool Hear(Generation other)
    {
        NoteLost(other);
        if (other <= Own || other <= Newer)
            return false;
        Newer = other;
        return true;
    }

    public void NoteLost(Generation other)
    {
        if (
            other < Own
            && !other.IsFirst
            && (other.Number == Own.Number || other.Owner != Own.Owner)
            && !(other < Lost)
        )
            Lost = other;
    }

    public void Enter(Generation generation)
    {
        Own = generation;
        // A generation that the other node started meanwhile may now be the older one.
        if (Newer <= Own)
            Newer = null;
    }
}
