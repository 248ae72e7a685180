using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>The disk of the spool completes no write, while PostgreSQL works.</summary>
[Calm]
public sealed class HungDiskTests
{
    private const int DiskMebibytes = 16;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ReportAsync_SpoolHangs_ReportsHealthAndStoresThePositionLater()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && FailingDisk.IsPossible, "needs root and a loop device");
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var disk = await FailingDisk.MountAsync(primary.Beside("spool"), DiskMebibytes, Test);
        var state = new ReplicaStateFile(primary.Beside("spool/copy"), new NodeId("a"));
        await using var driver = new PostgresDriver(
            new ReplicaContext("shop", primary.Files, state, _ => primary.Address, TimeSpan.FromSeconds(3), _ => { })
        );
        await driver.UntilAsync(_ => state.Stored.DurableWalEnd != default);
        await disk.FreezeAsync();
        WalEnd reported;
        try
        {
            await primary.AskAsync("insert into t values (1)");
            var stored = state.Stored.DurableWalEnd;

            // On another thread, so that a report which waits for the disk fails the test.
            var report = await Wait.ForAsync(
                "the report has an age",
                limit => Task.Run(() => driver.UntilAsync(r => r.Age > TimeSpan.Zero), limit).WaitAsync(limit),
                Test
            );

            reported = report.End;
            Assert.Equal((ReplicaRole.Primary, stored), (report.Role, state.Stored.DurableWalEnd));
        }
        finally
        {
            await disk.ThawAsync();
        }
        await driver.UntilAsync(r => r.Age == TimeSpan.Zero && state.Stored.DurableWalEnd >= reported);
    }
}
