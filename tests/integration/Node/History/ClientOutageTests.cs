using System.Text.Json.Nodes;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Xunit;
using static Drcm.Integration.Tests.Node.History.ShopLog;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>Outages as clients feel them, in <c>drcm audit</c> and in the sums of the metrics.</summary>
public sealed class ClientOutageTests : IDisposable
{
    private const int End = 1000;
    private const string Service = ShopLog.Service;

    private static readonly NodeId N1 = new("n1"),
        N2 = new("n2");

    private readonly AuditFile _file = new();
    private ShopLog _log = new();

    public void Dispose() => _file.Dispose();

    [Fact]
    public void Outages_GroupMoves_AddressIsOutAsLongAsItsService()
    {
        MoveShop(100);

        Assert.Equal(
            [
                $"{Jobs} 100-131 standby",
                "group:shop 100-130 standby service:shop@n1",
                $"{Address} 100-130 standby {Service}",
                $"{Service} 100-130 standby",
            ],
            Outages()
        );
        Assert.Equal([30, 30, 30], Sums("group:shop", Address, Service));
    }

    [Fact]
    public void Outages_AddressWaitsForASlowStopAndIsReportedFirst_IncludeThatStop()
    {
        _log.Revoke(100, CauseCode.Standby, Address, Service, Jobs);
        _log.Stop(100, Jobs);
        _log.Stop(107, Address);
        _log.Stop(108, Service);
        _log.Start(109, Address, "n2");
        _log.Start(110, Service, "n2");

        Assert.Contains($"{Service} 100-110 standby", Outages());
    }

