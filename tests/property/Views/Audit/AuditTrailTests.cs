using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Property.Tests.Views.Audit;

/// <summary>Which events the audit history records as a move, and with which reason.</summary>
public sealed class AuditTrailTests
{
    private readonly StoryRun _run = new();

    [Theory]
    [InlineData("die n1|expire n1 by n2 n3|run", "takeover death", "ip:web1@n1")]
    [InlineData("command standby n1|run", "takeover standby", "ip:web1@n1")]
    [InlineData("leave n1|run", "takeover shutdown", "ip:web1@n1")]
    [InlineData("trouble n1 disk full|run", "takeover trouble", "ip:web1@n1")]
    [InlineData("command move ip:web1@n1 n2|run", "takeover operator", "ip:web1@n1")]
    [InlineData(
        "config three-keep|run|leave n1|run|command move service:web@n1 n2|run",
        "takeover operator",
        "service:web@n1"
    )]
    [InlineData("fail service:web@n2 on n2 3|run", "takeover failures", "service:web@n2")]
    [InlineData("command standby n1|run|command activate n1|run", "failback failback", "ip:web1@n1")]
    [InlineData("config three-other-address|run", "start configuration", "ip:web1@n1")]
    public void Assignment_HasItsKindAndCause(string story, string expected, string slot)
    {
        var tables = Play(story);

        var newest = tables.Owned.Values.Where(o => o.Slot == slot).MaxBy(o => o.Token)!;

        Assert.Equal(expected, $"{newest.Kind} {newest.Cause}");
        Assert.NotNull(newest.Started);
    }

    [Fact]
    public void Death_IsAnOutageFromTheDeathOnWithSilenceBefore()
    {
        var tables = Play("die n1|expire n1 by n2 n3|run");

        var outage = tables.Lost.Values.Last(o => o.Slot == "ip:web1@n1");

        Assert.Equal("death", outage.Cause);
        Assert.Equal(_run.Cluster.State.Definition!.Timing.DeadAfter, outage.Silence);
        Assert.NotNull(outage.Until);
        Assert.NotEqual("n1", outage.Owner);
    }

    /// <summary>n1 has no majority that could record its shutdown, unless it outlasts that time.</summary>
    [Theory]
    [InlineData("die n1|boot n2 n3|run|expire n1 by n2 n3|run", AuditCause.Shutdown)]
    [InlineData("boot n1 n2 n3|run", AuditCause.Shutdown)]
    [InlineData("boot n2 n3|run|die n1|expire n1 by n2 n3|run", AuditCause.Death)]
    public void Outage_AfterTheMajorityWasShutDown_HasItsCause(string story, AuditCause expected)
    {
        var tables = Play($"upgrade n1 n2 n3|leader n2|run|leave n3|run|leave n2|run|{story}");

        Assert.Equal(expected.Word(), tables.Lost.Values.Last(o => o.Slot == "ip:web1@n1").Cause);
    }

    [Fact]
    public void Sentences_OfADeathAndAReturn_HaveNoInnerWords()
    {
        Play("die n1|expire n1 by n2 n3|run|boot n1|run");

        var text = string.Join(
            '\n',
            from entry in _run.Cluster.Log
            from happened in entry.Item2.Events
            let line = EventLines.Of(entry.Item1, 0, new Term(1), entry.Item2, happened, isEffective: true)
            select EventSentence.Of(line, "12:00")
        );

        Assert.Contains("drcmd on n1 started after a reboot", text, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"incarnation|round|death at|\bslots?\b[^.]", text);
    }

    [Fact]
    public void Causes_AllHaveWordsThatReadBack() =>
        Assert.All(Enum.GetValues<AuditCause>(), c =>
            Assert.True(AuditCauses.TryParse(c.Word(), out var read) && read == c)
        );

    private AuditTables Play(string story)
    {
        foreach (var line in (string[])["config three", "boot n1 n2 n3", "quietly run", .. story.Split('|')])
            Verbs.Run(_run, line);
        var tables = new AuditTables();
        var trail = new AuditTrail(ClusterState.Empty, new OpenRows());
        foreach (var (index, batch, _) in _run.Cluster.Log)
            trail.Apply(index, new Term(1), batch, tables);
        Assert.Empty(tables.Open().Differences(trail.State));
        return tables;
    }
}
