using System.Buffers;
using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Finds secrets in a line by what stands before them: options of fence agents, parameters of OCF agents and
/// mounts, words of commands, and parts of URLs. The line may be from cm.cfg, a comment in it, or a log.</summary>
public static partial class SecretPlaces
{
    /// <summary>A part of a URL's path with so many characters is probably a token.</summary>
    private const int TokenCharsMin = 20;

    private static readonly ImmutableArray<string> SecretWords = ["pass", "secret", "token", "pin", "community", "key"];

    /// <summary>True if the name of the option says that its value is a secret.</summary>
    /// <param name="option"><c>key=value</c>.</param>
    public static bool IsSecret(string option) =>
        SecretWords.Any(w => option.Split('=')[0].Contains(w, StringComparison.OrdinalIgnoreCase));

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase;

    internal const string Passwords = "(?<!by)pass(word|wd|phrase)?|pwd|secret|token";

    private const string Keys = @"(api|secret|access|auth|private|\w[_-])key";

    /// <summary>Each place has one of these. Most lines have none, and need no pattern.</summary>
    private static readonly SearchValues<string> Hints = SearchValues.Create(
        [
            "=",
            "://",
            " -",
            "\t-",
            "'-",
            "\"-",
            "--",
            "pass",
            "pwd",
            "secret",
            "token",
            "identified",
            "@tcp(",
            "@unix(",
            "bearer",
            "authorization",
            "key",
        ],
        StringComparison.OrdinalIgnoreCase
    );

    /// <summary>A comma belongs to a value unless another value or option follows it.</summary>
    private const string InnerComma = """,(?![\s"]|$|[\w-]+=)""";

    /// <summary>The arguments of a program before the option with its password.</summary>
    private const string Words = @"(\s+\S*[^\s,]){0,12}?\s+";

    /// <summary>In doubled quotes, as inside a quoted value of cm.cfg; in quotes; or up to a blank.</summary>
    private const string Value =
        """(""(?<secret>[^"]+)""|"(?<secret>[^"]*)"|'(?<secret>[^']*)'|"""
        + $$"""["']?(?<secret>(\\\s|[^\s,"']|["'](?=\w)|{{InnerComma}})+))""";

    /// <exception cref="RegexMatchTimeoutException">The line is too difficult.</exception>
    public static IEnumerable<Range> In(string line) => InWords(line).Concat(SecretSettings.In(line));

    /// <summary>Without the values of <see cref="SecretSettings"/>, which may have many words.</summary>
    /// <exception cref="RegexMatchTimeoutException">The line is too difficult.</exception>
    internal static IEnumerable<Range> InWords(string line)
    {
        if (!line.AsSpan().ContainsAny(Hints))
            yield break;
        if (Fence().Match(line) is { Success: true } fence)
        {
            foreach (Match option in FenceOption().Matches(line, fence.Index + fence.Length))
            {
                if (IsSecret(option.Value))
                    yield return RangeOf(option.Groups["secret"]);
            }
        }
        foreach (var range in NamedIn(line))
            yield return range;
        foreach (var range in InQuotedValues(line))
            yield return range;
        if (!line.Contains("://", StringComparison.Ordinal))
            yield break;
        foreach (Match account in Account().Matches(line))
            yield return RangeOf(account.Groups["secret"]);
        foreach (var range in Url().Matches(line).SelectMany(url => InUrl(url, IsWebhook(line))))
            yield return range;
    }

    /// <summary>True for a row of <c>[CM_ALERTS]</c>, in which everything after the host of a URL is secret.</summary>
    public static bool IsWebhook(string line) => Webhook().IsMatch(line);

    /// <summary>The files that a line of cm.cfg names for passwords and secrets.</summary>
    public static IEnumerable<string> FilesIn(string line) =>
        SecretFile().Matches(line).Select(m => m.Groups["path"].Value.Trim());

    /// <summary>A quoted value of cm.cfg has each of its quotes twice. It is searched as a program gets it.</summary>
    private static IEnumerable<Range> InQuotedValues(string line)
    {
        if (!line.Contains("\"\"", StringComparison.Ordinal))
            return [];
        List<int> places = [];
        for (var i = 0; i < line.Length; i += line.AsSpan(i).StartsWith("\"\"") ? 2 : 1)
            places.Add(i);
        var plain = new string([.. places.Select(i => line[i])]);
        places.Add(line.Length);
        return NamedIn(plain).Select(r => places[r.Start.Value]..places[r.End.Value]);
    }

    /// <summary>In <c>'--password=a b'</c>, the quote begins before the name, and the secret ends with it.</summary>
    private static IEnumerable<Range> NamedIn(string line)
    {
        foreach (var secret in Named().Matches(line).Select(named => named.Groups["secret"]))
        {
            yield return RangeOf(secret);
            var quote = OpenQuote().Match(line, 0, secret.Index).Groups["quote"];
            var end = quote.Success ? line.IndexOf(line[quote.Index], secret.Index) : -1;
            if (end > secret.Index + secret.Length)
                yield return secret.Index..end;
        }
    }

    private static IEnumerable<Range> InUrl(Match url, bool isWebhook)
    {
        if (url.Groups["secret"].Success)
            yield return RangeOf(url.Groups["secret"]);
        var path = url.Groups["path"];
        if (isWebhook && path.Length > 1)
            yield return (path.Index + 1)..(path.Index + path.Length);
        if (isWebhook)
            yield break;
        foreach (var part in PathPart().Matches(path.Value).Where(p => p.Length >= TokenCharsMin))
            yield return (path.Index + part.Index)..(path.Index + part.Index + part.Length);
    }

