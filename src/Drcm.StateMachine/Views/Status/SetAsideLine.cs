using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>A file or folder that a node has set aside. <see cref="SetAsideData"/> explains the values.</summary>
public sealed record SetAsideLine(
    string Node,
    string Subject,
    string Path,
    long Bytes,
    string Reason,
    DateTimeOffset Since,
    DateTimeOffset? Until
)
{
    /// <summary>The lines of all nodes, the oldest first.</summary>
    /// <param name="own">What the answering node has. The log lacks it without a quorum, and during an upgrade.</param>
    public static ImmutableArray<SetAsideLine> Of(ClusterState state, NodeId self, IEnumerable<SetAsideData> own) =>
        [
            .. state
                .Nodes.Values.Where(node => node.Id != self)
                .SelectMany(node => node.SetAside.Values, (node, data) => Of(node.Id, data))
                .Concat(own.Select(data => Of(self, data)))
                .OrderBy(line => line.Since),
        ];

    private static SetAsideLine Of(NodeId node, SetAsideData d) =>
        new(node.Value, d.Subject, d.Path, d.Bytes, d.Reason, d.Since, d.Until);
}
