using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Clauses that several decisions share.</summary>
internal static class Sentences
{
    public static string Failures(int count) => count == 1 ? "1 failure" : $"{count} failures";

    /// <summary>Failed attempts to fence a node.</summary>
    public static string Attempts(int failed, string why) =>
        failed == 1 ? $"1 attempt failed: \"{why}\"" : $"{failed} attempts failed, the last one: \"{why}\"";

    public static string Standby(NodeId node) => $"{node} stands by";

    public static string Troubled(NodeId node) => $"{node} has trouble of its own";

    public static string Failing(NodeId node, string what, long count) =>
        $"{node} failed {what} {(count == 1 ? "once" : $"{count} times")}";

    /// <summary>Why a slot has come back from a planned move.</summary>
    public static string FailedMove(SlotState failed) =>
        $"{failed.Id.Resource} has not started on {failed.Move!.FailedOn}";

    /// <summary>The same with the error and the remedy.</summary>
    public static string Returned(SlotState failed) =>
        $"{FailedMove(failed)} ({failed.LastFailure}); correct that, then drcm resource clear "
        + $"{ShellWords.Quoted(failed.Id)} moves it again";

    /// <summary>What an event means for the resources of a node. A witness has none.</summary>
    public static string Unless(ClusterState state, NodeId witness, string otherwise) =>
        Topology.Of(state.Definition!).Nodes.GetValueOrDefault(witness) is { IsWitness: true }
            ? "it runs no resources"
            : otherwise;

    /// <summary>Why a slot that continues on a node without drcm does not move.</summary>
    public static string Left(SlotState slot) =>
        $"{slot.Id} stays on {slot.Owner}: drcm was stopped there and has left it running; start drcm on {slot.Owner}, "
        + $"or switch {slot.Owner} off and run drcm node confirm-down {ShellWords.Quoted(slot.Owner)}";

    /// <summary>The remedy for failures that count against a node.</summary>
    /// <param name="word">The slot as a word of a command.</param>
    public static string Forgotten(NodeId node, string word) =>
        $"the failures of {node} are forgotten: ten minutes after the last one, or drcm resource clear {word}";

    public static string NoResource(SlotId id) => $"{id} is not a resource of this cluster; 'drcm status' lists them";

    public static string GoesHome(SlotId slot) => $"{slot} goes to its home node {slot.Home}, which is up";

    /// <summary>What a daemon has done that was too slow for its lease, with the remedy.</summary>
    public static string Paused(TimeSpan pause) =>
        $"had not run for {Words.Seconds(pause)}: free the processors of an overloaded host, or raise dead_node_count";
}
