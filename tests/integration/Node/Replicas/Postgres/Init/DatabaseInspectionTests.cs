using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Service.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Init;

/// <summary>Roles that keep a database from beginning are named before anything changes.</summary>
[Calm]
public sealed class DatabaseInspectionTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task TakeAsync_SuperuserHasAnotherName_SaysWhichRoleToCreate()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.AskAsync("update pg_authid set rolname = 'root_pg' where rolname = current_user");

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => TakeAsync(database));

        Assert.EndsWith(
            $"(CREATE ROLE \"{database.Files.Owner.Name}\" SUPERUSER LOGIN)",
            refused.Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>The role that drcm has made comes back with a restore or a major upgrade.</summary>
    [Fact]
    public async Task TakeAsync_RoleDrcmExists_IsAProblemUnlessDrcmHasMadeIt()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.AskAsync("create role drcm login replication password 'of an application'");

        Assert.Single((await TakeAsync(database)).Problems, IsAboutTheRole);

        await database.AskAsync("alter role drcm rename to application");
        await using (var session = await database.OpenAsync())
            await NodeRole.EnsureAsync(session, NodeRole.VerifierOf("of a former key"), Test);
        Assert.DoesNotContain((await TakeAsync(database)).Problems, IsAboutTheRole);
    }

    [Fact]
    public async Task TakeAsync_DiskIsMountedInTheDataDirectory_WarnsThatTheNodeCannotReturn()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await using var disk = await SmallDisk.MountAsync($"{database.Files.Data}/backups", 1, Test);

        Assert.Contains((await TakeAsync(database)).Warnings, w =>
            w.Contains(
                $"n1 cannot return by itself: {database.Files.Data}/backups is a mount point",
                StringComparison.Ordinal
            )
        );
    }

    /// <summary>The node was off while the row of the earlier database was removed, or a replica was started as a
    /// primary.</summary>
    [Theory]
    [InlineData("drcm.conf", "drcm.conf is left from an earlier database")]
    [InlineData("pg_wal/00000002.history", "runs on timeline 1, but knows of timeline 2")]
    public async Task TakeAsync_FileOfAnEarlierLifeIsLeft_IsAProblem(string file, string problem)
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        var before = (await TakeAsync(database)).Problems;

        await File.WriteAllTextAsync(Path.Combine(database.Files.Data, file), "", Test);

        Assert.Contains(
            problem,
            Assert.Single((await TakeAsync(database)).Problems.Except(before)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task TakeAsync_ListensOnlyOnItsOwnAddress_NamesTheFloatingOne()
    {
        await using var database = await TestDatabase.MakeAsync();
        database.Listen();
        await database.StartPlainAsync();

        Assert.Contains((await TakeAsync(database)).Problems, p =>
            p.EndsWith("or it refuses the clients of 192.0.2.50", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(true, "it has stopped as a primary")]
    [InlineData(false, "it may lack the newest commits")]
    public async Task TakeAsync_DrcmHasGivenTheDataUp_SaysWhetherTheyAreThoseOfAPrimary(bool isPrimary, string remedy)
    {
        await using var database = await TestDatabase.MakeAsync();
        await (isPrimary ? database.StartPlainAsync() : database.StartAsync());
        await database.Server.StopAsync(Test);
        database.Server.WriteStandbySignal();

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => TakeAsync(database));

        Assert.Contains(remedy, refused.Message, StringComparison.Ordinal);
    }

    private static bool IsAboutTheRole(string problem) =>
        problem.Contains("ALTER ROLE drcm RENAME TO", StringComparison.Ordinal);

    private static Task<DatabaseInspection> TakeAsync(TestDatabase database) =>
        DatabaseInspection.TakeAsync(
            "n1",
            new PostgresDefinition
            {
                Id = new ResourceId(ResourceKind.Postgres, "shop"),
                Cluster = database.Files.Data,
            },
            "192.0.2.1",
            [new ClientAddress("192.0.2.50", IsCertain: true)],
            3,
            Test
        );
}
