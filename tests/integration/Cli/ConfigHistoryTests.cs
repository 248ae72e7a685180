using System.Text.Json;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>An administrator changes the configuration of a real daemon, looks back, and returns.</summary>
[Calm]
public sealed class ConfigHistoryTests : IDisposable
{
    private const string Mail = "[CM_SERVICES]\nmail, postfix, /etc/drcm/resources/service.sh\n[CM_NODE]\n";

    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string File => _directory["cm.cfg"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Rollback_AfterAChange_FirstConfigurationIsInForceAgain()
    {
        await WriteAsync(_directory.Nodes(1));
        using var daemon = _directory.Start();
        await daemon.UntilSaidAsync("node.started", Test);
        var first = await System.IO.File.ReadAllTextAsync(File, Test);
        var next = _directory["next.cfg"];
        await System.IO.File.WriteAllTextAsync(
            next,
            first.Replace("[CM_NODE]\n", Mail, StringComparison.Ordinal)
                + "fence = fence_ipmi, ip=192.0.2.1, password=very hidden\n",
            Test
        );
        await HistoryAsync(1);
        var applied = await AskAsync("apply", next, "--yes");
        Assert.Equal(0, applied.Exit);
        Assert.Contains("\n+mail, postfix, /etc/drcm/resources/service.sh\n", applied.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", applied.Output, StringComparison.Ordinal);

        var versions = await HistoryAsync(2);
        await daemon.UntilSaidAsync($"is now the configuration of index {versions[0].Index}", Test);
        Assert.False(System.IO.File.GetUnixFileMode(File).HasFlag(UnixFileMode.OtherRead));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            System.IO.File.GetUnixFileMode(_directory[$"spool/configurations/{versions[0].Index:D12}.cfg"])
        );
        Assert.Contains("+ service:mail", versions[0].Changes);
        Assert.EndsWith(" on node-a", versions[0].By, StringComparison.Ordinal);
        var difference = await AskAsync("diff", $"{versions[1].Index}");
        Assert.Equal(1, difference.Exit);
        Assert.Contains("+mail, postfix, /etc/drcm/resources/service.sh", difference.Output, StringComparison.Ordinal);
        Assert.Contains("password=***", difference.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", difference.Output, StringComparison.Ordinal);

        var back = await AskAsync("rollback", "--yes");
        Assert.Contains($"configuration {versions[1].Index} is in force as", back.Output, StringComparison.Ordinal);
        var last = (await HistoryAsync(3))[0];
        Assert.Contains("- service:mail: stopped, then gone", last.Changes);
        await daemon.UntilSaidAsync($"is now the configuration of index {last.Index}", Test);
        Assert.Equal(first, await System.IO.File.ReadAllTextAsync(File, Test));
    }

    [Fact]
    public async Task Restore_EditNobodyHasApplied_FileIsTheOneInForceAgain()
    {
        await WriteAsync(_directory.Nodes(1));
        using var daemon = _directory.Start();
        await daemon.UntilSaidAsync("node.started", Test);
        var inForce = await System.IO.File.ReadAllTextAsync(File, Test);
        await HistoryAsync(1);
        var edited = inForce.Replace("[CM_NODE]\n", Mail, StringComparison.Ordinal);
        await System.IO.File.WriteAllTextAsync(File, edited, Test);
        await daemon.UntilSaidAsync("cm.cfg of this node differs from the configuration in force", Test);

        var difference = await AskAsync("diff");
        Assert.Contains("+ service:mail", difference.Output, StringComparison.Ordinal);
        Assert.Equal(0, (await AskAsync("restore")).Exit);
        Assert.Equal(inForce, await System.IO.File.ReadAllTextAsync(File, Test));
        Assert.Equal(edited, await System.IO.File.ReadAllTextAsync($"{File}.edited", Test));
    }

    [Fact]
    public async Task Restore_BothFilesHaveAPassword_ClosesBoth()
    {
        await WriteAsync($"{_directory.Nodes(1)}\n[CM_CHECKS]\nweb, /bin/true --password hush\n");
        using var daemon = _directory.Start();
        await HistoryAsync(1);
        await System.IO.File.AppendAllTextAsync(File, "# edited\n", Test);
        System.IO.File.SetUnixFileMode(File, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);

        Assert.Equal(0, (await AskAsync("restore")).Exit);

        foreach (var path in new[] { File, $"{File}.edited" })
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, System.IO.File.GetUnixFileMode(path));
    }

    [Fact]
    public async Task Restore_OnlyTheEditedFileHasThisHost_KeepsIt()
    {
        await WriteAsync(_directory.Nodes(1));
        using var daemon = _directory.Start();
        await HistoryAsync(1);
        var inForce = await System.IO.File.ReadAllTextAsync(File, Test);
        var edited = inForce.Replace("host-a", System.Net.Dns.GetHostName(), StringComparison.Ordinal);
        await System.IO.File.WriteAllTextAsync(File, edited, Test);

        var restore = await AskAsync("restore");

        Assert.Equal((1, edited), (restore.Exit, await System.IO.File.ReadAllTextAsync(File, Test)));
        Assert.Contains("the configuration in force has host-a", restore.Errors, StringComparison.Ordinal);
    }

    private async Task WriteAsync(string nodes)
    {
        _directory.Write(nodes);
        var text = await System.IO.File.ReadAllTextAsync(File, Test);
        await System.IO.File.WriteAllTextAsync(
            File,
            text.Replace(
                "http_port = 0",
                $"http_port = 0\nspool_dir = {_directory["spool"]}\nrun_dir = {_directory["run"]}",
                StringComparison.Ordinal
            ),
            Test
        );
    }

    /// <summary>The daemon writes a version shortly after it has come into force.</summary>
    private async Task<Line[]> HistoryAsync(int count)
    {
        Line[] lines = [];
        await Wait.UntilAsync(
            $"the history has {count} versions",
            async _ =>
                await AskAsync("history", "--json") is { Exit: 0 } told
                && (lines = JsonSerializer.Deserialize<List>(told.Output, JsonSerializerOptions.Web)!.Versions).Length
                    == count,
            Test
        );
        return lines;
    }

    private Task<ProgramResult> AskAsync(params string[] words) =>
        RunCommand.ToEndAsync(["config", .. words, "--config", File], Test);

    private sealed record List(Line[] Versions);

    private sealed record Line(long Index, string By, string[] Changes);
}
