using Drcm.Cli;
using Drcm.Cli.Help.Completion;
using Drcm.Cli.Migration.Import;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>A mistyped command line names the first mistake and what to type.</summary>
public sealed class UsageTextTests
{
    [Theory]
    [InlineData("stauts", "there is no command drcm stauts; did you mean drcm status?")]
    [InlineData("resource mov ip:web n2", "there is no command drcm resource mov; did you mean drcm resource move?")]
    [InlineData("move ip:web n2", "there is no command drcm move; did you mean drcm resource move?")]
    [InlineData("node status", "there is no command drcm node status; use drcm status")]
    [InlineData(
        "restart",
        "there is no command drcm restart; did you mean drcm resource restart or drcm postgres restart?"
    )]
    [InlineData("node unstandby n1", "there is no command drcm node unstandby; use drcm node activate NODE")]
    [InlineData("resource cleanup web", "there is no command drcm resource cleanup; use drcm resource clear RESOURCE")]
    [InlineData("postgres list", "there is no command drcm postgres list; use drcm postgres status")]
    [InlineData("edit-config", "there is no command drcm edit-config; use drcm config edit")]
    [InlineData(
        "property set maintenance-mode=true",
        "there is no command drcm property; for maintenance-mode, "
            + "use drcm maintenance on or off; otherwise use drcm config edit"
    )]
    [InlineData(
        "cluster node remove n9",
        "there is no command drcm cluster node; use drcm node invite to add one, or drcm node remove NODE"
    )]
    [InlineData("cluster stop --all", "there is no option --all; leave it out: drcm cluster stop acts on all nodes")]
    [InlineData(
        "postgres switchover shop --candidate n2",
        "there is no option --candidate; "
            + "use drcm postgres switchover NICKNAME NODE, with the node that is to get the primary"
    )]
    [InlineData("get nodes", "there is no command drcm get; use drcm status")]
    [InlineData("status web", "unexpected argument 'web'; for one resource or node, use drcm why web")]
    [InlineData("frobnicate", "there is no command drcm frobnicate; see drcm --help")]
    [InlineData("status --wach", "there is no option --wach; did you mean --watch?")]
    [InlineData("--json status", "--json stands before the command; write drcm status --json")]
    [InlineData("-v", "there is no option -v; see drcm --help")]
    [InlineData("alerts --until 18:00", "there is no option --until; did you mean drcm alerts silence --until?")]
    [InlineData(
        "events tail --since 2 hours ago",
        "unexpected argument 'hours'; put a value with blanks in quotes, and see drcm events tail --help"
    )]
    [InlineData("events tail -n 1,000", "-n 1,000 is not a whole number; see drcm events tail --help")]
    [InlineData("events tail --since", "--since needs a value: TIME; see drcm events tail --help")]
    [InlineData("resource move", "RESOURCE is missing; see drcm resource move --help")]
    [InlineData("alerts silence", "NAME is missing; see drcm alerts silence --help")]
    public void Of_MistypedLine_NamesTheMistakeAndTheRemedy(string line, string text) =>
        Assert.Equal(text, UsageText.Of(DrcmCommand.Create().Parse(line)));

    [Theory]
    [InlineData("drain", "standby")]
    [InlineData("uncordon", "activate")]
    public void Translated_WordOfKubectl_IsTheCommandOfDrcm(string word, string command)
    {
        var parsed = DrcmCommand.Create().Parse(ForeignWords.Translated(["node", word, "n1"]));

        Assert.Equal((command, 0), (parsed.CommandResult.Command.Name, parsed.Errors.Count));
    }

    [Fact]
    public void ForeignWords_EachRemedy_NamesCommandsThatExist()
    {
        var paths = CommandTree.Of(DrcmCommand.Create()).Where(e => !e.Subcommands.Any()).Select(e => e.Path).ToList();

        Assert.All(ForeignWords.Table.SelectMany(row => row.Remedy.Split("drcm ").Skip(1)), rest =>
            Assert.Contains(paths, path => $"drcm {rest}".StartsWith(path, StringComparison.Ordinal))
        );
    }
}
