using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Makes the leader's next decision about a database: to begin a takeover, to promote, or to change the
/// successors or the synchronous replicas. Pure: it uses only the replicated state and the newest reports.</summary>
/// <remarks>The result is an event for the cluster log, on which the nodes act. The successors are the replicas that
/// may replace the primary without losing an acknowledged commit. <c>HasWatched</c> means that this node has observed
/// its peer without a gap. The numbered rules are in docs/internals/postgres.md.</remarks>
public static class DatabaseDecider
{
    /// <returns>Null: nothing is to be decided now.</returns>
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view)
    {
        if (AcceptedLoss.AfterRecovery(database, view) is { } accepted)
            return accepted;
        if (RisksSplitBrain(database, view))
            return null;
        return database.AwaitsPrimary
            ? ChoosePrimary.Next(database, view)
            : BeginTakeover.Next(database, view)
                ?? SecureSuccessors.Next(database, view)
                ?? ChooseList.Next(database, view);
    }

    /// <summary>Whether a decision risks a split brain: of two nodes without a witness, the lost node may have
    /// continued alone earlier (rule 8). Without successors, only the last primary can do that. An operator may know
    /// that it has not.</summary>
    internal static bool RisksSplitBrain(DatabaseState database, DatabaseView view) =>
        view is { IsAlone: true, HasWatched: false }
        && !database.Successors.IsNobody
        && !database.IsLossAccepted
        && !database.IsInDoubt;
}
