using Drcm.Cli.Shell.Output;
using Spectre.Console;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>What --watch writes to the terminal.</summary>
public sealed class LivePictureTests
{
    private static readonly (int Width, int Height) Size = (40, 4);

    [Fact]
    public void Show_OneLineChanged_WritesThatLineAlone()
    {
        using var terminal = new StringWriter();
        using var picture = new LivePicture(terminal);
        picture.Show(_ => new Text("one\ntwo\nthree"), Size);
        var before = terminal.ToString().Length;

        picture.Show(_ => new Text("one\ntwo\nthree"), Size);
        Assert.Equal(before, terminal.ToString().Length);
        picture.Show(_ => new Text("one\n2\nthree"), Size);

        Assert.Equal("\e[2;1H2\e[0m\e[K", terminal.ToString()[before..]);
    }

    [Fact]
    public void Show_ResizedOrShorter_LeavesNothingBehind()
    {
        using var terminal = new StringWriter();
        using var picture = new LivePicture(terminal);
        picture.Show(_ => new Text("one\ntwo"), Size);
        var before = terminal.ToString().Length;

        picture.Show(_ => new Text("one"), Size);
        Assert.Equal("\e[2;1H\e[0m\e[K", terminal.ToString()[before..]);
        before = terminal.ToString().Length;
        picture.Show(_ => new Text("one"), (30, 4));

        Assert.StartsWith("\e[0m\e[2J\e[1;1Hone", terminal.ToString()[before..], StringComparison.Ordinal);
    }

    [Fact]
    public void Show_HigherThanTheTerminal_SaysWhatIsCutOff()
    {
        using var terminal = new StringWriter();
        using var picture = new LivePicture(terminal);

        picture.Show(_ => new Text("1\n2\n3\n4\n5\n6"), Size);

        Assert.Contains("(3 more lines)", terminal.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("\e[5;1H", terminal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Dispose_GivesTheTerminalBack()
    {
        using var terminal = new StringWriter();

        using (new LivePicture(terminal))
            Assert.Contains("\e[?1049h", terminal.ToString(), StringComparison.Ordinal);

        Assert.EndsWith("\e[?25h\e[?1049l", terminal.ToString(), StringComparison.Ordinal);
    }
}
