using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The newest request of a script for its list.</summary>
/// <param name="User">User that ran the script.</param>
internal sealed record ListUse(NodePair Pair, uint User);

/// <summary>The two nodes of <c>my_cluster_info.sh</c>.</summary>
internal readonly record struct NodePair(NodeId Primary, NodeId Backup);
