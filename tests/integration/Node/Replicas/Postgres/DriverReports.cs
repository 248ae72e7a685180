using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

internal static class DriverReports
{
    /// <summary>The text of the most urgent problem that hinders the order; null: there is none.</summary>
    public static string? Problem(this PostgresDriver driver) => driver.Problems.TextFor(ProblemEffects.HindersOrder);

    /// <summary>Waits until the driver reports this.</summary>
    public static async Task<ReplicaReport> UntilAsync(this PostgresDriver driver, Func<ReplicaReport, bool> isReached)
    {
        ReplicaReport? report = null;
        await Wait.UntilAsync(
            "the copy is as expected",
            async limit => isReached(report = await driver.ReportAsync(limit)),
            TestContext.Current.CancellationToken,
            () => Task.FromResult($"{driver.Problem()} {report}")
        );
        return report!;
    }
}
