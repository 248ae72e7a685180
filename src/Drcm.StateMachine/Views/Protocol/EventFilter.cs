using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>Selects events.</summary>
public sealed record EventFilter(
    DateTimeOffset? Since,
    string? Node,
    string? Resource,
    DateTimeOffset? Until = null,
    string? Type = null
)
{
    /// <summary>The members of a group, as <c>kind:nickname</c>. Events of any member match, because events do not name
    /// groups.</summary>
    public ImmutableArray<string> Members { get; init; } = [];

    public static EventFilter Of(EventsRequest request) =>
        new(request.Since, request.Node, request.Resource, request.Until, request.Type)
        {
            Members = request.GroupMembers ?? [],
        };

    /// <summary>The filter with the members that the group has now.</summary>
    public EventFilter In(ClusterStatus status) =>
        Resource is null
            ? this
            : this with
            {
                Members = [.. status.Slots.Where(s => s.Group == Resource).Select(s => $"{s.Kind}:{s.Nickname}")],
            };

    /// <summary>A gap is accepted whatever the names in the filter, because the missing events may have
    /// matched.</summary>
    public bool Accepts(EventLine line) =>
        (Since is null || line.At >= Since)
        && (Until is null || line.At <= Until)
        && (line.Event == EventLines.GapName || IsAsked(line));

    private bool IsAsked(EventLine line) =>
        (
            Type is null
            || line.Event == Type
            || (line.Event.StartsWith(Type, StringComparison.Ordinal) && line.Event[Type.Length] == '.')
        )
        && (Node is null || IsAboutNode(line))
        && (Resource is null || IsAboutResource(line));

    private bool IsAboutNode(EventLine line) =>
        line.Node == Node || (line.Slot is { } slot && slot.EndsWith("@" + Node, StringComparison.Ordinal));

    private bool IsAboutResource(EventLine line) =>
        (line.Resource is { } member && Members.Contains(member))
        || line.Slot == Resource
        || line.Resource == Resource
        || (line.Resource is { } resource && resource.EndsWith(":" + Resource, StringComparison.Ordinal));
}
