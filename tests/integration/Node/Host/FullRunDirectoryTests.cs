using Drcm.Integration.Tests.Node.Resources.Crontabs;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Host.Files;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Resources.Crontabs;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

/// <summary>Other programs have filled the file system of the run directory.</summary>
[Calm]
public sealed class FullRunDirectoryTests
{
    private const int DiskMebibytes = 8;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Daemon_RunDirectoryIsFull_RestartsSaysSoAndTakesOver()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        using var cluster = new LoopbackCluster();
        var text = cluster.Text([1, 2, 3], witness: 3);
        cluster.Prepare(2, text);
        await using var disk = await SmallDisk.MountAsync(
            Path.GetDirectoryName(cluster.Socket(2))!,
            DiskMebibytes,
            Test
        );
        foreach (var node in new[] { 1, 2, 3 })
            cluster.Start(node, text);
        await cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);

        cluster.Kill(2);
        disk.Fill();
        cluster.Start(2, text);
        var status = await cluster.UntilAsync(1, "n2 reports it", s => s.Unfit.Any(u => u.Node == "n2"), Test);
        disk.Fill();
        Assert.Equal(0, (await cluster.RunAsync(1, ["node", "standby", "n1"], Test)).Exit);

        await cluster.UntilAsync(
            1,
            "app1 has moved",
            s => s.Slots.Single(l => l.Nickname == "app1") is { Phase: SlotPhase.Started, Owner: "n2" },
            Test
        );
        Assert.Contains(Health.Of(status).Sentences, s => s.Contains("run is full", StringComparison.Ordinal));
    }

    /// <summary>The other program takes each page that becomes free between two writes.</summary>
    [Fact]
    public async Task Writes_FullAgainAndAgain_CrontabsAndTheLargestTableOfTheGuardFit()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        using var host = new CronHost();
        await using var disk = await SmallDisk.MountAsync(host.RunDir, DiskMebibytes, Test);
        using var guard = new GuardMemory(host.RunDir, "boot");
        Assert.Null(RunReserve.Fill(host.RunDir));
        var crontab = host.Crontab("0 * * * * root a\n", script: host.Write("own.sh", "#!/bin/sh\n"));

        // Together, these writes are much larger than the reserve.
        for (var token = 1; token <= 20; token++)
        {
            disk.Fill();
            Assert.Null(host.Place().Start(crontab, new(token)).Problem);
            Assert.Equal(token, FirstMinute.Read(host.RunDir, crontab.Id)?.Token.Value);
            RunFile.Replace(host.RunDir, Path.Combine(host.RunDir, "large"), new string('x', 1_000_000));
        }
        disk.Fill();
        guard.Write(new byte[GuardMemory.TableBytesMax]);

        Assert.Equal(1, guard.TableNumber);
    }
}
