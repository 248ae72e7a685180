using Drcm.Cli.Shell.Forecasts;
using Drcm.Cli.Watching.Status;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

/// <summary>Commands and forecasts for a site. n1, with the primary, and n2 are in oslo; n3 and n4 in bergen.</summary>
public sealed class SiteCommandTests
{
    private static readonly NodeId Oslo = new("site:oslo");

    private readonly StoryRun _run = new();

    public SiteCommandTests() =>
        Play(
            "upgrade n1 n2 n3 n4 n5",
            "config oslo-and-bergen",
            "copy shop on n1 n2 n3 n4",
            "command begin shop on n1"
        );

    private string Primary => _run.Cluster.State.Databases["shop"].Last.Node.Value;

    [Fact]
    public void Standby_Site_IsOneEntryAndMovesThePrimaryAway()
    {
        Assert.Equal(2, Ask(new SetStandby(Oslo)).Events.Length);
        Play();

        Assert.Equal("n3", Primary);
        Assert.Equal(RefusalCode.Unchanged, Ask(new SetStandby(Oslo)).Refusals[0].Code);
        Assert.Equal(2, Ask(new Activate(Oslo)).Events.Length);
    }

    [Fact]
    public void Standby_OneNodeStandsByAlready_TakesTheOtherAndSaysSo()
    {
        Play("command standby n2");

        var decision = Ask(new SetStandby(Oslo));

        Assert.Single(decision.Events);
        Assert.Equal("n2 stands by already", decision.Notes[1]);
    }

    [Fact]
    public void Standby_OnlyTheNeighbourAcceptsReplicas_IsRefusedForTheWholeSite()
    {
        Play("refusing shop on n3 n4");

        var decision = Ask(new SetStandby(Oslo));

        Assert.Empty(decision.Events);
        Assert.Equal(RefusalCode.CannotRun, Assert.Single(decision.Refusals).Code);
    }

    [Fact]
    public void Standby_OnlyTheLastBackupAcceptsReplicas_MovesThePrimaryThere()
    {
        Play("refusing shop on n2 n3", "bad settings:shop on n3 set ssl = on");

        Play("command standby n1");

        Assert.Equal("n4", Primary);
    }

    [Fact]
    public void Standby_TheBackupThatAcceptsReplicasIsNotReady_SaysWhy()
    {
        Play("refusing shop on n2 n3", "ignoring shop on n4");

        var refusal = Assert.Single(Ask(new SetStandby(new NodeId("n1"))).Refusals);

        Assert.Contains("n4 has an error in its settings", refusal.Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("site:olso", "there is no site olso; did you mean site:oslo?")]
    [InlineData("oslo", "there is no node oslo; did you mean site:oslo?")]
    public void Standby_UnknownName_ProposesTheSite(string word, string sentence) =>
        Assert.Equal(sentence, Assert.Single(Ask(new SetStandby(new NodeId(word))).Refusals).Sentence);

    [Fact]
    public void ConfirmDown_Site_IsRefusedUntilAllItsHostsAreDown()
    {
        var confirmation = new ConfirmSiteDown(Oslo.Value, "operator ann");
        Play("die n1", "leader n3", "expire n1 by n2 n3 n4 n5");
        var early = Ask(confirmation);
        Play("die n2", "expire n2 by n3 n4 n5");

        var late = Ask(confirmation);

        Assert.Empty(early.Events);
        Assert.StartsWith("n2 is up", Assert.Single(early.Refusals).Sentence, StringComparison.Ordinal);
        Assert.Equal("n1 cannot act any more (operator ann): its resources are free", late.Notes[0]);
    }

    [Fact]
    public void Losses_Sites_FollowTheNodes()
    {
        var losses = Losses.Of(new Imagined(_run.Cluster.State, RunTimes.None, _run.Cluster.Now));

        Assert.Equal("n1 n2 n3 n4 n5 site:oslo site:bergen", string.Join(' ', losses.Select(loss => loss.Name)));
        Assert.NotEmpty(losses[5].Answer.Outages);
        Assert.DoesNotContain(losses[5].Answer.Owners, owner => owner.After == "n2");
    }

    [Fact]
    public void Status_HasAColumnOnlyWithSites()
    {
        var status = LeaderSight.Status(_run, LeaderSight.Of(_run));
        var without = status with { Nodes = [.. status.Nodes.Select(node => node with { Site = null })] };

        var sites = StatusTables.Nodes(status, isVerbose: false).Rows.Select(row => row[1].Text);

        Assert.Equal("oslo oslo bergen bergen -", string.Join(' ', sites));
        Assert.Equal("HOSTNAME", StatusTables.Nodes(without, isVerbose: false).Headers[1]);
    }

    private Decision Ask(Command command) =>
        _run.Cluster.Ask(Completion.Of(command, _run.Cluster.State, _run.Cluster.View()));

    private void Play(params string[] lines)
    {
        foreach (var line in lines.Append("quietly run"))
            Verbs.Run(_run, line);
    }
}
