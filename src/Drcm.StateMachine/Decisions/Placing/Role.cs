namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Who has the role that a unit follows (<c>expect=one</c>). Another program elects that node. The role only
/// narrows where the unit may run: leases keep it from running twice, as always.</summary>
/// <param name="Name">As <c>check:primary</c>. Several such checks make one role.</param>
/// <param name="Holders">The nodes that are up, and on which it passes.</param>
/// <param name="Others">The nodes on which it is known to fail.</param>
internal sealed record Role(string Name, ImmutableArray<NodeId> Holders, ImmutableArray<NodeId> Others)
{
    /// <summary>What an operator does in place of a move.</summary>
    public const string ChangeFirst = "change the role first, with the program that elects it";

    /// <summary>The one node that has the role; null: none has, or several have.</summary>
    public NodeId? Holder => Holders is [var only] ? only : null;

    /// <summary>A unit starts only on the one holder. It stays on its owner until the check fails there, or another
    /// node is the one holder.</summary>
    public bool Allows(NodeId node, bool isOwner) =>
        Holder is { } holder ? holder == node : isOwner && !Others.Contains(node);

    /// <summary>Why it does not allow the node, as a clause.</summary>
    public string Against(NodeId node) =>
        Holders.Contains(node) ? Doubled(Name, Holders) : $"{node} does not have the role {Name}";

    /// <summary>What a unit without a <see cref="Holder"/> waits for, as a clause.</summary>
    public string Awaited =>
        Holders.IsEmpty ? $"a node has the role {Name}" : $"only one of {Words.List(Holders)} has the role {Name}";

    public static string Doubled<T>(string name, ImmutableArray<T> holders) =>
        $"{Words.List([.. holders.Select(node => $"{node}")])} have the role {name} at the same time";
}
