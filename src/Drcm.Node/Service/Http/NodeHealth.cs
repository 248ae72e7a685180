using System.Text.Json.Serialization;
using Drcm.Node.History.Observation;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Http;

/// <summary>The answer of <c>/healthz</c> and <c>/readyz</c>.</summary>
/// <param name="Node">Empty: the node loop did not answer.</param>
/// <param name="IsGood">True: HTTP status 200; false: 503.</param>
/// <param name="Level"><c>good</c>, <c>degraded</c> or <c>critical</c>: of the whole cluster for <c>/healthz</c>, of
/// the node for <c>/readyz</c>.</param>
/// <param name="Reasons">Sentences: why the answer is not good or, if it is, what else is worth knowing.</param>
internal sealed record NodeHealth(
    string Node,
    [property: JsonPropertyName("ok")] bool IsGood,
    string Level,
    ImmutableArray<string> Reasons
)
{
    /// <summary>The reasons as the status page shows them; null: there are only <see cref="Reasons"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Told>? Causes { get; init; }

    /// <summary>The first lines of the status page; null: there are only <see cref="Reasons"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Headline? Headline { get; init; }

    public static NodeHealth Hung { get; } =
        new(
            "",
            false,
            StatusReport.Word(HealthLevel.Critical),
            ["The daemon's loop does not answer: its process or its host hangs."]
        );

    /// <summary>Whether the daemon works. A node without a quorum, or one that hands its resources over, is alive too:
    /// a restart would not help it.</summary>
    public static NodeHealth Alive(ClusterStatus status)
    {
        var (health, briefs) = (Health.Of(status), Briefing.Of(status));
        var (names, commands) = (ShortNames.Of(status), new RemedyCommands(status));
        return new(status.Cluster.Node, status.Trouble is null, StatusReport.Word(health.Level), [.. health.Sentences])
        {
            Causes = [.. briefs.Select(Tell)],
            Headline = Headline.Of(health, briefs[0]),
        };

        // The first brief is in the banner even if it only says that the cluster is healthy.
        Told Tell(Brief brief, int place) =>
            new(
                names.In(brief.Cause),
                [.. brief.Effects.Select(names.In)],
                [.. brief.Effects.Prepend(brief.Cause).Select(names.In).SelectMany(commands.In)],
                IsNote: place > 0 && !brief.IsOnTop,
                brief.IsPermanent
            );
    }

    /// <summary>Whether the node could own resources now.</summary>
    public static NodeHealth Ready(ClusterStatus status) => Unless(status, [.. WhyNotReady(status)]);

    /// <summary>Good unless there is a reason against it.</summary>
    public static NodeHealth Unless(ClusterStatus status, params IEnumerable<string?> reasons)
    {
        ImmutableArray<string> whyNot = [.. reasons.OfType<string>()];
        var level = whyNot.IsEmpty ? HealthLevel.Good : HealthLevel.Critical;
        return new NodeHealth(status.Cluster.Node, whyNot.IsEmpty, StatusReport.Word(level), whyNot);
    }

    private static IEnumerable<string> WhyNotReady(ClusterStatus status)
    {
        var (cluster, self) = (status.Cluster, status.Nodes.FirstOrDefault(n => n.Name == status.Cluster.Node));
        if (status.LogWaiting is { } waiting)
            yield return $"It has no log yet: {waiting}.";
        if (!cluster.HasQuorum)
            yield return "It reaches no majority of the voters, or there is no leader.";
        if (self is null)
            yield return "The configuration in force does not name it.";
        else if (!self.IsActive)
            yield return "The configuration makes it inactive.";
        else if (self.Status != NodeStatus.Up)
            yield return "It is not up in the log.";
        if (self is { Standby: not StandbyKind.None })
            yield return $"It stands by: {self.Reason}.";
        if (cluster.LeaseRemainingMs <= 0 && !status.IsOfWitness)
            yield return "It has no lease.";
        if (status.Trouble is { } trouble)
            yield return $"It has trouble of its own: {trouble}.";
        foreach (var line in status.Protection.Where(p => p is { By: Protector.Guard, State: ProtectionState.Missing }))
            yield return $"It is not guarded: {line.Why}.";
    }
}

/// <summary>A cause and what follows from it, as sentences for people.</summary>
/// <param name="Commands">The commands in those sentences. Their conditions are only in the sentences.</param>
/// <param name="IsNote">True if it is no problem at present.</param>
/// <param name="IsPermanent">True for a note that never changes.</param>
internal sealed record Told(
    string Cause,
    ImmutableArray<string> Effects,
    ImmutableArray<string> Commands,
    bool IsNote,
    bool IsPermanent
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(NodeHealth))]
internal sealed partial class HealthJson : JsonSerializerContext;
