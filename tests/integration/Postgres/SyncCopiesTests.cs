using Drcm.StateMachine.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Postgres;

public sealed class SyncCopiesTests
{
    private const string Insert = "insert into t values (1)";

    /// <summary>The number is raised while the database runs, so both standbys first get a slot.</summary>
    [Fact]
    public async Task Commit_TwoStandbysAreNeeded_WaitsForTheSecond()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b, c) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1], DatabaseTrio.Names[2]);
        await trio[a].Database.AskAsync("create table t (i int)");
        trio.HasSlots = true;
        foreach (var node in DatabaseTrio.Names[1..]) await trio.UntilAsync(node, r => CopyName.HasSlot(r.Copy) && r.Receipt == WalReceipt.Streaming);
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

    /// <summary>A copy that is rewound while the primary writes needs WAL from there before it accepts a session.</summary>
    [Fact]
    public async Task Return_FormerPrimaryIsRewoundWhileClientsWrite_StreamsThroughItsSlot()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b, c) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1], DatabaseTrio.Names[2]);
        await trio[a].Database.AskAsync("create table t (i int)");
        await trio[b].Database.UntilAsync("select count(*) from pg_tables where tablename = 't'", "1");
        await trio.CutAsync(c);
        await trio.CutAsync(b);
        await trio[a].Database.AskAsync("select txid_current(), set_config('synchronous_commit', 'local', true), pg_switch_wal()");
        await trio.CutAsync(a);
        trio.HasSlots = true;
        trio.BeginTakeover();
        trio.Boot(b);
        trio.PromoteTo(b, (await trio.UntilAsync(b, r => r.IsSilent)).End, SyncList.Nobody);
        await trio.UntilAsync(b, r => r.IsInForce);

        trio.Boot(a);
        var back = trio.UntilAsync(a, r => r.Receipt == WalReceipt.Streaming);
        while (!back.IsCompleted) await trio[b].Database.AskAsync(Insert);

        Assert.True(CopyName.HasSlot((await back).Copy));
        Assert.Equal("1", await trio[b].Database.AskAsync("select count(*) from pg_replication_slots where active"));
    }
}
