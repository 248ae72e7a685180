using Drcm.StateMachine;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary><c>why NAME [then]</c>: the output of <c>drcm why</c>, without times. With <c>then</c>, it is about a
/// moment in the past, for which only the log has facts. <c>why NAME briefly</c> is the output without
/// <c>--verbose</c>.</summary>
internal static class WhyVerb
{
    public static void Run(StoryRun run, string name, bool isPast, bool isVerbose)
    {
        var cluster = run.Cluster;
        var facts = isPast ? WhyFacts.Past : new WhyFacts(cluster.View(), HasQuorum(run), IsLeading: true);
        var lines = cluster.Log.SelectMany(entry =>
            entry.Applied.Events.Select(
                (e, ordinal) => EventLines.Of(entry.Index, ordinal, new Term(1), entry.Batch, e.Event, e.IsEffective)
            )
        );
        var answers = Why.Of(cluster.State, facts, lines, name, out var whyNot);
        if (answers.IsEmpty)
            run.Write($"no answer: {whyNot}");
        foreach (var line in answers.SelectMany(a => WhyText.Lines(a, _ => "", Clock, isVerbose)))
            run.Write(line);
    }

    private static string Clock(DateTimeOffset at) => at.ToString("HH:mm:ss", CultureInfo.InvariantCulture);

    private static bool HasQuorum(StoryRun run) =>
        run.Cluster.State.Voters.Count(v => run.Cluster.Hosts.TryGetValue(v, out var host) && host.IsHeard)
        >= run.Cluster.State.Majority;
}