    [Fact]
    public void Outages_OwnerDies_BeginWithItsSilenceAndEndWithTheService()
    {
        _log.At(100, new NodeDown(new NodeId("n1"), _log.State.Nodes[new NodeId("n1")].Round, [new("n2"), new("n3")]));
        _log.Start(101, Address, "n2");
        _log.Start(120, Service, "n2");

        Assert.Equal([$"{Address} 98.5-120 death"], Outages("--resource=ip:shop"));
        Assert.Equal([21.5, 21.5], Sums("group:shop", Address));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Outages_OwnerIsLostBeforeItReportsAStop_BeginWithTheOrder(bool hasRebooted)
    {
        _log.Revoke(100, CauseCode.Shutdown, Proxy);
        _log.At(
            700,
            hasRebooted
                ? new NodeStarted(N1, new Incarnation(2), "next")
                : new NodeDown(N1, _log.State.Nodes[N1].Round, [N2, new("n3")])
        );
        _log.Start(701, Proxy, "n2");

        Assert.Equal([$"{Proxy} 100-701 shutdown"], Outages("--resource=ip:proxy"));
    }

    [Fact]
    public void Outages_RepairOnThisNode_LastsFromTheFailedMonitorToTheStart()
    {
        _log.Fail(100, Service);
        _log.Fail(103, Service, "start");
        _log.Fail(200, Service);

        var outages = Outages("--resource=ip:shop", () =>
            Ran(
                ("watch", "failed", 97, 98),
                ("watch", "failed", 99, 100),
                ("start", "failed", 100, 103),
                ("start", "succeeded", 104, 110),
                ("start", "succeeded", 200, 202)
            )
        );

        Assert.Equal([$"{Address} 200-202 repair {Service}", $"{Address} 97-110 repair {Service}"], outages);
    }

    [Fact]
    public void Outages_RepairsWithTheirEndInTheLog_AreKnownToEveryNode()
    {
        _log = new ShopLog(FeatureLevel.Third);
        _log.Fail(100, Service);
        _log.Fail(103, Service, "start");
        _log.Repair(110, Service);
        _log.Fail(990, Service);

        Assert.Equal(
            [$"{Address} 100-110 repair {Service}", $"{Address} 990- repair {Service}"],
            Outages("--resource=ip:shop")
        );
        Assert.Equal([20, 20], Sums("group:shop", Address));
    }

    [Fact]
    public void Outages_SystemdRestartsIt_CountOnceWithOrWithoutACrash()
    {
        _log = new ShopLog(FeatureLevel.Sixth);
        _log.Restart(105, Service, lasted: 5);
        _log.Restart(203, Service, lasted: 3);
        _log.Fail(205, Service);
        _log.Repair(205, Service);

        Assert.Equal(
            [$"{Address} 100-105 repair {Service}", $"{Address} 200-203 repair {Service}"],
            Outages("--resource=ip:shop")
        );
    }

    [Fact]
    public void Report_UnrelatedResourcesFailAtOnce_EachHasItsRow()
    {
        _log = new ShopLog(FeatureLevel.Third);
        _log.Fail(100, Mail);
        _log.Fail(101, "service:proxy@n1");
        _log.Revoke(102, CauseCode.Primary, Address, Service);
        _file.Project(_log.Entries);

        Assert.Equal(
            ["service:mail@n1", "ip:proxy@n1, service:proxy@n1", "group:shop, cron:shop@n1"],
            Print("--outages").TrimEnd().Split('\n').Skip(3).Select(row => row.Split("  ")[^1].Split(": ")[0])
        );
    }

    [Fact]
    public void Outages_RepairWhoseEndIsUnknown_IsListedAsThat()
    {
        _log.Fail(100, Mail);

        Assert.Equal([$"{Mail} 100-100 repair at least"], Outages());
        Assert.Contains("unknown  repair", Print("--outages"), StringComparison.Ordinal);
    }

    [Fact]
    public void Outages_RepairsFailUntilItMoves_BeginWithTheFirstFailure()
    {
        _log.Fail(100, Mail);
        _log.Fail(105, Mail, "start");
        _log.Fail(110, Mail, "start");
        _log.Revoke(110, CauseCode.Failures, Mail);
        _log.Stop(111, Mail);
        _log.Start(115, Mail, "n2");

        Assert.Equal([$"{Mail} 100-115 failures"], Outages());
    }

    [Fact]
    public void Outages_FailuresEndedBeforeThePeriod_AreNotJoinedWithALaterOutage()
    {
        _log = new ShopLog(FeatureLevel.Third);
        _log.Fail(100, Mail);
        _log.Revoke(110, CauseCode.Failures, Mail);
        _log.Stop(111, Mail);
        _log.Start(115, Mail, "n2");
        _log.At(400, new NodeDown(N2, _log.State.Nodes[N2].Round, [N1, new("n3")]));
        _log.Start(402, Mail, "n1");

        Assert.Matches(
            $@"^{Mail} (39\d\S*|400)-402 death$",
            Assert.Single(Outages("--since=2026-01-01T00:05:00Z"), o => o.StartsWith(Mail, StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Outages_CrontabOrCopyOnAnotherNodeFails_NothingElseIsOut()
    {
        _log.Fail(100, Jobs);
        _log.Fail(200, "service:proxy@n2");
        _log.Fail(300, "service:proxy@n1");

        Assert.Equal(
            [Jobs, $"{Proxy} 300", "service:proxy@n1 300", "service:proxy@n2 200"],
            Outages().Select(o => o.StartsWith(Jobs, StringComparison.Ordinal) ? Jobs : o.Split('-')[0])
        );
    }

    [Fact]
    public void Outages_GroupIsDissolved_OnlyThoseOfItsTimeAreShared()
    {
        _log.Fail(100, Service);
        _log.Configure(
            200,
            Text.Replace("ip:shop, service:shop, cron:shop", "service:shop, cron:shop", StringComparison.Ordinal)
                .Replace("addrs = proxy", "addrs = proxy, shop", StringComparison.Ordinal)
        );
        _log.Fail(300, Service);

        Assert.Equal([$"{Address} 100-100 repair {Service} at least"], Outages("--resource=ip:shop"));
    }

    [Fact]
    public void Outages_FileOfAnEarlierRelease_IsReadAndGetsItsGroupsAtTheNextStart()
    {
        MoveShop(100);

        Assert.Equal(
            [$"{Address} 111-112 standby"],
            Outages("--resource=ip:shop", () => _file.Change("drop table needs"))
        );
        Assert.Equal([$"{Address} 100-130 standby {Service}"], Outages("--resource=ip:shop"));
    }

    [Fact]
    public void Summary_WithAGroup_ShowsItWithoutBeingAsked()
    {
        MoveShop(100);
        _file.Project(_log.Entries);

        Assert.Matches(@"\ngroup:shop +96\.997 % +30\.0 s +1 ", Print());
        Assert.Matches(@" 30\.0 s +standby +n2 +group:shop:", Print("--outages", "--resource=group:shop"));
        var refused = Assert.Throws<UsageException>(() => Print("--resource=group:shpo"));
        Assert.EndsWith("did you mean group:shop?", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Report_GroupMovesAndFailsToStart_BeginsWithAvailabilityAndHasOneRowForIt()
    {
        _log.Revoke(100, CauseCode.Operator, Service);
        _log.Stop(100, Service);
        _log.At(101, new SlotAssigned(_log[Service].Id, new NodeId("n1")));
        _log.Fail(102, Service, "start");
        _log.Fail(103, Service, "start");
        _log.At(130, new ResourceStarted(_log[Service].Id, _log[Service].Token, new Incarnation(1)));
        _file.Project(_log.Entries);

        Assert.Matches(
            @"^From .*\n\nAvailability\n(.+\n)+\nIncidents\nFROM .*\n.* 30\.0 s +operator +n1 +group:shop.*: "
                + @"Operator\. Then 2 starts failed, last service:shop@n1: start failed: exit 1\n\nTimeline\n",
            Print()
        );
    }

    [Fact]
    public void Outages_CheckOfAnAddressIsBadOnItsNode_LastUntilItIsGoodThere()
    {
        var (n1, n2) = (new NodeId("n1"), new NodeId("n2"));
        _log = new ShopLog(FeatureLevel.Third);
        _log.Configure(
            0,
            Text.Replace("with=service:proxy", "with=service:proxy check:up", StringComparison.Ordinal)
                .Replace("[CM_OPTIONS]", "[CM_CHECKS]\nup, http://127.0.0.1/\n[CM_OPTIONS]", StringComparison.Ordinal)
        );
        _log.At(50, new NodeUnfit(n2, "check:up", "503"));
        _log.At(100, new NodeUnfit(n1, "check:up", "503"));
        _file.Project(_log.Entries);
        _log.At(150, new NodeFit(n1, "check:up"), new NodeUnfit(n1, "check:up", "refused"));
        _log.At(232, new NodeFit(n1, "check:up"));

        Assert.Equal([$"{Proxy} 100-232 check"], Outages());
        Assert.Equal([132], Sums(Proxy));
        var forThePage = Assert.Single(JsonNode.Parse(Print("--owners", "--json"))!["outages"]!.AsArray())!;
        Assert.Equal((Proxy, 132), ((string?)forThePage["slot"], (double)forThePage["seconds"]!));
    }

    [Fact]
    public void Outages_FirstStart_CountsOnlyWhileItLasts()
    {
        const string News = "service:news@n1";
        _log.Configure(
            100,
            Text.Replace("[CM_CRONTABS]", "news, inn, s.sh\n[CM_CRONTABS]", StringComparison.Ordinal)
                .Replace("proxy, mail", "proxy, mail, news", StringComparison.Ordinal)
        );
        Assert.Equal([$"{News} 100- first_start"], Outages());

        _log.Start(120, News, "n1");

        Assert.Empty(Outages());
        Assert.Matches(@"\nservice:news@n1 +100\.000 % +0 s +0 ", Print());
    }

    [Fact]
    public void Outages_CheckIsBadFromTheFirstStartOn_CountsOnlyWhileItLasts()
    {
        const string News = "ip:news@n1";
        _log = new ShopLog(FeatureLevel.Third);
        _log.Configure(
            100,
            Text.Replace("[CM_SERVICES]", "news, 192.0.2.52, 24, eth0, s.sh\n[CM_SERVICES]", StringComparison.Ordinal)
                .Replace("addrs = proxy", "addrs = proxy, news", StringComparison.Ordinal)
                .Replace(
                    "[CM_OPTIONS]",
                    "[CM_CHECKS]\nup, http://127.0.0.1/\n[CM_OPTIONS]\nip:news, with=check:up",
                    StringComparison.Ordinal
                )
        );
        _log.At(101, new NodeUnfit(N1, "check:up", "503"));
        _log.Start(102, News, "n1");
        Assert.Equal([$"{News} 102- check"], Outages());

        _log.At(150, new NodeFit(N1, "check:up"));
        _log.At(200, new NodeUnfit(N1, "check:up", "503"));

        Assert.Equal([$"{News} 200- check"], Outages());
    }

    [Fact]
    public void Outages_AllHostsAreShutDown_IncludeTheTimeWithoutHosts()
    {
        _log = new ShopLog(FeatureLevel.Fourth);
        _log.At(100, new NodeStandby(new NodeId("n3"), StandbyKind.Shutdown));
        _log.At(101, new NodeStandby(N2, StandbyKind.Shutdown));
        _log.At(700, new NodeStarted(N2, new Incarnation(2), "next"));
        _log.At(701, new NodeStarted(N1, new Incarnation(2), "next"));

        Assert.Equal([$"{Mail} 101- shutdown"], Outages("--resource=mail"));
        Assert.Contains("the hosts were shut down", Print("--until=2026-01-01T00:05:00Z"), StringComparison.Ordinal);
    }

    [Fact]
    public void Outages_AllHostsLoseTheirPower_AreListedAsLongerThanKnown()
    {
        _log.At(700, new NodeStarted(N1, new Incarnation(2), "next"), new NodeStarted(N2, new Incarnation(2), "next"));

        Assert.Equal([$"{Mail} 700- reboot at least"], Outages("--resource=mail"));
    }

    [Fact]
    public void Report_PrimaryIsLostAndWhatNeedsItStopsFirst_NamesThePrimary()
    {
        _log.Revoke(100, CauseCode.Needs, Mail);
        _log.Stop(100, Mail);
        _log.Revoke(101, CauseCode.Primary, Service);
        _file.Project(_log.Entries);

        Assert.Matches(@"WHY\n.* primary +\(it lasts\) .*: Primary\n$", Print("--outages"));
    }

    [Fact]
    public void Report_ClusterIsStopped_SaysSo()
    {
        _log = new ShopLog(FeatureLevel.Fourth);
        _log.At(100, new ClusterStopRequested());
        _log.Revoke(100, CauseCode.Stop, Mail, Service);
        _file.Project(_log.Entries);

        Assert.Matches(@"WHY\n.* operator .*: cluster.stop_requested\n$", Print("--outages"));
    }

    [Fact]
    public void Report_TwoCommandsWithinASecond_AreTwoIncidents()
    {
        _log.Revoke(100, CauseCode.Restart, Mail);
        _log.Stop(100, Mail);
        _log.Start(100.2, Mail, "n1");
        _log.Revoke(100.7, CauseCode.Operator, Service);
        _file.Project(_log.Entries);

        Assert.Matches(@"WHY\n.* group:shop.*: Operator\n.* service:mail@n1: Restart\n$", Print("--outages"));
    }

    [Fact]
    public void Report_PrimaryFailsJustAfterAMove_IsAnIncidentOfItsOwn()
    {
        _log.Revoke(100, CauseCode.Operator, Mail);
        _log.Stop(100, Mail);
        _log.Start(100.2, Mail, "n2");
        _log.Revoke(100.7, CauseCode.Primary, Mail);
        _file.Project(_log.Entries);

        Assert.Matches(@"WHY\n.* service:mail@n1: Primary\n.* service:mail@n1: Operator\n$", Print("--outages"));
    }

    [Theory]
    [InlineData(CauseCode.Standby, false)]
    [InlineData(CauseCode.Failures, true)]
    public void Summary_ThreeTimesAwayAndBack_IsFlappingOnlyAfterFaults(CauseCode cause, bool isFlapping)
    {
        for (var move = 0; move < 6; move++)
        {
            _log.Revoke(100 + (move * 10), move % 2 == 0 ? cause : CauseCode.Failback, Mail);
            _log.Stop(100 + (move * 10), Mail);
            _log.Start(101 + (move * 10), Mail, move % 2 == 0 ? "n2" : "n1");
        }
        _file.Project(_log.Entries);

        var report = Print("--since=2025-12-31T00:00:00Z");

        Assert.Equal(isFlapping, report.Contains("Flapping: ", StringComparison.Ordinal));
        Assert.Matches(@"\nservice:mail@n1 .* s +6 +0\n", report);
        Assert.Matches(@"\nip:proxy@n1 .* s +0 +0\n", report);
    }

    [Fact]
    public void Report_AtATerminal_HasShortNamesAndOnlyMainEvents()
    {
        MoveShop(100);
        _file.Project(_log.Entries);

        var brief = Print("--width=80");

        Assert.Matches(@"\nmail +100\.000 %", brief);
        // One start is that of the group, and one that of its crontab, which no client needs.
        Assert.Matches(@"\nTimeline\n(202.*\n){2}These are the newest main events; --verbose shows all 12", brief);
        Assert.DoesNotMatch(@"(ip|cron):\w+@|slot\.", brief);
        Assert.Equal(Print(), Print("--width=80", "--verbose"));
    }

    /// <summary>The service takes 10 s to stop and 18 s to start; the address is away for one second.</summary>
    private void MoveShop(int at)
    {
        _log.Revoke(at, CauseCode.Standby, Address, Service, Jobs);
        _log.Stop(at, Jobs);
        _log.Stop(at + 10, Service);
        _log.Stop(at + 11, Address);
        _log.Start(at + 12, Address, "n2");
        _log.Start(at + 30, Service, "n2");
        _log.Start(at + 31, Jobs, "n2");
    }

    private double[] Sums(params string[] names) =>
        [.. names.Select(n => _log.Timer.Read(TimeSpan.FromSeconds(End))[n].TotalSeconds)];

    private void Ran(params (string Action, string Outcome, int From, int To)[] runs) =>
        _file.Change(
            string.Concat(
                runs.Select(r =>
                    "insert into script_runs (at_ms, resource, action, token, outcome, duration_ms, output) values "
                    + $"({Zero.AddSeconds(r.To).ToUnixTimeMilliseconds()}, 'service:shop', '{r.Action}', "
                    + $"{_log[Service].Token}, "
                    + $"'{r.Outcome}', {(r.To - r.From) * 1000}, '');"
                )
            )
        );

    /// <summary>Each outage as "slot from-until cause because_of", sorted.</summary>
    /// <param name="change">Changes the file after the log is in it.</param>
    private string[] Outages(string option = "--json", Action? change = null)
    {
        _file.Project(_log.Entries);
        change?.Invoke();
        var report = JsonNode.Parse(Print("--outages", "--json", option))!;
        return
        [
            .. report["outages"]!
                .AsArray()
                .Concat(report["groups"]!.AsArray())
                .Select(o => Line(o!))
                .Order(StringComparer.Ordinal),
        ];

        static string Line(JsonNode o) =>
            $"{o["slot"]} {Second(o["from"])}-{Second(o["until"])} {o["cause"]} {o["because_of"]}".TrimEnd()
            + ((bool)o["is_exact"]! ? "" : " at least");

        static string Second(JsonNode? at) =>
            at is null ? "" : ((DateTimeOffset)at - Zero).TotalSeconds.ToString(CultureInfo.InvariantCulture);
    }

    private string Print(params string[] words)
    {
        using var output = new StringWriter();
        string[] since = words.Any(w => w.StartsWith("--since", StringComparison.Ordinal))
            ? []
            : ["--since=2026-01-01T00:00:01Z"];
        var arguments = AuditArguments.Parse([.. since, .. words.Distinct()], Zero.AddSeconds(End));
        AuditReports.Print(_file.Path, arguments, output);
        return output.ToString();
    }
}
