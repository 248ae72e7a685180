using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class StandbyPromotionTests
{
    /// <summary>Without the end of that query, PostgreSQL would wait for max_standby_streaming_delay first.</summary>
    [Fact]
    public async Task RunAsync_QueryHoldsUpTheReplay_IsEnded()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await primary.AskAsync("insert into t values (1)");
        await using var standby = await primary.MakeStandbyAsync();
        await File.AppendAllTextAsync(standby.Files.Settings, "max_standby_streaming_delay = -1\n");
        await standby.AskAsync("select pg_reload_conf()");
        await standby.UntilAsync("show max_standby_streaming_delay", "-1");
        await standby.UntilAsync("select count(*) from t", "1");
        await using var reader = await ReaderOfAsync(standby);
        await reader.AskAsync("begin isolation level repeatable read", CancellationToken.None);
        await reader.AskAsync("select count(*) from t", CancellationToken.None);
        await primary.AskAsync("truncate t");
        await standby.UntilAsync("select wait_event_type from pg_stat_activity where backend_type = 'startup'", "Lock");
        // The standby waits at the lock of the table. The commit comes later in the WAL.
        var committed = await primary.AskAsync("select pg_current_wal_flush_lsn()");
        await standby.UntilAsync($"select pg_last_wal_receive_lsn() >= '{committed}'", "t");
        primary.Kill();

        await standby.PromoteAsync();

        Assert.Equal("0", await standby.AskAsync("select count(*) from t"));
        await Assert.ThrowsAsync<DatabaseException>(() => reader.AskAsync("select 1", CancellationToken.None));
    }

    private static async Task<DatabaseSession> ReaderOfAsync(TestDatabase standby)
    {
        var reader = await standby.OpenAsync();
        await reader.AskAsync("set application_name = 'reader'", CancellationToken.None);
        return reader;
    }
}
