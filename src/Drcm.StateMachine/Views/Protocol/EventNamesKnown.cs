using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>Checks whether the names in a filter of events exist, and suggests the nearest name if not.</summary>
public static class EventNamesKnown
{
    /// <returns>Null if an event or a family of events has that name, or if no name is given.</returns>
    public static UnknownName? Type(string? type)
    {
        if (type is null)
            return null;
        string[] names = [.. EventNames.All, EventLines.GapName];
        string[] families = [.. names.Select(n => n[..n.IndexOf('.')]).Distinct(StringComparer.Ordinal)];
        if (names.Contains(type) || families.Contains(type))
            return null;
        return new(
            $"there is no event {type}",
            Nearest.To(type, [.. names, .. families]) is { } near
                ? $"did you mean {near}?"
                : $"families are {string.Join(", ", families)}; docs/events.md lists all"
        );
    }

    /// <summary>The service, if the name is only that of its unit; otherwise the name itself.</summary>
    public static string? Meant(string? name, ClusterStatus status)
    {
        if (name is null || Subject(new EventFilter(null, null, name), status) is null)
            return name;
        var services = status.Slots.Where(slot => slot.Kind == ResourceKind.Service.Word());
        return services.FirstOrDefault(slot => ServiceDefinition.IsSameUnit(slot.Description, name))?.Resource ?? name;
    }

    /// <summary>Compares the names with the present cluster. Nodes and resources that have left it may still have
    /// events.</summary>
    /// <returns>Null if node and resource are known, or not given.</returns>
    public static UnknownName? Subject(EventFilter filter, ClusterStatus status)
    {
        if (filter.Node is { } node && status.Nodes.All(n => n.Name != node))
            return new($"the cluster has no node {node}", Nearest.Remedy(node, [.. status.Nodes.Select(n => n.Name)]));
        if (filter.Resource is not { } resource)
            return null;
        string[] resources = [.. status.Slots.Select(s => $"{s.Kind}:{s.Nickname}").Distinct(StringComparer.Ordinal)];
        string[] names =
        [
            .. resources,
            .. status.Slots.Select(s => s.Group).OfType<string>(),
            .. status.Slots.Select(s => s.Nickname),
            .. status.Slots.Select(s => s.Slot),
        ];
        if (names.Contains(resource))
            return null;
        return new(
            $"the cluster has no resource {resource}",
            Nearest.To(resource, names) is { } near ? $"did you mean {near}?" : Nearest.Remedy(resource, resources)
        );
    }
}

/// <summary>Error message and remedy for a name that does not exist.</summary>
public sealed record UnknownName(string Error, string Remedy);
