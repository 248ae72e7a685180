using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class UnappliedCommitsTests
{
    [Fact]
    public async Task FindAsync_CommitWaitsForAReplay_SaysSoUntilItEnds()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await primary.AskAsync("alter system set synchronous_standby_names = 'copy'");
        await primary.AskAsync("select pg_reload_conf()");
        await primary.UntilAsync("select sync_state from pg_stat_replication", "sync");
        await replica.AskAsync("select pg_wal_replay_pause()");
        var memory = new ReplicaStateFile(primary.Beside("copy"), new NodeId("a"));
        var commits = new UnappliedCommits(
            new ReplicaContext("shop", primary.Files, memory, _ => primary.Address, TimeSpan.Zero, _ => { })
            {
                HungAfter = () => TimeSpan.Zero,
            }
        );
        var test = TestContext.Current.CancellationToken;
        await using var session = await primary.OpenAsync();
        await using var client = await primary.OpenAsync();
        _ = await client.AskAsync("set synchronous_commit = remote_apply", test);

        var commit = client.AskAsync("create table waits ()", test);
        await primary.UntilAsync(
            "select count(*) from pg_stat_activity, pg_stat_replication "
                + "where wait_event = 'SyncRep' and flush_lsn = pg_current_wal_flush_lsn()",
            "1"
        );

        Assert.StartsWith("commits with remote_apply wait", await commits.FindAsync(session, test));
        await replica.AskAsync("select pg_wal_replay_resume()");
        _ = await commit;
        Assert.Null(await commits.FindAsync(session, test));
    }
}
