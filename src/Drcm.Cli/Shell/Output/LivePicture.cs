using Spectre.Console;
using Spectre.Console.Rendering;

namespace Drcm.Cli.Shell.Output;

/// <summary>A page on the terminal's alternate screen that is redrawn regularly. Only changed lines are written, to
/// avoid flicker. The former content of the terminal returns afterwards. Lines that do not fit are cut off.</summary>
internal sealed class LivePicture : IDisposable
{
    private const string Enter = "\e[?1049h\e[?25l\e[?7l";
    private const string Leave = "\e[?7h\e[?25h\e[?1049l";
    private const string ClearAll = "\e[0m\e[2J";
    private const string Reset = "\e[0m";
    private const string ClearRest = "\e[0m\e[K";

    private readonly Terminal _terminal;
    private string[] _shown = [];
    private (int Width, int Height) _size;

    public LivePicture(Terminal terminal)
    {
        _terminal = terminal;
        _terminal.Out.Write(Enter);
        _terminal.Out.Flush();
    }

    /// <param name="draw">Receives the terminal's width.</param>
    public void Show(Func<int, IRenderable> draw)
    {
        var size = _terminal.Window;
        var changes = new StringBuilder();
        if (size != _size)
        {
            _shown = [];
            _size = size;
            changes.Append(ClearAll);
        }
        var lines = Lines(draw(size.Width), size);
        for (var i = 0; i < Math.Max(lines.Length, _shown.Length); i++)
        {
            var line = i < lines.Length ? lines[i] : "";
            if (i < _shown.Length && _shown[i] == line)
                continue;
            // After a full line, the cursor stays on its last letter, which clearing would erase.
            var isFull = TerminalCodes.Without(line).GetCellWidth() >= size.Width;
            changes.Append($"\e[{i + 1};1H{line}{(isFull ? Reset : ClearRest)}");
        }
        _shown = lines;
        if (changes.Length == 0)
            return;
        _terminal.Out.Write(changes.ToString());
        _terminal.Out.Flush();
    }

    public void Dispose()
    {
        _terminal.Out.Write(Leave);
        _terminal.Out.Flush();
    }

    private string[] Lines(IRenderable picture, (int Width, int Height) size)
    {
        using var text = new StringWriter();
        var console = Terminal.Draw(text, isAnsi: true, _terminal.HasColour);
        console.Profile.Width = size.Width;
        console.Profile.Height = size.Height;
        console.Write(picture);
        var lines = text.ToString().TrimEnd('\n').Split('\n');
        return lines.Length <= size.Height
            ? lines
            : [.. lines.Take(size.Height - 1), $"({lines.Length - size.Height + 1} more lines)"];
    }
}
