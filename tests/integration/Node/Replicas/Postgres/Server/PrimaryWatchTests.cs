using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>Rule 10 with real servers. Replicas whose WAL receivers hang look like those that are cut off.</summary>
[Calm]
public sealed class PrimaryWatchTests
{
    private const int Freeze = 19;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Watch_StandbysAreListedAndConfirmNothing_TheNextDaemonStopsThePrimary()
    {
        using var run = new TemporaryDirectory();
        await using var trio = await DatabaseTrio.StartAsync("wal_sender_timeout = 0\n");
        var primary = trio[DatabaseTrio.Names[0]].Database;
        var server = Postmaster.Of(primary.Files)!.Id;
        await using (var probe = new CommitProbe(server))
            Assert.True(await probe.IsConfirmedAsync(Test));
        await using (var first = new PrimaryWatch(new PrimaryTable(run.Root), Assert.Fail))
        {
            first.LeaseMoved(MonotonicClock.Now + TimeSpan.FromHours(1));
            first.See(server, needsBacking: true);
        }
        foreach (var name in DatabaseTrio.Names[1..])
        {
            var receiver = await trio[name].Database.AskAsync("select pid from pg_stat_wal_receiver");
            _ = Posix.Kill(int.Parse(receiver!), Freeze);
        }
        Assert.Equal("2", await primary.AskAsync("select count(*) from pg_stat_replication where state = 'streaming'"));
        var said = new TaskCompletionSource<string>();
        await using var next = new PrimaryWatch(new PrimaryTable(run.Root), said.SetResult);

        next.LeaseMoved(null);

        await trio.UntilAsync(DatabaseTrio.Names[0], report => report is { Role: ReplicaRole.Standby, IsSilent: true });
        Assert.Contains($"(process {server}) is stopped", await said.Task.WaitAsync(Test), StringComparison.Ordinal);
    }
}
