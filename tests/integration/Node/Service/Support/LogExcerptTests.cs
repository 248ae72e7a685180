using Drcm.Cli.Watching.Excerpts;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Support;
using Drcm.Node.Service.Support.Excerpts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

/// <summary>The parts of <c>drcm logs</c>.</summary>
public sealed class LogExcerptTests : IDisposable
{
    private const string Log = "service_resource.log";

    private static readonly ResourceId Web = new(ResourceKind.Service, "web");
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Finish_RotatedLogAndJournal_AreMergedByTime()
    {
        _files.Write($"{Log}.1", $"{Head(1)} start\n    one\n    two\n");
        _files.Write(Log, $"{Head(3)}2 start\n    other\n{Head(5)} stop\n{Head(6)} incomplete");
        var journal = $"  of a cut entry\n{Start.ToUnixTimeSeconds() + 2}.000001 web[7]: ready\n  now\n";

        Assert.Equal(["start", "    one", "    two", "web[7]: ready", "  now", "stop"], Texts(Read(journal)));
        Assert.Equal(["stop"], Texts(Read(journal, Start.AddSeconds(3))));
        Assert.Equal(["  now", "stop"], Texts(Read(journal, count: 2)));
        Assert.True(Read(journal, count: 5).IsCut);
        Assert.False(Read(journal, count: 6).IsCut);
    }

    [Theory]
    [InlineData(0, "", 0)]
    [InlineData(0, "restarted", 2)]
    [InlineData(1, "", 1)]
    public void AddScripts_Monitor_IsShownIfItFailsOrPrints(int exit, string output, int lines)
    {
        var call = new ScriptCall
        {
            Resource = Web,
            Action = ScriptAction.Watch,
            Context = new(new("n1"), new(7), ""),
            Words = [],
            Timeout = TimeSpan.Zero,
        };
        using (var logs = new ResourceLogs(Local(), TimeProvider.System))
            logs.Append(call, new(exit, false, false, output, TimeSpan.Zero));

        Assert.Equal(lines, Read().Lines.Length);
    }

    [Fact]
    public void AddScripts_Pushes_ShowsErrorsWithoutStatisticsOrTokens()
    {
        const string statistics = """
                Number of files: 3 (reg: 2, dir: 1)
                Number of regular files transferred: 1
                Total transferred file size: 5 bytes
                Literal data: 5 bytes
                Matched data: 0 bytes
                File list generation time: 0.001 seconds
                Total bytes sent: 156

                sent 156 bytes  received 35 bytes  382.00 bytes/sec
                total size is 10  speedup is 0.05
            """;
        var indented = statistics.Replace("\n\n", "\n    \n", StringComparison.Ordinal);
        _files.Write(
            Log,
            $"{Head(1)} start token 24: exit 0 after 9 ms\n    Total users: 5\n"
                + $"{Head(2)} push token 24: exit 0 after 9 ms\n{indented}\n"
                + $"{Head(3)} push token 24: exit 23 after 9 ms\n    rsync: no space\n{indented}\n"
        );

        Assert.Equal(
            ["start: exit 0 after 9 ms", "    Total users: 5", "push: exit 23 after 9 ms", "    rsync: no space"],
            Texts(Read())
        );
    }

    [Theory]
    [InlineData("ip:web", "check:proxy --unit=haproxy, check:vpn _COMM=openvpn")]
    [InlineData("check:proxy", "check:proxy --unit=haproxy")]
    [InlineData("ip:mail", "")]
    [InlineData("ip:web service:proxy", "check:vpn _COMM=openvpn")]
    public void CheckedPrograms_OfResourcesOrChecks_AreThoseThatTheyNeed(string names, string journals) =>
        Assert.Equal(
            journals,
            string.Join(
                ", ",
                LogsHandler
                    .CheckedPrograms(Checked(), new("n1"), [.. names.Split(' ')])
                    .Select(c => $"{c.Check} {c.Matches[0]}")
            )
        );

    [Theory]
    [InlineData("haproxy", "check:proxy")]
    [InlineData("haproxy.service", "check:proxy")]
    [InlineData("check:vpn", "check:vpn")]
    [InlineData("nginx", "")]
    public void Checks_NameOfACheckOrOfItsProgram_IsFound(string name, string checks) =>
        Assert.Equal(checks, string.Join(' ', LogsCommand.Checks(Checked(), name)));

