namespace Drcm.Node.Host.Scripts;

/// <summary>A bash script that prints the state of its shell as commands. Another shell that runs these commands gets
/// the same state.</summary>
internal static class LoginState
{
    /// <summary>Letters of <c>ulimit</c> that bash supports on every Linux.</summary>
    private const string Limits = "cdflmnstuv";

    /// <summary>Variables that bash sets itself, or that apply only to one shell.</summary>
    private const string Own =
        "BASH | BASHOPTS | BASHPID | BASH_ALIASES | BASH_ARG* | BASH_CMDS | BASH_COMMAND | BASH_EXECUTION_STRING | "
        + "BASH_LINENO | BASH_LOADABLES_PATH | BASH_SOURCE | BASH_SUBSHELL | BASH_VERS* | "
        + "_ | DIRSTACK | DRCM_* | EPOCH* | EUID | FUNCNAME | GROUPS | HISTCMD | LINENO | OLDPWD | PIPESTATUS | PPID | "
        + "PWD | RANDOM | REPLY | SECONDS | SHELLOPTS | SHLVL | SRANDOM | UID";

    /// <summary>The names of all variables, by their first character. <c>compgen -v</c> would need a further process,
    /// and a takeover waits for this script.</summary>
    private static readonly string Variables = string.Join(
        ' ',
        "_ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".Select(first => $"\"${{!{first}@}}\"")
    );

    /// <param name="mark">Printed before and after the answer, because profiles print text too.</param>
    /// <remarks>Options come last: <c>errexit</c> would end the shell at the first command that fails. The soft limit
    /// is set before and after the hard one, because neither order works in every case.</remarks>
    public static string Ask(string mark) =>
        $$"""
            exec 2>/dev/null
            trap - EXIT
            printf '%s\n' {{mark}} 'shopt -s extglob'
            umask -p
            {{string.Join('\n', Limits.Select(Limit))}}
            alias -p
            declare -f
            declare -Fx
            for REPLY in {{Variables}}; do
                case $REPLY in
                    {{Own}}) ;;
                    LC_ALL) declare -p LC_ALL ;;
                    *) LC_ALL=C declare -p "$REPLY" ;;
                esac
            done
            printf '[ "$PWD" = %q ] || cd %q\n' "$PWD" "$PWD"
            shopt -p
            set +o
            printf '%s\n' {{mark}}
            """;

    private static string Limit(char name)
    {
        string[] each = [.. "SHS".Select(kind => $"printf 'ulimit -{kind} -{name} '; ulimit -{kind} -{name}")];
        return string.Join("; ", each);
    }
}
