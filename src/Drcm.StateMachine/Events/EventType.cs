namespace Drcm.StateMachine.Events;

internal delegate EventAbout SubjectOf<in T>(T happened, LogIndex index)
    where T : ClusterEvent;

/// <summary>Properties of an event that are not in its record: a row of <see cref="EventTable"/>.</summary>
/// <param name="name">Stored name.</param>
internal abstract class EventType(string name)
{
    public string Name { get; } = name;

    /// <summary>The first feature level whose releases know the event. In clusters below it, nobody proposes the
    /// event.</summary>
    public int Level { get; init; } = FeatureLevel.First;

    /// <summary>Type of the event's record; for tests.</summary>
    public abstract Type Record { get; }

    public abstract FieldsOf<ClusterEvent> Fields { get; }

    /// <summary>The node, the slot and other details that an event concerns.</summary>
    /// <param name="index">Index of the event's log entry, which is the token of an assignment.</param>
    public abstract EventAbout About(ClusterEvent happened, LogIndex index);

    public static EventType<T> Of<T>(
        string storedName,
        FieldsOf<T> fields,
        SubjectOf<T> about,
        int level = FeatureLevel.First
    )
        where T : ClusterEvent => new(storedName, fields, about) { Level = level };

    /// <summary>A time that a later level has added at the end of an event.</summary>
    public static DateTimeOffset? LastTime(ref StoredFields f, DateTimeOffset? time) =>
        f.HasMore(time is not null) ? f.Time(time) : null;
}

internal sealed class EventType<T>(string name, FieldsOf<T> fields, SubjectOf<T> about) : EventType(name)
    where T : ClusterEvent
{
    public override Type Record => typeof(T);

    public override FieldsOf<ClusterEvent> Fields { get; } = (ref passed, happened) => fields(ref passed, (T?)happened);

    public override EventAbout About(ClusterEvent happened, LogIndex index) => about((T)happened, index);
}
