using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>The first lines of the status page.</summary>
public sealed class HeadlineTests
{
    private const string Served = "Clients are served, as far as drcm checks";
    private const string Group = "upgrade n1 n2 n3|config three-group|quietly run";
    private const string Death = "die n1|expire n1 by n2 n3|leader n2|run";
    private const string Checked = "upgrade n1 n2 n3|config three-needs-checks";
    private const string Database =
        "upgrade n1 n2 n3|config three-postgres|copy shop on n1 n2 n3|command begin shop on n1|run";

    [Theory]
    [InlineData(Group, $"HEALTHY: {Served}.")]
    [InlineData($"upgrade n1 n2 n3|config three|run|{Death}", $"DEGRADED: {Served}.")]
    [InlineData($"{Group}|{Death}", "CRITICAL: Clients of group:pg are not served.")]
    [InlineData($"{Group}|command maintenance on|run", $"DEGRADED: {Served}.")]
    [InlineData($"{Checked}|unstartable service:store@n1 on n1|quietly run", "CRITICAL: Clients of ")]
    public void Of_Story_SaysWhetherClientsAreServed(string story, string expected)
    {
        var headline = Of(Play(story));

        Assert.StartsWith(expected, $"{headline.Word}: {headline.Clients}", StringComparison.Ordinal);
        Assert.Equal(headline.Word == "HEALTHY", headline.Advice.Length == 0);
    }

    [Fact]
    public void Of_OneMemberIsNotWell_SpeaksOfItsGroup()
    {
        var status = Play(Group);
        var member = status.Slots.First(slot => slot is { Group: not null, Kind: "ip" });
        var down = $"Clients of {member.Group} are not served.";

        Assert.Equal(down, With(member with { IsFailing = true }));
        Assert.Equal(down, Of(status with { Unfit = [new("n1", "check:a", "503", default, [member.Slot])] }).Clients);
        Assert.Equal(down, Of(status with { Links = [new("n1", "eth0", "", "", default, [member.Slot])] }).Clients);
        Assert.EndsWith(
            $"cannot tell whether clients of {member.Group} are served.",
            With(member with { IsUnconfirmed = true }),
            StringComparison.Ordinal
        );
        Assert.Equal(
            $"{Served}, except those of {member.Group} (stopped).",
            With(member with { Phase = SlotPhase.Free, StoppedWith = member.Slot })
        );
        Assert.Equal($"{Served}.", With(member with { Kind = "cron", IsFailing = true }));

        string With(SlotLine line) => Of(status with { Slots = status.Slots.Replace(member, line) }).Clients;
    }

    [Fact]
    public void Of_DatabaseRunsButAcknowledgesNoCommit_ClientsAreNotServed()
    {
        var status = Play(Database);

        var headline = Of(status with { Databases = [status.Databases[0] with { WhyCommitsWait = "no replica" }] });

        Assert.EndsWith("are not served.", headline.Clients, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_NoQuorum_KnowsNothingOfClientsAndOffersNoRecovery()
    {
        var status = Play(Database);
        status = status with
        {
            Cluster = status.Cluster with { HasQuorum = false },
            Nodes = [.. status.Nodes.Select(node => node with { HeardMs = null })],
        };

        var headline = Of(status);

        Assert.Equal("n1 cannot tell whether clients are served.", headline.Clients);
        Assert.Equal(["drcm ping"], new RemedyCommands(status).In(headline.Advice));
        Assert.Equal(
            ["drcm ping", "drcm cluster recover --dry-run"],
            new RemedyCommands(status).In(Briefing.Of(status)[0].Cause)
        );
    }

    private static Headline Of(ClusterStatus status) => Headline.Of(Health.Of(status), Briefing.Of(status)[0]);

    private static ClusterStatus Play(string story)
    {
        var run = new StoryRun();
        foreach (var line in story.Split('|'))
            Verbs.Run(run, line);
        return LeaderSight.Status(run, LeaderSight.Of(run));
    }
}
