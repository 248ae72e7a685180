using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>The spool of one of three daemons is full, new, or refuses writes.</summary>
[Timed]
public sealed class OwnTroubleStories : IDisposable
{
    private const int DiskMebibytes = 40;

    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Loopback };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Spool_IsFull_TheNodeRestartsAndVotesInAFailover()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Prepare(3, text);
        await using var disk = await SmallDisk.MountAsync(_cluster.SpoolOf(3), DiskMebibytes, Test);
        await StartAsync(text);

        _cluster.Kill(3);
        disk.Fill();
        _cluster.Start(3, text);
        await _cluster.UntilAtHomeAsync(3, [1, 2, 3], Test);
        disk.Fill();
        _cluster.Kill(2);

        var status = await _cluster.UntilAsync(
            3,
            "app2 has moved",
            s => s.Slots.Single(l => l.Nickname == "app2") is { Phase: SlotPhase.Started, Owner: not "n2" },
            Test
        );
        Assert.Null(status.Trouble);
    }

    [Fact]
    public async Task Spool_IsNewAfterAClockThatWasAhead_TheNodeRejoins()
    {
        var text = _cluster.Text([1, 2, 3]);
        var ahead = DateTimeOffset.UtcNow.AddYears(1).ToUnixTimeMilliseconds();
        _cluster.Prepare(3, text);
        Directory.CreateDirectory(_cluster.SpoolOf(3));
        await File.WriteAllTextAsync(Path.Combine(_cluster.SpoolOf(3), "incarnation"), $"{ahead}\n", Test);
        await StartAsync(text);

        _cluster.Kill(3);
        await UntilAwayAsync();
        Directory.Delete(_cluster.SpoolOf(3), recursive: true);
        _cluster.Start(3, text);

        var status = await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        Assert.True(status.Nodes.Single(n => n.Name == "n3").Incarnation > ahead + 1);
    }

    /// <summary>The slots return 30 s after the last write error. The simulated cluster has that, in
    /// <c>ClusterStories</c>.</summary>
    [Fact]
    public async Task Spool_RefusesPromises_SlotsAreHandedOverInOrderAndTheNodeNoticesWhenThereIsRoom()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Prepare(3, text);
        await using var disk = await SmallDisk.MountAsync(_cluster.SpoolOf(3), DiskMebibytes, Test);
        await StartAsync(text);

        File.Delete(Path.Combine(_cluster.SpoolOf(3), "promises.spare"));
        disk.Fill();
        // n3 has to store on its disk that it no longer acknowledges n2.
        _cluster.Kill(2);
        var troubled = await UntilTroubledAsync();
        _cluster.Start(2, text);
        await UntilAwayAsync();
        var events = (await _cluster.RunAsync(1, ["events", "tail", "-n", "100", "--node", "n3"], Test)).Output;
        disk.MakeRoom();
        await _cluster.UntilAsync(
            1,
            "the disk of n3 works again",
            s => s.Nodes.Single(n => n.Name == "n3") is { IsTroubleOver: true } or { Standby: StandbyKind.None },
            Test
        );
        await _cluster.UntilEqualAsync(Test);

        Assert.Contains(
            "No space left on device",
            troubled.Nodes.Single(n => n.Name == "n3").Reason,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("node.down", events, StringComparison.Ordinal);
    }

    /// <summary>A flush may take seconds while a database writes. The daemon goes on meanwhile: otherwise the death of
    /// one node would take others with it.</summary>
    [Full]
    [Fact]
    public async Task Spool_Hangs_WhenAnotherNodeDies_TheDaemonKeepsItsLease()
    {
        var text = _cluster.Text([1, 2, 3]);
        await using var disk = await DiskOfThirdAsync(text);
        await StartAsync(text);

        await disk.FreezeAsync();
        try
        {
            // n3 has to store on its disk that it no longer acknowledges n2.
            _cluster.Kill(2);
            await _cluster.UntilAsync(
                3,
                "n2 has been silent for much longer than a lease lasts",
                s => s.Nodes.Single(n => n.Name == "n2").HeardMs > 2 * s.Cluster.DeadAfterMs,
                Test
            );
        }
        finally
        {
            await disk.ThawAsync();
        }
        _cluster.Start(2, text);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);

        var events = (await _cluster.RunAsync(1, ["events", "tail", "-n", "100", "--node", "n3"], Test)).Output;
        Assert.DoesNotContain("node.down", events, StringComparison.Ordinal);
        Assert.Equal(1, events.Split('\n').Count(e => e.Contains("node.started", StringComparison.Ordinal)));
    }

    /// <summary>Linux makes a file system read-only when its disk begins to fail. The node cannot write its log either,
    /// so it never reads that its slots were revoked. The other nodes expire it because it is behind (O7). Only a new
    /// mount makes the disk writable again, after the end of the daemon. Run this test by itself (<c>-explicit
    /// only</c>).</summary>
    [Fact(Explicit = true)]
    public async Task Spool_BecomesReadOnly_OthersTakeOverAndTheDaemonLivesOn()
    {
        var text = _cluster.Text([1, 2, 3]);
        await using var disk = await DiskOfThirdAsync(text);
        await StartAsync(text);

        disk.Fail();
        // n3 has to store on its disk that it no longer acknowledges n2.
        _cluster.Kill(2);
        var own = await _cluster.UntilAsync(3, "n3 says so itself", s => s.Trouble is not null, Test);
        _cluster.Start(2, text);
        var troubled = await UntilTroubledAsync();
        await UntilAwayAsync();
        _cluster.Kill(3);

        Assert.Contains(
            "Read-only file system",
            troubled.Nodes.Single(n => n.Name == "n3").Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(Health.Of(own).Sentences, s =>
            s.StartsWith("n3 has trouble of its own", StringComparison.Ordinal)
        );
    }

    /// <summary>Mounts a disk for the spool of n3, before its daemon starts.</summary>
    private Task<FailingDisk> DiskOfThirdAsync(string text)
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && FailingDisk.IsPossible,
            "needs root, loop devices and mkfs.ext4"
        );
        _cluster.Prepare(3, text);
        return FailingDisk.MountAsync(_cluster.SpoolOf(3), DiskMebibytes, Test);
    }

    private async Task StartAsync(string text)
    {
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
    }

    private Task<ClusterStatus> UntilTroubledAsync() =>
        _cluster.UntilAsync(
            1,
            "n3 stands by for its trouble",
            s => s.Nodes.Single(n => n.Name == "n3").Standby == StandbyKind.Trouble,
            Test
        );

    private Task<ClusterStatus> UntilAwayAsync() =>
        _cluster.UntilAsync(
            1,
            "app3 has moved",
            s => s.Slots.Single(l => l.Nickname == "app3") is { Phase: SlotPhase.Started, Owner: not "n3" },
            Test
        );
}
