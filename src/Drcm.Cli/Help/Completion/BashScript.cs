namespace Drcm.Cli.Help.Completion;

/// <summary>A completion script for bash 4 and later; it needs no bash-completion package.</summary>
internal static class BashScript
{
    private const string Head = """
        # bash completion for drcm: made by `drcm completion bash`
        # Arguments: the word at the cursor, lists of drcm completion, fixed words.
        _drcm_offer() {
            local word words=${3-} cur=$1
            case $2 in
                files | directories)
                    # In NODE=FILE, readline replaces only the file.
                    [[ $COMP_WORDBREAKS == *=* ]] && cur=${cur##*=}
                    compopt -o filenames 2>/dev/null
                    mapfile -t COMPREPLY < <(compgen "-${2:0:1}" -- "$cur") ;;
                *)
                    for word in $2; do words+=" $(drcm completion "$word" 2>/dev/null)"; done
                    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$cur") ;;
            esac
            # Readline replaces only the part after the last colon.
            [[ $cur == *:* && $COMP_WORDBREAKS == *:* ]] || return 0
            for word in "${!COMPREPLY[@]}"; do COMPREPLY[word]=${COMPREPLY[word]#"${cur%"${cur##*:}"}"}; done
        }

        _drcm() {
            local path=drcm line=${COMP_LINE:0:COMP_POINT} words cur previous place=0 i
            read -ra words <<<"$line"
            [[ $line == *[[:space:]] ]] && words+=('')
            cur=${words[-1]} previous=${words[-2]-}
            for ((i = 1; i < ${#words[@]} - 1; i++)); do
                case "$path ${words[i]}" in

        """;

    private const string AfterPaths = """
                    *) [[ ${words[i]} == -?* ]] || place=$((place + 1)) ;;
                esac
            done
            case "$path $previous" in

        """;

    private const string AfterOptions = """
            esac
            case $path in

        """;

    private const string Tail = """
            esac
        }
        complete -F _drcm drcm

        """;

    public static string Of(RootCommand root)
    {
        var entries = CommandTree.Of(root).ToList();
        var script = new StringBuilder(Head);
        foreach (var entry in entries.Skip(1))
            script.Append($"            '{entry.Path}') path='{entry.Path}' place=0 ;;\n");
        // The word after an option with a value is no argument.
        foreach (var entry in entries.Where(e => WithValue(e).Any()))
            script.Append($"            {Patterns(entry, WithValue(entry))}) i=$((i + 1)) ;;\n");
        script.Append(AfterPaths);
        foreach (var entry in entries)
            AddOptionValues(script, entry);
        script.Append(AfterOptions);
        foreach (var entry in entries)
            AddWords(script, entry);
        return script.Append(Tail).ToString();
    }

    /// <summary>Completes the value of an option. If the value can be any text, nothing is offered, because options and
    /// commands are not values.</summary>
    private static void AddOptionValues(StringBuilder script, CommandTree.Entry entry)
    {
        foreach (var kind in WithValue(entry).GroupBy(ValueKinds.Of))
            script.Append($"        {Patterns(entry, kind)}) {Offer(kind.Key)}; return ;;\n");
    }

    private static void AddWords(StringBuilder script, CommandTree.Entry entry)
    {
        var options = string.Join(' ', entry.Options.SelectMany(CommandTree.Spellings).Append("--help"));
        script.Append($"        '{entry.Path}')\n");
        script.Append($"            if [[ $cur == -* ]]; then {Offer(new("", options))}; return; fi\n");
        var commands = string.Join(' ', entry.Subcommands.Select(c => c.Name));
        if (commands.Length > 0)
            script.Append($"            if ((place == 0)); then {Offer(new("", commands))}; fi\n");
        foreach (var (place, argument) in entry.Command.Arguments.Index())
        {
            var test = $"place {(argument.Arity.MaximumNumberOfValues > 1 ? ">=" : "==")} {place}";
            script.Append($"            if (({test})); then {Offer(ValueKinds.Of(entry.Path, argument))}; fi\n");
        }
        script.Append("            ;;\n");
    }

    private static IEnumerable<Option> WithValue(CommandTree.Entry entry) =>
        entry.Options.Where(o => CommandTree.ValueName(o) is not null);

    private static string Patterns(CommandTree.Entry entry, IEnumerable<Option> options) =>
        string.Join(" | ", options.SelectMany(CommandTree.Spellings).Select(s => $"'{entry.Path} {s}'"));

    private static string Offer(ValueKind kind) => $"_drcm_offer \"$cur\" '{kind.Lists}' '{kind.Words}'";
}
