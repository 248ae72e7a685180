using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class ReplicaPromotionTests
{
    /// <summary>Without the end of that query, PostgreSQL would wait for max_standby_streaming_delay first.</summary>
    [Fact]
    public async Task RunAsync_QueryHoldsUpTheReplay_IsEnded()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await primary.AskAsync("insert into t values (1)");
        await using var replica = await primary.MakeStandbyAsync();
        await File.AppendAllTextAsync(replica.Files.Settings, "max_standby_streaming_delay = -1\n");
        await replica.AskAsync("select pg_reload_conf()");
        await replica.UntilAsync("show max_standby_streaming_delay", "-1");
        await replica.UntilAsync("select count(*) from t", "1");
        await using var reader = await ReaderOfAsync(replica);
        await reader.AskAsync("begin isolation level repeatable read", CancellationToken.None);
        await reader.AskAsync("select count(*) from t", CancellationToken.None);
        await primary.AskAsync("truncate t");
        await replica.UntilAsync("select wait_event_type from pg_stat_activity where backend_type = 'startup'", "Lock");
        // The replica waits at the lock of the table. The commit comes later in the WAL.
        var committed = await primary.AskAsync("select pg_current_wal_flush_lsn()");
        await replica.UntilAsync($"select pg_last_wal_receive_lsn() >= '{committed}'", "t");
        primary.Kill();

        await replica.PromoteAsync();

        Assert.Equal("0", await replica.AskAsync("select count(*) from t"));
        await Assert.ThrowsAsync<DatabaseException>(() => reader.AskAsync("select 1", CancellationToken.None));
    }

    private static async Task<DatabaseSession> ReaderOfAsync(TestDatabase replica)
    {
        var reader = await replica.OpenAsync();
        await reader.AskAsync("set application_name = 'reader'", CancellationToken.None);
        return reader;
    }
}
