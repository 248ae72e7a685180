using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Nodes that have handed their votes over, so that the cluster depends on the others.</summary>
internal static class VoteFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        var nodes = status.Nodes.Where(node => node.Handover != VoteHandover.None).ToList();
        if (nodes.Count == 0)
            return [];
        ImmutableArray<string> names = [.. nodes.Select(node => node.Name)];
        string[] voters = [.. status.Nodes.Where(node => node.IsVoter).Select(node => node.Name)];
        var sentence = nodes.TrueForAll(node => node.Handover == VoteHandover.Done)
            ? $"Only {Words.List(voters)} {(voters.Length == 1 ? "votes" : "vote")}, in place of {Words.List(names)}"
            : $"The votes of {Words.List(names)} are being handed over";
        return
        [
            new(
                HealthLevel.Degraded,
                "votes-handed-over",
                names,
                sentence,
                "a node gets its vote back when it is up and no longer stands by"
            ),
        ];
    }
}
