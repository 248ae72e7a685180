using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Commands;

/// <summary>A step of an incident that has to be reported.</summary>
/// <param name="Key">Key of the incident: <c>node-down:n1</c>.</param>
/// <param name="Number">How often the incident has been raised, including this time. The log does not contain this
/// number yet.</param>
/// <param name="Since">Wall clock: when the incident began.</param>
/// <param name="What">A clause, as for the subject of a mail.</param>
/// <param name="Why">One sentence or two.</param>
/// <param name="Rows">Labels of the rows that receive it.</param>
public sealed record AlertNotice(
    string Key,
    AlertStep Step,
    int Number,
    AlertSeverity Severity,
    DateTimeOffset Since,
    string What,
    string Why,
    ImmutableArray<string> Rows
)
{
    /// <summary>Longest <see cref="What"/>, so that a phone can show it.</summary>
    public const int WhatCharsMax = 120;

    /// <summary>Longest <see cref="Why"/>.</summary>
    public const int WhyCharsMax = 600;
}

public enum DeliveryOutcome
{
    Sent,

    /// <summary>The delivery failed and is tried again.</summary>
    Failing,

    /// <summary>The delivery failed and is not tried again.</summary>
    GivenUp,

    /// <summary>The receiver refuses all further alerts.</summary>
    Disabled,
}
