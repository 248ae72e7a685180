namespace Drcm.Cli.Migration.Original;

/// <summary>The line that is being typed, and earlier lines. Arrow keys move within the line and between lines. Does
/// not use the terminal itself.</summary>
internal sealed class LineBuffer
{
    /// <summary>Number of earlier lines that are kept.</summary>
    private const int HistoryMax = 200;

    /// <summary>Most characters of a line. The longest command has far fewer.</summary>
    private const int LineMax = 1000;

    private readonly List<string> _history = [];
    private readonly StringBuilder _text = new();
    private string _unfinished = "";
    private int _shown;

    public string Text => _text.ToString();

    public int Cursor { get; private set; }

    /// <returns>The line, if the key completed it; otherwise null.</returns>
    public string? Press(ConsoleKeyInfo key)
    {
        switch (key.Key)
        {
            case ConsoleKey.Enter:
                return End();
            case ConsoleKey.UpArrow when _shown > 0:
                Show(_shown - 1);
                break;
            case ConsoleKey.DownArrow when _shown < _history.Count:
                Show(_shown + 1);
                break;
            case ConsoleKey.LeftArrow when Cursor > 0:
                Cursor--;
                break;
            case ConsoleKey.RightArrow when Cursor < _text.Length:
                Cursor++;
                break;
            case ConsoleKey.Home:
                Cursor = 0;
                break;
            case ConsoleKey.End:
                Cursor = _text.Length;
                break;
            case ConsoleKey.Backspace when Cursor > 0:
                _text.Remove(--Cursor, 1);
                break;
            case ConsoleKey.Delete when Cursor < _text.Length:
                _text.Remove(Cursor, 1);
                break;
            default:
                if (!char.IsControl(key.KeyChar) && _text.Length < LineMax)
                    _text.Insert(Cursor++, key.KeyChar);
                break;
        }
        return null;
    }

    private string End()
    {
        var line = Text;
        if (line.Trim().Length > 0 && (_history.Count == 0 || _history[^1] != line))
            _history.Add(line);
        if (_history.Count > HistoryMax)
            _history.RemoveAt(0);
        _shown = _history.Count;
        _unfinished = "";
        Set("");
        return line;
    }

    private void Show(int line)
    {
        if (_shown == _history.Count)
            _unfinished = Text;
        _shown = line;
        Set(line == _history.Count ? _unfinished : _history[line]);
    }

    private void Set(string text)
    {
        _text.Clear().Append(text);
        Cursor = text.Length;
    }
}
