using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration;

/// <summary>Hides the secrets in a cm.cfg, so that people may see the rest: values of options whose names say that they
/// are secrets, and everything in a web address except its host.</summary>
/// <remarks>The patterns have no time limit: each begins at a fixed place, and a busy host must not make them throw.</remarks>
public static partial class SecretText
{
    private const string Hidden = FenceDefinition.Hidden;

    /// <summary>The text with <see cref="FenceDefinition.Hidden"/> in place of each secret.</summary>
    public static string Hide(string file)
    {
        var text = Option().Replace(file, m => $"{m.Groups["name"].Value}={Hidden}{m.Groups["end"].Value}");
        text = Argument().Replace(text, $"${{name}}{Hidden}");
        text = Account().Replace(text, $"{Hidden}@");
        return WebPath().Replace(text, $"${{host}}/{Hidden}");
    }

    public static bool IsIn(string file) => Hide(file) != file;

    /// <summary>Stricter than <see cref="IsIn"/>, for warnings: <c>password_file=…</c> and <c>ping=…</c> do not
    /// count.</summary>
    internal static bool HasPassword(string text) => Password().IsMatch(text);

    /// <summary>The words of <see cref="FenceDefinition.IsSecret"/> in the name of an option.</summary>
    private const string Name = @"(?<![\w.-])(?<name>(?=[\w.-]*?(pass|secret|token|pin|community|key))(?>[\w.-]+))";

    /// <summary>An option in quotes ends with its quote, any other at a comma. Quotes inside are written twice.</summary>
    [GeneratedRegex(
        $$"""(?<="){{Name}}[ \t]*=([^"\r\n]|"")*(?<end>"?)|{{Name}}=("([^"\r\n]|"")*"|'[^'\r\n]*'|[^,\r\n])*""",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase, matchTimeoutMilliseconds: -1)]
    private static partial Regex Option();

    /// <summary><c>--password VALUE</c> in a command.</summary>
    [GeneratedRegex(
        """(?<name>(?<![\w-])--[\w-]*(pass|passwd|password|secret|token)[ \t]+)('[^'\r\n]*'|[^\s,"])+""",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase, matchTimeoutMilliseconds: -1)]
    private static partial Regex Argument();

    /// <summary><c>USER:PASSWORD@</c> in an address.</summary>
    [GeneratedRegex("""(?<=://)[^\s/@]+@""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: -1)]
    private static partial Regex Account();

    /// <summary>Many services put the secret of a webhook into its path.</summary>
    [GeneratedRegex(
        """(?<host>(?<=")url=https?://[^\s/?"]+)[/?][^"\r\n]+|(?<host>\burl="?https?://[^\s/?,"]+)[/?][^\s,"]+""",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase, matchTimeoutMilliseconds: -1)]
    private static partial Regex WebPath();

    [GeneratedRegex(
        """((?<![a-z])(pass|pin)|passwd|password|passphrase|secret|token|community|(api|access|secret)[_-]?key)=[^\s,]""",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase, matchTimeoutMilliseconds: -1)]
    private static partial Regex Password();
}
