using Drcm.Cli;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>A mistyped command line names the first mistake and what to type.</summary>
public sealed class UsageTextTests
{
    [Theory]
    [InlineData("stauts", "there is no command drcm stauts; did you mean drcm status?")]
    [InlineData("resource mov ip:web n2", "there is no command drcm resource mov; did you mean drcm resource move?")]
    [InlineData("move ip:web n2", "there is no command drcm move; did you mean drcm resource move?")]
    [InlineData("node status", "there is no command drcm node status; did you mean drcm status, drcm postgres status or drcm sync status?")]
    [InlineData("failover", "there is no command drcm failover; see drcm --help")]
    [InlineData("status --wach", "there is no option --wach; did you mean --watch?")]
    [InlineData("--json status", "--json stands before the command; write drcm status --json")]
    [InlineData("-v", "there is no option -v; see drcm --help")]
    [InlineData("events --since 1h", "there is no option --since; did you mean drcm events tail --since?")]
    [InlineData("events tail --since 2 hours ago", "unexpected argument 'hours'; put a value with blanks in quotes, and see drcm events tail --help")]
    [InlineData("events tail -n 1,000", "-n 1,000 is not a whole number; see drcm events tail --help")]
    [InlineData("events tail --since", "--since needs a value: TIME; see drcm events tail --help")]
    [InlineData("resource move", "RESOURCE is missing; see drcm resource move --help")]
    [InlineData("alerts silence", "NAME is missing; see drcm alerts silence --help")]
    public void Of_MistypedLine_NamesTheMistakeAndTheRemedy(string line, string text) => Assert.Equal(text, UsageText.Of(DrcmCommand.Create().Parse(line)));
}
