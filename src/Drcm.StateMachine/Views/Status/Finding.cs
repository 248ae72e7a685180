using System.Text.Json.Serialization;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>One thing that an operator should know. Status, the page and <c>drcm why</c> show the same ones.</summary>
/// <param name="Code">A word for programs. If an alert reports the same, it is the kind of that alert.</param>
/// <param name="Subjects">The nodes, slots and groups that it is about; empty: the whole cluster.</param>
/// <param name="Sentence">What is the case, without a full stop.</param>
/// <param name="Remedy">What to do, without a full stop; empty: nothing, or the sentence says it.</param>
public sealed record Finding(
    HealthLevel Severity, string Code, ImmutableArray<string> Subjects, string Sentence, string Remedy = "")
{
    /// <summary>Sentence and remedy for people. A remedy that is a sentence of its own follows a full stop.</summary>
    [JsonIgnore]
    public string Text => Remedy switch
    {
        "" => $"{Sentence}.",
        [>= 'A' and <= 'Z', ..] => $"{Sentence}. {Remedy}.",
        _ => $"{Sentence}; {Remedy}.",
    };
}
