using Drcm.StateMachine.Configuration.Model;

namespace Drcm.StateMachine.State;

/// <summary>The two nodes of <c>my_cluster_info.sh</c>, between which the <c>sync_*.sh</c> scripts push.</summary>
public readonly record struct NodePair(NodeId Primary, NodeId Backup)
{
    public NodeId Other(NodeId node) => node == Primary ? Backup : Primary;
}

/// <summary>A row of <c>[CM_REPLICATION]</c> or a list of the scripts, with the slots that it follows.</summary>
/// <param name="Name">Its name in the log.</param>
/// <param name="Slot">The slot under whose token its pushes are logged: for a list, the first of its pair.</param>
/// <param name="Members">All slots that may write to it, and so stop before its last push.</param>
/// <param name="Row">Null for a list.</param>
/// <param name="Pair">Null for a row.</param>
public sealed record ReplicatedFiles(
    string Name,
    SlotState Slot,
    ImmutableArray<SlotId> Members,
    ReplicationDefinition? Row,
    NodePair? Pair
)
{
    /// <summary>No name of a row has a blank.</summary>
    private const string ListPrefix = "list ";

    /// <summary>For a list, the default of a row.</summary>
    public TimeSpan Handover => Row?.Handover ?? TimeSpan.FromMinutes(1);

    /// <summary>For a list, the default of a row.</summary>
    public TimeSpan Wait => Row?.Wait ?? TimeSpan.FromMinutes(2);

    /// <summary>With another one, the log forgets the copies.</summary>
    internal string Place => Row is null ? $"{Slot.Id} {Pair?.Backup}" : $"{Row.Follows} {Row.Directory}";

    /// <summary>The name of a list in the log.</summary>
    public static string NameOf(string list) => ListPrefix + list;

    /// <summary>The list with that name in the log; null: it is a row.</summary>
    public static string? ListOf(string name) =>
        name.StartsWith(ListPrefix, StringComparison.Ordinal) ? name[ListPrefix.Length..] : null;

    /// <summary>The command that pushes it on the owner.</summary>
    /// <param name="overwrites">It also replaces a copy with changes that the owner lacks.</param>
    public static string Pushing(string name, bool overwrites = false) =>
        ListOf(name) is { } list
            ? $"{(overwrites ? "SYNC_OVERWRITE=yes " : "")}sync_{list}.sh"
            : $"drcm sync run {name}{(overwrites ? " --overwrite" : "")}";

    /// <summary>The rows that have a slot, and the lists that the log knows.</summary>
    public static IEnumerable<ReplicatedFiles> All(ClusterState state) =>
        (state.Definition?.Replications ?? [])
            .Select(row => Of(state, row))
            .Concat(state.Directories.Values.Select(known => known.Pair is { } p ? Of(state, known.Name, p) : null))
            .OfType<ReplicatedFiles>();

    /// <returns>Null: it has no slot at present.</returns>
    public static ReplicatedFiles? Of(ClusterState state, ReplicationDefinition row) =>
        state.SlotsOf(row.Follows).FirstOrDefault(slot => !slot.IsRetired) is { } followed
            ? new(row.Name, followed, MembersOf(state, [followed]), row, null)
            : null;

    /// <returns>Null: it has no slot at present.</returns>
    public static ReplicatedFiles? Of(ClusterState state, string name, NodePair pair) =>
        SlotsOfPair(state, pair.Primary, pair.Backup) is [var first, ..] slots
            ? new(name, first, MembersOf(state, slots), null, pair)
            : null;

    /// <summary>All exclusive slots that are at home on the primary and backed up by the other node.</summary>
    public static List<SlotState> SlotsOfPair(ClusterState state, NodeId primary, NodeId backup)
    {
        ArgumentNullException.ThrowIfNull(state);
        if (state.Definition is not { } definition)
            return [];
        var backedUp = definition.Nodes.FirstOrDefault(n => n.Id == backup)?.Backups ?? [];
        return
        [
            .. state.Slots.Values.Where(s =>
                s.Id.Home == primary && !s.IsRetired && backedUp.Contains(s.Id) && IsExclusive(s)
            ),
        ];

        bool IsExclusive(SlotState slot) =>
            definition.Resources.FirstOrDefault(r => r.Id == slot.Id.Resource) is { IsExclusive: true };
    }

    /// <summary>Whether the node is meant to have a copy, if it may run the slot.</summary>
    public bool IsFor(NodeId node) => Pair is not { } pair || node == pair.Primary || node == pair.Backup;

    internal bool HasFailedOn(NodeId node, ClusterState state) =>
        Members.Any(member =>
            state.Slots.GetValueOrDefault(member) is { } slot
            && (slot.Failures.ContainsKey(node) || (slot.Owner == node && slot.FailuresCounted > 0))
        );

    internal static ImmutableArray<SlotId> MembersOf(ClusterState state, List<SlotState> slots) =>
        [
            .. slots
                .SelectMany(slot =>
                    Topology.Of(state.Definition!).Slots.GetValueOrDefault(slot.Id)?.Unit.Members.Select(m => m.Id)
                    ?? [slot.Id]
                )
                .Distinct(),
        ];
}
