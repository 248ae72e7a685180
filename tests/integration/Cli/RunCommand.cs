using Drcm.Cli;
using Drcm.Cli.Shell.Connection;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Runs <c>drcm</c> inside this process. <see cref="RunProgram"/> is for what only a process has: signals, an
/// environment, a real terminal, or another release.</summary>
internal static class RunCommand
{
    /// <param name="typed">What an operator types; null: there is no keyboard.</param>
    public static async Task<ProgramResult> ToEndAsync(
        string[] arguments,
        CancellationToken cancellationToken,
        string? typed = null
    )
    {
        var terminal = new TextTerminal(typed);
        var exit = await Task.Run(
            () => DrcmCommand.RunAsync(arguments, terminal, Connect, cancellationToken),
            cancellationToken
        );
        cancellationToken.ThrowIfCancellationRequested();
        return new ProgramResult(exit, terminal.Output, terminal.Errors);
    }

    /// <summary>A client with the patience of the running test.</summary>
    public static ControlClient Connect(string socketPath) => new(socketPath, TestPrograms.Patience);
}
