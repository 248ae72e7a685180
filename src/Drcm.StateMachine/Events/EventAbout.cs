namespace Drcm.StateMachine.Events;

/// <summary>The node, the slot and other details that an event concerns.</summary>
/// <param name="Token">Token of the assignment that the event belongs to.</param>
/// <param name="Detail">Text of a failure, or name of a fence agent.</param>
public readonly record struct EventAbout(
    NodeId? Node = null,
    SlotId? Slot = null,
    long? Token = null,
    string? Detail = null
)
{
    /// <summary>Set if the event concerns a resource and none of its slots.</summary>
    public ResourceId? Resource { get; init; }

    internal static EventAbout Of(string database, NodeId? node = null) =>
        new(node) { Resource = ResourceKinds.Database(database) };

    /// <param name="subject">A resource, or the name of a replicated directory.</param>
    internal static EventAbout Data(string subject, NodeId node, string detail) =>
        new(node, Detail: detail) { Resource = ResourceId.TryParse(subject, out var resource) ? resource : null };

    /// <param name="name">A node, a slot or a group.</param>
    internal static EventAbout Part(string name)
    {
        if (SlotId.TryParse(name, out var slot))
            return new(null, slot);
        return GroupDefinition.NicknameIn(name) is null ? new(new NodeId(name)) : new(Detail: name);
    }

    /// <summary>An incident concerns a slot or a node. Incidents of a row of [CM_ALERTS] or of all voters concern
    /// neither.</summary>
    internal static EventAbout Incident(string key, string detail)
    {
        var (kind, subject) = IncidentKinds.Split(key);
        if (SlotId.TryParse(subject, out var slot))
            return new(null, slot, null, detail);
        return kind is IncidentKind.NoSpareVoter or IncidentKind.Undelivered
            ? new(Detail: detail)
            : new(new NodeId(subject), Detail: detail);
    }
}
