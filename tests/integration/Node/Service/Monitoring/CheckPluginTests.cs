using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>The files of ops/icinga, with the real drcm.</summary>
public sealed partial class CheckPluginTests : IDisposable
{
    private static readonly string Folder = Path.Combine(RepositoryScripts.Root, "ops", "icinga");

    private readonly TemporaryDirectory _bin = new();

    public CheckPluginTests() => File.CreateSymbolicLink(_bin["drcm"], RunProgram.Drcm);

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    public void Dispose() => _bin.Dispose();

    [Theory]
    [InlineData(0, "OK")]
    [InlineData(1, "WARNING")]
    [InlineData(2, "CRITICAL")]
    public async Task Check_AtEachLevel_SaysWhatDrcmSaysWithoutABar(int level, string word)
    {
        await using var served = await ServedSocket.StartAsync();
        var status = FakeDaemon.Status;
        served.Source.Shown = status with
        {
            Cluster = status.Cluster with { HasQuorum = level < 2 },
            Nodes = status.Nodes[..2],
            Slots = [],
            Protection = [],
            Trouble = level > 0 ? "a|b is full" : null,
        };

        var plugin = await CheckAsync("--timeout", "600", "--socket", served.Path);

        var sentences = string.Join(' ', Health.Of(served.Source.Shown).Sentences).Replace('|', '/');
        Assert.Equal((level, $"DRCM {word}: {sentences}\n"), (plugin.Exit, plugin.Output));
    }

    [Theory]
    [InlineData("/nowhere", "-t", "600", "-s", "/nowhere")]
    [InlineData("/nowhere", "-v", "-t600", "-s/nowhere")]
    [InlineData("there is no option -w", "-w", "1")]
    [InlineData("-s needs a value", "-s")]
    [InlineData("not '1;id'", "--timeout=1;id")]
    public async Task Check_WithoutAnAnswer_IsUnknown(string says, params string[] words) =>
        AssertUnknown(says, await CheckAsync(words));

    /// <summary>sudo exits with 1, which would be a warning about the cluster.</summary>
    [Fact]
    public async Task Check_SudoRefuses_IsUnknownAndHasAskedForWhatSudoersAllows()
    {
        Fake("sudo", "echo \"a password is required for $*\" >&2; exit 1");
        var rules = await File.ReadAllLinesAsync(Path.Combine(Folder, "sudoers"), Ended);
        var allowed = rules[^1].Split("NOPASSWD: ")[1];

        var result = await CheckAsync("--sudo", "-t", "600");

        AssertUnknown(
            $"required for -n {allowed.Replace("/usr/bin/drcm", _bin["drcm"], StringComparison.Ordinal)};",
            result
        );
    }

    [Fact]
    public async Task Check_DrcmHangs_IsUnknown()
    {
        File.Delete(_bin["drcm"]);
        Fake("drcm", "exec sleep 600");

        AssertUnknown("did not answer within 1 s", await CheckAsync("-t", "1"));
    }

    [Theory]
    [InlineData("drcm.conf")]
    [InlineData("nagios.cfg")]
    public async Task Definitions_EveryOption_IsOneOfThePlugin(string file)
    {
        var help = (await CheckAsync("--help")).Output;

        var options = Option().Matches(await File.ReadAllTextAsync(Path.Combine(Folder, file), Ended));

        Assert.NotEmpty(options);
        Assert.All(options, o =>
            Assert.Contains(o.Value, Option().Matches(help).Select(m => m.Value), StringComparer.Ordinal)
        );
    }

    private static void AssertUnknown(string says, ProgramResult result)
    {
        Assert.StartsWith("DRCM UNKNOWN: ", result.Output, StringComparison.Ordinal);
        Assert.Contains(says, result.Output, StringComparison.Ordinal);
        Assert.Equal((3, 1), (result.Exit, result.Output.Count(c => c == '\n')));
    }

    private void Fake(string name, string script)
    {
        File.WriteAllText(_bin[name], $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(_bin[name], UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private Task<ProgramResult> CheckAsync(params string[] words) =>
        RunProgram.ToEndAsync(Path.Combine(Folder, "check_drcm"), words, Ended, ("PATH", _bin.Root));

    [GeneratedRegex("--[a-z]+", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Option();
}