    [Fact]
    public void Finish_SecretsAndTerminalCodes_AreRemoved()
    {
        _files.Write(Log, $"{Head(1)} refused \e[1mMark\e[0m3r\a\n{Head(2)} password=other\n");

        Assert.Equal(["refused ***", "password=***"], Texts(Read()));
    }

    [Fact]
    public void Finish_LongLines_KeepsTheNewestWithinTheLimits()
    {
        _files.Write(Log, string.Concat(Enumerable.Range(0, 50).Select(n => $"{Head(n)} {new string('<', 3000)}\n")));

        var logs = Read();

        Assert.True(logs.IsCut);
        Assert.Equal(Enumerable.Range(29, 21), logs.Lines.Select(line => line.At.Second));
        Assert.All(logs.Lines, line => Assert.Equal(new string('<', 1999) + "…", line.Text));
    }

    [Theory]
    [InlineData("00:00:00.000 UTC")]
    [InlineData("05:30:00 IST")]
    [InlineData("03:00:00.000 +03")]
    public void OfServer_AnyZone_FindsTheTime(string stamp)
    {
        var entry = Assert.Single(LogFormats.OfServer([$"2027-01-01 {stamp} LOG:  ready"], Start.AddSeconds(1)));

        Assert.Equal((Start, "LOG:  ready"), (entry.At, entry.Text));
    }

    [Theory]
    [InlineData("report.daily.timer", "report.daily.timer report.daily.service")]
    [InlineData("nginx.service", "nginx.service")]
    public void UnitsOf_UnitThatStartsAService_HasBoth(string unit, string units) =>
        Assert.Equal(units.Split(' '), LogsHandler.UnitsOf(unit));

    [Fact]
    public void Take_AnswersOverlapOrFail_GivesEachLineOnce()
    {
        var tail = new NodeTail(new LogsRequest(null));

        Assert.Equal(["a", "b"], Texts(tail.Take(Answer("ab"))));
        Assert.Single(tail.Take(NodeLogs.Missing("no answer")).Notes);
        Assert.Empty(tail.Take(NodeLogs.Missing("it is down")).Notes);
        Assert.Equal(Start.AddSeconds(-10), tail.Next.Since);
        Assert.Equal(["b", "c"], Texts(tail.Take(Answer("abbc"))));
        Assert.False(tail.Take(Answer("cd")).IsCut);
        Assert.True(tail.Take(Answer("xy")).IsCut);

        static NodeLogs Answer(string texts) =>
            new(Start, [.. texts.Select(text => new LoggedLine(Start, "n1", "", "", $"{text}"))], true, []);
    }

    private static ClusterDefinition Checked() =>
        CmConfigReader
            .Read(
                """
                [CM_SERVER]
                [CM_IPADDRS]
                web, 192.0.2.50, nodes=all
                mail, 192.0.2.51, nodes=all
                [CM_SERVICES]
                proxy, haproxy, nodes=all
                [CM_CHECKS]
                proxy, service haproxy
                vpn, process openvpn
                page, http://127.0.0.1/
                [CM_OPTIONS]
                ip:web, with=check:proxy check:vpn check:page
                [CM_NODE]
                nodename = n1
                hostname = n1
                keep_alive_ip = 192.0.2.1
                """
            )
            .Definition!;

    private static string Head(int second) => $"2027-01-01T00:00:{second:00}.000Z service:web";

    private static IEnumerable<string> Texts(NodeLogs logs) => logs.Lines.Select(line => line.Text);

    private LocalSettings Local() =>
        new()
        {
            SpoolDir = _files.Root,
            LogDir = _files.Root,
            MaxLogSize = 1_000_000,
        };

    private NodeLogs Read(string journal = "", DateTimeOffset? since = null, int count = 100)
    {
        var place = new ReportPlace(_files.Write("cm.cfg", "fence = agent, password=Mark3r\n"), Local());
        var excerpt = new LogExcerpt(new("n1"), place, since, count);
        excerpt.AddScripts([Web], Test);
        excerpt.AddJournal(Web.ToString(), new(0, false, false, journal, TimeSpan.Zero));
        return excerpt.Finish(Test);
    }
}
