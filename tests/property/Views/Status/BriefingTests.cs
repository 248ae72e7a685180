using Drcm.Cli.Shell.Output;
using Drcm.Cli.Watching.Status;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>People read the cause first, and what follows from it below.</summary>
public sealed class BriefingTests
{
    private static readonly string[] StoreFails =
    [
        "upgrade n1 n2 n3",
        "config three-needs-checks",
        "unstartable service:store@n1 on n1",
        "quietly run",
        "bad check:ready on n1 answers 503",
        "bad check:ready on n2 answers 503",
        "quietly run",
    ];

    [Fact]
    public void Of_DatabaseFails_ItComesFirstWithWhatWaitsForIt()
    {
        var first = Briefing.Of(StatusOf(Play(StoreFails)))[0];

        Assert.Equal(
            "service:store@n1 does not run, because it fails on n1: exit status 1. "
                + "drcm why service:store@n1 says more.",
            first.Cause
        );
        Assert.Equal(
            [
                "service:mailer@n3, service:site@n2 do not run without service:store@n1.",
                "Perhaps because of that, check:ready is bad on n1, n2 (answers 503). That affects ip:www@n2.",
            ],
            first.Effects[..2]
        );
    }

    [Fact]
    public void Of_SlotOfAnOldCopyWaitsForAnother_AdvisesNoPush()
    {
        var copy = new DirectoryCopyLine("www", "service:site@n2", "n2", "n1", true, null, false, true, false);

        var briefs = Briefing.Of(StatusOf(Play(StoreFails)) with { DirectoryCopies = [copy] });

        Assert.Equal(
            "n2 waits some time for a newer copy of www, and n1 has the newest files; "
                + "drcm resource move service:site@n2 n2 --accept-loss serves the old ones.",
            Assert.Single(briefs, brief => brief.Root?.Code == "copy-behind").Cause
        );
    }

