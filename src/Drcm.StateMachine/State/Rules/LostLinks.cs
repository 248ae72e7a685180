using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>An interface for floating addresses that does not work on a node.</summary>
/// <param name="Since">Wall clock, for people only.</param>
public sealed record LostLink(LinkFault Fault, DateTimeOffset Since);

/// <summary>Records which interfaces do not work. The owners of addresses do not change.</summary>
internal static class LostLinks
{
    public static ImmutableSortedDictionary<string, LostLink> None { get; } =
        ImmutableSortedDictionary.Create<string, LostLink>(StringComparer.Ordinal);

    public static Outcome Lost(ClusterState state, EventContext context, LinkLost e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (e.Link.Length == 0 || e.Fault == LinkFault.Unsettled)
            return "this says of no interface that it is lost";
        return node.LostLinks.ContainsKey(e.Link)
            ? $"it is known that {e.Link} of {e.Node} does not work"
            : state.With(node with { LostLinks = node.LostLinks.Add(e.Link, new LostLink(e.Fault, context.At)) });
    }

    public static Outcome Restored(ClusterState state, LinkRestored e) =>
        state.Nodes.TryGetValue(e.Node, out var node) && node.LostLinks.ContainsKey(e.Link)
            ? state.With(node with { LostLinks = node.LostLinks.Remove(e.Link) })
            : $"nothing is known against {e.Link} of {e.Node}";
}

/// <summary>Describes an interface that does not work, and the addresses that still run on it.</summary>
public sealed record LinkTrouble(NodeId Node, string Link, LostLink Lost, ImmutableArray<SlotId> Served)
{
    /// <summary>The fault, as a clause.</summary>
    public string What => LinkFaults.Of(Node, Link, Lost.Fault);

    /// <summary>What to do, as a clause.</summary>
    public string Remedy => LinkFaults.Remedy(Node, Link, Lost.Fault);

    /// <summary>Faulty interfaces of the nodes that are up.</summary>
    public static ImmutableArray<LinkTrouble> Of(ClusterState state)
    {
        var found = ImmutableArray.CreateBuilder<LinkTrouble>();
        foreach (var node in state.Nodes.Values)
        {
            if (node.LostLinks.IsEmpty || node.Status != NodeStatus.Up || state.Definition is not { } definition)
                continue;
            var resources = Topology.Of(definition).Resources;
            foreach (var (link, lost) in node.LostLinks)
            {
                found.Add(
                    new LinkTrouble(
                        node.Id,
                        link,
                        lost,
                        [
                            .. state
                                .Slots.Values.Where(s =>
                                    s.Owner == node.Id
                                    && s.Phase is SlotPhase.Assigned or SlotPhase.Started
                                    && resources.GetValueOrDefault(s.Id.Resource) is IpAddressDefinition ip
                                    && ip.Link == link
                                )
                                .Select(s => s.Id),
                        ]
                    )
                );
            }
        }
        return found.DrainToImmutable();
    }
}
