using Drcm.Cli;
using Drcm.Cli.Configuration;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Commands that are given a device, or a damaged file.</summary>
public sealed class WrongFileTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Simulate_FileWithErrors_NamesThem()
    {
        var file = _files.Write("cm.cfg", "[CM_IPADDRS]\nweb, 10.0.0.500, nodes=all\n");

        var result = await RunCommand.ToEndAsync(
            ["simulate", "--each", "--config", file],
            TestContext.Current.CancellationToken
        );

        Assert.Equal(1, result.Exit);
        Assert.Contains(
            "cm.cfg:2:1: error: \"10.0.0.500\" is not an IP address",
            result.Errors,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task ConfigApply_LongFindingAtATerminal_IsBrokenBetweenWords()
    {
        await using var served = await ServedSocket.StartAsync();
        var terminal = new TextTerminal { IsWatched = true, Size = (80, 24) };
        var file = _files.Write("cm.cfg", "[CM_IPADDRS]\nweb, 10.0.0.50, nodes=all, with=check:proxy\n");

        await DrcmCommand.RunAsync(
            ["config", "apply", file, "--socket", served.Path],
            terminal,
            RunCommand.Connect,
            TestContext.Current.CancellationToken
        );

        Assert.Contains("[CM_OPTIONS]", terminal.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain(terminal.Errors.Split('\n'), line => line.Length > 80 && line.Trim().Contains(' '));
    }

    [Theory]
    [InlineData("the template /etc/drcm/jobs of cron:jobs is missing or cannot be read", true)]
    [InlineData("the template /etc/drcm/jobs2 of cron:jobs is missing or cannot be read", false)]
    public void WithAdvice_MissingFile_NamesTheOptionIfThisHostHasIt(string lack, bool isAdvised) =>
        Assert.Equal(
            isAdvised,
            ApplyCommand.WithAdvice(lack, ["/etc/drcm/jobs"]).Contains("--with-files", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("config", "check", "--config")]
    [InlineData("config", "check")]
    [InlineData("status", "--config")]
    [InlineData("simulate", "--each", "--state")]
    public async Task Command_FileWithoutEnd_IsRefused(params string[] words)
    {
        var result = await RunCommand.ToEndAsync([.. words, "/dev/zero"], TestContext.Current.CancellationToken);

        Assert.NotEqual(0, result.Exit);
        Assert.Contains("is larger than", result.Output + result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.cfg --config b.cfg", "takes one file")]
    [InlineData("--clutser", "--clutser")]
    public async Task ConfigCheck_TwoFilesOrAnUnknownOption_IsAUsageError(string words, string says)
    {
        var result = await RunCommand.ToEndAsync(
            ["config", "check", .. words.Split(' ')],
            TestContext.Current.CancellationToken
        );

        Assert.Equal(2, result.Exit);
        Assert.Contains(says, result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Audit_DamagedHistory_NamesTheFileAndWhatIsExpected()
    {
        var path = _files.Write("audit.db", new string('x', 4096));

        var result = await RunCommand.ToEndAsync(["audit", "--db", path], TestContext.Current.CancellationToken);

        Assert.Equal(1, result.Exit);
        Assert.Contains($"{path} is neither an audit.db nor an archive", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"format\": 1, \"rel", "is no state of a cluster")]
    [InlineData(
        """{"format":1,"release":"2","at":"2026-01-01T00:00:00Z","state":"","starts_ms":"""
            + """{"ip:web":1e300},"stops_ms":{}}""",
        "the state is damaged"
    )]
    public async Task Simulate_DamagedState_SaysSoAndDoesNotAdviseToOverwriteIt(string content, string says)
    {
        var result = await RunCommand.ToEndAsync(
            ["simulate", "--each", "--state", _files.Write("state", content)],
            TestContext.Current.CancellationToken
        );

        Assert.Equal(1, result.Exit);
        Assert.Contains(says, result.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain(">", result.Errors, StringComparison.Ordinal);
    }
}
