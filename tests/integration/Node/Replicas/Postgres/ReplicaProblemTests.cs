using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class ReplicaProblemTests
{
    [Fact]
    public async Task Problem_NextTryWaitsForAnotherReason_IsThatReason()
    {
        const string unknown = "the address is unknown";
        await using var database = await TestDatabase.MakeAsync();
        await database.StartAsync();
        using var known = new ManualResetEventSlim();
        var nobody = new PrimaryAddress(database.Beside("nobody"), 5432, database.Files.Owner.Name, "");
        await using var driver = new PostgresDriver(
            new ReplicaContext(
                "shop",
                database.Files,
                new ReplicaStateFile(database.Beside("copy"), new NodeId("n2")),
                _ => known.IsSet ? nobody : throw new DatabaseException(unknown),
                TimeSpan.FromSeconds(3),
                _ => { }
            )
        );
        driver.Take(new Follow(new LogIndex(1), new NodeId("n1")));
        await driver.UntilAsync(_ => driver.Problem() == unknown);

        known.Set();

        await driver.UntilAsync(_ =>
            driver.Problem()?.StartsWith("the primary cannot be reached", StringComparison.Ordinal) == true
        );
    }
}
