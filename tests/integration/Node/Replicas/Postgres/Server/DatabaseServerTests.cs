using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class DatabaseServerTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task StartAsync_FormerPrimary_IsAStandby()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartAsync();
        Assert.Equal("t", await database.AskAsync("select pg_is_in_recovery()"));

        await database.PromoteAsync();
        Assert.Equal("1", await database.AskAsync("create table t (i int); insert into t values (1) returning i"));
        Assert.True(File.Exists(database.Files.StandbySignal), "a start by hand would make a second primary");

        database.Kill();
        await database.StartAsync();
        Assert.Equal("t", await database.AskAsync("select pg_is_in_recovery()"));
    }

    [Fact]
    public async Task IsClosedAsync_ShutdownHangs_DoesNotWaitForIt()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await using var session = await database.OpenAsync();
        await new DatabasePrograms(database.Files).RunAsync(
            "pg_ctl",
            ["stop", "-W", "-m", "smart", "-D", database.Files.Data],
            TimeSpan.FromMinutes(2),
            None
        );
        await Wait.UntilAsync(() => database.Server.Running is { IsStopping: true }, None);

        var isClosed = new ClosedReplica(database.Files).IsClosedAsync(None);

        Assert.True(isClosed.IsCompleted);
        Assert.False(await isClosed);
    }

    [Fact]
    public async Task StopAsync_ServerWritesItsPidFileOnlyAfterwards_StopsIt()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartAsync();
        var (server, file) = (new DatabaseServer(database.Files), Postmaster.FileOf(database.Files));
        File.Move(file, $"{file}.later");

        var stop = server.StopAsync(TestContext.Current.CancellationToken);
        File.Move($"{file}.later", file);

        await Wait.UntilAsync("it has stopped", () => stop.IsCompleted, TestContext.Current.CancellationToken);
        await stop;
        Assert.Null(server.Running);
    }

    [Fact]
    public async Task StopAsync_ArchiveHangs_EndsWithDataThatAreStoppedInOrder()
    {
        await using var database = await TestDatabase.MakeAsync();
        var lines = "archive_mode = on\narchive_command = 'sleep 3600'\n";
        await File.AppendAllTextAsync(database.Files.Settings, lines, None);
        await database.StartPlainAsync();
        await database.AskAsync("create table t (i int)");
        var server = new DatabaseServer(database.Files) { LingerTimeout = TimeSpan.Zero };

        await Wait.UntilAsync(
            "it has stopped",
            async end =>
            {
                await server.StopAsync(end);
                return true;
            },
            TestContext.Current.CancellationToken
        );

        Assert.Null(server.Running);
        Assert.True(ControlFile.Of(database.Files).IsStoppedPrimary);
    }

    [Fact]
    public async Task ReadWalEndAsync_Primary_IsItsFlushedPosition()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartAsync();
        await database.PromoteAsync();

        var before = await FlushedAsync(database);
        var end = await DatabaseSession.ReadWalEndAsync(database.Server.Running!, database.Files.Owner, None);

        // The server writes WAL of its own at any time.
        Assert.Equal(2, end.Timeline);
        Assert.InRange(end.Position, before, await FlushedAsync(database));
    }

    /// <summary>Red Hat turns the log collector on.</summary>
    [Theory]
    [InlineData("off")]
    [InlineData("on")]
    public async Task StartAsync_LibraryIsMissing_NamesIt(string collector)
    {
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(
            database.Files.Settings,
            $"shared_preload_libraries = missing\nlogging_collector = {collector}\n"
        );

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => database.StartAsync());

        Assert.Contains("\"missing\"", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>Otherwise they inherit the protection of the daemon, and the kernel ends other programs in their
    /// place.</summary>
    [Fact]
    public async Task StartAsync_OutOfMemory_SessionsAreNotProtected()
    {
        await using var database = await TestDatabase.MakeAsync();

        await database.StartAsync();

        var environment = await File.ReadAllTextAsync($"/proc/{database.Server.Running!.Id}/environ");
        Assert.Contains("PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj\0", environment, StringComparison.Ordinal);
    }

    private static async Task<long> FlushedAsync(TestDatabase database) =>
        WalText.Position(await database.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
}
