using System.CommandLine.Invocation;
using Drcm.Cli.Help.Completion;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Help;

/// <summary>What <c>--help</c> prints: the daily commands, the list of all commands, or the page of one.</summary>
internal sealed class HelpPages : SynchronousCommandLineAction
{
    public const string Name = "help";

    public const string All = "--all";

    /// <summary>Help in a pipe is mostly read in a pager, so it is wrapped too.</summary>
    private const int WidthWithoutWindow = 80;

    /// <summary>Longer lines are hard to read, however wide the window is.</summary>
    private const int WidthMax = 100;

    /// <summary>A longer term has its meaning below it, so that the others keep their room.</summary>
    private const int TermMax = 32;

    /// <summary>Help is printed also if arguments are missing.</summary>
    public override bool ClearsParseErrors => true;

    /// <summary><c>drcm help</c> and <c>drcm help --all</c>.</summary>
    public static Command Create()
    {
        var all = new Option<bool>(All) { Description = "list all commands" };
        var command = new Command(Name, "list the daily commands") { all };
        command.Hidden = true;
        command.SetBody(parsed =>
        {
            var root = parsed.RootCommandResult.Command;
            parsed.Terminal.Out.Write(parsed.GetValue(all) ? OfAll(WidthOf(parsed.Terminal)) : Overview(root));
            return ExitCodes.Success;
        });
        return command;
    }

    /// <summary>Translates <c>help status</c> to <c>status --help</c>, and <c>--help --all</c> to
    /// <c>help --all</c>.</summary>
    public static string[] Translated(string[] args) =>
        args switch
        {
            ["--help" or "-h", All] or [Name, "all"] => [Name, All],
            [Name, not All, ..] => [.. args[1..], "--help"],
            _ => args,
        };

    public override int Invoke(ParseResult parseResult)
    {
        var (command, terminal) = (parseResult.CommandResult.Command, parseResult.Terminal);
        terminal.Out.Write(command is RootCommand ? Overview(command) : Of(command, WidthOf(terminal)));
        return ExitCodes.Success;
    }

    /// <summary>Fits on a screen of 80 by 24, with the prompts before and after it.</summary>
    internal static string Overview(Command root)
    {
        var groups = CommandGuide
            .Daily.Select(group =>
                (
                    group.Title,
                    Rows: group
                        .Commands.Select(c => ($"{c.Words} {c.Arguments}", CommandGuide.Of($"drcm {c.Words}")!.Summary))
                        .ToList()
                )
            )
            .ToList();
        return $"{root.Description}\n{Sections(groups, WidthWithoutWindow)}\n"
            + "First steps: drcm demo shows a failover; drcm cluster init starts a cluster.\n"
            + $"drcm {Name} {All} lists all commands; drcm COMMAND --help has examples.\n";
    }

    internal static string OfAll(int width) =>
        "Usage: drcm COMMAND [OPTIONS]\n"
        + Sections(
            [
                .. CommandGuide.Chapters.Select(c => (c.Title, c.Entries.Select(e => (e.Words, e.Summary)).ToList())),
                ("Options of all commands that ask the daemon", [.. SocketArguments.Common.Select(Row)]),
            ],
            width
        )
        + "\ndrcm COMMAND --help has options and examples.\n";

    internal static string Of(Command command, int width)
    {
        var entry = CommandTree.EntryOf(command);
        var members = entry.Subcommands.Select(c => (c.Name, Guide: CommandGuide.Of($"{entry.Path} {c.Name}")));
        var examples = entry.Subcommands.Any()
            ? members.Select(member => member.Guide?.Examples.First()).OfType<string>()
            : CommandGuide.Of(entry.Path)?.Examples ?? [];
        var usage = entry.Subcommands.Any() ? $"{entry.Path} COMMAND" : entry.Usage;
        var page = new StringBuilder($"Usage: {usage}{(entry.Options.Any() ? " [OPTIONS]" : "")}\n\n")
            .Append(Wrapping.Fill("", command.Description ?? "", 0, width))
            .Append('\n');
        if (examples.Any())
            page.Append("\nExamples:\n").AppendJoin("", examples.Select(example => $"  {example}\n"));
        return page.Append(
                Sections(
                    [
                        ("Commands", [.. members.Select(member => (member.Name, member.Guide?.Summary ?? ""))]),
                        ("Arguments", [.. command.Arguments.Select(a => (a.Name, a.Description ?? ""))]),
                        ("Options", [.. entry.OwnOptions.Select(Row)]),
                    ],
                    width
                )
            )
            .Append(entry.Options.Except(entry.OwnOptions).Any() ? $"\nCommon options: see drcm {Name} {All}.\n" : "")
            .ToString();
    }

    private static int WidthOf(Terminal terminal) =>
        terminal.Width > 0 ? Math.Min(terminal.Width, WidthMax) : WidthWithoutWindow;

    private static (string Term, string Meaning) Row(Option option) =>
        (CommandTree.Term(option), CommandTree.Meaning(option));

    /// <summary>Lists with one common column for the meanings. An empty list is left out.</summary>
    private static string Sections(List<(string Title, List<(string Term, string Meaning)> Rows)> sections, int width)
    {
        var lengths = sections.SelectMany(s => s.Rows).Select(row => row.Term.Length);
        var column = lengths.Where(length => length <= TermMax).DefaultIfEmpty().Max() + 4;
        return string.Concat(
            sections.Where(s => s.Rows.Count > 0).Select(s => $"\n{s.Title}:\n{string.Concat(s.Rows.Select(Line))}")
        );

        string Line((string Term, string Meaning) row) =>
            row.Term.Length > TermMax
                ? $"  {row.Term}\n{Wrapping.Fill(new string(' ', column), row.Meaning, column, width)}\n"
                : $"{Wrapping.Fill($"  {row.Term}".PadRight(column), row.Meaning, column, width)}\n";
    }
}
