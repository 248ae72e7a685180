using System.Diagnostics;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Cli;

internal sealed record ProgramResult(int Exit, string Output, string Errors);

/// <summary>Runs a program to its end and keeps its output.</summary>
internal static class RunProgram
{
    /// <summary>Path of the drcm that is built with the tests. Its directory also has drcmd.</summary>
    public static string Drcm { get; } = TestPrograms.Cli;

    /// <param name="environment">Variables that are added to those of the test process; null removes a
    /// variable.</param>
    public static async Task<ProgramResult> ToEndAsync(
        string program,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken,
        params (string Name, string? Value)[] environment
    )
    {
        using var process = Start(program, arguments, environment);
        var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return new ProgramResult(process.ExitCode, await output, await errors);
    }

    /// <summary>Starts drcm with the default for SIGINT, which background jobs of a shell ignore.</summary>
    public static Process StartInterruptible(params string[] arguments) =>
        Start("env", ["--default-signal=INT", TestPrograms.Cli, .. arguments]);

    /// <summary>Presses Ctrl-C, and waits for the end of the program.</summary>
    public static async Task InterruptAsync(Process program, CancellationToken cancellationToken)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -INT {program.Id}"]);
        await program.WaitForExitAsync(cancellationToken);
    }

    public static Process Start(
        string program,
        IEnumerable<string> arguments,
        params (string Name, string? Value)[] environment
    )
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment[TestPrograms.PatienceVariable] = $"{TestPrograms.Patience}";
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        var process = Process.Start(start)!;
        // A program that asks must not wait for somebody at the terminal of the tests.
        process.StandardInput.Close();
        return process;
    }
}
