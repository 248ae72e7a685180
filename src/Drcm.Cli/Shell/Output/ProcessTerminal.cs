#pragma warning disable RS0030 // Commands use the console through this class.
using System.Runtime.InteropServices;

namespace Drcm.Cli.Shell.Output;

/// <summary>The standard streams of this process.</summary>
internal sealed partial class ProcessTerminal : Terminal
{
    /// <summary>This type of terminal has no modes of the keypad, but all that questions need.</summary>
    private const string TypeWithoutKeypad = "ansi";

    public override TextReader In => Console.In;

    public override TextWriter Out => Console.Out;

    public override TextWriter Error => Console.Error;

    public override bool IsInputRedirected => Console.IsInputRedirected;

    public override bool IsOutputRedirected => Console.IsOutputRedirected;

    public override bool IsErrorRedirected => Console.IsErrorRedirected;

    public override bool IsPerson =>
        !IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");

    public override bool HasColour => IsPerson && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    public override (int Width, int Height) Window => (Console.WindowWidth, Console.WindowHeight);

    public override bool HasKey => Console.KeyAvailable;

    public override ConsoleKeyInfo ReadKey() => Console.ReadKey(intercept: true);

    /// <summary>Without the handler, Ctrl-C would only cancel the command's token, which the console ignores.</summary>
    public override string? ReadAnswer()
    {
        var interrupted = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var handler = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => interrupted.TrySetResult(null));
#pragma warning disable VSTHRD002 // A console program may wait for its console.
        var line = Task.WhenAny(Task.Run(Console.ReadLine), interrupted.Task).Unwrap().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        if (line is null)
            Error.WriteLine();
        return line?.Trim();
    }

    public override Task<int> WhileReadAsync(
        Func<CancellationToken, Task<int>> body,
        CancellationToken cancellationToken
    ) => OutputReader.WhileThereAsync(body, cancellationToken);

    /// <summary>Returns only if the program cannot be started.</summary>
    public override int HandOver(string program, string[] words, bool keepsKeypad)
    {
        if (keepsKeypad)
            _ = SetVariable("TERM", TypeWithoutKeypad, overwrites: 1);
        _ = Execute(program, [.. words, null]);
        var why = Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
        Error.WriteLine($"drcm: {program} cannot be started: {why}; check its mode and owner");
        return ExitCodes.Failed;
    }

    /// <summary>At its first use of a terminal, .NET switches the keypad to application mode, and never switches it
    /// back. It does not for <see cref="TypeWithoutKeypad"/>.</summary>
    public void KeepKeypad()
    {
        if (Environment.GetEnvironmentVariable("TERM") is not { Length: > 0 } type || type == "dumb")
            return;
        Environment.SetEnvironmentVariable("TERM", TypeWithoutKeypad);
        if (IsPerson)
            _ = Window;
        Out.Flush();
        Environment.SetEnvironmentVariable("TERM", type);
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrites);

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);
}
