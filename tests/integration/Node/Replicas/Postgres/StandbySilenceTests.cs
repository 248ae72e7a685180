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
public sealed class StandbySilenceTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private const int Freeze = 19;
    private const int Continue = 18;

    private const string Fill = "insert into t select generate_series(1, 1000)";

    [Fact]
    public async Task ReachAsync_StreamingStandby_ReceivesNothingMoreAndReportsAllItHas()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.MakeStandbyAsync();
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await standby.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");

        var end = await ReachAsync(standby);

        Assert.True(end >= new WalEnd(2, written), $"{end}");
        await primary.AskAsync(Fill);
        Assert.Equal(end, await ReachAsync(standby));
    }

    [Fact]
    public async Task ReachAsync_BrokenLineInTheSettings_NamesItAndSucceedsAfterItsCorrection()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.MakeStandbyAsync();
        var settings = await File.ReadAllTextAsync(standby.Files.Settings);
        await File.WriteAllTextAsync(standby.Files.Settings, $"{settings}work_mem = '5MB' oops\n");

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => ReachAsync(standby));
        Assert.Contains("ignores all changes", refused.Message, StringComparison.Ordinal);

        await File.WriteAllTextAsync(standby.Files.Settings, settings);
        Assert.NotEqual(default, await ReachAsync(standby));
    }

    /// <summary>Replay is paused, so the process that carries out the reload cannot end the receiver.</summary>
    [Fact]
    public async Task ReachAsync_ReplayIsPaused_EndsTheReceiverAndCountsWhatIsNotReplayed()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.MakeStandbyAsync();
        await standby.AskAsync("select pg_wal_replay_pause()");
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await standby.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");
        Assert.Equal("t", await standby.AskAsync("select pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()"));

        Assert.True(await ReachAsync(standby) >= new WalEnd(2, written));

        Assert.Null(await standby.AskAsync("select 1 from pg_stat_activity where backend_type = 'walreceiver'"));
    }

    /// <summary>pg_stat_wal_receiver shows nothing while a receiver connects, but it may still succeed. The process that replays
    /// WAL is frozen, so it cannot end the receiver.</summary>
    [Fact]
    public async Task ReachAsync_ReceiverIsConnecting_EndsIt()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.CopyAsync();
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        silent.Listen();
        var address = new PrimaryAddress("127.0.0.1", ((IPEndPoint)silent.LocalEndPoint!).Port, "drcm", "");
        standby.Settings.Write(address.ConnInfo("copy").Replace("connect_timeout=5", "", StringComparison.Ordinal), SyncList.Closed);
        await standby.Server.StartAsync(None);
        await standby.UntilAsync("select count(*) from pg_stat_activity where backend_type = 'walreceiver'", "1");
        var receiver = int.Parse((await standby.AskAsync("select pid from pg_stat_activity where backend_type = 'walreceiver'"))!);
        Assert.Null(await standby.AskAsync("select 1 from pg_stat_wal_receiver"));

        var startup = int.Parse((await standby.AskAsync("select pid from pg_stat_activity where backend_type = 'startup'"))!);
        _ = Posix.Kill(startup, Freeze);

        var reached = ReachAsync(standby);

        Assert.True(SpinWait.SpinUntil(() => ProcessStat.Of(receiver) is not { IsAlive: true }, Patience));
        _ = Posix.Kill(startup, Continue);
        await reached;
    }

    [Fact]
    public async Task ReachAsync_AfterARestart_CountsAllReceivedWal()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.MakeStandbyAsync();
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await standby.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");
        standby.Kill();
        await standby.StartAsync();

        Assert.True(await ReachAsync(standby) >= new WalEnd(2, written));
    }

    [Fact]
    public async Task ReachAsync_AllWalSendersAreInUse_CountsAllReceivedWal()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.MakeStandbyAsync();
        await primary.AskAsync(Fill);
        var written = WalText.Position(await primary.AskAsync("select pg_current_wal_flush_lsn()"))!.Value;
        await standby.UntilAsync($"select pg_last_wal_receive_lsn() >= '{WalText.Of(written)}'", "t");
        var (server, owner) = (standby.Server.Running!, standby.Files.Owner);
        PhysicalReplicationConnection[] backups =
        [
            .. Enumerable.Range(0, int.Parse((await standby.AskAsync("show max_wal_senders"))!))
                .Select(_ => new PhysicalReplicationConnection($"Host={server.Socket};Port={server.Port};Username={owner.Name}")),
        ];
        foreach (var backup in backups) await await AccountThread.RunAsync(owner, () => backup.Open(None));

        Assert.True(await ReachAsync(standby) >= new WalEnd(2, written));

        foreach (var backup in backups) await backup.DisposeAsync();
    }

    private static async Task<WalEnd> ReachAsync(TestDatabase standby)
    {
        standby.Settings.Write("", SyncList.Closed);
        await using var session = await standby.OpenAsync();
        return await new StandbySilence(standby.Files).ReachAsync(standby.Server.Running!, session, TestContext.Current.CancellationToken);
    }
}
