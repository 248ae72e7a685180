using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>Three real daemons on three hosts. Two hosts are lost for good, the third one continues, and the two return
/// together with their old disks and the old key.</summary>
[Timed]
public sealed class RecoveryStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task TwoOfThreeLost_ThirdContinues_ReturnedHostsReleaseEverythingAndJoinWithEmptySpools()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var (first, second, last) = (cluster.Daemons[0], cluster.Daemons[1], cluster.Daemons[2]);
        using var observer = cluster.Observe();
        var early = await last.Control.RecoveryAsync(Test);
        Assert.Equal("3 of 3 voters are reachable, which is a majority", early.WhyNot);

        await first.PowerOffAsync(Test);
        await second.PowerOffAsync(Test);
        var plan = early;
        await cluster.UntilAsync(
            "node3 has given the others up",
            async ct => (plan = await last.Control.RecoveryAsync(ct)).WhyNot == "",
            Test
        );
        Assert.Equal(["node1", "node2"], plan.Missing.Select(m => m.Node));
        Assert.Contains("ip:front1@node1", plan.Starts);
        var recovered = await last.Control.CommandAsync(
            new ClusterRecoverRequest([.. plan.Missing.Select(m => m.Node)], "the rack burnt"),
            Test
        );
        Assert.True(recovered.Outcome == CommandOutcome.Committed, string.Join('\n', recovered.Lines));
        await cluster.UntilAsync(
            last,
            "node3 runs everything",
            s => s.Cluster.HasQuorum && s.Slots.All(slot => slot.Phase == SlotPhase.Started && slot.Owner == "node3"),
            Test
        );
        Assert.Contains(await ClusterOfHosts.EventsAsync(last, Test), e =>
            e.Event == "cluster.recovered" && e.Reason.Contains("the rack burnt", StringComparison.Ordinal)
        );
        await last.Control.RotateKeyAsync(Test);
        await cluster.UntilAsync(
            "the key is rotated",
            async ct =>
                (await last.Control.KeyProgressAsync(ct)).Step == KeyStep.Done
                && (await last.Control.StatusAsync(ct)).Key!.Fingerprint != Fingerprint(first),
            Test
        );

        foreach (var daemon in new[] { first, second })
        {
            await daemon.Host.PowerOnAsync(Test);
            await daemon.StartAsync(Test);
        }
        foreach (var daemon in new[] { first, second })
            await cluster.UntilAsync(
                daemon,
                $"{daemon.Name} knows that it was left behind",
                s => s.Recovery is { IsLeftBehind: true, On: "node3" },
                Test
            );
        await cluster.UntilAsync(
            last,
            "node3 tells that both are back",
            s => s.Recovery!.Missing.All(m => m.RefusedMs is not null),
            Test
        );
        Assert.Empty((await HostView.OfAsync(first.Host, Test)).Resources);
        Assert.Empty((await HostView.OfAsync(second.Host, Test)).Resources);

        var refused = await first.Control.CommandAsync(new NodeStandbyRequest("node3"), Test);
        Assert.StartsWith("the cluster was recovered without node1", refused.Lines[0], StringComparison.Ordinal);

        // The refused nodes cannot reach the recovered one and restart. They remember the refusal, and do not form the
        // old cluster again.
        await cluster.Network.IsolateAsync(last.Host, Test);
        await first.KillAsync(Test);
        await first.StartAsync(Test);
        await cluster.UntilAsync(
            first,
            "node1 still knows",
            s => s.Recovery is { IsLeftBehind: true } && s.Cluster.Leader is null,
            Test
        );
        await cluster.Network.HealAsync(Test);

        await first.KillAsync(Test);
        foreach (var entry in Directory.GetFileSystemEntries(first.Host.SpoolDirectory))
        {
            if (Directory.Exists(entry))
                Directory.Delete(entry, recursive: true);
            else
                File.Delete(entry);
        }
        File.Copy(
            Path.Combine(last.Host.ConfigurationDirectory, ".auth", "authkey"),
            Path.Combine(first.Host.ConfigurationDirectory, ".auth", "authkey"),
            overwrite: true
        );
        await first.StartAsync(Test);
        await cluster.UntilAsync(
            first,
            "node1 is back with its own resources",
            s =>
                s.Nodes[0] is { Status: NodeStatus.Up, IsVoter: true }
                && s.Slots.Where(slot => slot.Home == "node1")
                    .All(slot => slot is { Phase: SlotPhase.Started, Owner: "node1" }),
            Test
        );
        Assert.Equal(0, observer.DoubleSamples);
    }

    private static string Fingerprint(HostDaemon daemon) =>
        Convert.ToHexStringLower(
            System.Security.Cryptography.SHA256.HashData(
                File.ReadAllBytes(Path.Combine(daemon.Host.ConfigurationDirectory, ".auth", "authkey"))
            )
        );
}
