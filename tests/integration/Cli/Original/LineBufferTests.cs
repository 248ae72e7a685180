using Drcm.Cli.Migration.Original;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Original;

public sealed class LineBufferTests
{
    private readonly LineBuffer _line = new();

    [Fact]
    public void Press_Arrows_WalkTheHistoryAndComeBackToWhatWasBegun()
    {
        Type("ping\n");
        Type("rstats\n");
        Type("cm_");

        Press(ConsoleKey.UpArrow, ConsoleKey.UpArrow);
        Assert.Equal("ping", _line.Text);
        Press(ConsoleKey.UpArrow);
        Assert.Equal("ping", _line.Text);
        Press(ConsoleKey.DownArrow, ConsoleKey.DownArrow, ConsoleKey.DownArrow);
        Assert.Equal("cm_", _line.Text);
    }

    [Fact]
    public void Press_CursorKeys_EditInTheMiddle()
    {
        Type("pzng");
        Press(ConsoleKey.LeftArrow, ConsoleKey.LeftArrow, ConsoleKey.Backspace);
        Type("i");
        Press(ConsoleKey.Home, ConsoleKey.Delete);
        Type("P");

        Assert.Equal(("Ping", 1), (_line.Text, _line.Cursor));
    }

    [Fact]
    public void Press_SameLineTwice_IsKeptOnce()
    {
        Type("first\n");
        Type("ping\n");
        Type("ping\n");

        Press(ConsoleKey.UpArrow, ConsoleKey.UpArrow);

        Assert.Equal("first", _line.Text);
    }

    private void Type(string text)
    {
        foreach (var c in text)
            _line.Press(new ConsoleKeyInfo(c, c == '\n' ? ConsoleKey.Enter : ConsoleKey.None, false, false, false));
    }

    private void Press(params ConsoleKey[] keys)
    {
        foreach (var key in keys)
            _line.Press(new ConsoleKeyInfo('\0', key, false, false, false));
    }
}
