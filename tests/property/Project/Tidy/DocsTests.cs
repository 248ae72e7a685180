using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading.Places;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>The docs name only links, commands, options and keys that exist, and each page is short enough to
/// read.</summary>
public sealed partial class DocsTests
{
    private static readonly string Root = Path.GetFullPath(Path.Combine(Here(), "../../../.."));

    /// <summary>Nobody reads longer pages. Administrators read theirs in a hurry.</summary>
    private const int LinesMax = 200;

    private const int AdministratorsLinesMax = 250;

    /// <summary>About the size of Patroni's manual. Beyond it, rare cases crowd out the common ones.</summary>
    private const int ManualWordsMax = 49_000;

    /// <summary>What a new developer can read in half a day. Long lines would get around a limit of lines.</summary>
    private const int InternalsWordsMax = 42_000;

    /// <summary>Texts that begin with "drcm" and are no commands: a line of a stored file, and an alert.</summary>
    private static readonly string[] NoCommands = ["promises 1", "on n2"];

    /// <summary>Settings and columns of PostgreSQL.</summary>
    private static readonly string[] OfPostgres =
    [
        "primary_conninfo",
        "restart_after_crash",
        "ssl_passphrase_command",
        "sync_priority",
        "synchronous_standby_names",
        "wait_event",
        "wal_log_hints",
    ];

    /// <summary>Words that look like keys of cm.cfg: a placeholder, a column, and settings of the kernel and of
    /// PostgreSQL.</summary>
    private static readonly string[] NoKeys =
    [
        "key",
        "resource_script",
        "arp_ignore",
        "recovery_init_sync_method",
        .. OfPostgres,
    ];

