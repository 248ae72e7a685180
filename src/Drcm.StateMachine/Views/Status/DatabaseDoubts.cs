using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>What the newest reports show against a database. The log and the alerts get only what has lasted, but the
/// status must not call the database healthy until then.</summary>
internal static class DatabaseDoubts
{
    public static IEnumerable<string> Of(DatabaseOutlook seen, ClusterState state)
    {
        var (name, nickname) = (seen.Slot.Resource.ToString(), seen.Slot.Resource.Nickname);
        if (seen.Primary is not { } primary)
        {
            NodeId[] replaying = [.. seen.Nodes.Where(n => RecoveryOf(seen, n) is not null)];
            var awaited = string.Concat(replaying.Select(n => $"; {n} {RecoveryOf(seen, n)}"));
            if (seen.Awaited.Except(replaying).ToArray() is [_, ..] silent)
                awaited += $"; the takeover has no answer of {string.Join(", ", silent)}";
            if (seen.WhyNoPrimary is null)
                yield return $"{name} has no confirmed primary at this moment{awaited}";
            yield break;
        }
        foreach (var node in seen.Nodes.Where(n => !IsLogged(state, n, name) && !seen.IsRemote(n)))
        {
            // That there is no successor is a finding of its own, with the reason of each replica.
            var fault = RecoveryOf(seen, node) ?? seen.FaultOf(node);
            if (fault is not null && (node == primary || seen.WhyNoSuccessor is null))
                yield return $"{node}, {(node == primary ? "the primary" : "a replica")} of {name}, {fault}";
        }
        var archive = DatabaseRemarks.Archive(nickname);
        if (!IsLogged(state, primary, archive) && OfArchive(seen.State!, seen.View.Of(primary)!) is { } why)
            yield return UnfitNode.ProblemOf(primary.Value, archive, why);
    }

    /// <summary>The progress of a recovery, as in "n2 replays its WAL"; null: none advances.</summary>
    public static string? RecoveryOf(DatabaseOutlook seen, NodeId node) =>
        seen.View.Up.Contains(node) && seen.View.Of(node) is { RecoveryLeft: > 0 and var left }
            ? $"replays its WAL, at most {Words.Size(left)} more"
            : null;

    private static bool IsLogged(ClusterState state, NodeId node, string what) =>
        state.Nodes.GetValueOrDefault(node)?.Unfit.ContainsKey(what) == true;

    private static string? OfArchive(DatabaseState database, ReplicaReport primary) =>
        primary.Archive is { GapBefore: > 0 } mark && mark.At == database.Last.At ? DatabaseRemarks.ArchiveGap
        : primary.IsArchiveBehind ? DatabaseRemarks.ArchiveBehind
        : null;
}
