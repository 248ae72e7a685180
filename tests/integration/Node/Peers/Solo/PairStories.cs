using System.Text.Json;
using Drcm.Integration.Tests.Node.History;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.History.AuditTool;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

/// <summary>Two daemons on two hosts are the only voters. A third host can join them as a witness or as a
/// worker.</summary>
[Timed]
public sealed class PairStories
{
    private static readonly IPAddress Front1 = PairConfiguration.AddressOf(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task HostGone_AndBack_TheOtherGoesOnAloneThenBothHoldOneHistory()
    {
        await using var cluster = await StartAsync();
        var (gone, survivor) = (cluster.Daemons[0], cluster.Daemons[1]);
        var before = (await cluster.StatusAsync(survivor, Test)).Cluster.Pair!.Generation;
        using var observer = cluster.Observe();
        var lost = cluster.Network.Now;
        await gone.PowerOffAsync(Test);
        var taken = await cluster.WithinTimeoutAsync(
            "node2 has node1's address",
            ct => observer.WaitForAsync(Front1, ct, "node2"),
            Test
        );
        Record("host gone to its address on the other one", taken.At - lost);
        await cluster.UntilAsync(survivor, "node2 has everything", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        await AssertNoGapAsync(cluster, survivor);

        await RepairAsync(cluster);
        Assert.Equal(before + 1, (await cluster.StatusAsync(gone, Test)).Cluster.Pair!.Generation);
        var (events1, events2) = (
            await ClusterOfHosts.EventsAsync(gone, Test),
            await ClusterOfHosts.EventsAsync(survivor, Test)
        );
        Assert.Contains(events2, e => e.Event == "quorum.solo_entered");
        // One of them may have applied more than the other when it was asked.
        var end = Math.Min(events1[^1].Index, events2[^1].Index);
        Assert.Equal(events2.Last(e => e.Index <= end).Reason, events1.Last(e => e.Index <= end).Reason);
        Assert.Equal(0, observer.DoubleSamples);
        Assert.Contains(Directory.GetDirectories(gone.Host.SpoolDirectory), d =>
            Path.GetFileName(d).StartsWith($"raft-{before + 1}-node2-", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task NodeStoppedInOrder_TheOtherTakesOverAndKeepsWhatItHas()
    {
        await using var cluster = await StartAsync(needsSilence: false);
        var stopped = cluster.Daemons[0];
        using var observer = cluster.Observe();
        Assert.Equal(0, await stopped.TerminateAsync(Test));
        var taken = await cluster.WithinTimeoutAsync(
            "node2 has node1's address",
            ct => observer.WaitForAsync(Front1, ct, "node2"),
            Test
        );
        await cluster.UntilAsync(
            "node2 has seen no sign of the other daemon for two D",
            () => cluster.Network.Now - taken.At > cluster.Timing.DeadAfter * 2,
            Test
        );
        Assert.Equal(["node2"], observer.Changes.Last(c => c.Address.Equals(Front1)).Holders);
        // The guard of the stopped daemon has reported that nothing is left on its host, although that host still
        // answers.
        await cluster.UntilAsync(
            cluster.Daemons[1],
            "node2 goes on alone",
            s => s.Cluster is { HasQuorum: true, Pair.IsAlone: true },
            Test
        );
        await AssertNoGapAsync(cluster, cluster.Daemons[1]);
        await RepairAsync(cluster);
        Assert.Equal(0, observer.DoubleSamples);
    }

    [Fact]
    public async Task WitnessThenWorkerAddedAndRemovedWhileRunning_NothingIsRestarted()
    {
        await using var cluster = await StartAsync(needsSilence: false);
        var (first, second) = (cluster.Daemons[0], cluster.Daemons[1]);
        var before = await cluster.StatusAsync(first, Test);
        foreach (var third in new[] { ThirdNode.Witness, ThirdNode.Worker })
        {
            await ApplyAsync(cluster, third);
            await cluster.UntilAsync(
                second,
                $"the {third} votes, and what it has at home runs there",
                s => HasThird(s, third),
                Test
            );
            Assert.Equal(ClusterOfHosts.Tokens(before), await TokensOfThePairAsync(cluster));
            await cluster.UntilAsync(first, "it knows that neither may go on alone", s => s.Cluster.Pair is null, Test);

            await ApplyAsync(cluster, ThirdNode.None);
            await cluster.UntilAsync(
                second,
                "either may go on alone again",
                s =>
                    s.Nodes.Count(n => n.IsVoter) == 2
                    && s.Cluster.Pair is { MayGoAlone: true } p
                    && p.Generation == before.Cluster.Pair!.Generation,
                Test
            );
            Assert.Equal(ClusterOfHosts.Tokens(before), await TokensOfThePairAsync(cluster));
        }
    }

    /// <summary>The router first reaches one node, then only the other. So both continue alone, one after the other,
    /// and then meet.</summary>
    [Fact]
    public async Task BothAloneInTurn_Meeting_OneHistoryCountsAndTheOtherIsKeptBesideIt()
    {
        await using var cluster = await StartAsync();
        var (first, second) = (cluster.Daemons[0], cluster.Daemons[1]);
        var number = (await cluster.StatusAsync(first, Test)).Cluster.Pair!.Generation + 1;
        using var observer = cluster.Observe();
        // A router that forwards could deliver a delayed keep-alive, from which node1 would learn of the newer
        // generation. Then node1 would not continue with its own.
        Assert.Equal(
            0,
            (await cluster.Network.Client.RunAsync(["sysctl", "-qw", "net.ipv4.ip_forward=0"], Test)).ExitCode
        );
        await cluster.Network.IsolateAsync(first.Host, Test);
        await cluster.UntilAsync(second, "node2 has everything", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        await cluster.Network.IsolateAsync(second.Host, Test);
        await cluster.UntilAsync(first, "node1 has everything", s => ClusterOfHosts.IsWithout(s, "node2"), Test);

        await RepairAsync(cluster);
        foreach (var daemon in new[] { first, second })
        {
            var status = (await cluster.StatusAsync(daemon, Test)).Cluster.Pair!;
            Assert.Equal((number, "node2", "node1"), (status.Generation, status.Owner, status.Lost));
            Assert.Single(await ClusterOfHosts.EventsAsync(daemon, Test), e =>
                e.Event == "quorum.conflict" && e.Node == "node1"
            );
        }
        // The history follows the log by a moment, and for another one there is no file.
        await cluster.UntilAsync(
            "node1 has a new history",
            async _ =>
            {
                using var report = new StringWriter();
                Task asked = DaemonAsk.ReportAsync(first.Host.RunDirectory, ["--since=1h", "--json"], report);
                await Task.WhenAny(asked);
                return report.ToString().Contains($"{{\"name\":\"raft-{number}-node1-", StringComparison.Ordinal)
                    && Directory.GetFiles(first.Host.SpoolDirectory, $"audit.db.raft-{number}-node1-*").Length > 0;
            },
            Test
        );
        Assert.Equal(0, observer.DoubleSamples);
    }

    /// <summary>Both reach the router, so both take all addresses. The winner's own one has never moved, but a
    /// neighbour may have heard the other node last.</summary>
    [Fact]
    public async Task BothAloneAtOnce_Meeting_EachAddressIsAnnouncedAgain()
    {
        const string Stale = "02:00:00:00:00:99";
        await using var cluster = await StartAsync();
        var (first, second, client) = (cluster.Daemons[0], cluster.Daemons[1], cluster.Network.Client);
        Assert.Equal(0, (await client.RunAsync(["sysctl", "-qw", "net.ipv4.ip_forward=0"], Test)).ExitCode);
        await cluster.Network.PartitionAsync([first.Host], [second.Host], Test);
        await cluster.UntilAsync(first, "node1 has everything", s => ClusterOfHosts.IsWithout(s, "node2"), Test);
        await cluster.UntilAsync(second, "node2 has everything", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        foreach (var address in (IPAddress[])[Front1, PairConfiguration.AddressOf(2)])
        {
            string[] words = ["ip", "neigh", "replace", $"{address}", "lladdr", Stale, "dev", "eth0", "nud", "stale"];
            Assert.Equal(0, (await client.RunAsync(words, Test)).ExitCode);
        }

        await RepairAsync(cluster);

        Assert.DoesNotContain(Stale, (await client.RunAsync(["ip", "neigh"], Test)).Output, StringComparison.Ordinal);
    }

    /// <summary>Both hosts were off. The last survivor continues by itself. The other node waits for it, or for an
    /// operator's confirmation that it is off.</summary>
    [Fact]
    public async Task BothOff_LastOneAliveGoesOnByItself_TheOtherOneByAnOperatorsWord()
    {
        await using var cluster = await StartAsync();
        var (other, last) = (cluster.Daemons[0], cluster.Daemons[1]);
        using var observer = cluster.Observe();
        await other.PowerOffAsync(Test);
        await cluster.UntilAsync(last, "node2 has everything", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        await last.PowerOffAsync(Test);
        await BootAsync(last);
        await cluster.UntilAsync(
            last,
            "node2 has everything again, after initdead",
            s => ClusterOfHosts.IsWithout(s, "node1"),
            Test
        );

        await last.PowerOffAsync(Test);
        await BootAsync(other);
        var request = new ConfirmDownRequest("node2", "its plug is in my hand");
        await cluster.UntilAsync(other, "node1 listens, and has no quorum", s => !s.Cluster.HasQuorum, Test);
        Assert.Equal(CommandOutcome.Committed, (await other.Control.CommandAsync(request, Test)).Outcome);
        await cluster.UntilAsync(other, "node1 has everything", s => ClusterOfHosts.IsWithout(s, "node2"), Test);
        Assert.Contains(await ClusterOfHosts.EventsAsync(other, Test), e =>
            e.Event == "quorum.solo_entered" && e.Reason.Contains("its plug is in my hand", StringComparison.Ordinal)
        );

        await RepairAsync(cluster);
        Assert.Equal(0, observer.DoubleSamples);
    }

    /// <summary>Neither the history nor a reader that had every event before the takeover finds a gap.</summary>
    private static async Task AssertNoGapAsync(ClusterOfHosts cluster, HostDaemon survivor)
    {
        var history = "";
        await cluster.UntilAsync(
            "the history has the takeover",
            async limit =>
                (history = await HostHistory.AuditAsync(survivor, ["--since", "1h", "--json"], limit)).Contains(
                    "quorum.solo_entered",
                    StringComparison.Ordinal
                ),
            Test
        );
        using var json = JsonDocument.Parse(history);
        Assert.Empty(json.RootElement.GetProperty("gaps").EnumerateArray());
        var begin = (await ClusterOfHosts.EventsAsync(survivor, Test)).Single(e => e.Event == EventLines.GapName).Index;
        Assert.DoesNotContain(
            await survivor.Control.EventsAsync(new EventsRequest(begin - 1), Test).ToArrayAsync(Test),
            e => e.Event == EventLines.GapName
        );
    }

    /// <summary>A new pair with everything at home, in which either node may continue alone.</summary>
    /// <param name="needsSilence">A node is to continue alone because the other host does not answer.</param>
    private static async Task<ClusterOfHosts> StartAsync(bool needsSilence = true)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            "",
            h =>
                File.WriteAllText(
                    Path.Combine(h.ConfigurationDirectory, "cm.cfg"),
                    PairConfiguration.Text(ClusterTiming.Story, h.Number == 3 ? ThirdNode.Witness : ThirdNode.None)
                ),
            Test
        );
        return await cluster.ReadyAsync(async () =>
        {
            await UntilWellAsync(cluster);
            if (!needsSilence)
                return;
            // Silence counts only after the other node has answered on the way to the arbitrator (T1). A new daemon
            // asks once in each D.
            var well = cluster.Network.Now;
            await cluster.UntilAsync(
                "both have asked",
                () => cluster.Network.Now - well > cluster.Timing.DeadAfter * 2,
                Test
            );
        });
    }

    /// <summary>Undoes the faults of the story.</summary>
    private static async Task RepairAsync(ClusterOfHosts cluster)
    {
        await cluster.UndoFaultsAsync(Test);
        await UntilWellAsync(cluster);
    }

    private static async Task UntilWellAsync(ClusterOfHosts cluster)
    {
        foreach (var daemon in cluster.Daemons[..2])
        {
            await cluster.UntilAsync(
                daemon,
                "everything runs at home, and either may go on alone",
                s =>
                    s.Cluster is { HasQuorum: true, Pair: { MayGoAlone: true, IsAlone: false } }
                    && s.Slots.Length == 5
                    && s.Slots.All(l => l.Phase == SlotPhase.Started && l.Owner == l.Home),
                Test
            );
        }
    }

    private static bool HasThird(ClusterStatus status, ThirdNode third) =>
        status.Nodes.Count(n => n.IsVoter) == 3
        && status.Slots.Any(s => s.Home == "node3") == (third == ThirdNode.Worker)
        && status.Slots.All(s => s.Phase == SlotPhase.Started && s.Owner == s.Home);

    private static async Task BootAsync(HostDaemon daemon)
    {
        await daemon.Host.PowerOnAsync(Test);
        await daemon.StartAsync(Test);
    }

    private static async Task<string> TokensOfThePairAsync(ClusterOfHosts cluster)
    {
        var status = await cluster.StatusAsync(cluster.Daemons[0], Test);
        return ClusterOfHosts.Tokens(status with { Slots = [.. status.Slots.Where(s => s.Home != "node3")] });
    }

    private static async Task ApplyAsync(ClusterOfHosts cluster, ThirdNode third)
    {
        var request = new ConfigApplyRequest(PairConfiguration.Text(ClusterTiming.Story, third));
        var answer = await cluster.Daemons[0].Control.CommandAsync(request, Test);
        Assert.True(answer.Outcome == CommandOutcome.Committed, string.Join('\n', answer.Lines));
    }

    private static void Record(string what, TimeSpan time) =>
        TestContext.Current.TestOutputHelper?.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{what}: {time.TotalMilliseconds:0} ms")
        );
}