    private static readonly string[] Pages =
    [
        .. Directory.EnumerateFiles(Root, "*.md"),
        .. Directory.EnumerateFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories),
        Path.Combine(Root, "ops/prometheus/runbook.md"),
    ];

    private static readonly HashSet<string> Known = File.ReadLines(
            Path.Combine(Root, "tests/property/testdata/interfaces/commands.txt")
        )
        .ToHashSet(StringComparer.Ordinal);

    private static readonly HashSet<string> Keys =
    [
        NodesValue.Key,
        .. KeyTable.All.SelectMany(t => t.Keys.Concat(t.Reserved).Concat(t.Spellings.Keys)),
    ];

    [Fact]
    public void Links_Relative_LeadToAFileAndAHeading() =>
        Assert.Empty(
            Pages.SelectMany(p =>
                DeadLinks(p, File.ReadAllText(p)).Select(l => $"{Path.GetRelativePath(Root, p)}: {l}")
            )
        );

    [Fact]
    public void Commands_InTheDocs_Exist() =>
        Assert.Empty(
            Pages.SelectMany(p =>
                WrongCommands(File.ReadAllText(p)).Select(c => $"{Path.GetRelativePath(Root, p)}: {c}")
            )
        );

    [Fact]
    public void Keys_InTheDocs_Exist() =>
        Assert.Empty(
            Pages.SelectMany(p => WrongKeys(File.ReadAllText(p)).Select(k => $"{Path.GetRelativePath(Root, p)}: {k}"))
        );

    /// <summary>The changelog grows with each release, and is read by section. The internals have a limit of
    /// words.</summary>
    [Fact]
    public void Pages_All_AreShortEnoughToRead() =>
        Assert.DoesNotContain(
            Pages
                .Select(p => Path.GetRelativePath(Root, p))
                .Where(p => p != "CHANGELOG.md" && Path.GetDirectoryName(p) != "docs/internals"),
            p =>
                File.ReadLines(Path.Combine(Root, p)).Count()
                > (Path.GetDirectoryName(p) == "docs" ? AdministratorsLinesMax : LinesMax)
        );

    [Theory]
    [InlineData("docs", ManualWordsMax)]
    [InlineData("docs/internals", InternalsWordsMax)]
    public void Pages_OfAFolder_HaveFewEnoughWords(string folder, int wordsMax)
    {
        var pages = Directory.EnumerateFiles(Path.Combine(Root, folder), "*.md").Select(File.ReadAllText);

        var words = pages.Sum(text => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length);

        Assert.InRange(words, 1, wordsMax);
    }

    [Theory]
    [InlineData("[gone](docs/gone.md)")]
    [InlineData("[gone](CHANGELOG.md#gone)")]
    public void Links_Dead_AreFound(string text) => Assert.Single(DeadLinks(Path.Combine(Root, "README.md"), text));

    [Theory]
    [InlineData("`drcm stauts`")]
    [InlineData("`drcm resource clean ip:web`")]
    [InlineData("`drcm resource clear RESOURCE --done`")]
    [InlineData("`drcm config check\\|aply`")]
    [InlineData("```\n$ drcm events tail --since 2h --all # everything\n```")]
    public void Commands_Wrong_AreFound(string text) => Assert.Single(WrongCommands(text));

    [Theory]
    [InlineData("`fail_back = auto`")]
    [InlineData("```\n[CM_SERVER]\nself_fense = watchdog\n```")]
    [InlineData("```\n[CM_OPTIONS]\nip:web, exclusiv=yes\n```")]
    public void Keys_Wrong_AreFound(string text) => Assert.Single(WrongKeys(text));

    private static IEnumerable<string> DeadLinks(string page, string text)
    {
        foreach (Match link in Link().Matches(Fences().Replace(text, "")))
        {
            var parts = link.Groups["target"].Value.Split('#');
            var target =
                parts[0].Length == 0 ? page : Path.GetFullPath(Path.Combine(Path.GetDirectoryName(page)!, parts[0]));
            if (!Path.Exists(target) || (parts.Length > 1 && !Anchors(target).Contains(parts[1])))
                yield return link.Groups["target"].Value;
        }
    }

    private static IEnumerable<string> WrongCommands(string text) =>
        Fences()
            .Matches(text)
            .SelectMany(CallsIn)
            .Concat(InlineCall().Matches(Fences().Replace(text, "")))
            .Select(c => c.Groups["words"].Value)
            .Where(c => !NoCommands.Any(n => c.StartsWith(n, StringComparison.Ordinal)))
            .SelectMany(Alternatives)
            .Where(c => !IsCommand(c.Split(' ', StringSplitOptions.RemoveEmptyEntries)));

    /// <summary>In an example with prompts, the other lines are output.</summary>
    private static IEnumerable<Match> CallsIn(Match fence) =>
        ExampleCall()
            .Matches(fence.Value)
            .Where(c => c.Value[0] == '$' || !fence.Value.Contains("\n$ ", StringComparison.Ordinal));

    /// <summary><c>config check\|show</c> is two commands. Brackets around options are left out.</summary>
    private static IEnumerable<string> Alternatives(string call)
    {
        var words = Aside()
            .Replace(call, "")
            .Replace("\\|", "|", StringComparison.Ordinal)
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(w => w.Trim('[', ']'))
            .ToArray();
        var choice = Array.FindIndex(words, w => w.Contains('|', StringComparison.Ordinal));
        return choice < 0
            ? [string.Join(' ', words)]
            : words[choice].Split('|').Select(w => string.Join(' ', [.. words[..choice], w]));
    }

    private static bool IsCommand(string[] words)
    {
        var command = "drcm";
        var at = 0;
        while (at < words.Length && words[at][0] != '-' && Known.Contains($"{command} {words[at]}"))
            command += $" {words[at++]}";
        var values = 0;
        for (; at < words.Length; at++)
        {
            if (words[at][0] != '-')
                values++;
            else if (Known.Contains($"{command} {words[at]} VALUE"))
                at++;
            else if (!Known.Contains($"{command} {words[at]}"))
                return false;
        }
        return values == 0
            || Known.Any(k =>
                k.StartsWith($"{command}, values: ", StringComparison.Ordinal)
                && int.Parse(k.Split(' ')[^1], CultureInfo.InvariantCulture) >= values
            );
    }

    /// <summary>Keys in examples and in the text that cm.cfg does not have.</summary>
    private static IEnumerable<string> WrongKeys(string text) =>
        Fences()
            .Matches(text)
            .Where(f => f.Value.Contains("[CM_", StringComparison.Ordinal))
            .SelectMany(f =>
                SettingLine()
                    .Matches(f.Value)
                    .Concat(RowsWithKeys().Matches(f.Value).SelectMany(r => RowKey().Matches(r.Value)))
            )
            .Concat(InlineSetting().Matches(Fences().Replace(text, "")))
            .Select(m => m.Groups["key"].Value)
            .Where(k => !Keys.Contains(k) && !NoKeys.Contains(k));

    /// <summary>The anchors that common viewers generate from headings.</summary>
    private static HashSet<string> Anchors(string page)
    {
        var anchors = new HashSet<string>(StringComparer.Ordinal);
        foreach (Match heading in Heading().Matches(Fences().Replace(File.ReadAllText(page), "")))
        {
            var text = new StringBuilder();
            foreach (var letter in heading.Groups["text"].Value.ToLowerInvariant())
            {
                if (letter == ' ')
                    text.Append('-');
                else if (char.IsLetterOrDigit(letter) || letter is '-' or '_')
                    text.Append(letter);
            }
            anchors.Add(text.ToString());
        }
        return anchors;
    }

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    [GeneratedRegex(@"^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Fences();

    [GeneratedRegex(
        @"\]\((?<target>(?!https?:|mailto:)[^)\s]+)\)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Link();

    [GeneratedRegex(
        "^#+ (?<text>.+)$",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Heading();

    [GeneratedRegex(
        @"^(\$ )?(\./)?drcm (?<words>[a-z].*)$",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex ExampleCall();

    [GeneratedRegex(
        @"`(\./)?drcm (?<words>[a-z][^`]*)`",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex InlineCall();

    /// <summary>Matches what is not part of the command: quoted text, comments, and everything after a pipe or a
    /// redirection.</summary>
    [GeneratedRegex(
        """(?<=")[^"]*(?=")| +(#|\||>|&&).*$""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Aside();

    [GeneratedRegex(
        @"^(?<key>[a-z_]+) *=",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex SettingLine();

    [GeneratedRegex(
        @"^\[CM_(OPTIONS|ALERTS|REPLICATION)\][^\[]*",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex RowsWithKeys();

    [GeneratedRegex("""(?<=, *"?)(?<key>[a-z_]+)=""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex RowKey();

    [GeneratedRegex("`(?<key>[a-z_]+) = ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex InlineSetting();
}
