using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The nodes and the user from the newest <c>drcm sync begin</c> for a list of directories. The daemon needs
/// them to run the list's script before a planned move. That script normally runs from cron, and calls this command
/// before it copies the directories with rsync.</summary>
/// <param name="User">User that ran the script.</param>
/// <param name="IsShared">The list has directories that either node pushes while it is active.</param>
internal sealed record ListUse(NodePair Pair, uint User, bool IsShared);

/// <summary>The two nodes of <c>my_cluster_info.sh</c>, the configuration of those scripts.</summary>
internal readonly record struct NodePair(NodeId Primary, NodeId Backup);
