using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Events;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Floating addresses on real kernels: their owner is frozen, another program removes them, or another host
/// has them.</summary>
[Calm]
public sealed class AddressStories
{
    private static readonly IPAddress Front1 = ClusterConfiguration.AddressOf(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Daemon and guard are frozen, and the address is still on its interface. Only the gate blocks
    /// it.</summary>
    [Timed]
    [Fact]
    public async Task FrozenOwner_KernelGoesOn_AnswersNobodyBeforeAnotherTakesOver()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var frozen = cluster.Daemons[0];
        using var asker = cluster.Network.Client.Ask(Front1);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );
        var frozenAt = cluster.Network.Now;
        await FreezeAsync(frozen);
        var first = await cluster.WithinTimeoutAsync(
            "another answers",
            ct => asker.FirstAsync(h => h != "node1", frozenAt, ct),
            Test
        );
        Assert.Contains(Front1, frozen.Host.Within(NetlinkAddresses.List).Select(a => a.Address));
        Assert.DoesNotContain(asker.Answers, a => a.Host == "node1" && a.ReceivedAt >= first.SentAt);
    }

    /// <summary>Without the gate, the kernel of the frozen host continues to answer, and the story above would fail.
    /// The next owner notices this and does not take the address.</summary>
    [Timed]
    [Fact]
    public async Task FrozenOwner_WithoutTheGate_StillAnswersAndNobodyTakesTheAddress()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var (frozen, survivor) = (cluster.Daemons[0], cluster.Daemons[1]);
        using var asker = cluster.Network.Client.Ask(Front1);
        await FreezeAsync(frozen);
        await frozen.Host.RunAsync(["nft", "flush", "ruleset"], Test);
        await cluster.UntilAsync(
            survivor,
            "a start was refused",
            s =>
                s.Slots.Any(x =>
                    x.Slot == "ip:front1@node1"
                    && x.LastFailure.Contains("is in use by another host (02:00:00:88:00:0b)", StringComparison.Ordinal)
                ),
            Test
        );
        var now = cluster.Network.Now;
        await cluster.WithinTimeoutAsync(
            "node1 still answers",
            ct => asker.FirstAsync(h => h == "node1", now, ct),
            Test
        );
        Assert.DoesNotContain(asker.Answers, a => a.Host != "node1");
    }

    [Fact]
    public async Task AddressDeletedBySomebody_PutBackAtOnceAndNamedInAnEvent()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Calm, Test);
        var owner = cluster.Daemons[0];
        using var observer = cluster.Observe();
        await cluster.WithinTimeoutAsync(
            "its home node has it",
            ct => observer.WaitForAsync(Front1, ct, "node1"),
            Test
        );
        Assert.Equal(
            0,
            (await owner.Host.RunAsync(["ip", "addr", "del", $"{Front1}/24", "dev", "eth0"], Test)).ExitCode
        );
        await cluster.UntilEventAsync(
            owner,
            "an event names it",
            e =>
                e.Event == "address.disturbed"
                && e.Detail?.Contains($"{Front1} was removed from eth0, not by drcm", StringComparison.Ordinal) == true,
            Test
        );
        await cluster.WithinTimeoutAsync("it is back", ct => observer.WaitForAsync(Front1, ct, "node1"), Test);
        // On a busy machine, the observer may miss the moment in which the address is gone.
        var changes = observer.Changes.Where(c => c.Address.Equals(Front1)).ToArray();
        if (changes is [_, var away, var back])
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"put back after {(back.At - away.At).TotalMilliseconds:0} ms"
            );
        Assert.DoesNotContain(changes, c => c.Holders.Any(h => h != "node1"));
        Assert.Equal(
            "node1",
            (await cluster.StatusAsync(owner, Test)).Slots.First(s => s.Slot == "ip:front1@node1").Owner
        );
    }

    /// <summary>Another program or a person has added the address to another interface. drcm cannot know why, and
    /// leaves it there. The floating address works all the same, whichever node owns it.</summary>
    [Timed]
    [Fact]
    public async Task AddressOfTheHostOnAnotherInterface_StaysAndStatusNamesIt()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var (owner, other) = (cluster.Daemons[0], cluster.Daemons[1]);
        foreach (var daemon in (HostDaemon[])[owner, other])
            Assert.Equal(
                0,
                (await daemon.Host.RunAsync(["ip", "addr", "add", $"{Front1}/32", "dev", "lo"], Test)).ExitCode
            );
        await cluster.UntilAsync(
            other,
            "status names both",
            s =>
                s.Disturbances.Count(d =>
                    d.Detail.Contains($"this host has {Front1} as its own on lo", StringComparison.Ordinal)
                ) == 2,
            Test
        );
        using var asker = cluster.Network.Client.Ask(Front1);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );
        await owner.PowerOffAsync(Test);
        await cluster.WithinTimeoutAsync(
            "node2 answers",
            ct => asker.FirstAsync(h => h == "node2", TimeSpan.Zero, ct),
            Test
        );
        Assert.Contains(other.Host.Within(NetlinkAddresses.List), a => a.Interface == "lo" && a.Address.Equals(Front1));
        await cluster.RepairAsync(Test);
        foreach (var daemon in (HostDaemon[])[owner, other])
            await daemon.Host.RunAsync(["ip", "addr", "del", $"{Front1}/32", "dev", "lo"], Test);
        await cluster.UntilAsync(
            other,
            "nothing is left of it",
            s => s.Disturbances.All(d => d.Trouble != AddressTrouble.OwnOfHost),
            Test
        );
    }

    /// <summary>A floating address is on the interface of a node that does not own it, which must not last.</summary>
    [Fact]
    public Task AddressLeftByAnEarlierLife_SweptWhenTheDaemonStarts() => SweepAsync(isBootedAnew: false);

    [Timed]
    [Fact]
    public Task AddressLeftByAnEarlierLife_SweptWhenTheHostBoots() => SweepAsync(isBootedAnew: true);

    private static async Task SweepAsync(bool isBootedAnew)
    {
        // A host that has booted is admitted only after D.
        await using var cluster = await UsualCluster.StartAsync(
            isBootedAnew ? ClusterTiming.Story : ClusterTiming.Calm,
            Test
        );
        var other = cluster.Daemons[1];
        await other.TerminateAsync(Test);
        if (isBootedAnew)
        {
            await other.PowerOffAsync(Test);
            await other.Host.PowerOnAsync(Test);
        }
        Assert.Equal(
            0,
            (await other.Host.RunAsync(["ip", "addr", "add", $"{Front1}/32", "dev", "eth0"], Test)).ExitCode
        );
        await other.StartAsync(Test);
        await cluster.UntilAsync(
            other,
            "status says why",
            s =>
                s.Disturbances.Any(d =>
                    d.Node == other.Name
                    && d.Detail.StartsWith(
                        $"{Front1}/32 is on eth0, not by drcm; only the owner of ip:front1 may have it there",
                        StringComparison.Ordinal
                    )
                ),
            Test
        );
        await cluster.UntilAsync(
            "it was taken away",
            () => !other.Host.Within(NetlinkAddresses.List).Exists(a => a.Address.Equals(Front1)),
            Test
        );
        await cluster.UntilAtHomeAsync(Test);
    }

    /// <summary>A neighbour that has missed every announcement, or knows the hardware address of another host, learns
    /// of the owner although nothing moves.</summary>
    [Fact]
    public async Task NeighbourKnowsTheWrongHost_LearnsOfTheOwnerFromThePeriodicAnnouncements()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Calm, Test);
        var client = cluster.Network.Client;
        await client.IsAnsweredByAsync(Front1, TimeSpan.FromSeconds(2));
        await client.RunAsync(
            [
                "ip",
                "neigh",
                "replace",
                Front1.ToString(),
                "lladdr",
                "02:00:00:88:00:0c",
                "nud",
                "reachable",
                "dev",
                "eth0",
            ],
            Test
        );
        await cluster.UntilAsync(
            "the client knows node1",
            async ct =>
                (await client.RunAsync(["ip", "neigh", "show", "to", Front1.ToString()], ct)).Output.Contains(
                    "02:00:00:88:00:0b",
                    StringComparison.Ordinal
                ),
            Test
        );
    }

    /// <summary>Freezes all processes of drcm on the host. The address loses its lifetime, as if a custom script had
    /// added it. Otherwise the kernel would remove the address, and the test would not show what the gate
    /// does.</summary>
    private static async Task FreezeAsync(HostDaemon daemon)
    {
        daemon.ExpectEnd();
        await daemon.Host.RunAsync(["pkill", "-STOP", "-x", "drcmd"], Test);
        await daemon.Host.RunAsync(
            ["ip", "addr", "change", $"{Front1}/24", "dev", "eth0", "valid_lft", "forever", "preferred_lft", "forever"],
            Test
        );
    }
}
