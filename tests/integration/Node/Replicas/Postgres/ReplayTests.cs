using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>What a replica reports for people and for clients that read from it.</summary>
[Calm]
public sealed class ReplayTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Follow_QueryHoldsUpTheReplay_IsEndedForTheNewPrimary()
    {
        await using var trio = await DatabaseTrio.StartAsync("max_standby_streaming_delay = -1");
        var (old, other) = (DatabaseTrio.Names[0], DatabaseTrio.Names[2]);
        await trio[old].Database.AskAsync("create table held ()");
        await trio[other].Database.UntilAsync("select count(*) from pg_class where relname = 'held'", "1");
        await using var reader = await trio[other].Database.OpenAsync();
        foreach (var statement in (string[])["set application_name = reader", "begin", "select from held"])
            await reader.AskAsync(statement, Test);
        await trio[old].Database.AskAsync("truncate held");
        await trio[other]
            .Database.UntilAsync("select wait_event_type from pg_stat_activity where backend_type = 'startup'", "Lock");

        var end = (await trio.StopAsync(old)).End;
        await trio.UntilAsync(other, r => r.IsSilent);
        trio.PromoteTo(old, end, SyncList.Nobody);

        await trio.UntilAsync(other, r => r.Receipt == StreamState.Streaming && r.End.Timeline > end.Timeline);
        await Assert.ThrowsAsync<DatabaseException>(() => reader.AskAsync("select 1", Test));
    }

    [Fact]
    public async Task Follow_ReplayIsDelayedByAFileOrByAlterSystem_ReplaysAtOnce()
    {
        await using var trio = await DatabaseTrio.StartAsync("recovery_min_apply_delay = '1d'\n");
        NodeId primary = new("a"),
            replica = new("b");
        Assert.Equal("0", await trio[replica].Database.AskAsync("show recovery_min_apply_delay"));

        trio[replica].IsMaintained = true;
        await trio[replica].Database.AskAsync("alter system set recovery_min_apply_delay = '1d'");
        await trio[replica].Database.AskAsync("select pg_reload_conf()");
        await Wait.UntilAsync(() => trio[replica].SettingsProblem.Contains("delayed", StringComparison.Ordinal), Test);
        await trio[primary].Database.AskAsync("create table t (i int)");
        trio[replica].IsMaintained = false;

        await trio[replica].Database.UntilAsync("select to_regclass('t') is not null", "t");
    }

    [Fact]
    public async Task Takeover_BothStandbysArePaused_OneServesAndTheOtherFollows()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        NodeId primary = new("a"),
            next = new("b"),
            other = new("c");
        // Maintenance keeps the pause of the next primary until its promotion.
        (trio[next].IsMaintained, trio[other].IsMaintained) = (true, true);
        foreach (var node in (NodeId[])[next, other])
            await trio[node].Database.AskAsync("select pg_wal_replay_pause()");
        await trio[primary].Database.AskAsync("create table t as select 1 as i");
        await trio.CutAsync(primary);
        var silent = await trio.StopAsync(next);
        var second = await trio.UntilAsync(other, r => r.IsSilent && r.Entry == silent.Entry);
        if (second.End > silent.End)
            (next, other, silent) = (other, next, second);

        trio.PromoteTo(next, silent.End, SyncList.Nobody);
        await trio.UntilAsync(next, r => r.IsInForce);
        await trio.UntilAsync(other, r => r.Entry == trio.State.Last.At);
        trio[other].IsMaintained = false;

        await trio[next].Database.AskAsync("create table u as select * from t");
        await trio[other].Database.UntilAsync("select to_regclass('u') is not null", "t");
        Assert.Equal("1", await trio[other].Database.AskAsync("select i from u"));
    }

    [Fact]
    public async Task Report_ReplayIsPausedInMaintenance_HasTheDelayUntilThatEnds()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        NodeId primary = new("a"),
            replica = new("b");
        await trio.UntilAsync(replica, r => r.DelayMs == 0 && r.Replayed == r.End.Position);

        trio[replica].IsMaintained = true;
        await trio[replica].Database.AskAsync("select pg_wal_replay_pause()");
        await trio[primary].Database.AskAsync("create table t (i int)");
        var late = await trio.UntilAsync(replica, r => r.DelayMs >= 500);
        await Wait.UntilAsync(() => trio[replica].SettingsProblem.Contains("paused", StringComparison.Ordinal), Test);
        trio[replica].IsMaintained = false;

        Assert.True(late.Replayed < late.End.Position);
        await trio.UntilAsync(replica, r => r.DelayMs == 0 && r.Replayed == r.End.Position);
    }

    [Fact]
    public async Task Report_ReceiverHangs_HasTheDelayUntilItContinues()
    {
        const int freeze = 19,
            thaw = 18;
        // Otherwise the receiver would count as lost after a while.
        await using var trio = await DatabaseTrio.StartAsync("wal_receiver_timeout = 0\n");
        NodeId primary = new("a"),
            replica = new("b");
        await trio.UntilAsync(replica, r => r.DelayMs == 0);
        var receiver = int.Parse((await trio[replica].Database.AskAsync("select pid from pg_stat_wal_receiver"))!);

        _ = Posix.Kill(receiver, freeze);
        await trio[primary].Database.AskAsync("create table t (i int)");

        await trio.UntilAsync(replica, r => r.DelayMs >= 1000);
        _ = Posix.Kill(receiver, thaw);
        await trio.UntilAsync(replica, r => r.DelayMs == 0);
    }
}
