using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Checks whether a replica can be the target of a switchover, which must lose no commit and cause almost no
/// downtime.</summary>
/// <remarks>It is checked before a planned move stops the working primary. <c>Last</c> is the newest promotion,
/// <c>Copy</c> names a node's data, and the successors are the synchronous replicas that are proven to have caught
/// up.</remarks>
internal static class SwitchoverSuccessor
{
    /// <summary>The most bytes of WAL that a target may have left to replay. With more it is not about to catch up, and
    /// a promotion would have to replay them first. The primary waits until much less is left.</summary>
    public const long UnreplayedMax = 64 << 20;

    /// <summary>Why the node cannot be the target, as a clause for an operator; null: it can.</summary>
    /// <param name="report">The newest report of the node about its replica; null: none is known.</param>
    /// <param name="isNeighbour">It is at the primary's site. Commits do not wait for it, but a switchover
    /// does.</param>
    public static string? WhyNot(DatabaseState database, NodeId node, ReplicaReport? report, bool isNeighbour = false)
    {
        var (name, primary) = (database.FullName, database.Last.Node);
        if (WhyNobody(database) is { } why)
            return why;
        if (database.Failed.ContainsKey(node))
            return $"{node} failed to become the primary of {name}";
        if (report is null)
            return $"{node} has not reported about its copy of {name}";
        if (report.IsHung)
            return $"{name} does not answer on {node}";
        if (report.IsUnable)
            return $"{node} {report.Inability} for {name}";
        if (report.IgnoresSettings)
            return $"{node} has an error in its settings of {name}";
        if (report.Receipt == StreamState.Lost || report.Entry != database.Last.At)
            return $"{node} does not receive {name} from {primary}";
        if (
            !database.Successors.Copies.Contains(report.Copy)
            && !(isNeighbour && report.Receipt == StreamState.Streaming)
        )
            return $"{node} may not have all rows of {name} yet";
        return report.Unreplayed > UnreplayedMax
            ? $"{node} still has to replay {Megabytes(report.Unreplayed)} of {name}"
            : null;
    }

    /// <summary>Why no switchover is possible at all, as a clause; null: there are replicas that can take
    /// over.</summary>
    public static string? WhyNobody(DatabaseState database) =>
        database.AwaitsPrimary ? $"{database.FullName} has no primary at this moment"
        : database.Successors.IsNobody ? $"no replica of {database.FullName} has all rows of {database.Last.Node}"
        : null;

    private static string Megabytes(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes >> 20} MB");
}
