using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>Changes this node's generation (T5): the node starts a new one, alone or by an operator's command, or
/// adopts the newer one of another node.</summary>
internal sealed class GenerationChange(NodeCoreOptions options, INodeEffects effects, LeaseCore lease)
{
    /// <summary>Pause before the next try when a generation could not be started.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private PromiseTable? _beginning;
    private TimeSpan? _notBefore;
    private bool _isEnding;

    /// <summary>The operator's command that waits for the new generation.</summary>
    private long? _recovery;

    /// <summary>The first state of a new generation is being written to disk.</summary>
    public bool IsBeginning => _beginning is not null;

    public bool IsUnderWay => IsBeginning || _isEnding;

    public bool MustWait(TimeSpan now) => IsUnderWay || now < _notBefore;

    /// <param name="why">A clause for the node's log.</param>
    /// <param name="first">Creates the first state from the present one.</param>
    /// <param name="recovery">Id of the operator's command that asked for the generation; null: none did.</param>
    public void Begin(string why, Func<ClusterState, Generation, ClusterState> first, long? recovery = null)
    {
        var generation = new Generation(lease.View.Generation.Number + 1, options.Self, options.Incarnation);
        _recovery = recovery;
        effects.Note($"{why}: generation {generation} begins");
        // The recovered state lacks the entries that such promises are about.
        var forgets = recovery is not null && lease.View.Promises.AreNewerThan(lease.View.State.Version);
        _beginning = lease.View.Promises.Suspend(generation, forgets);
        effects.BeginGeneration(_beginning, state => first(state, generation));
    }

    /// <summary>The new generation is on disk, and this node enters it.</summary>
    /// <returns>False: no generation was asked for.</returns>
    public bool Enter(TimeSpan now)
    {
        if (_beginning is not { } table)
            return false;
        _beginning = null;
        lease.Enter(now, table);
        return true;
    }

    /// <summary>The first state of the new generation is in force.</summary>
    public void Tell(LogIndex index)
    {
        if (
            !EndRecovery(
                CommandOutcome.Committed,
                index,
                $"the cluster continues on {options.Self} in generation {lease.View.Generation}"
            )
        )
            effects.Note(
                $"alone from here on, in generation {lease.View.Generation}; resources start after one more "
                    + "check of the network"
            );
    }

    /// <summary>The new generation could not be written to disk, so this node continues as before.</summary>
    /// <returns>False: no generation was asked for.</returns>
    public bool Fail(TimeSpan now, string why)
    {
        if (_beginning is not { } table)
            return false;
        _beginning = null;
        lease.View.Promises.Resume();
        _notBefore = now + Pause;
        effects.Note($"generation {table.Generation} could not be started: {why}");
        EndRecovery(
            CommandOutcome.Refused,
            LogIndex.None,
            $"the new log could not be created, and nothing has changed: {why}"
        );
        return true;
    }

    public void TakeOver(Generation newer)
    {
        _isEnding = true;
        effects.Note($"joins generation {newer}: its own log is set aside");
        effects.TakeOver(lease.View.Promises.StepDown(newer));
    }

    /// <summary>Ends this run in its present generation.</summary>
    public void Restart(Incarnation after)
    {
        _isEnding = true;
        effects.Restart(after);
    }

    /// <summary>Answers the operator's recovery command. False: there is none.</summary>
    private bool EndRecovery(CommandOutcome outcome, LogIndex index, string text)
    {
        if (_recovery is not { } id)
            return false;
        _recovery = null;
        effects.Answer(id, outcome, index, text, outcome == CommandOutcome.Refused ? RefusalCode.NotYet : null);
        return true;
    }
}
