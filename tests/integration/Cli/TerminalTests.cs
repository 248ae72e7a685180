using Drcm.Integration.Tests.Node.Startup;
using Drcm.StateMachine.Nodes;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>What a person sees at a terminal with 60 columns.</summary>
[Calm]
public sealed class TerminalTests
{
    private const string Script = "/usr/bin/script";

    [Theory]
    [InlineData("status", "drcm why web")]
    [InlineData("why web", "web runs on n2.")]
    [InlineData("resource move web n2", "an operator wants web on n2")]
    [InlineData("events tail", "slot.assigned")]
    public async Task Command_AtATerminal_FitsAndLeavesItsModes(string command, string text)
    {
        Assert.SkipUnless(File.Exists(Script), $"{Script} is missing: install bsdutils");
        await using var served = await ServedSocket.StartAsync();
        var tail = string.Concat(Enumerable.Repeat(", and so on", 10));
        served.Source.Answer = new(CommandOutcome.Committed, 9, [$"an operator wants ip:web@n1 on n2{tail}"]);
        served.Source.Past(FakeDaemon.Event(1, "slot.assigned", "n2", "ip:web@n1") with { Reason = $"because{tail}" });

        var result = await RunProgram.ToEndAsync(
            Script,
            ["-qec", $"stty cols 60 rows 24; {RunProgram.Drcm} {command} --socket {served.Path}", "/dev/null"],
            TestContext.Current.CancellationToken,
            ("TERM", "xterm"),
            ("NO_COLOR", "1")
        );

        Assert.True(result.Exit == 0, result.Output);
        Assert.Contains(text, result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("\e[?1h", result.Output, StringComparison.Ordinal);
        Assert.All(result.Output.Split("\r\n").Where(line => !line.Contains('\e', StringComparison.Ordinal)), line =>
            Assert.True(line.Length <= 60, line)
        );
    }

    [Fact]
    public async Task ConfigCheck_AtATerminal_FitsWithItsFindings()
    {
        Assert.SkipUnless(File.Exists(Script), $"{Script} is missing: install bsdutils");
        using var directory = new StartupDirectory();
        var folder = Path.GetDirectoryName(directory["cm.cfg"]);
        directory.Write($"{directory.Nodes(3)}no_such_key = 1");

        var result = await RunProgram.ToEndAsync(
            Script,
            ["-qec", $"stty cols 80; cd {folder}; {RunProgram.Drcm} config check --config cm.cfg", "/dev/null"],
            TestContext.Current.CancellationToken,
            ("TERM", "xterm"),
            ("NO_COLOR", "1")
        );

        Assert.Contains("no_such_key", result.Output, StringComparison.Ordinal);
        Assert.Contains($"\r\n{new string(' ', 16)}", result.Output, StringComparison.Ordinal);
        Assert.All(result.Output.Split("\r\n"), line => Assert.True(line.Length <= 80, line));
    }
}
