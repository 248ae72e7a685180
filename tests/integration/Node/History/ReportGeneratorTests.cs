using Drcm.Integration.Tests.Cli;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>Reports over the control socket, for users who may not read the spool.</summary>
public sealed class ReportGeneratorTests : IDisposable
{
    private static readonly string[] Everything = ["--since=2020-01-01", "--format=csv"];

    private readonly AuditFile _file = new();
    private readonly string _config;

    public ReportGeneratorTests()
    {
        _file.Project(new RealisticLog(2, 7).Grow(900, TimeSpan.FromMinutes(30)).Entries);
        _config = Path.ChangeExtension(_file.Path, ".cfg");
        File.WriteAllText(
            _config,
            """
            [CM_SERVER]
            [CM_APPLICATIONS]
            app1-1, root:root, true, true
            app1-2, root:root, true, true
            [CM_GROUPS]
            shop, application:app1-1, application:app1-2
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            node_groups = shop
            """
        );
    }

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    public void Dispose() => _file.Dispose();

    [Fact]
    public async Task Report_OverTheSocket_IsWhatTheFileSays()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Reports = Generator();
        using var here = new StringWriter();
        AuditReports.Print(_file.Path, AuditArguments.Parse(Everything, TimeProvider.System.GetUtcNow()), here);

        var there = await ReportAsync(served, Everything);

        Assert.Equal(here.ToString(), there);
        Assert.True(there.Length > 32 * 1024, "it comes in several pieces");
    }

    [Fact]
    public async Task Report_OfAGroup_IsAboutItsMembers()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Reports = Generator();

        var report = await ReportAsync(served, ["--since=2020-01-01", "--resource=group:shop"]);

        Assert.Contains("\ngroup:shop ", report, StringComparison.Ordinal);
        Assert.Contains("\napplication:app1-2@n1 ", report, StringComparison.Ordinal);
        Assert.DoesNotContain("app2-1", report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--resource=group:shops", "neither cm.cfg nor the history has group:shops")]
    [InlineData("--resource=app1-11", "did you mean app1-1?")]
    [InlineData("--node=n11", "did you mean n1?")]
    [InlineData("--since=soon", "is not a time; write 30m")]
    [InlineData("verify", "leave out places and verbs")]
    [InlineData("--spool=/etc", "leave out places and verbs")]
    public async Task Report_OfWhatIsNotThere_IsRefusedWithARemedy(string word, string remedy)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Reports = Generator();

        var refusal = await Assert.ThrowsAsync<UsageException>(() => ReportAsync(served, [word]));

        Assert.Contains(remedy, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Report_ReaderThatLeaves_FreesItsPlace()
    {
        var generator = Generator();
        for (var i = 0; i <= ReportGenerator.ReportsMax; i++)
        {
            await using var pieces = generator.ReadAsync(Everything, Ended).GetAsyncEnumerator(Ended);
            Assert.True(await pieces.MoveNextAsync());
        }
        var open = Enumerable
            .Range(0, ReportGenerator.ReportsMax)
            .Select(_ => generator.ReadAsync(Everything, Ended).GetAsyncEnumerator(Ended))
            .ToArray();
        foreach (var pieces in open)
            Assert.True(await pieces.MoveNextAsync());

        await Assert.ThrowsAsync<IOException>(async () =>
            await generator.ReadAsync(Everything, Ended).GetAsyncEnumerator(Ended).MoveNextAsync()
        );

        foreach (var pieces in open)
            await pieces.DisposeAsync();
    }

    private ReportGenerator Generator() => new(_file.Path, _config, TimeProvider.System);

    private static async Task<string> ReportAsync(ServedSocket served, string[] words)
    {
        await using var output = new StringWriter();
        await DaemonAsk.ReportAsync(Path.GetDirectoryName(served.Path)!, words, output);
        return output.ToString();
    }
}
