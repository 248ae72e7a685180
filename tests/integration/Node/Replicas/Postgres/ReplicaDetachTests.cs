using System.Net.Sockets;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Npgsql.Replication;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class ReplicaDetachTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private const int Freeze = 19;
    private const int Continue = 18;

    private const string Fill = "insert into t select generate_series(1, 1000)";

    [Fact]
    public async Task ReachAsync_StreamingStandby_ReceivesNothingMoreAndReportsAllItHas()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await replica.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");

        var end = await ReachAsync(replica);

        Assert.True(end >= new WalEnd(2, written), $"{end}");
        await primary.AskAsync(Fill);
        Assert.Equal(end, await ReachAsync(replica));
    }

    [Fact]
    public async Task ReachAsync_BrokenLineInTheSettings_NamesItAndSucceedsAfterItsCorrection()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        var settings = await File.ReadAllTextAsync(replica.Files.Settings);
        await File.WriteAllTextAsync(replica.Files.Settings, $"{settings}work_mem = '5MB' oops\n");

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => ReachAsync(replica));
        Assert.Contains("ignores all changes", refused.Message, StringComparison.Ordinal);

        await File.WriteAllTextAsync(replica.Files.Settings, settings);
        Assert.NotEqual(default, await ReachAsync(replica));
    }

    /// <summary>Replay is paused, so the process that carries out the reload cannot end the receiver.</summary>
    [Fact]
    public async Task ReachAsync_ReplayIsPaused_EndsTheReceiverAndCountsWhatIsNotReplayed()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await replica.AskAsync("select pg_wal_replay_pause()");
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await replica.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");
        Assert.Equal("t", await replica.AskAsync("select pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()"));

        Assert.True(await ReachAsync(replica) >= new WalEnd(2, written));

        Assert.Null(await replica.AskAsync("select 1 from pg_stat_activity where backend_type = 'walreceiver'"));
    }

    /// <summary>pg_stat_wal_receiver shows nothing while a receiver connects, but it may still succeed. The process
    /// that replays WAL is frozen, so it cannot end the receiver.</summary>
    [Fact]
    public async Task ReachAsync_ReceiverIsConnecting_EndsIt()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.CopyAsync();
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        silent.Listen();
        var address = new PrimaryAddress("127.0.0.1", ((IPEndPoint)silent.LocalEndPoint!).Port, "drcm", "");
        replica.Settings.Write(
            address.ConnInfo("copy").Replace("connect_timeout=5", "", StringComparison.Ordinal),
            SyncList.Closed
        );
        await replica.Server.StartAsync(None);
        await replica.UntilAsync("select count(*) from pg_stat_activity where backend_type = 'walreceiver'", "1");
        var receiver = int.Parse(
            (await replica.AskAsync("select pid from pg_stat_activity where backend_type = 'walreceiver'"))!
        );
        Assert.Null(await replica.AskAsync("select 1 from pg_stat_wal_receiver"));

        var startup = int.Parse(
            (await replica.AskAsync("select pid from pg_stat_activity where backend_type = 'startup'"))!
        );
        _ = Posix.Kill(startup, Freeze);

        var reached = ReachAsync(replica);

        Assert.True(SpinWait.SpinUntil(() => ProcessStat.Of(receiver) is not { IsAlive: true }, Timeout));
        _ = Posix.Kill(startup, Continue);
        await reached;
    }

    [Fact]
    public async Task ReachAsync_AfterARestart_CountsAllReceivedWal()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await replica.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");
        replica.Kill();
        await replica.StartAsync();

        Assert.True(await ReachAsync(replica) >= new WalEnd(2, written));
    }

    [Fact]
    public async Task ReachAsync_AllWalSendersAreInUse_CountsAllReceivedWal()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await replica.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");
        var (server, owner) = (replica.Server.Running!, replica.Files.Owner);
        PhysicalReplicationConnection[] backups =
        [
            .. Enumerable
                .Range(0, int.Parse((await replica.AskAsync("show max_wal_senders"))!))
                .Select(_ => new PhysicalReplicationConnection(
                    $"Host={server.Socket};Port={server.Port};Username={owner.Name}"
                )),
        ];
        foreach (var backup in backups)
            await await AccountThread.RunAsync(owner, () => backup.Open(None));

        Assert.True(await ReachAsync(replica) >= new WalEnd(2, written));

        foreach (var backup in backups)
            await backup.DisposeAsync();
    }

    [Fact]
    public async Task ConfirmAsync_AfterADetach_HoldsUntilMoreIsReceived()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await using var session = await replica.OpenAsync();
        var (detach, server) = (new ReplicaDetach(replica.Files), replica.Server.Running!);
        replica.Settings.Write("", SyncList.Closed);
        var end = await detach.ReachAsync(server, session, None);

        Assert.Equal(end, await detach.ConfirmAsync(server, session, None));
        Assert.Null(await detach.ConfirmAsync(server with { Id = 0 }, session, None));

        replica.Settings.Write(primary.Address.ConnInfo("copy"), SyncList.Closed);
        replica.Server.Reload();
        await primary.AskAsync(Fill);
        await replica.UntilAsync($"select pg_last_wal_receive_lsn() > '{WalText.Of(end.Position)}'", "t");
        Assert.True(await ReachAsync(replica) > end);
        Assert.Null(await detach.ConfirmAsync(server, session, None));
    }

    private static async Task<WalEnd> ReachAsync(TestDatabase replica)
    {
        replica.Settings.Write("", SyncList.Closed);
        await using var session = await replica.OpenAsync();
        return await new ReplicaDetach(replica.Files).ReachAsync(
            replica.Server.Running!,
            session,
            TestContext.Current.CancellationToken
        );
    }
}
