using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>What an operator has to know before a command moves resources.</summary>
/// <param name="Unaccepted">The answer unless the operator accepts a gap in the backups; null: none is risked.</param>
/// <param name="Warnings">Clauses for the answer of a command that is carried out.</param>
internal sealed record MoveRisks(Refusal? Unaccepted, ImmutableArray<string> Warnings)
{
    /// <summary>The answer whatever the operator accepts; null: the move is possible.</summary>
    public Refusal? Impossible { get; init; }

    /// <summary>The answer unless the operator accepts an old copy of the data; null: the target has none.</summary>
    public Refusal? Loss { get; init; }

    /// <summary>The answer unless the operator forces the move; null: no start is known to fail.</summary>
    public Refusal? Unforced { get; init; }

    /// <summary>Null: the command may go ahead.</summary>
    public static Refusal? Refused(IEnumerable<MoveRisks> risks, MovingCommand command) =>
        risks
            .Select(risk =>
                risk.Impossible
                ?? (command.IsForced ? null : risk.Unforced)
                ?? (command.AcceptsGap ? null : risk.Unaccepted)
                ?? (command.AcceptsLoss ? null : risk.Loss)
            )
            .FirstOrDefault(refusal => refusal is not null);

    public static void Warn(IEnumerable<MoveRisks> risks, Plan plan)
    {
        foreach (var clause in risks.SelectMany(risk => risk.Warnings))
            plan.Warn(clause);
    }
}
