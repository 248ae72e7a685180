using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Output that cannot be written, or that nobody reads any more, and the message for an invalid
/// number.</summary>
[Calm]
public sealed class OutputTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("events tail -f")]
    [InlineData("status --watch --json")]
    public async Task Follow_ReaderHasLeft_Ends(string command)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Past(FakeDaemon.Event(1, "node.up", "n1"));

        // The pipe is read by a program that ends after one line.
        var result = await ShellAsync(
            $"set -o pipefail; {RunProgram.Drcm} {command} --socket {served.Path} | head -n 1"
        );

        Assert.Equal((0, 1, ""), (result.Exit, result.Output.Count(c => c == '\n'), result.Errors));
    }

    [Theory]
    [InlineData("config template")]
    [InlineData("completion bash")]
    public async Task Print_DiskIsFull_SaysSoInOneLine(string command)
    {
        var result = await ShellAsync($"{RunProgram.Drcm} {command} > /dev/full");

        Assert.Equal(1, result.Exit);
        Assert.Equal(
            "drcm: the output cannot be written: No space left on device",
            result.Errors.Split(" : ")[0].TrimEnd()
        );
    }

    /// <summary>The kernel starts DRBD's handler in this way. Without a resource, that is a usage error.</summary>
    [Fact]
    public async Task Start_StandardStreamsAreClosed_HasItsOwnExitCode()
    {
        var result = await ShellAsync($"TERM=linux {RunProgram.Drcm} drbd fence-peer <&- >&- 2>&-");

        Assert.Equal(2, result.Exit);
    }

    [Fact]
    public async Task Number_WithAComma_IsNamed()
    {
        var result = await ShellAsync($"{RunProgram.Drcm} events tail -n 1,000");

        Assert.Equal(2, result.Exit);
        Assert.StartsWith(
            "drcm: -n 1,000 is not a whole number; see drcm events tail --help\n",
            result.Errors,
            StringComparison.Ordinal
        );
    }

    private static Task<ProgramResult> ShellAsync(string script) =>
        RunProgram.ToEndAsync("/bin/bash", ["-c", script], Token);
}
