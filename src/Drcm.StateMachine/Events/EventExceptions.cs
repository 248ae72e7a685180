namespace Drcm.StateMachine.Events;

/// <summary>The log has something of a later release. The node stops applying entries: if it skipped one, its state
/// would differ from that of other nodes, without any error.</summary>
public sealed class UnknownEventException : Exception
{
    /// <param name="name">Stored name of an event that is unknown.</param>
    public UnknownEventException(string name)
        : base(
            $"the log holds an event \"{name}\" that this release does not know; install the release that wrote it"
        ) => EventName = name;

    /// <param name="level">The cluster's feature level, greater than <see cref="FeatureLevel.Newest"/>.</param>
    public UnknownEventException(int level)
        : base(
            $"the cluster has features of level {level}, and this release knows those up to level "
                + $"{FeatureLevel.Newest}: install the release of the other nodes"
        ) => (EventName, Level) = ("features.enabled", level);

    /// <summary>Stored name of the event.</summary>
    public string EventName { get; }

    /// <summary>The cluster's feature level; null: unknown.</summary>
    public int? Level { get; }
}

/// <summary>An entry cannot be decoded: it is damaged, or not an entry of this log.</summary>
public sealed class CorruptEventException(string what, Exception? inner = null)
    : Exception($"an entry of the log cannot be decoded: {what}", inner);
