using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

/// <summary>The right result is what PostgreSQL says after it has replayed the same files.</summary>
[Calm]
public sealed class WalReaderTests
{
    private const string OverSegments = "select pg_logical_emit_message(true, 'test', repeat('x', 20000000))";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The last checkpoint is still on the timeline before the promotion.</summary>
    [Theory]
    [InlineData("insert into t select generate_series(1, 20000)")]
    [InlineData("select pg_switch_wal()")]
    [InlineData(OverSegments)]
    public async Task EndOf_AfterACrash_IsWhereTheReplayEnds(string statement)
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await database.AskAsync(statement);
        database.Kill();

        Assert.Equal(WalReader.EndOf(database.Files, Test), await ReplayAsync(database));
    }

    [Fact]
    public async Task EndOf_PowerCutHasLeftAHoleInARecord_IsBeforeThatRecord()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        // The checkpoint of the promotion must not end behind the hole.
        await database.AskAsync("checkpoint");
        var after = WalText.Position(await database.AskAsync(OverSegments))!.Value;
        database.Kill();
        var (segments, hole) = (new WalSegments(database.Files), after - 100_000);
        using (
            var file = File.OpenHandle(
                Path.Combine(database.Files.Wal, segments.NameOf(new WalEnd(2, hole))),
                access: FileAccess.Write
            )
        )
            await RandomAccess.WriteAsync(file, new byte[1], (hole % segments.Bytes / 512 * 512) + 256, Test);

        var end = WalReader.EndOf(database.Files, Test);

        Assert.Equal(await ReplayAsync(database), end);
        Assert.InRange(end.Position, 1, hole);
    }

    private static async Task<WalEnd> ReplayAsync(TestDatabase database)
    {
        await database.StartAsync();
        await using var session = await database.OpenAsync();
        return await new ReplicaDetach(database.Files).ReachAsync(database.Server.Running!, session, Test);
    }
}
