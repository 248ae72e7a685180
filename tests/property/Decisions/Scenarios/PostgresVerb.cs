using Drcm.Cli.Replicas.Postgres;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary><c>databases</c>: the output of <c>drcm postgres status</c>, and the incidents of databases.</summary>
internal static class PostgresVerb
{
    /// <summary><c>health</c>: the findings of <c>drcm status</c> about the database, and its incidents.</summary>
    public static void WriteHealth(StoryRun run)
    {
        var seen = LeaderSight.Of(run);
        foreach (var finding in Health.About(LeaderSight.Status(run, seen), "postgres:shop@n1"))
            run.Write($"{finding.Severity}: {finding.Text}");
        WriteAlerts(run, seen);
    }

    public static void Run(StoryRun run)
    {
        var seen = LeaderSight.Of(run);
        var status = LeaderSight.Status(run, seen);
        var page = PostgresPage.Of(status, status.Databases);
        foreach (var line in page.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            run.Write(line);
        WriteAlerts(run, seen);
    }

    private static void WriteAlerts(StoryRun run, NodeSnapshot seen)
    {
        var incidents = LeaderSight.IncidentsOf(seen).Where(i => i.NamesIn(seen.State).Contains("postgres:shop"));
        foreach (var incident in incidents)
            run.Write($"alert {incident.Severity}: {incident.What}: {incident.Why}");
    }
}
