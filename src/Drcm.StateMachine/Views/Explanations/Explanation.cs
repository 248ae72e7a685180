using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>Explains why a slot runs where it does, or why a node is in its state, and what would change
/// that.</summary>
/// <param name="Subject"><c>kind:nickname@home</c>, or the node's name.</param>
/// <param name="Now">The present situation, and the sentence of the event that caused it.</param>
/// <param name="Nodes">For a slot: every node, in the order of preference. For a node: empty.</param>
/// <param name="Waits">What is in progress, or why nothing is. Includes the leader's own sentences where it knows more
/// than the log.</param>
/// <param name="Changes">Events and commands that would move the slot or change the node.</param>
/// <param name="Chain">The newest events that led to this, in the order of the log.</param>
public sealed record Explanation(
    string Subject,
    ImmutableArray<string> Now,
    ImmutableArray<Verdict> Nodes,
    ImmutableArray<string> Waits,
    ImmutableArray<string> Changes,
    ImmutableArray<EventLine> Chain
)
{
    /// <summary>What operators want of it, of its nodes and of the whole cluster.</summary>
    public ImmutableArray<WishLine> Wishes
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>What <c>drcm status</c> says about it, with the remedies.</summary>
    public ImmutableArray<Finding> Findings
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>For a slot: where each of its checks is good.</summary>
    public ImmutableArray<string> Checks
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];
}

/// <summary>What speaks for or against one node.</summary>
/// <param name="Role"><c>home</c>, <c>backup</c>, or empty if the node is not listed.</param>
/// <param name="Rule">The rule that decides, in one word: <c>owner</c>, <c>down</c>, <c>standby</c>, <c>order</c>,
/// …</param>
public sealed record Verdict(string Node, string Role, string Rule, string Sentence);

/// <summary>What a node tells another one that was asked <c>drcm why</c>.</summary>
/// <param name="WhyNot">Empty, or why there is no answer.</param>
public sealed record WhyAnswer(ImmutableArray<Explanation> Answers, string WhyNot);
