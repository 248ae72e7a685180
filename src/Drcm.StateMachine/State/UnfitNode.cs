using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>Something that a node cannot serve, and the slots that need it and are there all the same.</summary>
/// <param name="What">As <c>check:haproxy</c>.</param>
public sealed record UnfitNode(NodeId Node, string What, Unfitness Known, ImmutableArray<SlotId> Served)
{
    /// <summary>The problem as a clause, with its remedy if the reason has none.</summary>
    public string Problem => ProblemOf(Node.Value, What, Known.Why);

    /// <summary>The same without the reason.</summary>
    public string Title => TitleOf(Node.Value, What);

    /// <summary>A node reports checks, disks and copies that are bad, resources that it could not start, and faults of
    /// its host.</summary>
    public static string TitleOf(string node, string what) => HostFault.Of(what)?.Title(node) ?? DatabaseRemarks.Title(node, what)
        ?? (IsOfReadiness(what) ? $"{node} could not take over {what}" : $"{what} is bad on {node}");

    /// <summary>A clause; empty if the reason has the remedy.</summary>
    public static string RemedyOf(string node, string what) => HostFault.Of(what)?.Remedy(node)
        ?? (IsOfReadiness(what) ? $"drcm config check on {node} shows the remedy" : "");

    public static string ProblemOf(string node, string what, string why) =>
        $"{TitleOf(node, what)}: {why}{(RemedyOf(node, what) is { Length: > 0 } remedy ? $"; {remedy}" : "")}";

    /// <summary>Whether the finding comes from the look that a node takes every few minutes.</summary>
    public static bool IsOfReadiness(string what) =>
        HostFault.Of(what) is not null || (ResourceId.TryParse(what, out var resource) && !resource.Kind.IsDatabase());

    /// <summary>Of the nodes that are up.</summary>
    public static ImmutableArray<UnfitNode> Of(ClusterState state)
    {
        var found = ImmutableArray.CreateBuilder<UnfitNode>();
        foreach (var node in state.Nodes.Values)
        {
            if (node.Unfit.IsEmpty || node.Status != NodeStatus.Up || state.Definition is not { } definition) continue;
            foreach (var (what, known) in node.Unfit)
            {
                found.Add(new UnfitNode(node.Id, what, known, [
                    .. Topology.Of(definition).InOrder.Where(s => s.Resource.Checks.Split(' ').Any(c => CheckDefinition.NameOf(c) == what)
                        && state.Slots.TryGetValue(s.Id, out var slot) && slot.Owner == node.Id && slot.IsPlaced).Select(s => s.Id),
                ]));
            }
        }
        found.RemoveAll(u => u.Served.IsEmpty && IsOfPrimary(state, u));
        return found.DrainToImmutable();
    }

    /// <summary>A primary is never a standby. There, such a check only keeps an address away.</summary>
    private static bool IsOfPrimary(ClusterState state, UnfitNode unfit) => state.Definition!.Checks.Any(c => c.Name == unfit.What
        && CheckTarget.Parse(c.Target) is { Kind: CheckKind.Standby } target && CheckTarget.Standby(target.Of) is var (database, _)
        && state.Databases.GetValueOrDefault(database)?.Last.Node == unfit.Node);
}
