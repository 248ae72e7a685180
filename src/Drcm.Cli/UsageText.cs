using System.CommandLine.Parsing;
using Drcm.Cli.Help.Completion;
using Drcm.Cli.Migration.Import;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Cli;

/// <summary>Explains a command line that cannot be parsed, in one line: the first mistake, and what to type
/// instead.</summary>
internal static class UsageText
{
    /// <param name="parsed">Has at least one error.</param>
    public static string Of(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var path = PathOf(command);
        // The parser takes an unknown option for an argument, and then stumbles over its value.
        var option = parsed
            .CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(a => a.Tokens)
            .FirstOrDefault(token => token.Value is ['-', '-', ..] && InvitationToken.Read(token.Value) is null);
        var (what, remedy) = parsed.UnmatchedTokens is [var word, ..]
            ? OfUnknown(command, path, option?.Value ?? word)
            : (OfError(parsed.Errors[0]), "");
        return $"{what}; {(remedy.Length > 0 ? remedy : $"see {path} --help")}";
    }

    private static (string What, string Remedy) OfUnknown(Command command, string path, string word)
    {
        if (word.StartsWith('-'))
        {
            if (OptionsOf(command).Contains(word))
                return ($"{word} stands before the command", $"write {path} {word}");
            if (ForeignWords.RemedyForOption(path, word) is { } instead)
                return ($"there is no option {word}", instead);
            var near = command
                .Subcommands.Where(c => OptionsOf(c).Contains(word))
                .Select(c => $"{PathOf(c)} {word}")
                .FirstOrDefault();
            return (
                $"there is no option {word}",
                Suggestion(
                    near
                        ?? Nearest.To(word, OptionsOf(command).Where(o => o.StartsWith("--", StringComparison.Ordinal)))
                )
            );
        }
        if (InvitationToken.Read(word) is not null)
            return ("a word too many stands before the token", "");
        if (path == "drcm status")
            return ($"unexpected argument '{word}'", $"for one resource or node, use drcm why {word}");
        if (!Visible(command).Any())
            return ($"unexpected argument '{word}'", $"put a value with blanks in quotes, and see {path} --help");
        if (ForeignWords.Remedy(ParentOf(command) is null ? path : command.Name, word) is { } remedy)
            return ($"there is no command {path} {word}", remedy);
        return (
            $"there is no command {path} {word}",
            Suggestion(
                Elsewhere(command, word)
                    ?? (Nearest.To(word, Visible(command).Select(c => c.Name)) is { } name ? $"{path} {name}" : null)
            )
        );
    }

    /// <summary>The commands of this name in other families: <c>drcm resource move</c> for <c>drcm move</c>. Null:
    /// there are none.</summary>
    private static string? Elsewhere(Command command, string word)
    {
        while (ParentOf(command) is { } parent)
            command = parent;
        var found = Visible(command)
            .SelectMany(c => Visible(c).Prepend(c))
            .Where(c => c.Name == word)
            .Select(PathOf)
            .ToArray();
        return found.Length < 2 ? found.FirstOrDefault() : $"{string.Join(", ", found[..^1])} or {found[^1]}";
    }

    private static string Suggestion(string? near) => near is null ? "" : $"did you mean {near}?";

    /// <summary>Replaces the library's own messages: they contain the .NET type of a wrong value, and do not name a
    /// missing argument.</summary>
    private static string OfError(ParseError error) =>
        error.SymbolResult switch
        {
            OptionResult { Option: var option, Tokens: [] } =>
                $"{option.Name} needs a value{(option.HelpName is { } name ? $": {name}" : "")}",
            OptionResult { Option: var option, Tokens: [var value] } result when option.ValueType != typeof(string) =>
                $"{result.IdentifierToken?.Value ?? option.Name} {value.Value} is "
                    + $"{(option.ValueType == typeof(bool) ? "neither true nor false" : "not a whole number")}",
            ArgumentResult { Argument: var argument, Tokens: [] } => $"{argument.Name} is missing",
            CommandResult { Command: var command, Tokens: [] }
                when command.Arguments.FirstOrDefault(a => a.Arity.MinimumNumberOfValues > 0) is { } argument =>
                $"{argument.Name} is missing",
            _ => error.Message.TrimEnd('.'),
        };

    private static IEnumerable<Command> Visible(Command command) => command.Subcommands.Where(c => !c.Hidden);

    private static IEnumerable<string> OptionsOf(Command command) =>
        command.Options.Where(o => !o.Hidden).SelectMany(o => o.Aliases.Prepend(o.Name));

    private static Command? ParentOf(Command command) => command.Parents.OfType<Command>().FirstOrDefault();

    private static string PathOf(Command command) => CommandTree.EntryOf(command).Path;
}
