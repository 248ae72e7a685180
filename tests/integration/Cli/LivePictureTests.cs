using Drcm.Cli.Shell.Output;
using Spectre.Console;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>What --watch writes to the terminal.</summary>
public sealed class LivePictureTests
{
    private static readonly (int Width, int Height) Size = (40, 4);

    [Fact]
    public void Show_LineAsWideAsTheWindow_KeepsItsLastLetter()
    {
        var terminal = new TextTerminal { Size = Size };
        using var picture = new LivePicture(terminal);

        picture.Show(_ => new Text(new string('x', Size.Width)));

        Assert.EndsWith("x\e[0m", terminal.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Show_OneLineChanged_WritesThatLineAlone()
    {
        var terminal = new TextTerminal { Size = Size };
        using var picture = new LivePicture(terminal);
        picture.Show(_ => new Text("one\ntwo\nthree"));
        var before = terminal.Output.Length;

        picture.Show(_ => new Text("one\ntwo\nthree"));
        Assert.Equal(before, terminal.Output.Length);
        picture.Show(_ => new Text("one\n2\nthree"));

        Assert.Equal("\e[2;1H2\e[0m\e[K", terminal.Output[before..]);
    }

    [Fact]
    public void Show_ResizedOrShorter_LeavesNothingBehind()
    {
        var terminal = new TextTerminal { Size = Size };
        using var picture = new LivePicture(terminal);
        picture.Show(_ => new Text("one\ntwo"));
        var before = terminal.Output.Length;

        picture.Show(_ => new Text("one"));
        Assert.Equal("\e[2;1H\e[0m\e[K", terminal.Output[before..]);
        before = terminal.Output.Length;
        terminal.Size = (30, 4);
        picture.Show(_ => new Text("one"));

        Assert.StartsWith("\e[0m\e[2J\e[1;1Hone", terminal.Output[before..], StringComparison.Ordinal);
    }

    [Fact]
    public void Show_HigherThanTheTerminal_SaysWhatIsCutOff()
    {
        var terminal = new TextTerminal { Size = Size };
        using var picture = new LivePicture(terminal);

        picture.Show(_ => new Text("1\n2\n3\n4\n5\n6"));

        Assert.Contains("(3 more lines)", terminal.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("\e[5;1H", terminal.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Dispose_GivesTheTerminalBack()
    {
        var terminal = new TextTerminal { Size = Size };

        using (new LivePicture(terminal))
            Assert.Contains("\e[?1049h", terminal.Output, StringComparison.Ordinal);

        Assert.EndsWith("\e[?25h\e[?1049l", terminal.Output, StringComparison.Ordinal);
    }
}
