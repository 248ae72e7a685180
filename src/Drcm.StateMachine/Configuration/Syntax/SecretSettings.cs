using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Finds the values of PostgreSQL settings whose names say that they are secret. Such a value needs no quotes,
/// so it reaches to the end of its line, or to the next change in a list of changes.</summary>
public static partial class SecretSettings
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase;

    private const string End = @"'?(\s*$|; [-+~] | -> [\w.]+ =)";

    /// <summary>Arguments that only say where the passphrase is.</summary>
    private const string Places = """(\s*(/(etc|home|opt|root|run|srv|usr|var)/[\w./-]+|--?[a-z]+|"?%p"?)(?!\w))+""";

    /// <summary>What precedes the name in cm.cfg, in a diff of two such files, and in a list of changes.</summary>
    private const string Begin = """(^[\s#+-]*([\w.-]+\s*,\s*"?)?|[a-z]:\S+: | -> )""";

    /// <exception cref="RegexMatchTimeoutException">The line is too difficult.</exception>
    public static IEnumerable<Range> In(string line) =>
        !line.Contains('=')
            ? []
            : Command()
                .Matches(line)
                .Concat(Custom().Matches(line))
                .Select(match => match.Groups["secret"])
                .Select(secret => secret.Index..(secret.Index + secret.Length));

    /// <summary>The arguments of <c>ssl_passphrase_command</c>. Its program stays visible.</summary>
    [GeneratedRegex(
        $@"passphrase_command(?>\s*=\s*\S+\s+)(?![-+~] |-> |#|{Places}({End}|'?\s+#))(?<secret>.+?)(?={End})",
        Options,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Command();

    /// <summary>A setting of an extension or an application, such as <c>app.jwt_secret</c>.</summary>
    [GeneratedRegex(
        $@"({SecretPlaces.Passwords}|key(?=\s*=))s?(?![a-z])(?<={Begin}\w+\.[\w.]*)[\w.]*(?<!file|path|dir)"
            + $@"(?>\s*=\s*'?)(?!(\d+|on|off|true|false)?({End}|'?\s+#))(?<secret>.+?)(?={End})",
        Options,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Custom();
}
