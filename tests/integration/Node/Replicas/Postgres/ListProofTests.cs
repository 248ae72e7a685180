using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class ListProofTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly SyncList OnlyB = SyncList.Of(["b"], 1);

    private const int Times = 20;
    private const string Insert = "insert into t values (1)";

    /// <summary>Only the checkpointer makes commits wait. Before that, pg_stat_replication shows the new list
    /// already.</summary>
    [Fact]
    public async Task EnforceAsync_CheckpointerIsBusy_WaitsUntilCommitsWait()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync("b");
        await using var session = await primary.OpenAsync();
        var checkpointer = int.Parse(
            (await session.OneAsync("select pid from pg_stat_activity where backend_type = 'checkpointer'", None))!
        );
        _ = Posix.Kill(checkpointer, 19);

        var proof = EnforceAsync(primary, session, OnlyB);
        await primary.UntilAsync("select sync_state from pg_stat_replication", "quorum");
        Assert.False(proof.IsCompleted);

        _ = Posix.Kill(checkpointer, 18);
        var since = await proof;
        while (
            await ServerQueries.ReplicasAsync(session, TestContext.Current.CancellationToken)
                is not [("b", var flushed, true, true)]
            || flushed < since
        )
            await Task.Yield();
        replica.Kill();
        var commit = primary.AskAsync(Insert);
        await primary.UntilAsync("select query from pg_stat_activity where wait_event = 'SyncRep'", Insert);
        Assert.False(commit.IsCompleted);
    }

    [Fact]
    public async Task EnforceAsync_EmptyList_CommitsWaitForNobody()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var session = await primary.OpenAsync();
        await EnforceAsync(primary, session, OnlyB);

        await EnforceAsync(primary, session, SyncList.Nobody);

        await session.AskAsync(Insert, None);
        Assert.Empty(await ServerQueries.ReplicasAsync(session, None));
    }

    [Fact]
    public async Task EnforceAsync_OtherNumber_IsSeenByEverySender()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var b = await primary.MakeStandbyAsync("b");
        await using var c = await primary.MakeStandbyAsync("c");
        await using var session = await primary.OpenAsync();
        await EnforceAsync(primary, session, SyncList.Of(["b", "c"], 1));
        var sender = int.Parse(
            (await session.OneAsync("select pid from pg_stat_replication where application_name = 'c'", None))!
        );
        _ = Posix.Kill(sender, 19);

        var proof = EnforceAsync(primary, session, SyncList.Of(["b", "c"], 2));
        await primary.UntilAsync("select sync_priority from pg_stat_replication where application_name = 'b'", "2");
        Assert.False(proof.IsCompleted);

        _ = Posix.Kill(sender, 18);
        await proof;
    }

    /// <summary>A new order may come at any moment, and must not wait for the former one.</summary>
    [Fact]
    public async Task EnforceAsync_CancelledDuringACommit_Ends()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync("b");
        await using var session = await primary.OpenAsync();
        var checkpointer = int.Parse(
            (await session.OneAsync("select pid from pg_stat_activity where backend_type = 'checkpointer'", None))!
        );
        _ = Posix.Kill(checkpointer, 19);
        for (var time = 0; time < Times; time++)
        {
            using var cancel = new CancellationTokenSource();
            var proof = new ListProof(primary.Files, primary.Settings).EnforceAsync(
                primary.Server.Running!,
                session,
                OnlyB,
                cancel.Token
            );
            await primary.UntilAsync(
                "select count(*) > 0 from pg_stat_activity where query like '%pg_logical_emit_message%' and pid "
                    + "<> pg_backend_pid()",
                "t"
            );
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => proof);
        }
    }

    private static Task<long> EnforceAsync(TestDatabase primary, DatabaseSession session, SyncList list) =>
        new ListProof(primary.Files, primary.Settings).EnforceAsync(
            primary.Server.Running!,
            session,
            list,
            TestContext.Current.CancellationToken
        );
}
