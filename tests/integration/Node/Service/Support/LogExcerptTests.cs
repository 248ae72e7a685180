using Drcm.Cli.Watching.Excerpts;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Support;
using Drcm.Node.Service.Support.Excerpts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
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
        excerpt.AddJournal(Web, new(0, false, false, journal, TimeSpan.Zero));
        return excerpt.Finish(Test);
    }
}
