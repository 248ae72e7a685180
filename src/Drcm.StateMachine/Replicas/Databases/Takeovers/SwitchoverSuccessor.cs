using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Which replica can take over from a primary that works, without losing a row and almost without a
/// pause.</summary>
internal static class SwitchoverSuccessor
{
    /// <summary>A replica that has more to replay is not about to catch up, and a promotion would first do that. The
    /// primary waits until much less is left.</summary>
    public const long UnreplayedMax = 64 << 20;

    /// <summary>A clause for an operator; null: the node can take over.</summary>
    /// <param name="report">The newest report of the node about its copy; null: none is known.</param>
    public static string? WhyNot(DatabaseState database, NodeId node, ReplicaReport? report)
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
        if (!database.Successors.Copies.Contains(report.Copy))
            return $"{node} may not have all rows of {name} yet";
        return report.Unreplayed > UnreplayedMax
            ? $"{node} still has to replay {Megabytes(report.Unreplayed)} of {name}"
            : null;
    }

    /// <summary>A clause; null: there are replicas that can take over.</summary>
    public static string? WhyNobody(DatabaseState database) =>
        database.AwaitsPrimary ? $"{database.FullName} has no primary at this moment"
        : database.Successors.IsNobody ? $"no replica of {database.FullName} has all rows of {database.Last.Node}"
        : null;

    private static string Megabytes(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes >> 20} MB");
}
