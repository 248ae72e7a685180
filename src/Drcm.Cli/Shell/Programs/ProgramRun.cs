using System.Diagnostics;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Cli.Shell.Programs;

/// <summary>Result of running a program. Its output has no control characters.</summary>
/// <param name="Exit">Exit code; null: the program did not end in time, and was killed with all processes that it had
/// started.</param>
internal sealed record ProgramRun(int? Exit, string Output, string Errors)
{
    /// <summary>Enough for the status of a large cluster from each of its nodes. Output after that is dropped, because
    /// a program may print without end.</summary>
    private const int CharsMax = 64 * 1024 * 1024;

    /// <exception cref="System.ComponentModel.Win32Exception">The program cannot be started.</exception>
    public static ProgramRun ToEnd(ProcessStartInfo start, TimeSpan timeout, string input = "")
    {
        (start.UseShellExecute, start.WorkingDirectory) = (false, "/");
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var program = new Process { StartInfo = start };
        var (output, errors, open) = (new StringBuilder(), new StringBuilder(), 2);
        program.OutputDataReceived += (_, line) => Take(output, line.Data);
        program.ErrorDataReceived += (_, line) => Take(errors, line.Data);
        program.Start();
        program.BeginOutputReadLine();
        program.BeginErrorReadLine();
        Write(program.StandardInput, input);
        var hasEnded = true;
        lock (output)
        {
            // A background process of the program may keep the output open.
            while (open > 0 && hasEnded)
                hasEnded = Monitor.Wait(output, timeout);
        }
        hasEnded = hasEnded && program.WaitForExit(timeout);
        if (!hasEnded)
            program.Kill(entireProcessTree: true);
        lock (output)
            return new ProgramRun(hasEnded ? program.ExitCode : null, output.ToString(), errors.ToString());

        void Take(StringBuilder text, string? line)
        {
            lock (output)
            {
                if (line is null)
                    open--;
                else if (text.Length < CharsMax)
                    text.Append(TerminalCodes.Without(line)).Append('\n');
                if (line is null)
                    Monitor.Pulse(output);
            }
        }
    }

    private static void Write(StreamWriter stream, string input)
    {
        try
        {
            stream.Write(input);
            stream.Close();
        }
        catch (IOException)
        {
            // A program that does not read its input may have ended already.
        }
    }
}
