using Drcm.Node.Native;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Postgres;

/// <summary>What a standby reports for people and for clients that read from it.</summary>
[Calm]
public sealed class ReplayTests
{
    [Fact]
    public async Task Report_StandbyReplaysNothing_HasTheDelayUntilItContinues()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        NodeId primary = new("a"), standby = new("b");
        await trio.UntilAsync(standby, r => r.DelayMs == 0 && r.Replayed == r.End.Position);

        await trio[standby].Database.AskAsync("select pg_wal_replay_pause()");
        await trio[primary].Database.AskAsync("create table t (i int)");
        var late = await trio.UntilAsync(standby, r => r.DelayMs >= 500);
        await trio[standby].Database.AskAsync("select pg_wal_replay_resume()");

        Assert.True(late.Replayed < late.End.Position);
        await trio.UntilAsync(standby, r => r.DelayMs == 0 && r.Replayed == r.End.Position);
    }

    [Fact]
    public async Task Report_ReceiverHangs_HasTheDelayUntilItContinues()
    {
        const int freeze = 19, thaw = 18;
        // Otherwise the receiver would count as lost after a while.
        await using var trio = await DatabaseTrio.StartAsync("wal_receiver_timeout = 0\n");
        NodeId primary = new("a"), standby = new("b");
        await trio.UntilAsync(standby, r => r.DelayMs == 0);
        var receiver = int.Parse((await trio[standby].Database.AskAsync("select pid from pg_stat_wal_receiver"))!);

        _ = Posix.Kill(receiver, freeze);
        await trio[primary].Database.AskAsync("create table t (i int)");

        await trio.UntilAsync(standby, r => r.DelayMs >= 1000);
        _ = Posix.Kill(receiver, thaw);
        await trio.UntilAsync(standby, r => r.DelayMs == 0);
    }
}