    [Fact]
    public void Of_CheckIsBadEverywhereAndAllRuns_ItIsTheCause()
    {
        var run = Play(
            "upgrade n1 n2 n3",
            "config three-needs-checks",
            "quietly run",
            "bad check:ready on n1 answers 503",
            "bad check:ready on n2 answers 503",
            "quietly run"
        );

        Assert.StartsWith("check:ready is bad on n2", Briefing.Of(StatusOf(run))[0].Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_OnlyNodeOfTheDatabaseIsDown_TheNodeIsTheOneCause()
    {
        var run = Play(
            "upgrade n1 n2 n3",
            "config three-needs-checks",
            "quietly run",
            "die n1",
            "expire n1 by n2 n3",
            "quietly run"
        );

        var brief = Assert.Single(Briefing.Of(StatusOf(run)));

        Assert.Equal(HealthLevel.Critical, brief.Severity);
        Assert.StartsWith("1 node down: n1;", brief.Cause, StringComparison.Ordinal);
        Assert.StartsWith("1 resource running nowhere: service:store@n1", brief.Effects[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Of_ResourcesAreAwayForTwoReasons_NeitherIsGivenForAll()
    {
        var run = Play(
            "config three",
            "boot n1 n2 n3",
            "quietly run",
            "command standby n1",
            "quietly run",
            "die n2",
            "expire n2 by n1 n3",
            "quietly run"
        );

        var away = Health.Of(StatusOf(run)).Findings.Single(finding => finding.Code == "away");

        Assert.Equal(["n1", "n2"], away.Because.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
        Assert.Contains(Briefing.Of(StatusOf(run)), brief => brief.Cause == away.Told);
    }

    [Theory]
    [MemberData(nameof(ScenarioTests.Stories), MemberType = typeof(ScenarioTests))]
    public void Of_AfterEachPartOfAStory_BeginsWithTheWorstAndKeepsEachWayOut(string story)
    {
        var run = new StoryRun();
        foreach (var input in Story.Parse(File.ReadAllText(Path.Combine(Story.Folder(), story))).Inputs)
        {
            foreach (var line in input)
                Verbs.Run(run, line);
            if (run.Cluster.State.Definition is null)
                continue;
            var status = StatusOf(run);
            var (health, briefs) = (Health.Of(status), Briefing.Of(status));
            var told = briefs.SelectMany(brief => brief.Effects.Add(brief.Cause)).ToList();

            Assert.Equal(health.Level, briefs.Take(status.ClusterStop is null ? 1 : 2).Max(brief => brief.Severity));
            Assert.All(
                health.Findings.Where(f => f.Code is "unknown" or "foreign" or "node-down" or "split-brain"),
                finding => Assert.Contains(finding.Text, told)
            );
        }
    }

    [Fact]
    public void Due_CheckIsBadWhileTheDatabaseFails_TheCauseIsSentWithIt()
    {
        var (run, schedule) = (Play(StoreFails), new AlertSchedule());
        var incidents = Health.Of(StatusOf(run)).Incidents;

        Assert.Empty(Critical(0));
        Assert.Empty(Critical(9));
        Assert.Equal(
            [
                "checks-bad:ip:www@n2",
                "not-running:service:mailer@n3",
                "not-running:service:site@n2",
                "not-running:service:store@n1",
            ],
            Critical(10)
        );
        Assert.Equal(
            ["ip:www@n2", "n1", "service:mailer@n3", "service:site@n2", "service:store@n1"],
            incidents.Where(i => i.Follows == "service:store@n1").Select(i => i.Subject).Order(StringComparer.Ordinal)
        );

        string[] Critical(int second) =>
            [
                .. schedule
                    .Due(TimeSpan.FromSeconds(second), run.Cluster.Now, run.Cluster.State, incidents)
                    .Where(notice => notice.Severity == AlertSeverity.Critical)
                    .Select(notice => notice.Key),
            ];
    }

    [Fact]
    public void Drawn_In80Columns_BeginsWithTheCauseInShortNames()
    {
        using var output = new StringWriter();
        var console = Terminal.Draw(output, isAnsi: false);
        console.Profile.Width = 80;

        console.Write(StatusPage.Drawn(StatusOf(Play(StoreFails)), 80));

        var lines = output.ToString().Split('\n');
        Assert.StartsWith("* store does not run, because it fails on n1", lines[1], StringComparison.Ordinal);
        Assert.Contains("  - mailer, site do not run without store.", lines);
        Assert.All(lines, line => Assert.True(line.Length <= 80, line));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Plain_Healthy_HasInnerWordsAndReasonsOnlyIfVerbose(bool isVerbose)
    {
        var page = StatusPage.Plain(StatusOf(Play("config three", "boot n1 n2 n3", "quietly run")), isVerbose);

        Assert.All((string[])["term ", "lease for", "log index", "WHY", "goes to its home node"], word =>
            Assert.Equal(isVerbose, page.Contains(word, StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("ip:web@n1; drcm why ip:web@n1.", "web; drcm why web.")]
    [InlineData("ip:shop@n1, application:shop@n1", "ip:shop, application:shop")]
    [InlineData("service:haproxy@n2", "service:haproxy@n2")]
    [InlineData("failing:ip:web@n1 ip:web@n10 ip:gone@n1", "failing:ip:web@n1 ip:web@n10 ip:gone@n1")]
    public void ShortNames_InASentence_AreAsShortAsTheyAreUnique(string text, string shown) =>
        Assert.Equal(
            shown,
            ShortNames.Of(StatusOf(Play("upgrade n1 n2 n3", "config three-checks", "quietly run"))).In(text)
        );

    [Theory]
    [InlineData("postgresql", "service:db")]
    [InlineData("db", "db")]
    public void Meant_NameOfAUnit_IsItsService(string name, string meant) =>
        Assert.Equal(
            meant,
            EventNamesKnown.Meant(name, StatusOf(Play("upgrade n1 n2 n3", "config three-group", "quietly run")))
        );

    [Fact]
    public void Plain_PermanentNoteAndFlappingGroup_HasOnlyOneNote()
    {
        var status = StatusOf(Play("upgrade n1 n2 n3", "config three-group", "quietly run")) with
        {
            Without = [new("locked memory", "it is late", "CAP_A")],
            Flapping = [new("ip:db@n1", false, 6, default), new("service:db@n1", false, 7, default)],
        };
        const string Note = "group:pg changed its owner 6 times within an hour.";

        Assert.EndsWith($"\n\n{Note}\n", StatusPage.Plain(status), StringComparison.Ordinal);
        Assert.EndsWith($"running at home. {Note}", Briefing.Line(status), StringComparison.Ordinal);
        Assert.Contains("CAP_A", StatusPage.Plain(status, isVerbose: true), StringComparison.Ordinal);
        Assert.Equal(
            ["healthy", "unprivileged", "flapping", "flapping"],
            Health.Of(status).Findings.Select(finding => finding.Code)
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Drawn_In80Columns_HasAddressAndUnitAndOnlyVersionsThatDiffer(bool differ)
    {
        var status = StatusOf(Play("upgrade n1 n2 n3", "config three-group", "quietly run"));
        status = status with { Nodes = [.. status.Nodes.Select(n => n with { Version = differ ? n.Name : "2" })] };
        using var output = new StringWriter();
        var console = Terminal.Draw(output, isAnsi: false);
        console.Profile.Width = 80;

        console.Write(StatusPage.Drawn(status, 80));

        var page = output.ToString();
        Assert.Matches(@"ip:db .*  192\.0\.2\.50 *\n *service:db .*  postgresql *\n", page);
        Assert.DoesNotContain("HEARD", page, StringComparison.Ordinal);
        Assert.Equal(differ, page.Contains("VERSION", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("correct what [drcm why web] shows, then run [drcm resource clear group:pg].")]
    [InlineData("run [drcm resource clear web --stopped --on n2]; [drcm resource move db n1] brings it home")]
    [InlineData("[drcm maintenance off] ends it. [drcm maintenance off web] ends that")]
    [InlineData("switch n1 off, run [drcm node confirm-down n1] on n2. Or: [drcm cluster recover].")]
    [InlineData("[drcm ping] shows which ones are missing. If they are lost: [drcm cluster recover --dry-run].")]
    [InlineData("[drcm postgres accept-loss db n2]. [drcm alerts silence web off] ends that")]
    [InlineData(@"run [drcm aside remove n1 '/srv/Tom'\''s files. Old'].")]
    [InlineData("'[drcm config diff]' there shows how. '[drcm config apply FILE]' brings it into force")]
    [InlineData("run [systemctl disable --now drcm] there; on n2: [drbdadm connect --discard-my-data r0]")]
    [InlineData("drcm starts what is stopped; upgrade drcm there; drcm reports it")]
    public void RemedyCommands_InASentence_AreWholeAndWithoutProse(string marked)
    {
        var parts = marked.Split('[', ']');
        var commands = new RemedyCommands(StatusOf(Play("upgrade n1 n2 n3", "config three-group", "quietly run")));

        Assert.Equal(parts.Where((_, i) => i % 2 == 1), commands.In(string.Concat(parts)));
    }

    private static ClusterStatus StatusOf(StoryRun run) => LeaderSight.Status(run, LeaderSight.Of(run));

    private static StoryRun Play(params string[] lines)
    {
        var run = new StoryRun();
        foreach (var line in lines)
            Verbs.Run(run, line);
        return run;
    }
}
