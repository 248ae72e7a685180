using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Nodes;

/// <summary>The leader's changes of the log's members: one at a time, each decided after the previous one is
/// complete.</summary>
internal sealed class MemberChanges(INodeEffects effects)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private LogStep? _running;
    private TimeSpan _pause = PauseMin;
    private TimeSpan? _notBefore;

    /// <summary>The members of the log according to this node's engine; null: unknown yet.</summary>
    public ImmutableSortedSet<NodeId>? Members { get; private set; }

    public bool IsRunning => _running is not null;

    /// <returns>True: the members have changed.</returns>
    public bool Follow(ImmutableSortedSet<NodeId> members)
    {
        if (Members is not null && Members.SetEquals(members))
            return false;
        Members = members;
        return true;
    }

    public bool IsFree(TimeSpan now) => _running is null && !(now < _notBefore);

    public void Take(TimeSpan now, LogStep? step)
    {
        if (step is null || !IsFree(now))
            return;
        _running = step;
        if (_pause == PauseMin)
            effects.Note(step.Reason);
        effects.ChangeMembers(step);
    }

    /// <param name="whyNot">Reason of the failure; null: the change was made.</param>
    /// <returns>True: a change was under way.</returns>
    public bool End(TimeSpan now, string? whyNot)
    {
        if (_running is not { } step)
            return false;
        _running = null;
        if (whyNot is null)
        {
            _pause = PauseMin;
            _notBefore = null;
            return true;
        }
        if (_pause == PauseMin)
            effects.Note($"{step.Reason}: that failed, it is tried again: {whyNot}");
        _notBefore = now + _pause;
        _pause = _pause * 2 < PauseMax ? _pause * 2 : PauseMax;
        return true;
    }
}
