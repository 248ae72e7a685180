using Drcm.Consensus;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>What an operator does to a running cluster, on real daemons (O11, O12, O14).</summary>
[Calm]
public sealed class MembershipStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Apply_FourthNode_ItServesAndVotesAndEveryNodeHasTheFile()
    {
        var former = _cluster.Text([1, 2, 3]);
        await StartAsync(former, 1, 2, 3);
        var text = _cluster.Text([1, 2, 3, 4]);

        var applied = await _cluster.ApplyAsync(through: 2, text, Test);

        Assert.True(applied.Exit == 0, applied.Errors);
        Assert.Contains("is in force as number ", applied.Output, StringComparison.Ordinal);
        Assert.Contains("+ node n4 (voter)", applied.Output, StringComparison.Ordinal);
        _cluster.Start(4, text);
        await _cluster.UntilAtHomeAsync(4, [1, 2, 3, 4], Test);
        foreach (var node in new[] { 1, 2, 3 })
        {
            await _cluster.UntilAsync(
                node,
                "its own file is the applied one",
                s => s.Cluster.ConfigMatches == true,
                Test
            );
            Assert.Equal(text, await File.ReadAllTextAsync(_cluster.ConfigOf(node), Test));
            Assert.Equal(former, await File.ReadAllTextAsync(_cluster.ConfigOf(node) + ".previous", Test));
        }
        Assert.Equal("n4", _cluster.RunnerOf("app4"));
    }

    [Fact]
    public async Task Apply_NodeGoneAndBack_ItStopsWhatItHasThenServesAgainAlsoAfterARestart()
    {
        await StartAsync(_cluster.Text([1, 2, 3, 4]), 1, 2, 3, 4);

        var applied = await _cluster.ApplyAsync(through: 1, _cluster.Text([1, 2, 3]), Test);

        Assert.True(applied.Exit == 0, applied.Errors);
        Assert.Contains("- node n4: it stops its resources, then leaves", applied.Output, StringComparison.Ordinal);
        await _cluster.UntilAsync(
            1,
            "it has stopped what it had, and three vote",
            s => s.Slots.All(l => l.Home != "n4") && LoopbackCluster.Votes(s, 1, 2, 3),
            Test
        );
        await _cluster.UntilAsync(
            4,
            "it knows",
            _ => _cluster.SaidBy(4).Contains("does not name this node, n4", StringComparison.Ordinal),
            Test
        );
        Assert.Equal("", _cluster.RunnerOf("app4"));
        Assert.Equal("n1", _cluster.RunnerOf("app1"));

        applied = await _cluster.ApplyAsync(through: 1, _cluster.Text([1, 2, 3, 4]), Test);
        Assert.True(applied.Exit == 0, applied.Errors);
        await _cluster.UntilAtHomeAsync(4, [1, 2, 3, 4], Test);
        var former = (await _cluster.Control(4).StatusAsync(Test)).Nodes[3].Incarnation;
        _cluster.Kill(4);
        _cluster.Start(4, "");
        // Before that, the new daemon only knows what the former one has stored.
        await _cluster.UntilAsync(4, "the cluster knows the new daemon", s => s.Nodes[3].Incarnation > former, Test);
        await _cluster.UntilAtHomeAsync(4, [1, 2, 3, 4], Test);
        await _cluster.UntilEqualAsync(Test);
        Assert.Equal("n4", _cluster.RunnerOf("app4"));
    }

    [Fact]
    public async Task Apply_FileWithAnError_ChangesNothingAndNamesTheLine()
    {
        var text = _cluster.Text([1]);
        await StartAsync(text, 1);

        var applied = await _cluster.ApplyAsync(through: 1, text + "node_services = unheard_of\n", Test);

        Assert.Equal(1, applied.Exit);
        Assert.Contains("new.cfg:", applied.Errors, StringComparison.Ordinal);
        Assert.Contains("nothing was changed", applied.Errors, StringComparison.Ordinal);
    }

    /// <summary>The command waits for a leader until its time is over.</summary>
    [Timed]
    [Fact]
    public async Task Apply_NobodyLeads_ExitsWithThree()
    {
        var text = _cluster.Text([1, 2, 3]);
        await StartAsync(text, 1, 2, 3);
        _cluster.Kill(2);
        _cluster.Kill(3);
        await _cluster.UntilAsync(1, "nobody leads", s => s.Cluster.Leader is null, Test);

        var applied = await _cluster.ApplyAsync(through: 1, _cluster.Text([1, 2, 3, 4]), Test);

        Assert.Equal(3, applied.Exit);
        Assert.Contains("there is no leader", applied.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OwnFileChangedByHand_ClusterRunsByTheLogAndSaysSo()
    {
        var text = _cluster.Text([1, 2, 3]);
        await StartAsync(text, 1, 2, 3);
        Assert.Equal(0, await _cluster.TerminateAsync(3, Test));
        await File.WriteAllTextAsync(
            _cluster.ConfigOf(3),
            _cluster.Text([1, 2, 3], n => n == 1 ? "keep_services = 1\n" : ""),
            Test
        );

        _cluster.Start(3, text);

        var seen = await _cluster.UntilAsync(3, "it sees the difference", s => s.Cluster.ConfigMatches == false, Test);
        Assert.Contains(Health.Of(seen).Sentences, s => s.Contains("cm.cfg of n3 differs", StringComparison.Ordinal));
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
    }

    [Timed]
    [Fact]
    public async Task WipedVoter_JoinsAnewAndVotesAgain()
    {
        _cluster.Timing = ClusterTiming.Loopback;
        var text = _cluster.Text([1, 2, 3]);
        await StartAsync(text, 1, 2, 3);
        _cluster.Kill(3);
        Directory.Delete(_cluster.SpoolOf(3), recursive: true);

        _cluster.Start(3, text);

        await _cluster.UntilEventAsync(1, "voter.removed", about: 3, Test);
        await _cluster.UntilAtHomeAsync(3, [1, 2, 3], Test);
        Assert.Equal("n3", _cluster.RunnerOf("app3"));
    }

    /// <summary>n3 is a member of the log from the beginning, but it cannot start with the list of that time any more.
    /// The same happens to a node that loses its spool before the first configuration is in the log.</summary>
    [Fact]
    public async Task Start_VoterThatComesAfterTheMembersChanged_KeepsTheLogToo()
    {
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Start(1, text);
        _cluster.Start(2, text);
        await _cluster.UntilAsync(1, "two of three have begun", s => LoopbackCluster.Votes(s, 1, 2, 3), Test);
        text = _cluster.Text([1, 2, 3, 4]);
        var applied = await _cluster.ApplyAsync(through: 1, text, Test);
        Assert.True(applied.Exit == 0, applied.Errors);
        _cluster.Start(4, text);
        await _cluster.UntilAsync(1, "n4 votes", s => LoopbackCluster.Votes(s, 1, 2, 3, 4), Test);

        _cluster.Start(3, text);

        await _cluster.UntilAsync(
            3,
            "it has a log of its own",
            _ => _cluster.SaidBy(3).Contains("n3 keeps the log", StringComparison.Ordinal),
            Test
        );
        await _cluster.UntilAtHomeAsync(3, [1, 2, 3, 4], Test);
    }

    /// <summary>n1 has a log without entries, because n2 and n3 lost their spools before the first configuration. Such
    /// a log cannot commit anything.</summary>
    [Timed]
    [Fact]
    public async Task Start_AMajorityLostItsSpoolBeforeTheFirstConfiguration_TheClusterStartsByItself()
    {
        _cluster.Timing = ClusterTiming.Loopback;
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Start(1, text);
        await _cluster.UntilSaidAsync(1, "it waits for a majority", Test);
        Assert.Equal(0, await _cluster.TerminateAsync(1, Test));
        await MakeLogAsync(node: 1, [1, 2, 3]);
        _cluster.Start(1, text);
        await _cluster.UntilSaidAsync(1, "n1 keeps the log", Test);

        _cluster.Start(2, text);
        _cluster.Start(3, text);

        foreach (var node in new[] { 1, 2, 3 })
            await _cluster.UntilAtHomeAsync(node, [1, 2, 3], Test);
    }

    /// <summary>A witness has no guard, because it runs nothing that could outlive a lease. It gets a guard as soon as
    /// it may run resources.</summary>
    [Fact]
    public async Task Apply_WitnessBecomesANode_ItIsGuardedAndServes()
    {
        await StartAsync(_cluster.Text([1, 2, 3], witness: 3), 1, 2, 3);
        var before = await _cluster.Control(3).StatusAsync(Test);
        Assert.Equal(ProtectionState.NotNeeded, GuardOf(before));
        Assert.True(before.Nodes.Single(n => n.Name == "n3") is { IsWitness: true, IsVoter: true });

        var applied = await _cluster.ApplyAsync(through: 1, _cluster.Text([1, 2, 3]), Test);

        Assert.True(applied.Exit == 0, applied.Errors);
        await _cluster.UntilAsync(3, "it is guarded", s => GuardOf(s) == ProtectionState.InForce, Test);
        await _cluster.UntilAtHomeAsync(3, [1, 2, 3], Test);
        Assert.Equal("n3", _cluster.RunnerOf("app3"));
    }

    /// <summary>Creates the log of a node that has exchanged votes with the others, and no entries.</summary>
    private async Task MakeLogAsync(int node, int[] members)
    {
        var options = new DotNextLogOptions
        {
            Self = LoopbackCluster.Name(node),
            Members = members.ToDictionary(LoopbackCluster.Name, _cluster.EndPoint),
            Keys = new TransportKeys(new byte[TransportKeys.SeedBytes]),
            Directory = _cluster.SpoolOf(node),
        };
        await using var log = new DotNextLog(options, NullLogger.Instance);
        await log.StartAsync(Test);
        var met = new MetMembers(new DiskFiles(), Path.Combine(_cluster.SpoolOf(node), LogGeneration.FirstDirectory));
        foreach (var other in members.Where(m => m != node))
            met.Note(LoopbackCluster.Name(other));
    }

    private static ProtectionState GuardOf(ClusterStatus status) =>
        status.Protection.Single(l => l.By == Protector.Guard).State;

    private async Task StartAsync(string text, params int[] nodes)
    {
        foreach (var node in nodes)
            _cluster.Start(node, text);
        foreach (var node in nodes)
            await _cluster.UntilAtHomeAsync(node, nodes, Test);
    }
}
