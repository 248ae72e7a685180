namespace Drcm.Cli.Help.Completion;

/// <summary>A completion script for bash 4 and later; it needs no bash-completion package.</summary>
internal static class BashScript
{
    private const string Head = """
        # bash completion for drcm: made by `drcm completion bash`
        _drcm_offer() {
            local word
            case $1 in
                files) compopt -o filenames; mapfile -t COMPREPLY < <(compgen -f -- "$2") ;;
                directories) compopt -o filenames; mapfile -t COMPREPLY < <(compgen -d -- "$2") ;;
                nodes | resources | agents) mapfile -t COMPREPLY < <(compgen -W "$(drcm completion "$1" 2>/dev/null)" -- "$2") ;;
                names) mapfile -t COMPREPLY < <(compgen -W "$(drcm completion nodes 2>/dev/null) $(drcm completion resources 2>/dev/null)" -- "$2") ;;
                places) mapfile -t COMPREPLY < <(compgen -W "$(drcm completion places 2>/dev/null)" -- "$2") ;;
                words) mapfile -t COMPREPLY < <(compgen -W "$3" -- "$2") ;;
            esac
            # Readline replaces only the part after the last colon.
            [[ $2 == *:* && $COMP_WORDBREAKS == *:* ]] || return 0
            for word in "${!COMPREPLY[@]}"; do COMPREPLY[word]=${COMPREPLY[word]#"${2%"${2##*:}"}"}; done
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
                    *) [[ ${words[i]} == -* || ${words[i - 1]} == --* ]] || place=$((place + 1)) ;;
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
        foreach (var kind in entry.Options.Where(o => CommandTree.ValueName(o) is not null).GroupBy(ValueKinds.Of))
        {
            var patterns = string.Join(
                " | ",
                kind.SelectMany(CommandTree.Spellings).Select(s => $"'{entry.Path} {s}'")
            );
            script.Append($"        {patterns}) _drcm_offer {ValueKinds.Word(kind.Key)} \"$cur\"; return ;;\n");
        }
    }

    private static void AddWords(StringBuilder script, CommandTree.Entry entry)
    {
        var options = string.Join(' ', entry.Options.SelectMany(CommandTree.Spellings).Append("--help"));
        script.Append(
            $"        '{entry.Path}')\n            if [[ $cur == -* ]]; then _drcm_offer words \"$cur\" '{options}'; "
                + "return; fi\n"
        );
        var commands = string.Join(' ', entry.Subcommands.Select(c => c.Name));
        if (commands.Length > 0)
            script.Append($"            if ((place == 0)); then _drcm_offer words \"$cur\" '{commands}'; fi\n");
        for (var place = 0; place < entry.Command.Arguments.Count; place++)
            script.Append(
                $"            if ((place == {place})); "
                    + $"then _drcm_offer {ValueKinds.Word(ValueKinds.At(entry.Command, place))} \"$cur\"; fi\n"
            );
        script.Append("            ;;\n");
    }
}
