using System.Diagnostics;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class SwitchoverTests
{
    private const int Rounds = 4;

    /// <summary>Sessions that are ended again and again do not last this long.</summary>
    private static readonly TimeSpan Peace = TimeSpan.FromSeconds(1);

    private const int Freeze = 19;
    private const int Continue = 18;

    /// <summary>The primary moves under a writing client, several times. The former one follows at once, because the
    /// next one has all its WAL.</summary>
    [Fact]
    public async Task HandOver_UnderWrites_LeavesNothingBehind()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio[trio.State.Last.Node].Database.AskAsync("create table t (i int)");
        await using var client = new RowClient(trio);
        for (var round = 0; round < Rounds; round++)
        {
            await client.NextAsync(Stopwatch.GetTimestamp());
            await MoveAsync(trio, client, DatabaseTrio.Names[(round + 1) % DatabaseTrio.Names.Length]);
        }
        await client.EndAsync();

        await using var session = await trio[trio.State.Last.Node].Database.OpenAsync();
        var rows = (await session.AskAsync("select i from t", CancellationToken.None))
            .Select(r => int.Parse(r[0]!))
            .ToHashSet();
        Assert.DoesNotContain(client.Acknowledged.Keys, number => !rows.Contains(number));
    }

    /// <summary>The sessions of clients end in vain, but not again and again.</summary>
    [Fact]
    public async Task PrepareAsync_StandbyStandsStill_LetsClientsWork()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        // No handover begins while the primary believes that the replica is far behind.
        await primary.UntilAsync("select replay_lsn >= pg_current_wal_flush_lsn() from pg_stat_replication", "t");
        var receiver = int.Parse((await replica.AskAsync("select pid from pg_stat_wal_receiver"))!);
        await using var session = await primary.OpenAsync();
        await using var client = await RowClient.OpenAsync(primary);
        _ = Posix.Kill(receiver, Freeze);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);

        var preparing = new PrimarySwitchover(session, primary.Server.Running!.Id, "copy").PrepareAsync(end.Token);

        while (!preparing.IsCompleted && await WorksAsync(client, TimeSpan.Zero))
            await Task.Yield();
        while (true)
        {
            await using var next = await RowClient.OpenAsync(primary);
            if (await WorksAsync(next, Peace))
                break;
        }
        Assert.False(preparing.IsCompleted);
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => preparing);
        _ = Posix.Kill(receiver, Continue);
        Assert.Equal("on", await session.OneAsync("show synchronous_commit", CancellationToken.None));
    }

    /// <summary>Its session cannot end while the main process is halted.</summary>
    [Fact]
    public async Task PrepareAsync_ParallelQueryRuns_EndsWhileItsSessionIsLeft()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await using var session = await primary.OpenAsync();
        await using var client = await RowClient.OpenAsync(primary);
        var test = TestContext.Current.CancellationToken;
        await client.AskAsync(
            "select set_config(name, 'on', false) from pg_settings where name ~ 'force_parallel_mode|debug_parallel_q'",
            test
        );
        var (id, query) = (client.ProcessId, client.AskAsync("select pg_sleep(3600)", test));
        await primary.UntilAsync("select count(*) from pg_stat_activity where backend_type = 'parallel worker'", "1");
        var server = primary.Server.Running!.Id;

        await new PrimarySwitchover(session, server, "copy").PrepareAsync(test);

        Assert.NotNull(await session.OneAsync($"select 1 from pg_stat_activity where pid = {id}", test));
        _ = Posix.Kill(server, Continue);
        await Assert.ThrowsAsync<DatabaseException>(() => query);
    }

    /// <summary>Its next commit could reach only another replica, which would then take over.</summary>
    [Fact]
    public async Task PrepareAsync_CommitWaitsForReplicas_WaitsForItsSession()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await using var session = await primary.OpenAsync();
        await using var observer = await primary.OpenAsync();
        var (server, clock, test) = (primary.Server.Running!, new StillClock(), TestContext.Current.CancellationToken);
        await new ListProof(primary.Files, primary.Settings).EnforceAsync(server, session, SyncList.Closed, test);
        await using var client = await RowClient.OpenAsync(primary);
        var ofClient = $"from pg_stat_activity where pid = {client.ProcessId}";
        var commit = client.AskAsync("insert into t values (1)", test);
        await primary.UntilAsync($"select wait_event {ofClient}", "SyncRep");

        var preparing = new PrimarySwitchover(session, server.Id, "copy") { Time = clock }.PrepareAsync(test);

        while (!preparing.IsCompleted && ProcessStat.Of(server.Id) is not { State: 'T' })
            await clock.NextPollAsync(preparing);
        for (var poll = 0; poll < 30; poll++)
            await clock.NextPollAsync(preparing);
        var (wasDone, wait) = (preparing.IsCompleted, await observer.OneAsync($"select wait_event {ofClient}", test));
        await observer.AskAsync($"select pg_cancel_backend(pid) {ofClient}", test);
        await preparing;
        _ = Posix.Kill(server.Id, Continue);
        _ = await Task.WhenAny(commit);
        Assert.False(wasDone);
        Assert.Equal("SyncRep", wait);
        Assert.Null(await observer.OneAsync($"select 1 {ofClient}", test));
    }

    private static async Task<bool> WorksAsync(DatabaseSession client, TimeSpan time)
    {
        try
        {
            var since = Stopwatch.GetTimestamp();
            do await client.AskAsync("select 1", TestContext.Current.CancellationToken);
            while (Stopwatch.GetElapsedTime(since) < time);
            return true;
        }
        catch (DatabaseException)
        {
            return false;
        }
    }

    private static async Task MoveAsync(DatabaseTrio trio, RowClient client, NodeId next)
    {
        var old = trio.State.Last.Node;
        var end = trio.State.Last.At;
        var ordered = Stopwatch.GetTimestamp();
        var server = trio[old].Database.Server.Running!.Id;
        trio.MoveTo(next);
        await trio.UntilAsync(old, r => r.Used == end && r.Role is ReplicaRole.Down or ReplicaRole.Standby);
        var stopped = Stopwatch.GetTimestamp();
        Assert.True(
            trio[old].Database.Server.Running?.Id != server
                || Stopwatch.GetElapsedTime(ordered, stopped) >= PrimarySteps.PortTimeout,
            "the address would leave while the server still has its port"
        );
        var takeover = trio.BeginTakeover();
        var reports = new List<ReplicaReport>();
        foreach (var node in DatabaseTrio.Names.Where(n => n != old))
            reports.Add(await trio.UntilAsync(node, r => r.IsSilent && r.Entry == takeover));
        var reported = Stopwatch.GetTimestamp();

        var chosen = reports.Single(r => r.Copy == trio.State.Move!.Copy);
        Assert.Equal(reports.Max(r => r.End), chosen.End);
        trio.PromoteTo(next, chosen.End, SyncList.Of(reports.Where(r => r != chosen).Select(r => r.Copy), 1));
        var written = await client.NextAsync(reported);
        var last = client.Acknowledged.Values.Where(t => t < written).Max();
        var back = await trio.UntilAsync(old, r => r.Receipt == StreamState.Streaming);
        var returned = Stopwatch.GetTimestamp();
        Assert.Equal(trio.State.Last.At, back.Entry);
        await trio.SecureAsync();
        TestContext.Current.SendDiagnosticMessage(
            $"{old} to {next}: no row for {Ms(last, written)}; prepared {Ms(ordered, last)}, "
                + $"stopped {Ms(last, stopped)}, "
                + $"reported {Ms(stopped, reported)}, first row {Ms(reported, written)}; "
                + $"returned after {Ms(written, returned)}"
        );
    }

    private static string Ms(long since, long until) =>
        $"{Stopwatch.GetElapsedTime(since, until).TotalMilliseconds:0} ms";

    /// <summary>A clock whose timers run, but with which no timeout passes.</summary>
    private sealed class StillClock : TimeProvider
    {
        private TaskCompletionSource _poll = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task NextPollAsync(Task work) => await Task.WhenAny(Volatile.Read(ref _poll).Task, work);

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Interlocked.Exchange(ref _poll, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
