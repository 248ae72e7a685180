using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Drcm.Consensus;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Events;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>Compares whole reports with expected texts. <c>DRCM_REWRITE=1</c> rewrites these.</summary>
public sealed partial class ReportTextTests : IDisposable
{
    private readonly AuditFile _file = new();
    private readonly RealisticLog _log = new RealisticLog(1, 7).Grow(120, TimeSpan.FromMinutes(30));

    public ReportTextTests() => _file.Project(_log.Entries);

    public void Dispose() => _file.Dispose();

    [Theory]
    [InlineData("at", "--at=2026-01-01T03:00Z")]
    [InlineData("at-node", "--at=2026-01-01T03:00Z", "--node=n2")]
    [InlineData("at-before", "--at=2025-12-31T03:00Z")]
    [InlineData("outages", "--outages", "--since=2026-01-01T02:00Z", "--until=2026-01-01T05:00Z")]
    [InlineData("outages-csv", "--outages", "--resource=app1-1", "--since=2026-01-01T00:00Z", "--format=csv")]
    [InlineData("owners", "--owners", "--since=2026-01-01T02:00Z", "--until=2026-01-01T05:00Z")]
    [InlineData(
        "owners-json",
        "--owners",
        "--resource=app1-1",
        "--since=2026-01-01T04:00Z",
        "--until=2026-01-01T05:00Z",
        "--json"
    )]
    public void Print_OfAKnownHistory_ReadsSo(string name, params string[] words) =>
        Compare(name, AuditArguments.Parse(words, _log.At));

    /// <summary>The report lists the members below their group, and counts their outages once.</summary>
    [Fact]
    public void Print_OfAGroup_HasItsOwnAvailability() =>
        Compare(
            "group",
            AuditArguments.Parse(["--resource=group:shop", "--since=2026-01-01T00:00Z"], _log.At) with
            {
                Members = ["application:app1-1", "application:app2-1"],
            }
        );

    /// <summary>The reason is an operator's text, and so are the names after --resource and --node.</summary>
    [Fact]
    public void Print_TextWithQuotesAndCommas_StaysOneValue()
    {
        const string reason = "it's \"1,5\"'); drop table events; -- <b>";
        var at = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        using var file = new AuditFile();
        file.Project([
            new CommittedEntry(
                1,
                1,
                EventCodec.Encode(new EventBatch(at, "operator", [new ReasonedEvent(new MaintenanceEntered(), reason)]))
            ),
        ]);

        string Csv(params string[] words)
        {
            using var output = new StringWriter();
            AuditReports.Print(
                file.Path,
                AuditArguments.Parse(["--since=2026-01-01T00:00Z", "--format=csv", .. words], at.AddHours(1)),
                output
            );
            return output.ToString();
        }

        Assert.Equal([reason], file.Query("select reason from events"));
        Assert.Contains(",\"it's \"\"1,5\"\"'); drop table events; -- <b>\",1\n", Csv(), StringComparison.Ordinal);
        Assert.All(["--node=n1' or '1'='1", "--resource=a' or '1'='1"], word =>
            Assert.Contains(
                "' or '1'='1; there are none",
                Assert.Throws<UsageException>(() => Csv(word)).Message,
                StringComparison.Ordinal
            )
        );
    }

    private void Compare(string name, AuditArguments arguments)
    {
        using var output = new StringWriter();
        AuditReports.Print(_file.Path, arguments, output);
        var said = StampPattern().Replace(output.ToString(), m => InUtc(m.Value));

        var expectation = Path.Combine(Folder(), $"{name}.txt");
        if (Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1")
            File.WriteAllText(expectation, said);
        Assert.Equal(File.Exists(expectation) ? File.ReadAllText(expectation) : "", said);
    }

    /// <summary>Reports show local time. This converts it, so that the test passes in every time zone.</summary>
    private static string InUtc(string stamp) =>
        DateTime
            .ParseExact(
                stamp,
                "yyyy-MM-dd HH:mm:ss",
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeLocal | DateTimeStyles.AdjustToUniversal
            )
            .ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    private static string Folder([CallerFilePath] string here = "") =>
        Path.GetFullPath($"{Path.GetDirectoryName(here)}/../../testdata/audit");

    [GeneratedRegex(@"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex StampPattern();
}
