using Drcm.Node.Resources.Checks;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>From what a node sees of the others to what people read.</summary>
public sealed class ReadinessTests
{
    private static readonly UnfitReport Mtu = new("mtu:n2", "packets of 9000 bytes are lost");
    private static readonly UnfitReport Web = new("service:web", "this host has no unit nginx");

    [Theory]
    [InlineData("it is 40 s ahead of the clock of n3", 40.0, 40.0)]
    [InlineData("it is 5 s behind the clock of n2", -5.0)]
    [InlineData("", 40.0, 0.0)]
    [InlineData("", 1.5, -1.5)]
    public void OfClock_OtherClocks_OnlyTheOddOneReports(string why, params double[] secondsAhead)
    {
        var now = DateTimeOffset.UnixEpoch;
        var peers = secondsAhead.Select(
            (ahead, i) =>
                new PeerSight(new NodeId($"n{i + 2}")) { Clock = ClockOffset.Of(now, now.AddSeconds(-ahead), now) }
        );

        Assert.Equal(why, string.Concat(PeerSight.OfClock([.. peers]).Select(f => f.Why)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    public void Of_SlowAnswer_IsNoDifference(int answeredAfter)
    {
        var asked = DateTimeOffset.UnixEpoch;

        Assert.False(ClockOffset.Of(asked, asked.AddSeconds(answeredAfter), asked.AddSeconds(9)).Differs);
    }

    [Theory]
    [InlineData("xxx", "")]
    [InlineData("yxx", "n1 has another text than n2, n3")]
    [InlineData("xy", "n1 has another text than n2; n2 has another text than n1")]
    [InlineData("x-x", "")]
    public void OfFiles_TextOnEachNode_OnlyTheOddOneReports(string texts, string reported)
    {
        var nodes = texts
            .Select(
                (text, i) =>
                    new PeerSight(new NodeId($"n{i + 1}"))
                    {
                        Files = text == '-' ? [] : new Dictionary<string, string> { ["/etc/drcm/web.sh"] = $"{text}" },
                    }
            )
            .ToArray();

        var found = nodes.SelectMany(n => PeerSight.OfFiles(n.Node, n.Files, [.. nodes.Where(o => o.Node != n.Node)]));

        Assert.Equal(reported, string.Join("; ", found.Select(f => f.Why)));
    }

    /// <summary>The advice would be to copy the script of one release to the other.</summary>
    [Fact]
    public void OfFiles_NodeOfAnotherReleaseHasAnotherText_IsNoFinding()
    {
        const string script = "/etc/drcm/resources/crontab.sh";
        var older = new PeerSight(new NodeId("n2"))
        {
            Files = new Dictionary<string, string> { [script] = "old" },
            IsOfOtherRelease = true,
        };

        Assert.Empty(PeerSight.OfFiles(new NodeId("n1"), new Dictionary<string, string> { [script] = "new" }, [older]));
    }

    [Fact]
    public async Task LookAsync_FaultSeenOnce_IsNotReported()
    {
        var looks = new Queue<ImmutableArray<UnfitReport>>([
            [Mtu, Web],
            [Web],
            [Mtu, Web],
            [Mtu],
        ]);
        var told = new List<string>();
        var monitor = new ReadinessMonitor(_ => Task.FromResult(looks.Dequeue()), _ => false)
        {
            Changed = found => told.Add(string.Join(' ', found.Select(f => f.What))),
        };

        while (looks.Count > 0)
            await monitor.CheckAsync(isAsked: false, TestContext.Current.CancellationToken);

        Assert.Equal(["", "service:web", "service:web", "mtu:n2"], told);
    }

    [Fact]
    public void Reports_SeveralFindings_KeepAliveHasOneReasonAtATime()
    {
        var own = new OwnReadiness();
        own.See([Mtu, Web]);

        Assert.Equal([Mtu], own.Reports(Logged(), _ => false));
        Assert.Equal([Mtu with { Why = "" }, Web], own.Reports(Logged(Mtu.What), _ => false));
    }

    [Fact]
    public void Reports_AfterARestart_FindingsLastUntilTheFirstLook()
    {
        var (own, known) = (new OwnReadiness(), Logged(Web.What, "check:haproxy"));

        Assert.Equal([Web with { Why = "" }], own.Reports(known, _ => false));
        own.See([]);
        Assert.Empty(own.Reports(known, _ => false));
    }

    [Fact]
    public void Reports_BeforeTheFirstLook_UnheardNodeIsNotRepeatedFromTheLog() =>
        Assert.Empty(new OwnReadiness().Reports(Logged("unheard:n1"), _ => false));

    [Theory]
    [InlineData("clock", HealthLevel.Degraded, "The clock of n2 differs: so; let all nodes follow a time server")]
    [InlineData("service:web", HealthLevel.Degraded, "n2 could not take over service:web: so; drcm config check on n2")]
    [InlineData("file:/etc/a.sh", HealthLevel.Good, "/etc/a.sh differs between the nodes: so; if that is not intended")]
    public void Of_NodeReportsAFinding_StatusAndAlertHaveTheRemedy(string what, HealthLevel level, string sentence)
    {
        var run = new StoryRun();
        string[] lines = ["install 3 n1 n2 n3", "config three", "boot n1 n2 n3", "run", $"bad {what} on n2 so", "run"];
        foreach (var line in lines)
            Verbs.Run(run, line);
        var seen = LeaderSight.Of(run);

        var health = Health.Of(LeaderSight.Status(run, seen));

        Assert.Equal(level, health.Level);
        Assert.Contains(health.Sentences, s => s.StartsWith(sentence, StringComparison.Ordinal));
        Assert.Equal(
            level == HealthLevel.Degraded,
            LeaderSight.IncidentsOf(seen).Any(i => i.Why.Contains(sentence, StringComparison.OrdinalIgnoreCase))
        );
    }

    private static NodeState Logged(params string[] names) =>
        new()
        {
            Id = new NodeId("n1"),
            Status = NodeStatus.Up,
            Unfit = Unfitness.None.AddRange(names.Select(n => KeyValuePair.Create(n, new Unfitness("so", default)))),
        };
}
