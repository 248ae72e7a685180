using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>Something that a node cannot serve, and the slots that need it and are there all the same.</summary>
/// <param name="What">As <c>check:haproxy</c>.</param>
public sealed record UnfitNode(NodeId Node, string What, Unfitness Known, ImmutableArray<SlotId> Served)
{
    /// <summary>The problem as a clause, with its remedy if the reason has none.</summary>
    public string Problem => ProblemOf(Node.Value, What, Known.Why);

    /// <summary>The same without the remedy.</summary>
    public string Finding => $"{Title}: {Known.Why}";

    /// <summary>The same without the reason.</summary>
    public string Title => TitleOf(Node.Value, What);

    /// <summary>Whether it is a check of a unit, process or interface of the node itself.</summary>
    public bool IsLocal(ClusterDefinition definition) =>
        definition.Checks.Any(check =>
            check.Name == What
            && CheckTarget.Parse(check.Target)
                is { Kind: CheckKind.Service or CheckKind.Process or CheckKind.Interface }
        );

    /// <summary>A node reports checks, disks and copies that are bad, resources that it could not start, and faults of
    /// its host.</summary>
    public static string TitleOf(string node, string what) =>
        HostFault.Of(what)?.Title(node)
        ?? DatabaseRemarks.Title(node, what)
        ?? (IsOfReadiness(what) ? $"{node} could not take over {what}" : $"{what} is bad on {node}");

    /// <summary>A clause; empty if the reason has the remedy.</summary>
    public static string RemedyOf(string node, string what) =>
        HostFault.Of(what)?.Remedy(node)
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
            if (node.Unfit.IsEmpty || node.Status != NodeStatus.Up || state.Definition is not { } definition)
                continue;
            foreach (var (what, known) in node.Unfit)
            {
                found.Add(
                    new UnfitNode(
                        node.Id,
                        what,
                        known,
                        [
                            .. Topology
                                .Of(definition)
                                .InOrder.Where(s =>
                                    s.Resource.Checks.Split(' ').Any(c => CheckDefinition.NameOf(c) == what)
                                    && state.Slots.TryGetValue(s.Id, out var slot)
                                    && slot.Owner == node.Id
                                    && slot.IsPlaced
                                )
                                .Select(s => s.Id),
                        ]
                    )
                );
            }
        }
        found.RemoveAll(u => u.Served.IsEmpty && IsExpected(state, u));
        return found.DrainToImmutable();
    }

    /// <summary>The database that a finding is about: its copy, its promotion, or a <c>standby</c> check of it. Null:
    /// it is about something else.</summary>
    public static ResourceId? DatabaseOf(ClusterDefinition definition, string what) =>
        Topology
            .Of(definition)
            .Databases.Select(slot => (ResourceId?)slot.Id.Resource)
            .FirstOrDefault(id =>
                id is { Nickname: var name }
                && (what == $"{id}" || what == DatabaseRemarks.Promotion(name) || ReadBy(definition, what) == name)
            );

    /// <summary>The node that a <c>standby</c> check of the resource, or of its group, keeps it from; null: it has no
    /// such check.</summary>
    public static NodeId? PrimaryAvoidedBy(ClusterState state, ResourceId resource)
    {
        if (state.Databases.IsEmpty)
            return null;
        var topology = Topology.Of(state.Definition!);
        return (topology.Groups.GetValueOrDefault(resource)?.Members ?? [resource])
            .SelectMany(member => topology.Resources.GetValueOrDefault(member)?.Checks.Split(' ') ?? [])
            .Select(check => PrimaryOf(state, CheckDefinition.NameOf(check)))
            .FirstOrDefault(node => node is not null);
    }

    /// <summary>A primary is never a replica, and only one node has a role. Such a check only keeps an address
    /// away.</summary>
    private static bool IsExpected(ClusterState state, UnfitNode unfit) =>
        PrimaryOf(state, unfit.What) == unfit.Node || Topology.Of(state.Definition!).IsRole(unfit.What);

    private static NodeId? PrimaryOf(ClusterState state, string what) =>
        ReadBy(state.Definition!, what) is { } database ? state.Databases.GetValueOrDefault(database)?.Last.Node : null;

    /// <summary>The nickname of the database, if the finding is about a <c>standby</c> check.</summary>
    private static string? ReadBy(ClusterDefinition definition, string what) =>
        definition.Checks.FirstOrDefault(c => c.Name == what || HostFault.OfUnsteady(c.Name) == what) is { } check
        && CheckTarget.Parse(check.Target) is { Kind: CheckKind.Standby } target
        && CheckTarget.Standby(target.Of) is var (database, _)
            ? database
            : null;
}
