using System.Net;
using System.Threading.Channels;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Drbd;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary>The daemon learns of a detached disk from DRBD's events, and from its periodic look if they fail.</summary>
public sealed class DiskMonitorTests : IDisposable
{
    private const string Peer = "zz-peer";

    private const string Configuration = """
        [CM_SERVER]
        [CM_FILESYSTEMS]
        data, drbd:r0, /srv/data, /nfs.sh
        [CM_NODE]
        nodename = n1
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_filesystems = data
        [CM_NODE]
        nodename = n2
        hostname = b
        keep_alive_ip = 192.0.2.2
        node_backup_filesystems = n1:data
        [CM_NODE]
        nodename = n3
        hostname = c
        keep_alive_ip = 192.0.2.3
        witness = 1
        """;

    private static readonly string Own = Dns.GetHostName();

    private readonly DrbdHosts _drbd = new(Own, Peer);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _drbd.Dispose();

    [Fact]
    public Task Run_PeerDetachesAndNoLookIsDue_ReportsItAfterTheEvent() =>
        DetachAsync(TimeSpan.FromDays(20), async () =>
        {
            await Wait.UntilAsync(() => _drbd[$"{Own}/events"] is not null, Test);
            _drbd[$"{Peer}/disk"] = "Diskless";
            await File.AppendAllTextAsync(
                Path.Combine(_drbd.Programs, Own, "events"),
                "change peer-device name:r0 peer-disk:Diskless\n",
                Test
            );
        });

    [Fact]
    public Task Run_PeerDetachesAndEventsFail_ReportsItAfterTheNextLook()
    {
        _drbd["no-events"] = "";
        return DetachAsync(TimeSpan.FromMilliseconds(200), () =>
        {
            _drbd[$"{Peer}/disk"] = "Diskless";
            return Task.CompletedTask;
        });
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public async Task Run_KernelLosesItsFencingPolicy_WithdrawsTheGuardAlsoBesideATypingError(string? typo)
    {
        _drbd["typo"] = typo;
        _drbd["config.xml"] = await File.ReadAllTextAsync(Path.Combine(DrbdHosts.TestData, "config.xml"), Test);

        var report = await ReportAfterAsync(TimeSpan.FromMilliseconds(50), () =>
            Task.FromResult(_drbd["fencing"] = "dont-care")
        );

        Assert.Equal(DiskNews.Unguarded, report.News);
    }

    /// <summary>An owner that was cut off has to return with the news that it is secondary.</summary>
    [Fact]
    public async Task Run_NoLeaderAnswersAReport_GoesOnLooking()
    {
        (_drbd[$"{Own}/role"], _drbd[$"{Peer}/disk"]) = ("Primary", "Diskless");
        var (asked, isSecondary) = (0, false);
        var monitor = MonitorOf(TimeSpan.FromMilliseconds(50));
        monitor.Changed = (reports, _) => Volatile.Write(ref isSecondary, reports is [{ IsPrimary: false }]);
        monitor.Tell = (_, cancellationToken) =>
        {
            Interlocked.Increment(ref asked);
            return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        };

        await WhileRunningAsync(monitor, async () =>
        {
            await Wait.UntilAsync(() => Volatile.Read(ref asked) > 0, Test);
            _drbd[$"{Own}/role"] = "Secondary";
            await Wait.UntilAsync(() => Volatile.Read(ref isSecondary), Test);
        });

        Assert.Equal(1, asked);
    }

    /// <summary>A pipe breaks only if no process can read it. Otherwise each killed daemon would leave a
    /// <c>drbdsetup</c> behind.</summary>
    [Fact]
    public async Task Follow_ItsOutput_IsOpenForWritingOnly()
    {
        using var programs = new TemporaryDirectory();
        programs.Write(
            "drbdsetup",
            $"#!/bin/sh\nflags=$(grep ^flags: /proc/$$/fdinfo/1)\necho \"$flags\" >{programs["flags"]}\n",
            isProgram: true
        );

        await new DrbdPrograms(new NodeId("n1"), new ScriptRunner()) { Folder = $"{programs.Root}/" }.FollowAsync(
            "r0",
            () => { },
            Test
        );

        Assert.EndsWith("1\n", await File.ReadAllTextAsync(programs["flags"], Test), StringComparison.Ordinal);
    }

    private async Task DetachAsync(TimeSpan interval, Func<Task> detach) =>
        Assert.Equal(new NodeId("n2"), (await ReportAfterAsync(interval, detach)).Node);

    private async Task<ReportDisk> ReportAfterAsync(TimeSpan interval, Func<Task> change)
    {
        _drbd[$"{Own}/role"] = "Primary";
        var (told, hasLooked, monitor) = (Channel.CreateUnbounded<ReportDisk>(), false, MonitorOf(interval));
        monitor.Changed = (reports, _) => Volatile.Write(ref hasLooked, !reports.IsEmpty);
        monitor.Tell = (report, cancellationToken) => told.Writer.WriteAsync(report, cancellationToken).AsTask();
        await WhileRunningAsync(monitor, async () =>
        {
            await Wait.UntilAsync(() => Volatile.Read(ref hasLooked), Test);
            await change();
            await Wait.UntilAsync(() => told.Reader.TryPeek(out _), Test);
        });
        return await told.Reader.ReadAsync(Test);
    }

    private DiskMonitor MonitorOf(TimeSpan interval)
    {
        var self = new NodeId("n1");
        var state = PredictedView.AfterStart(CmConfigReader.Read(Configuration).Definition!);
        return new DiskMonitor(self, new DrbdPrograms(self, new ScriptRunner()) { Folder = $"{_drbd.Programs}/" })
        {
            Interval = interval,
            State = () => state,
        };
    }

    private static async Task WhileRunningAsync(DiskMonitor monitor, Func<Task> story)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Test);
        var run = monitor.RunAsync(stop.Token);
        try
        {
            await story();
        }
        finally
        {
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        }
    }
}
