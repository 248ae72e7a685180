using Drcm.Cli.Shell.Output;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Cli;

/// <summary>A terminal whose output goes into pipes, and is kept.</summary>
/// <param name="typed">What an operator types; null: there is no keyboard, and the input is empty.</param>
internal sealed class TextTerminal(string? typed = null) : Terminal
{
    public override TextReader In { get; } = new StringReader(typed ?? "");

    public override TextWriter Out { get; } = new StringWriter();

    public override TextWriter Error { get; } = new StringWriter();

    public override bool IsInputRedirected => typed is null;

    public override bool IsOutputRedirected => true;

    public override bool IsErrorRedirected => !IsWatched;

    public override bool IsPerson => IsWatched;

    public override bool HasColour => false;

    public override (int Width, int Height) Window => Size;

    public override bool HasKey => false;

    public (int Width, int Height) Size { get; set; }

    /// <summary>A person reads the output, in a window of <see cref="Size"/>.</summary>
    public bool IsWatched { get; init; }

    public string Output => Out.ToString()!;

    public string Errors => Error.ToString()!;

    public override ConsoleKeyInfo ReadKey() => throw new NotSupportedException("only a person presses single keys");

    public override string? ReadAnswer() => In.ReadLine()?.Trim();

    public override Task<int> WhileReadAsync(
        Func<CancellationToken, Task<int>> body,
        CancellationToken cancellationToken
    ) => body(cancellationToken);

    /// <summary>The program is always drcmd. The one under test may be packaged, and so not beside this one.</summary>
    public override int HandOver(string program, string[] words, bool keepsKeypad)
    {
        using var process = RunProgram.Start(TestPrograms.Daemon, words[1..]);
        process.ErrorDataReceived += (_, line) => Error.Write(line.Data is null ? "" : $"{line.Data}\n");
        process.BeginErrorReadLine();
        Out.Write(process.StandardOutput.ReadToEnd());
        process.WaitForExit();
        return process.ExitCode;
    }
}
