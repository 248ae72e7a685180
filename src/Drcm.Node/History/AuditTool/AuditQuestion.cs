using Drcm.Node.History.LogTool;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.History.AuditTool;

/// <summary>The slots and events that a report is about.</summary>
internal sealed record AuditQuestion(DateTimeOffset Since, DateTimeOffset Until, string? Resource, string? Node)
{
    /// <exception cref="UsageException">The history knows no such resource or node.</exception>
    public static AuditQuestion Of(AuditArguments arguments, AuditQueries history)
    {
        if (arguments is { Resource: { } group, Members.IsEmpty: true } && ClientNeeds.IsGroup(group))
            arguments = arguments with { Members = MembersOf(group, history) };
        if (arguments is { Resource: { } resource, Members.IsEmpty: true })
        {
            var slots = history.Slots();
            if (!slots.Any(s => IsResource(s, resource)))
            {
                var names = slots
                    .SelectMany(s => (string[])[ResourceOf(s), s, NicknameOf(s)])
                    .Distinct(StringComparer.Ordinal)
                    .ToArray();
                throw new UsageException(
                    $"the history knows no resource {resource}; {Remedy(resource, names, slots.Select(ResourceOf))}"
                );
            }
        }
        if (arguments.Node is { } node && history.Nodes() is var nodes && !nodes.Contains(node))
            throw new UsageException($"the history knows no node {node}; {Nearest.Remedy(node, nodes)}");
        return new AuditQuestion(arguments.Since, arguments.Until ?? arguments.Now, arguments.Resource, arguments.Node)
        {
            Members = arguments.Members,
            Names = arguments.IsBrief ? NamesIn(history) : ShortNames.None,
        };
    }

    /// <summary>How the report calls slots.</summary>
    public ShortNames Names { get; private init; } = ShortNames.None;

    /// <summary>A table for people, with <see cref="Names"/>.</summary>
    public string Table(IReadOnlyList<IReadOnlyList<string>> rows, bool alignsNumbers) =>
        TextColumns.Render([.. rows.Select(row => row.Select(Names.In).ToArray())], alignsNumbers);

    /// <summary>Members of the requested group, as in <see cref="AuditArguments"/>.</summary>
    public ImmutableArray<string> Members { get; init; } = [];

    /// <summary>End of the time that counts for outages and availability: the future does not count.</summary>
    public DateTimeOffset EndAt(DateTimeOffset now) => Until < now ? Until : now;

    public EventFilter Filter => new(null, Node, Resource) { Members = Members };

    /// <summary>Earlier releases stored no groups. The members that cm.cfg has now stand in for them.</summary>
    public Outages OutagesIn(AuditQueries history, AuditSpan span) =>
        Members.IsEmpty || history.Needs(span).Any(n => IsGroup(n.Subject))
            ? new(history, span)
            : new(
                history,
                span,
                [.. history.Slots().Where(IsAsked).Select(s => new NeedRow(Resource!, s, false, 0, null))]
            );

    /// <summary>The groups that the question is about.</summary>
    public string[] GroupsOf(Outages felt) =>
        [.. felt.Groups.Where(g => (Resource is null || IsGroup(g)) && felt.MembersOf(g).Any(IsAbout))];

    public bool IsAbout(string slot) =>
        (Resource is null || IsAsked(slot)) && (Node is null || slot.EndsWith($"@{Node}", StringComparison.Ordinal));

    public bool IsAbout(OwnershipRow row) =>
        (Resource is null || IsAsked(row.Slot)) && (Node is null || row.Owner == Node || IsAbout(row.Slot));

    /// <summary>For a group that this host's cm.cfg does not have: a former one, or one of another cluster.</summary>
    private static ImmutableArray<string> MembersOf(string group, AuditQueries history)
    {
        var groups = GroupsIn(history)
            .ToLookup(n => n.Subject.Split('@')[0], n => ResourceOf(n.Slot), StringComparer.Ordinal);
        return groups.Contains(group)
            ? [.. groups[group].Distinct(StringComparer.Ordinal)]
            : throw new UsageException(
                $"neither cm.cfg nor the history has {group}; {Nearest.Remedy(group, [.. groups.Select(g => g.Key)])}"
            );
    }

    private static IEnumerable<NeedRow> GroupsIn(AuditQueries history) =>
        history.Needs(AuditSpan.All).Where(n => ClientNeeds.IsGroup(n.Subject));

    private static ShortNames NamesIn(AuditQueries history) =>
        ShortNames.Of(
            [.. history.Slots().Select(slot => (slot, ResourceOf(slot), NicknameOf(slot)))],
            history.Nodes().Concat(GroupsIn(history).Select(n => n.Subject.Split(':', '@')[1]))
        );

    /// <summary>The question names this group.</summary>
    private bool IsGroup(string group) =>
        !Members.IsEmpty && (group == Resource || group.StartsWith($"{Resource}@", StringComparison.Ordinal));

    private bool IsAsked(string slot) => Members.Contains(ResourceOf(slot)) || IsResource(slot, Resource!);

    private static string Remedy(string name, string[] names, IEnumerable<string> resources) =>
        Nearest.To(name, names) is { } near
            ? $"did you mean {near}?"
            : Nearest.Remedy(name, [.. resources.Distinct(StringComparer.Ordinal)]);

    private static bool IsResource(string slot, string asked) =>
        slot == asked || ResourceOf(slot) == asked || NicknameOf(slot) == asked;

    private static string ResourceOf(string slot) => slot[..slot.LastIndexOf('@')];

    private static string NicknameOf(string slot) => ResourceOf(slot)[(slot.IndexOf(':') + 1)..];
}
