using System.CommandLine.Parsing;
using Drcm.Cli;
using Drcm.Cli.Help;
using Drcm.Cli.Help.Completion;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>The help is short, complete, and its examples can be typed.</summary>
public sealed class HelpPagesTests
{
    private const int Columns = 80;

    private const int Lines = 24;

    private static IEnumerable<CommandTree.Entry> Visible => CommandTree.Of(DrcmCommand.Create()).Skip(1);

    [Fact]
    public void Overview_WithBothPrompts_FitsOnOneScreen()
    {
        var overview = HelpPages.Overview(DrcmCommand.Create());
        var lines = overview.TrimEnd('\n').Split('\n');

        Assert.InRange(lines.Length, 1, Lines - 2);
        Assert.DoesNotContain(lines, line => line.Length > Columns);
        Assert.Contains("drcm help --all", overview, StringComparison.Ordinal);
    }

    /// <summary>A new command needs its entry in <see cref="CommandGuide"/>.</summary>
    [Fact]
    public void Guide_OfAllCommands_HasEachOnceAndNoHiddenOne() =>
        Assert.Equal(
            Visible
                .Where(e => !e.Subcommands.Any() || e.Options.Any())
                .Select(e => e.Path)
                .Order(StringComparer.Ordinal),
            CommandGuide.Entries.Select(e => $"drcm {e.Words}").Order(StringComparer.Ordinal)
        );

    [Fact]
    public void Page_OfEachCommand_HasExamplesThatTheParserAccepts() => Assert.All(Visible, entry =>
        {
            var page = HelpPages.Of(entry.Command, Columns).Split('\n');
            var examples = page.SkipWhile(line => line != "Examples:").Skip(1).TakeWhile(line => line.Length > 0);

            Assert.NotEmpty(examples);
            Assert.All(examples, example =>
            {
                var words = example.Split([" >", " &&"], StringSplitOptions.None)[0]["  drcm ".Length..];
                var parsed = DrcmCommand.Create().Parse(words);
                Assert.Empty(parsed.Errors);
                Assert.StartsWith(
                    entry.Path,
                    CommandTree.EntryOf(parsed.CommandResult.Command).Path,
                    StringComparison.Ordinal
                );
                // The parser takes an unknown option for an argument, if the command has room for one.
                Assert.DoesNotContain(parsed.Tokens, token => token is { Type: TokenType.Argument, Value: ['-', ..] });
            });
        });

    /// <summary>drcmd prints the pages of these two commands, and reads their arguments.</summary>
    [Fact]
    public void Pages_OfAuditAndLog_HaveExamplesThatDrcmdAccepts()
    {
        var (audits, logs) = (ExamplesIn(AuditHelp.Text), ExamplesIn(LogHelp.Text));

        Assert.NotEmpty(audits);
        Assert.NotEmpty(logs);
        Assert.All(audits, words => AuditArguments.Parse(words, DateTimeOffset.MaxValue.AddYears(-1)));
        Assert.All(logs, words => LogArguments.Parse(words));

        static List<string[]> ExamplesIn(string page) =>
            [
                .. from line in page.Split("EXAMPLES")[1].Split('\n', StringSplitOptions.TrimEntries)
                where line.StartsWith("drcm ", StringComparison.Ordinal)
                select line.Split([" >", " |"], StringSplitOptions.None)[0].Split(' ')[2..],
            ];
    }

    [Fact]
    public void Pages_All_AreNoWiderThanTheWindow() =>
        Assert.DoesNotContain(
            Visible
                .Select(entry => HelpPages.Of(entry.Command, Columns))
                .Append(HelpPages.OfAll(Columns))
                .SelectMany(page => page.Split('\n')),
            line => line.Length > Columns
        );

    [Fact]
    public void CommonOptions_OfAllPages_StandOnlyInTheListOfAllCommands()
    {
        Assert.Contains("  --socket PATH", HelpPages.OfAll(Columns), StringComparison.Ordinal);
        Assert.DoesNotContain(Visible, e =>
            HelpPages.Of(e.Command, Columns).Contains("  --socket", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void OfAll_Always_HasNoInnerWordsOrCommands() =>
        Assert.DoesNotMatch(@"\blease|\bslot|cron-exec|fence-peer|sync (begin|push|end)", HelpPages.OfAll(Columns));

    [Theory]
    [InlineData("simulate", "  --config FILE")]
    [InlineData("config show", "(default /etc/drcm/cm.cfg)")]
    [InlineData("import keepalived", "Usage: drcm import keepalived [NODENAME=]FILE... [OPTIONS]")]
    public void Page_OfACommand_HasWhatIsItsOwn(string words, string text) =>
        Assert.Contains(
            text,
            HelpPages.Of(DrcmCommand.Create().Parse(words).CommandResult.Command, Columns),
            StringComparison.Ordinal
        );
}
