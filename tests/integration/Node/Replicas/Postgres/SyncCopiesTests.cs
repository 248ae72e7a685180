using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class SyncCopiesTests
{
    private const string Insert = "insert into t values (1)";

    /// <summary>The number is raised while the database runs, so both replicas first get a slot.</summary>
    [Fact]
    public async Task Commit_TwoStandbysAreNeeded_WaitsForTheSecond()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b, c) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1], DatabaseTrio.Names[2]);
        await trio[a].Database.AskAsync("create table t (i int)");
        trio.HasSlots = true;
        foreach (var node in DatabaseTrio.Names[1..])
            await trio.UntilAsync(node, r => ReplicaName.HasSlot(r.Copy) && r.Receipt == StreamState.Streaming);
        await trio.SecureAsync(needed: 2);
        await trio[a].Database.AskAsync(Insert);

        await trio.CutAsync(c);
        var commit = trio[a].Database.AskAsync(Insert);
        await trio[a].Database.UntilAsync("select query from pg_stat_activity where wait_event = 'SyncRep'", Insert);
        await trio[b].Database.UntilAsync("select count(*) from t", "2");
        Assert.False(commit.IsCompleted);

        trio.Boot(c);
        await commit;
        Assert.Equal("2", await trio[a].Database.AskAsync("select count(*) from pg_replication_slots where active"));
    }

    /// <summary>The replica opens no session, as if waiting commits had taken all of them.</summary>
    [Fact]
    public async Task Serve_ListIsClosed_MakesTheSlotOfAStandby()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1]);
        await trio[b].StopAsync(trio[b].Report! with { Copy = $"b_0123abcd{ReplicaName.WithSlot}" });

        trio.ChangeList(SyncList.Closed);

        await trio[a].Database.UntilAsync("select slot_name from pg_replication_slots", "drcm_0123abcd");
    }
}
