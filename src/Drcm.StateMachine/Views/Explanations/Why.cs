using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>Answers <c>drcm why</c> from a state, a node's reports about others, and earlier events. Pure: it uses the
/// same rules as the decisions.</summary>
public static class Why
{
    /// <summary>Largest number of answers to one name; a nickname may match several slots.</summary>
    private const int AnswersMax = 20;

    /// <summary>Most events of a chain, so that the whole answer fits on a screen.</summary>
    private const int ChainMax = 8;

    /// <param name="name">A node, its hostname, <c>kind:nickname@home</c>, <c>kind:nickname</c>, a nickname, a floating
    /// address, the unit of a service, or a group for all members.</param>
    /// <param name="events">Events up to this state, in the order of the log, as far as they are available.</param>
    /// <param name="whyNot">Empty, or why there is no answer, with what may have been meant.</param>
    public static ImmutableArray<Explanation> Of(
        ClusterState state,
        WhyFacts facts,
        IEnumerable<EventLine> events,
        string name,
        out string whyNot
    )
    {
        whyNot = "";
        if (state.Definition is null)
        {
            whyNot = "the cluster has no configuration in its log yet: a majority of the voters must be running first";
            return [];
        }
        var groups = Topology.Of(state.Definition).Groups;
        var address = state
            .Definition.Resources.OfType<IpAddressDefinition>()
            .SelectMany(row => row.Choices())
            .FirstOrDefault(ip => ip.Address == name);
        var slots = state
            .Slots.Values.Where(s =>
                IsMeant(s.Id, name)
                || s.Id.Resource == address?.Id
                || groups.GetValueOrDefault(s.Id.Resource)?.Name == name
            )
            .Take(AnswersMax)
            .ToArray();
        var node = state.Nodes.GetValueOrDefault(new NodeId(name));
        if (node is null && slots.Length == 0 && state.Definition.NodeOf(name) is { } host)
            node = state.Nodes.GetValueOrDefault(host.Id);
        if (
            slots.Length == 0
            && node is null
            && state.Definition.Groups.FirstOrDefault(g => g.Nickname == name) is { } group
        )
            slots = [.. state.Slots.Values.Where(s => group.Members.Contains(s.Id.Resource)).Take(AnswersMax)];
        if (slots.Length == 0 && node is null)
            slots = [.. OfUnit(state, name).Take(AnswersMax)];
        if (slots.Length == 0 && node is null)
        {
            whyNot = $"there is no resource and no node {name}; {Nearest.Remedy(name, Names(state), namesMax: 20)}";
            return [];
        }
        var past = events.Where(e => e.IsEffective).ToArray();
        return
        [
            .. slots.Select(s => WhySlot.Of(state, facts, s, Chain(past, e => IsOf(s, e)))),
            .. node is null
                ? []
                : (Explanation[])
                    [WhyNode.Of(state, facts, node, Chain(past, e => e.Node == node.Id.Value && e.Slot is null))],
        ];
    }

    private static IEnumerable<SlotState> OfUnit(ClusterState state, string name) =>
        state
            .Definition!.Resources.OfType<ServiceDefinition>()
            .Where(service => ServiceDefinition.IsSameUnit(service.ServiceName, name))
            .SelectMany(service => state.SlotsOf(service.Id));

    private static bool IsMeant(SlotId slot, string name) =>
        slot.ToString() == name || slot.Resource.ToString() == name || slot.Resource.Nickname == name;

    private static string[] Names(ClusterState state) =>
        [
            .. state.Slots.Keys.Select(s => s.Resource.ToString()).Distinct(StringComparer.Ordinal),
            .. state.Definition!.Groups.Select(g => g.Name),
            .. state.Nodes.Keys.Select(n => n.Value),
            .. state.Slots.Keys.Select(s => s.Resource.Nickname).Distinct(StringComparer.Ordinal),
        ];

    /// <summary>Whether an event concerns the slot, its home node, its owner, or the maintenance of the
    /// cluster.</summary>
    private static bool IsOf(SlotState slot, EventLine line) =>
        line.Slot == slot.Id.ToString()
        || (
            line.Slot is null
            && line.Event
                is "node.down"
                    or "node.up"
                    or "node.standby"
                    or "node.activated"
                    or "node.fenced"
                    or "node.fencing_failed"
                    or "node.original_heard"
            && (line.Node == slot.Id.Home.Value || line.Node == slot.Owner?.Value)
        )
        || line.Event is "maintenance.entered" or "maintenance.left";

    private static ImmutableArray<EventLine> Chain(EventLine[] past, Func<EventLine, bool> isOf) =>
        [.. past.Where(isOf).TakeLast(ChainMax)];
}

/// <summary>What the asked node knows beyond its projection.</summary>
/// <param name="View">Reports of other nodes; null: the question is about the past, which only the log shows.</param>
/// <param name="HasQuorum">A majority of voters is connected.</param>
/// <param name="IsLeading">The asked node leads, so what it would decide is what will happen.</param>
public sealed record WhyFacts(LeaderView? View, bool HasQuorum, bool IsLeading)
{
    public static WhyFacts Past { get; } = new(null, true, false);

    /// <summary>The asked node's status, beyond which an answer promises nothing; null: only the log counts.</summary>
    public ClusterStatus? Status { get; private init; }

    public static WhyFacts Of(ClusterStatus status, LeaderView view, bool isLeading) =>
        new(view, status.Cluster.HasQuorum, isLeading) { Status = status };

    /// <summary>Whether a slot that is started in the log may have stopped without this node's knowledge.</summary>
    internal bool Doubts(SlotState slot) =>
        !HasQuorum || Status?.Slots.FirstOrDefault(line => line.Slot == slot.Id.ToString())?.IsUnconfirmed == true;

    internal NodeLine? LineOf(NodeId? node) => Status?.Nodes.FirstOrDefault(line => line.Name == node?.Value);
}
