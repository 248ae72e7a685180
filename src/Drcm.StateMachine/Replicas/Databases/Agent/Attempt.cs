using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>One attempt at an order, as the agent's procedures see it: the newest facts, and the way to ask for a step.
/// The facts change at each <c>await</c>.</summary>
internal sealed class Attempt(ReplicaFacts facts, WorkState work, MaintenanceHold maintenance, ReplicaPaths paths)
{
    private Procedure? _waiting;

    public ReplicaFacts Facts { get; private set; } = facts;

    public StoredReplica Memory => Facts.Memory;

    public RunningServer RunningOrThrow => Facts.Server ?? throw new ReplicaException("PostgreSQL does not run");

    public WorkState Work => work;

    public MaintenanceHold Maintenance => maintenance;

    public ReplicaPaths Paths => paths;

    /// <summary>The step that the engine has to do; null: the attempt has ended.</summary>
    public Step? Pending { get; private set; }

    /// <summary>A promotion is under way. PostgreSQL does not cancel one, so a new order has to wait.</summary>
    public bool IsPromoting { get; set; }

    /// <summary>Continues after the pending step, up to the next one.</summary>
    public void Continue(ReplicaFacts newFacts)
    {
        var (step, waiting) = (Pending!, _waiting!);
        (Facts, Pending, _waiting) = (newFacts, null, null);
        waiting.End(step.Failure);
    }

    /// <summary>Has the engine do the step. The <c>await</c> throws its failure.</summary>
    public Procedure DoAsync(Step step)
    {
        Pending = step;
        return _waiting = new Procedure();
    }

    public async Procedure<T> AskAsync<T>(Step<T> step)
    {
        await DoAsync(step);
        return step.Answer;
    }

    public async Procedure RememberAsync(Func<StoredReplica, StoredReplica> change)
    {
        if (change(Memory) != Memory)
            await DoAsync(new Step.Remember(change));
    }

    /// <summary>Renames the copy and clears its stored state, so that its confirmations no longer count.</summary>
    /// <param name="keep">Takes the blank and the former memory, and carries something over.</param>
    public Procedure RenameAsync(Func<StoredReplica, StoredReplica, StoredReplica>? keep = null) =>
        DoAsync(new Step.Remember(former => keep?.Invoke(StoredReplica.Blank, former) ?? StoredReplica.Blank, true));

    public Procedure TellAsync(string text) => DoAsync(new Step.Tell(text));

    /// <summary>drcm may restart a server that it has stopped, even in maintenance.</summary>
    public Procedure StopAtOnceAsync()
    {
        if (Facts.Server is not null)
            maintenance.MayStart = true;
        return DoAsync(new Step.StopAtOnce());
    }

    /// <exception cref="ReplicaException">The server is stopped, and maintenance forbids its start.</exception>
    public void RefuseIfHeldStopped()
    {
        if (Facts.Server is null)
            maintenance.ThrowIfStartForbidden();
    }

    /// <summary>Refuses foreign data where the node has had a replica. Its disk may just not be mounted.</summary>
    public void RefuseIfDataAreMissing()
    {
        if (Facts.IsMemoryOnDisk && Memory.WhyMissing(paths.Data, "has other data", paths.Memory) is { } why)
            throw new ReplicaException(why);
    }

    /// <summary>Whether this copy counts in no takeover and is replaced: an operator has given up commits that it may
    /// have, or it is stray (outside the logged history) and no operator has chosen it.</summary>
    public bool IsGivenUp(ReplicaOrder order) =>
        !Memory.IsInHistoryAfter(order.Loss) && !(Memory.IsStray && Memory.Name == order.Chosen);
}
