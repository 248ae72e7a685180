namespace Drcm.StateMachine.Events;

/// <summary>A step of an incident has to be reported. The event is in the log before the alert is sent, so that no two
/// leaders send the same alert.</summary>
/// <param name="Key">Kind and subject: <c>node-down:n1</c>.</param>
/// <param name="Number">How often this incident has been raised, from 1: each number counts once.</param>
/// <param name="Since">Wall clock: when the incident began.</param>
/// <param name="What">A clause, as for the subject of a mail.</param>
/// <param name="Why">One or two sentences.</param>
/// <param name="Rows">Labels of the rows of [CM_ALERTS] that receive it.</param>
/// <param name="By">The node that sends it.</param>
/// <param name="Incarnation">Run of <paramref name="By"/>.</param>
public sealed record AlertRaised(
    string Key,
    AlertStep Step,
    int Number,
    AlertSeverity Severity,
    DateTimeOffset Since,
    string What,
    string Why,
    ImmutableArray<string> Rows,
    NodeId By,
    Incarnation Incarnation
) : ClusterEvent(ClusterEventTypes.AlertRaised);

/// <summary>A row of [CM_ALERTS] has received an alert.</summary>
/// <param name="Summary">One line about the alert.</param>
/// <param name="Row">Label of the row.</param>
/// <param name="UpTo">The row has received everything that was raised for it up to this log index.</param>
/// <param name="By">The node that sent it.</param>
public sealed record AlertSent(string Summary, string Row = "", LogIndex UpTo = default, NodeId By = default)
    : ClusterEvent(ClusterEventTypes.AlertSent);

/// <summary>Alerts to a row of [CM_ALERTS] failed several times in a row.</summary>
/// <param name="IsFinal">True: alerts that were raised up to <paramref name="UpTo"/> are not tried again.</param>
public sealed record AlertFailed(string Row, LogIndex UpTo, NodeId By, string Detail, bool IsFinal)
    : ClusterEvent(ClusterEventTypes.AlertFailed)
{
    /// <summary>The receiver refused all further alerts. The row gets none until an operator's test message arrives or
    /// the row changes.</summary>
    public bool IsDisabled { get; init; }
}

/// <summary>An operator has silenced the alerts of a node or resource for some time.</summary>
/// <param name="Subject">A name, or <c>all</c>.</param>
/// <param name="Until">Wall clock; one that has passed lifts the silence.</param>
/// <param name="By">The operator and the reason.</param>
public sealed record AlertSilenced(string Subject, DateTimeOffset Until, string By)
    : ClusterEvent(ClusterEventTypes.AlertSilenced);

public enum AlertStep
{
    Opened,

    /// <summary>The incident still lasts when the alert is repeated.</summary>
    Repeated,

    Recovered,
}
