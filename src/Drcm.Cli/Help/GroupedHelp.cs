using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Drcm.Cli.Help;

/// <summary><c>drcm --help</c>: the commands in groups, by job. Each command keeps the library's help.</summary>
/// <param name="groups">Each with the names of its commands, separated by blanks.</param>
internal sealed class GroupedHelp(params (string Title, string Commands)[] groups) : SynchronousCommandLineAction
{
    internal const string Others = "Other commands";

    /// <summary>Help is printed also if arguments are missing.</summary>
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root)
            return new HelpAction().Invoke(parseResult);
        parseResult.InvocationConfiguration.Output.Write(parseResult.Terminal.Fit(Of(root)));
        return ExitCodes.Success;
    }

    internal string Of(RootCommand root)
    {
        var commands = root.Subcommands.Where(command => !command.Hidden).ToDictionary(command => command.Name);
        var width = commands.Keys.Max(name => name.Length);
        var grouped = groups.Select(group => (group.Title, Names: group.Commands.Split(' '))).ToList();
        grouped.Add((Others, [.. commands.Keys.Except(grouped.SelectMany(group => group.Names))]));
        grouped.RemoveAll(group => group.Names.Length == 0);
        return $"{root.Description}\n\nUsage: drcm COMMAND [OPTIONS]\n"
            + string.Concat(grouped.Select(group => $"\n{group.Title}:\n{string.Concat(group.Names.Select(Row))}"))
            + "\ndrcm COMMAND --help has the details of a command.\n";

        string Row(string name) => $"  {name.PadRight(width)}  {commands[name].Description}\n";
    }
}
