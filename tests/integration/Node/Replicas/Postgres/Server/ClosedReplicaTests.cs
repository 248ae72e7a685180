using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>A replica that starts at a checkpoint with such a transaction accepts no session until its WAL shows the
/// end of it.</summary>
[Calm]
public sealed class ClosedReplicaTests
{
    private const string ManySubtransactions = """
        do $$ begin for i in 1..100 loop
            begin insert into t values (0); exception when others then null; end;
        end loop; end $$
        """;

    private static readonly NodeId A = DatabaseTrio.Names[0];
    private static readonly NodeId B = DatabaseTrio.Names[1];
    private static readonly NodeId C = DatabaseTrio.Names[2];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Takeover_AllHostsLostPower_ACopyContinuesAndTheOthersFollowWithTheirData()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await using var batch = await BeginBatchAsync(trio);
        string[] names = [.. DatabaseTrio.Names.Select(n => trio[n].StateFile.Stored.Name)];
        foreach (var node in DatabaseTrio.Names)
            await trio.CutAsync(node);

        trio.BeginTakeover();
        foreach (var node in DatabaseTrio.Names)
            trio.Boot(node);
        foreach (var node in DatabaseTrio.Names)
            await trio.UntilAsync(node, r => r.IsSilent);
        await Assert.ThrowsAsync<DatabaseException>(() => trio[A].Database.AskAsync("select 1"));
        trio.PromoteTo(A, (await trio.UntilAsync(A, r => r.IsSilent)).End, SyncList.Nobody);

        await trio.UntilAsync(A, r => r.IsInForce);
        foreach (var node in DatabaseTrio.Names[1..])
            await trio.UntilAsync(node, r => r is { Receipt: StreamState.Streaming, Replayed: > 0 });
        foreach (var node in DatabaseTrio.Names)
            await trio[node].Database.UntilAsync("select string_agg(i::text, ' ') from t", "1");
        Assert.Equal(names, DatabaseTrio.Names.Select(n => trio[n].StateFile.Stored.Name));
    }

    [Fact]
    public async Task Follow_StandbyBootsDuringTheTransaction_CountsAsAStandbyAndOpensAfterIt()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await using var batch = await BeginBatchAsync(trio);
        await trio.CutAsync(B);

        trio.Boot(B);
        await Wait.UntilAsync(() => trio[B].Problem.Contains("subtransactions", StringComparison.Ordinal), Test);
        await trio.SecureAsync();
        await Assert.ThrowsAsync<DatabaseException>(() => trio[B].Database.AskAsync("select 1"));
        await batch.AskAsync("commit", Test);
        await trio[A].Database.AskAsync("checkpoint");

        await trio.UntilAsync(B, r => r is { Receipt: StreamState.Streaming, Replayed: > 0 });
        await trio[B].Database.UntilAsync("select count(*) from t", "101");
    }

    /// <summary>As during <c>VACUUM FULL</c>. New sessions need the first catalog in this database, the second in all.
    /// </summary>
    [Theory]
    [InlineData("pg_attribute")]
    [InlineData("pg_authid")]
    public async Task Takeover_PrimaryDiesWithALockOnACatalog_ACopyContinuesAndTheOtherFollows(string catalog)
    {
        await using var trio = await DatabaseTrio.StartAsync("update_process_title = off");
        await trio[A].Database.AskAsync("create table t as select 1 as i");
        await using var rewrite = await trio[A].Database.OpenAsync();
        foreach (var statement in (string[])["begin", $"lock {catalog}"])
            await rewrite.AskAsync(statement, Test);
        var locked = (await rewrite.OneAsync("select pg_switch_wal()", Test))!;
        const string Replayed = "select count(*) from pg_stat_get_wal_senders() where replay_lsn >= $1::pg_lsn";
        await Wait.UntilAsync("both have it", async t => await rewrite.OneAsync(Replayed, t, locked) == "2", Test);
        var name = trio[C].StateFile.Stored.Name;

        await trio.CutAsync(A);
        trio.BeginTakeover();
        await trio.UntilAsync(C, r => r.IsSilent);
        trio.PromoteTo(B, (await trio.UntilAsync(B, r => r.IsSilent)).End, SyncList.Nobody);

        await trio.UntilAsync(B, r => r.IsInForce);
        await trio[B].Database.AskAsync("insert into t values (2)");
        await trio.UntilAsync(C, r => r is { Receipt: StreamState.Streaming, Replayed: > 0 });
        await trio[C].Database.UntilAsync("select count(*) from t", "2");
        Assert.Equal(name, trio[C].StateFile.Stored.Name);
    }

    /// <summary>Sessions need this catalog only for some queries, so none waits yet.</summary>
    [Fact]
    public async Task FallSilent_SessionAnswersBesideALockOnACatalog_RestartsWithoutSessions()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await using var rewrite = await trio[A].Database.OpenAsync();
        foreach (var statement in (string[])["begin", "lock pg_description", "select pg_switch_wal()"])
            await rewrite.AskAsync(statement, Test);
        await trio[B].Database.UntilAsync("select count(*) from pg_locks where mode = 'AccessExclusiveLock'", "1");

        await trio.CutAsync(A);
        trio.BeginTakeover();
        await trio.UntilAsync(B, r => r.IsSilent);

        Assert.False(trio[B].Database.Server.Running!.IsReady);
    }

    /// <summary>Otherwise it would leave the list, and could not take over.</summary>
    [Fact]
    public async Task Report_QueriesWaitForALockOnACatalog_HasNotLostThePrimary()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        trio.HungAfter = TimeSpan.FromSeconds(6);
        await using var rewrite = await trio[A].Database.OpenAsync();

        foreach (var statement in (string[])["begin", "lock pg_authid", "select pg_switch_wal()"])
            await rewrite.AskAsync(statement, Test);

        Assert.Equal(StreamState.Waiting, (await trio.UntilAsync(B, r => r.IsHung)).Receipt);
    }

    /// <summary>A recovery of the cluster compares these reports.</summary>
    [Fact]
    public async Task Follow_PrimaryIsLostForGood_ReportsAllItsWal()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await using var batch = await BeginBatchAsync(trio);
        await trio[B].StopAsync();
        var end = await trio[A].Database.AskAsync("insert into t values (2) returning pg_current_wal_insert_lsn()");
        await trio[B].Database.UntilAsync("select count(*) from t", "2");
        foreach (var node in DatabaseTrio.Names)
            await trio.CutAsync(node);

        trio.Boot(B);

        Assert.InRange(
            (await trio.UntilAsync(B, r => r.Role == ReplicaRole.Standby)).End.Position,
            WalText.Position(end)!.Value,
            long.MaxValue
        );
    }

    /// <summary>All servers would start at a checkpoint of its time. The row 1 is acknowledged after that.</summary>
    private static async Task<DatabaseSession> BeginBatchAsync(DatabaseTrio trio)
    {
        var primary = trio[A].Database;
        await primary.AskAsync("create table t (i int)");
        var batch = await primary.OpenAsync();
        foreach (var statement in (string[])["begin", ManySubtransactions])
            await batch.AskAsync(statement, Test);
        foreach (var statement in (string[])["checkpoint", "insert into t values (1)"])
            await primary.AskAsync(statement);
        foreach (var replica in (TestDatabase[])[trio[B].Database, trio[C].Database])
        {
            await replica.UntilAsync("select count(*) from pg_class where relname = 't'", "1");
            await replica.UntilAsync("select count(*) from t", "1");
            await replica.AskAsync("checkpoint");
        }
        return batch;
    }
}
