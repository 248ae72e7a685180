using Drcm.Simulation.Broken;
using Drcm.Simulation.Databases;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Clusters that follow an earlier version of one rule of docs/internals/postgres.md. Each of these has lost
/// rows on real hosts, or left the database down.</summary>
internal static class OldDatabaseRules
{
    /// <summary>Without rule 9, the timeline of a replica that somebody has promoted wins the next takeover.</summary>
    public static WorldRules AnyTimelineCounts { get; } = With(DatabaseRules.All with { Origin = false });

    /// <summary>Without the doubt of rule 8, a node that continues alone keeps an S that the other node has given
    /// up.</summary>
    public static WorldRules AloneWithoutDoubt { get; } =
        WorldRules.All with
        {
            FirstState = (before, first) =>
                first.Pair is { IsSolo: true } ? first with { Databases = before.Databases } : first,
        };

    /// <summary>A recovery keeps S of an old log, and the leader accepts no loss for it.</summary>
    public static WorldRules RecoveryKeepsSuccessors { get; } =
        WorldRules.All with
        {
            FirstState = (before, first) => first.Pair is null ? first with { Databases = before.Databases } : first,
            Decisions = DecisionRules.All with
            {
                Decide = (state, command) =>
                    Decider.Decide(state, command) is var decided
                    && command is Observe
                    && decided.Events.Any(e => e.Event is DatabaseLossAccepted)
                        ? Decider.Decide(state with { Recovery = null }, command)
                        : decided,
            },
        };

    /// <summary>A lost host that returns after a recovery may still have a primary, or get one from its old
    /// log.</summary>
    public static WorldRules DiscardedHostServes { get; } =
        WorldRules.All with
        {
            StopsDiscardedCopies = false,
            DecidesNothingAfterSteppingDown = false,
        };

    /// <summary>A node that continues alone keeps its generation after an accepted loss, so the history of the other
    /// node may count.</summary>
    public static WorldRules LossKeepsGeneration { get; } = WorldRules.All with { RenewsGenerationAfterLoss = false };

    /// <summary>A node that has learned of a newer history still accepts a loss, and promotes its copy.</summary>
    public static WorldRules OlderHistoryDecides { get; } =
        WorldRules.All with
        {
            DecidesNothingAfterSteppingDown = false,
        };

    /// <summary>Without rule 10, only an entry of the log ends a primary, and one that is cut off gets none.</summary>
    public static WorldRules CutOffPrimaryServes { get; } =
        WorldRules.All with
        {
            DaemonEndsPrimary = false,
            GuardEndsPrimary = false,
        };

    /// <summary>A recovery accepts a loss only if its log names a lost node as the last primary.</summary>
    public static WorldRules RecoveryTrustsLastPrimary { get; } =
        WorldRules.All with
        {
            Decisions = DecisionRules.All with
            {
                Decide = (state, command) =>
                    state.Recovery is { IsTold: false } && command is Observe
                        ? Decider.Decide(state with { Databases = state.Databases.Clear() }, command)
                        : Decider.Decide(state, command),
            },
        };

    /// <summary>A report waits for a disk that hangs, and keep-alives repeat the last healthy one.</summary>
    public static WorldRules ReportWaitsForDisk { get; } = With(DatabaseRules.All with { Ages = false });

    /// <summary>A primary that dies slowly counts as serving, so its replicas leave the list.</summary>
    public static WorldRules DyingPrimaryLosesReplicas { get; } = With(DatabaseRules.All with { Stale = false });

    /// <summary>Of replicas with the same WAL, the first is promoted, whatever it has to replay.</summary>
    public static WorldRules BacklogIsPromoted { get; } = With(DatabaseRules.All with { Backlog = false });

    /// <summary>A base backup deletes all former data.</summary>
    public static WorldRules FormerDataAreDeleted { get; } = With(DatabaseRules.All with { Keeps = false });

    private static WorldRules With(DatabaseRules rules) => WorldRules.All with { Replica = rules };
}
