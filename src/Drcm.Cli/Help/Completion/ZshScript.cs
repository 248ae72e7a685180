namespace Drcm.Cli.Help.Completion;

/// <summary>A completion script for zsh, with the descriptions that <c>--help</c> prints.</summary>
internal static class ZshScript
{
    private const string Head = """
        #compdef drcm
        # zsh completion for drcm: made by `drcm completion zsh`
        _drcm_lists() {
            local list; local -a found
            for list in "$@"; do found+=(${(f)"$(drcm completion $list 2>/dev/null)"}); done
            compadd -a found
        }


        """;

    private const string Tail = """
        if [[ $funcstack[1] == _drcm ]]; then _drcm "$@"; else compdef _drcm drcm; fi

        """;

    public static string Of(RootCommand root)
    {
        var script = new StringBuilder(Head);
        foreach (var entry in CommandTree.Of(root))
            AddFunction(script, entry);
        return script.Append(Tail).ToString();
    }

    private static void AddFunction(StringBuilder script, CommandTree.Entry entry)
    {
        var commands = entry.Subcommands.ToList();
        script.Append($"{Name(entry.Path)}() {{\n");
        if (commands.Count == 0)
        {
            script.Append("    _arguments");
            AddOptions(script, entry);
            foreach (var argument in entry.Command.Arguments)
            {
                var repeats = argument.Arity.MaximumNumberOfValues > 1 ? "*" : "";
                var action = Action(ValueKinds.Of(entry.Path, argument));
                script.Append($" \\\n        {Quoted($"{repeats}:{argument.Name}:{action}")}");
            }
            script.Append("\n}\n");
            return;
        }
        script.Append("    local curcontext=$curcontext state line\n    _arguments -C");
        AddOptions(script, entry);
        script.Append(
            " \\\n        '1:command:->command' '*::argument:->argument'\n    case $state in\n        command)\n"
                + "            local -a commands=(\n"
        );
        foreach (var command in commands)
        {
            var summary = CommandGuide.Of($"{entry.Path} {command.Name}")?.Summary ?? command.Description;
            script.Append($"                {Quoted($"{command.Name}:{summary}")}\n");
        }
        script.Append(
            "            )\n            _describe command commands ;;\n        argument)\n"
                + "            case $line[1] in\n"
        );
        foreach (var command in commands)
            script.Append($"                {command.Name}) {Name($"{entry.Path} {command.Name}")} ;;\n");
        script.Append("            esac ;;\n    esac\n}\n");
    }

    private static void AddOptions(StringBuilder script, CommandTree.Entry entry)
    {
        foreach (var option in entry.Options)
        {
            var value = CommandTree.ValueName(option) is { } name ? $":{name}:{Action(ValueKinds.Of(option))}" : "";
            foreach (var spelling in CommandTree.Spellings(option))
                script.Append($" \\\n        {Quoted($"{spelling}[{Bracketed(option.Description ?? "")}]{value}")}");
        }
        script.Append(" \\\n        '--help[how it is used]'");
    }

    private static string Name(string path) => $"_{path.Replace(' ', '_')}";

    private static string Action(ValueKind kind) =>
        kind switch
        {
            { Lists: "files" } => "_files",
            { Lists: "directories" } => "_files -/",
            { Lists: not "", Words: "" } => $"{{_drcm_lists {kind.Lists}}}",
            { Lists: not "" } => $"{{_drcm_lists {kind.Lists}; compadd {kind.Words}}}",
            { Words: not "" } => $"({kind.Words})",
            _ => " ",
        };

    private static string Bracketed(string text) =>
        text.Replace("[", "\\[", StringComparison.Ordinal).Replace("]", "\\]", StringComparison.Ordinal);

    private static string Quoted(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
