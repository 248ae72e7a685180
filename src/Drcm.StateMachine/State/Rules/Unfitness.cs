using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Why a node cannot serve something.</summary>
/// <param name="Since">Wall clock, for people only.</param>
public sealed record Unfitness(string Why, DateTimeOffset Since)
{
    public static ImmutableSortedDictionary<string, Unfitness> None { get; } =
        ImmutableSortedDictionary.Create<string, Unfitness>(StringComparer.Ordinal);

    /// <inheritdoc cref="NodeUnfit.FailsToStart"/>
    public bool FailsToStart { get; init; }

    internal static Outcome Begin(ClusterState state, EventContext context, NodeUnfit e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (e.What.Length == 0)
            return "this says of nothing that a node cannot serve it";
        var known = new Unfitness(e.Why, context.At) { FailsToStart = e.FailsToStart };
        return node.Unfit.ContainsKey(e.What)
            ? $"it is known that {e.Node} cannot serve {e.What}"
            : state.With(node with { Unfit = node.Unfit.Add(e.What, known) });
    }

    internal static Outcome End(ClusterState state, NodeFit e) =>
        state.Nodes.TryGetValue(e.Node, out var node) && node.Unfit.ContainsKey(e.What)
            ? state.With(node with { Unfit = node.Unfit.Remove(e.What) })
            : $"nothing is known against {e.What} of {e.Node}";
}
