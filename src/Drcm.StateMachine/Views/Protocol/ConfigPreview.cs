using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>What an operator should know before a file is applied to the running cluster.</summary>
/// <param name="Uses">Uses of file systems that would end although nobody has changed cm.cfg for that. They continue if
/// the file names them.</param>
/// <param name="Dropped">What no node would run any more.</param>
public sealed record ConfigPreview(ImmutableArray<UseLine> Uses, ImmutableArray<DroppedLine> Dropped)
{
    /// <summary>Newest feature level that the daemon knows; 0 from a daemon that cannot tell. It ignores keys of later
    /// levels.</summary>
    public int Level { get; init; } = FeatureLevel.Newest;

    /// <summary>Index of the configuration in force; 0 if there is none; null from a daemon that cannot tell.</summary>
    public long? ConfiguredAt { get; init; }

    /// <summary>True if the file means the same as the configuration in force.</summary>
    public bool IsInForce { get; init; }

    /// <summary>A sentence for each database whose commits would begin to wait.</summary>
    public ImmutableArray<string> Waits
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    public static ConfigPreview Of(ClusterState state, ClusterDefinition next) =>
        Ended(state, next) with
        {
            ConfiguredAt = state.ConfiguredAt.Value,
            Waits = [.. WaitingCommits.After(state, next)],
            IsInForce = CanonicalText.AreOfSameFile(state.DefinitionText, CanonicalText.Render(next)),
        };

    private static ConfigPreview Ended(ClusterState state, ClusterDefinition next) =>
        state.Definition is not { } current
            ? new([], [])
            : new(
                [
                    .. EndingUses
                        .Of(current, next)
                        .Select(u => new UseLine(u.Key.ToString(), [.. u.Value.Select(f => f.ToString())])),
                ],
                DroppedLine.Of(state, current, next)
            );
}

/// <param name="Resource"><c>kind:nickname</c>.</param>
/// <param name="Filesystems">The file systems that it uses, each as <c>filesystem:nickname</c>.</param>
public sealed record UseLine(string Resource, ImmutableArray<string> Filesystems);

/// <summary>A resource or a group that no node would run any more.</summary>
/// <param name="Name"><c>kind:nickname</c> or <c>group:nickname</c>.</param>
/// <param name="RunsOn">The nodes that have it now.</param>
/// <param name="Why">A clause.</param>
public sealed record DroppedLine(string Name, ImmutableArray<string> RunsOn, string Why)
{
    internal static ImmutableArray<DroppedLine> Of(
        ClusterState state,
        ClusterDefinition current,
        ClusterDefinition next
    )
    {
        var (before, after) = (Topology.Of(current), Topology.Of(next));
        // A row with another nickname stands for the same resource.
        var identities = Running(after)
            .SelectMany(r => IdentityParts.Of(after.Resources[r].Identity))
            .ToHashSet(StringComparer.Ordinal);
        ImmutableArray<ResourceId> dropped =
        [
            .. Running(before)
                .Except(Running(after))
                .Where(r => !identities.IsSupersetOf(IdentityParts.Of(before.Resources[r].Identity)))
                .Order(),
        ];
        return
        [
            .. dropped
                .GroupBy(r => before.NameOf(r, dropped))
                .Select(g => new DroppedLine(g.Key, OwnersOf(state, [.. g]), ReasonOf(next, after, g.First()))),
        ];
    }

    /// <summary>The resources that an active node is listed for.</summary>
    private static IEnumerable<ResourceId> Running(Topology topology) =>
        topology
            .InOrder.Where(s =>
                s.Candidates.Any(c => topology.Definition.Nodes[c] is { IsActive: true, IsWitness: false })
            )
            .Select(s => s.Id.Resource)
            .Distinct();

    private static ImmutableArray<string> OwnersOf(ClusterState state, ImmutableArray<ResourceId> resources) =>
        [
            .. state
                .Slots.Values.Where(s => resources.Contains(s.Id.Resource) && s.Owner is not null)
                .Select(s => s.Owner!.Value.Value)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    private static string ReasonOf(ClusterDefinition next, Topology after, ResourceId resource) =>
        !after.Resources.ContainsKey(resource) ? "the file has no row for it"
        : next.Nodes.Any(n => n.HomeResources.Contains(resource)) ? "none of its nodes is active"
        : "no node has it at home";
}