    private static Range RangeOf(Group group) => group.Index..(group.Index + group.Length);

    /// <summary>A quote that begins the last word. One after a comma or <c>-c</c> has a whole command.</summary>
    [GeneratedRegex(
        """(?<!([,=]|-c)\s*)\s(?<quote>['"])[^\s'"]+\z""",
        Options | RegexOptions.RightToLeft,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex OpenQuote();

    [GeneratedRegex(@"\bfence\s*=", Options, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Fence();

    /// <summary>An option in quotes ends with its quote, any other at a comma.</summary>
    [GeneratedRegex(
        """(?<="\s*)[\w.-]+\s*=\s*(?<secret>([^"]|"")*)|(?<![\w.-])[\w.-]+\s*=\s*(?<secret>("([^"]|"")*"|[^,])*)""",
        Options,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex FenceOption();

    [GeneratedRegex(
        $$"""({{Passwords}}|{{Keys}})["'\]]?\s*=>(\s+|(?=["'])){{Value}}"""
            + $$"""|({{Passwords}}|community|key|(\b|_)pin)[_-]?\d*\s*=\s*{{Value}}"""
            + $$"""|({{Passwords}}|{{Keys}})(["']\s*:\s*|:\s+){{Value}}|\w-(token|secret|key):{{Value}}"""
            + $$"""|--([a-z]+-)?({{Passwords}}|(api|access|auth)-?key)\s+{{Value}}"""
            + $$"""|({{Passwords}}|{{Keys}})\\+"\s*:\s*\\+"(?<secret>.*?)(\\+"|$)"""
            + $$"""|(\bBearer|Authorization:\s*[a-z][\w-]*)\s+{{Value}}|\bCookie:\s*(?<secret>[^"']+)"""
            + $$"""|\s(-[a-z]{0,5}u\s*|--user[\s=]+)("[\w.@-]+:(?<secret>[^"]+)"|'[\w.@-]+:(?<secret>[^']+)')"""
            + $$"""|\s(-[a-z]{0,5}u\s*|--user[\s=]+)["']?[\w.@-]+:{{Value}}"""
            + $$"""|\s((?-i:-[sSfkLvIi]*b)\s*|--cookie[\s=]+)(?=["']*[\w.-]+=)(?<=\bcurl\s.*){{Value}}"""
            + $$"""|\b(mysql|mariadb)[\w-]*{{Words}}["']?(?-i:-p){{Value}}"""
            + $$"""|\b(redis|valkey)-cli{{Words}}(?-i:-a)\s+{{Value}}|\bsshpass\s+-p\s*{{Value}}"""
            + $$"""|\bldap(search|whoami)(\s+\S+){0,12}?\s+(?-i:-w)\s+{{Value}}|\bapi-?key:\s*{{Value}}"""
            + """|\b(check_(mysql\w*|pgsql|radius|disk_smb)|mongo\w*|cqlsh|rabbitmqadmin)"""
            + $$"""{{Words}}(?-i:-p)\s*{{Value}}"""
            + $$"""|\b(check_(ldaps?|smtp)|mosquitto_[ps]ub|sqlcmd){{Words}}(?-i:-P)\s*{{Value}}"""
            + $$"""|\bcheck_(http|curl){{Words}}((?-i:-[ab])\s*|--authorization[\s=]+)["']?[\w.@-]+:{{Value}}"""
            + $$"""|\b(check_snmp{{Words}}(?-i:-C)|snmp(get|walk){{Words}}(?-i:-c))\s*{{Value}}"""
            + $$"""|\bipmitool(\s+\S+){0,12}?\s+(?-i:-P)\s*{{Value}}"""
            + $$"""|(passw|secret|token)(?![\w.-]*(file|script|path)=)[\w.-]{1,40}={{Value}}"""
            + $$"""|(?<![\w/.:@-])password\s*:\s*{{Value}}|<({{Passwords}})>(?<secret>[^<]+)</"""
            + """|\b(password|identified(\s+with\s+\w+)?\s+by)\s+'(?<secret>([^']|'')+)'"""
            + """|(?<![^\s"'=,])[\w.-]+:(?<secret>\S+)@(tcp|unix)\("""
            + $$"""|([?&](auth|sig|signature)|_auth)={{Value}}""",
        Options,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Named();

    [GeneratedRegex(
        $$"""://(([^/\s:@"']*:)?(?<secret>[^/\s"']*)@)?[^/\s"',?]*(?<path>([^\s,"']|{{InnerComma}})*)""",
        Options,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Url();

    /// <summary>A password with a slash or an apostrophe, which end the host elsewhere, or one at which a remark has
    /// cut the URL off. A port is none.</summary>
    [GeneratedRegex(
        """://[\w.%-]*:(?!\d+([/',?]|$))((?<secret>[^\s"@]*[/'][^\s"@]*)@|(?<secret>[^\s"@/]+)$)""",
        Options,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Account();

    [GeneratedRegex(@"[^/?&=]+", Options, matchTimeoutMilliseconds: 5000)]
    private static partial Regex PathPart();

    [GeneratedRegex(@"\bwebhook""?\s*,", Options, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Webhook();

    [GeneratedRegex(@"(secret|password)_file\s*=\s*(?<path>/[^,""#]+)", Options, matchTimeoutMilliseconds: 5000)]
    private static partial Regex SecretFile();
}
