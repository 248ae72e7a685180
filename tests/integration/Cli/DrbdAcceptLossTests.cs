using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary><c>drcm drbd accept-loss</c> asks only on a terminal.</summary>
[Calm]
public sealed class DrbdAcceptLossTests
{
    private const string Terminal = "/usr/bin/script";
    private const string Committed = "drcm status shows the effect.";
    private const string Question = "Type lost to confirm";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", true)]
    [InlineData("--dry-run", false)]
    public async Task AcceptLoss_WithoutATerminal_AsksNothing(string option, bool isCommitted)
    {
        var result = await RunAsync(command => $"{command} {option} </dev/null");
        Assert.Equal(
            (0, "", isCommitted),
            (result.Exit, result.Errors, result.Output.Contains(Committed, StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("", "lost", true, true)]
    [InlineData("", "yes", true, false)]
    [InlineData("--yes", "", false, true)]
    public async Task AcceptLoss_OnATerminal_NeedsTheWord(string option, string typed, bool asks, bool isCommitted)
    {
        Assert.SkipUnless(File.Exists(Terminal), $"{Terminal} is missing: install bsdutils");
        var result = await RunAsync(command =>
            $"echo {typed} | TERM=dumb {Terminal} --quiet --return --command '{command} {option}' /dev/null"
        );
        Assert.Equal(
            (isCommitted ? 0 : 1, asks, isCommitted),
            (
                result.Exit,
                result.Output.Contains(Question, StringComparison.Ordinal),
                result.Output.Contains(Committed, StringComparison.Ordinal)
            )
        );
    }

    private static async Task<ProgramResult> RunAsync(Func<string, string> shell)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 9, []);
        return await RunProgram.ToEndAsync(
            "/bin/sh",
            ["-c", shell($"{RunProgram.Drcm} drbd accept-loss r0 n2 --socket {served.Path}")],
            Test
        );
    }
}
