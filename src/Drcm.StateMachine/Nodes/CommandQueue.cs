using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Nodes;

/// <summary>Commands of operators that wait for the leader. It decides one at a time, and answers when the result is
/// known.</summary>
internal sealed class CommandQueue(INodeEffects effects)
{
    /// <summary>How often a command is decided again because the state has changed in the meantime.</summary>
    private const int TriesMax = 5;

    private readonly LinkedList<Waiting> _waiting = new();

    /// <summary>The command whose proposal is under way.</summary>
    private (Waiting Command, string Text)? _proposed;

    public sealed record Waiting(long Id, string Actor, Command Command, int Tries);

    public void Add(long id, string actor, Command command)
    {
        if (_waiting.Count >= Limits.PendingCommandsMax)
        {
            Refuse(
                id,
                new Refusal(RefusalCode.NotYet, $"{Limits.PendingCommandsMax} commands are waiting already; try again")
            );
        }
        else
            _waiting.AddLast(new Waiting(id, actor, command, 1));
    }

    /// <returns>The decision on the next command that changes something, to be proposed now; null: none
    /// waits.</returns>
    public (Decision Decision, string Actor)? Take(Func<Waiting, Decision> decide)
    {
        // The answer to the previous proposal may be lost. A new decision is made now, and the result of the old
        // proposal stays unknown.
        End(ProposalFate.Unknown, LogIndex.None);
        while (_waiting.First is { Value: var next })
        {
            _waiting.RemoveFirst();
            var decision = decide(next);
            if (!decision.Events.IsEmpty)
            {
                _proposed = (next, string.Join('\n', decision.Notes));
                return (decision, next.Actor);
            }
            Refuse(
                next.Id,
                decision.Refusals.IsEmpty
                    ? [new Refusal(RefusalCode.Unchanged, "there is nothing to change")]
                    : decision.Refusals
            );
        }
        return null;
    }

    public void End(ProposalFate fate, LogIndex index)
    {
        if (_proposed is not var (command, text))
            return;
        _proposed = null;
        if (fate == ProposalFate.Committed)
            effects.Answer(command.Id, CommandOutcome.Committed, index, text);
        else if (fate == ProposalFate.Unknown)
            effects.Answer(
                command.Id,
                CommandOutcome.Unknown,
                LogIndex.None,
                "the leader could not learn whether it was committed"
            );
        else if (command.Tries < TriesMax)
            _waiting.AddFirst(command with { Tries = command.Tries + 1 });
        else
            Refuse(command.Id, new Refusal(RefusalCode.NotYet, "the log did not take it; try again"));
    }

    /// <summary>The first reason counts for programs.</summary>
    private void Refuse(long id, params ImmutableArray<Refusal> refusals) =>
        effects.Answer(
            id,
            CommandOutcome.Refused,
            LogIndex.None,
            string.Join('\n', refusals.Select(r => r.Sentence)),
            refusals[0].Code
        );

    /// <summary>This node no longer leads: answers all commands that wait.</summary>
    public void TurnAway()
    {
        End(ProposalFate.Unknown, LogIndex.None);
        foreach (var command in _waiting)
            effects.Answer(command.Id, CommandOutcome.NotLeading, LogIndex.None, "this node no longer leads");
        _waiting.Clear();
    }
}
