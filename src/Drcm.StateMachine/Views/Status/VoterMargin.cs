using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.Status;

/// <summary>How many more voters the cluster can lose and still fail over.</summary>
/// <param name="Up">Voters that are up, and not silent.</param>
/// <param name="Reliable">Those of them that have no trouble, do not shut down, and are acknowledged by all.</param>
/// <param name="MayFail">So many voters may fail at once, whichever they are.</param>
public sealed record VoterMargin(int Voters, int Up, int Reliable, int MayFail)
{
    public static VoterMargin Of(ClusterStatus status)
    {
        var voters = status.Nodes.Where(node => node.IsVoter).ToList();
        var reliable = voters.Count(node => IsReliable(status, node));
        var mayFail = status.Cluster switch
        {
            { HasQuorum: false } => 0,
            { Pair: { IsAlone: false, MayGoAlone: true, LacksRouter: false } } => reliable - 1,
            _ => reliable - ((voters.Count / 2) + 1),
        };
        return new(voters.Count, voters.Count(node => node.IsUp), reliable, Math.Max(0, mayFail));
    }

    /// <summary>Why the other voters might not decide a failover from this node, although the log has enough of them
    /// up; null: nothing speaks against it.</summary>
    internal static string? DoubtWithout(ClusterStatus status, string? lost)
    {
        if (!status.Cluster.HasQuorum)
            return $"{status.Cluster.Node} has no quorum";
        var voters = status.Nodes.Where(node => node.IsVoter).ToList();
        var others = voters.FindAll(node => node.Name != lost);
        return others.Count(node => node is { IsUp: true, Doubt: null }) * 2 > voters.Count
            ? null
            : others.Select(node => node.Doubt).FirstOrDefault(doubt => doubt is not null);
    }

    /// <summary>Whether the other voters that are up can decide a failover from this node.</summary>
    internal static bool HasQuorumWithout(ClusterStatus status, string lost) =>
        status.Cluster.Pair is { MayGoAlone: true, LacksRouter: false }
        || status.Nodes.Count(node => node is { IsVoter: true, IsUp: true } && node.Name != lost) * 2
            > status.Nodes.Count(node => node.IsVoter);

    private static bool IsReliable(ClusterStatus status, NodeLine node) =>
        node is { IsUp: true, Doubt: null, Standby: not StandbyKind.Shutdown }
        && (node.Name != status.Cluster.Node || status.LogTrouble is null);
}
