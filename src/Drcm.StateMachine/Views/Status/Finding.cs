using System.Text.Json.Serialization;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>One thing that an operator should know. Status, the page, <c>drcm why</c> and alerts show the same
/// ones.</summary>
/// <param name="Code">A word for programs. If an alert reports the same, it is the kind of that alert.</param>
/// <param name="Subjects">The nodes, slots and groups that it is about; empty: the whole cluster.</param>
/// <param name="Sentence">What is the case, without a full stop.</param>
/// <param name="Remedy">What to do, without a full stop; empty: nothing, or the sentence says it.</param>
public sealed record Finding(
    HealthLevel Severity,
    string Code,
    ImmutableArray<string> Subjects,
    string Sentence,
    string Remedy = ""
)
{
    /// <summary>The code of the finding that causes this one; null: none is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CausedBy { get; init; }

    /// <summary>True if the remedy is to read <c>drcm why</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SeeWhy { get; init; }

    /// <summary>The nodes whose absence, or the slots whose failures, would explain it.</summary>
    internal IEnumerable<string> Because { get; init; } = [];

    /// <summary>The line of the status that it is about; null: it is about something else.</summary>
    internal UnfitLine? Unfit { get; init; }

    /// <summary>The alerts that it raises if it lasts. Only the leader reads them.</summary>
    internal IEnumerable<Incident> Incidents { get; init; } = [];

    /// <summary>Replaces <see cref="Text"/> in a <see cref="Briefing"/>; null: that says enough.</summary>
    internal string? Lead { get; init; }

    /// <summary>True for a note about how the host is set up, which would be the same in every status.</summary>
    internal bool IsPermanent => Severity == HealthLevel.Good && Code is "unprivileged" or "unprotected";

    internal string Told => Lead ?? Text;

    /// <summary>Sentence and remedy for people. A remedy that is a sentence of its own follows a full stop.</summary>
    [JsonIgnore]
    public string Text =>
        Remedy switch
        {
            "" => $"{Sentence}.",
            [>= 'A' and <= 'Z', ..] => $"{Sentence}. {Remedy}.",
            _ => $"{Sentence}; {Remedy}.",
        };
}
