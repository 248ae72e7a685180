using Drcm.StateMachine.Views.Text;
using Spectre.Console;

namespace Drcm.Cli.Shell.Output;

/// <summary>Where a command reads and writes: a person's terminal, pipes, or a mix of both. Text for a person is fitted
/// to the window. A pipe gets whole lines, so that they can be searched.</summary>
internal abstract class Terminal
{
    /// <summary>Longer lines of a paragraph are hard to read, however wide the window is.</summary>
    private const int ParagraphWidthMax = 100;

    private const int ParagraphWidthWithoutWindow = 80;

    public abstract TextReader In { get; }

    public abstract TextWriter Out { get; }

    public abstract TextWriter Error { get; }

    public abstract bool IsInputRedirected { get; }

    public abstract bool IsOutputRedirected { get; }

    public abstract bool IsErrorRedirected { get; }

    /// <summary>The output goes to a terminal that understands escape sequences.</summary>
    public abstract bool IsPerson { get; }

    public abstract bool HasColour { get; }

    /// <summary>Columns and lines of the window; not positive if they are unknown.</summary>
    public abstract (int Width, int Height) Window { get; }

    /// <summary><see cref="ReadKey"/> would not wait.</summary>
    public abstract bool HasKey { get; }

    /// <summary>Columns that a line of the output may have; 0: any number.</summary>
    public int Width => IsPerson ? Window.Width : 0;

    /// <summary>Waits for a key, and does not show it.</summary>
    public abstract ConsoleKeyInfo ReadKey();

    /// <summary>The line that the operator types, without blanks around it; null after Ctrl-C or Ctrl-D.</summary>
    public abstract string? ReadAnswer();

    /// <summary>Runs a body that does not end by itself, and cancels it when the reader has closed the
    /// output.</summary>
    public abstract Task<int> WhileReadAsync(
        Func<CancellationToken, Task<int>> body,
        CancellationToken cancellationToken
    );

    /// <summary>Lets another program continue on this terminal, in place of the command.</summary>
    /// <param name="words">Its name in process lists, then its arguments.</param>
    /// <param name="keepsKeypad">The program must not switch the mode of the keypad.</param>
    /// <returns>The exit code, if this process still exists.</returns>
    public abstract int HandOver(string program, string[] words, bool keepsKeypad);

    public string Fit(string text) => Wrapping.Of(text, Width);

    /// <summary>Wraps long text between words, also for a pipe.</summary>
    /// <param name="indent">Blanks before each line.</param>
    public string Paragraphs(string text, int indent)
    {
        var width = Window.Width is > 0 and var known
            ? Math.Min(ParagraphWidthMax, known)
            : ParagraphWidthWithoutWindow;
        var margin = new string(' ', indent);
        return string.Concat(text.Split('\n').Select(p => $"{Wrapping.Fill(margin, p, indent, width).TrimEnd()}\n"));
    }

    public string Red(string text) => Painted("\e[31m", text);

    public string Yellow(string text) => Painted("\e[33m", text);

    public string Bold(string text) => Painted("\e[1m", text);

    public void Say(string line) => Out.WriteLine(Fit(line));

    /// <summary>Writes to standard error.</summary>
    public void Complain(string line) => Error.WriteLine(IsErrorRedirected ? line : Fit(line));

    /// <summary>Writes to standard error, for a command that has to go on when its terminal is gone.</summary>
    public void ComplainIfThere(string line)
    {
        try
        {
            Error.WriteLine(line);
        }
        catch (IOException)
        {
            // Nobody is left to read it.
        }
    }

    /// <summary>Creates the console on which tables and pages are drawn.</summary>
    public IAnsiConsole Draw() => Draw(Out, IsPerson, HasColour);

    /// <param name="isAnsi">The output understands escape sequences.</param>
    public static IAnsiConsole Draw(TextWriter output, bool isAnsi, bool hasColour = false) =>
        AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = isAnsi ? AnsiSupport.Yes : AnsiSupport.No,
                ColorSystem = hasColour ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
                Interactive = InteractionSupport.No,
                Out = new AnsiConsoleOutput(output),
            }
        );

    private string Painted(string colour, string text) => HasColour ? $"{colour}{text}\e[0m" : text;
}
