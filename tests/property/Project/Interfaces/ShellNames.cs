using System.Text.RegularExpressions;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>The scripts in etc/: their paths, how many arguments they take, actions and options, functions for other
/// scripts, exit codes, and variables that may be set for them.</summary>
internal static partial class ShellNames
{
    private static string Etc { get; } = Path.Combine(InterfaceList.Root, "etc");

    private static IEnumerable<(string Name, string Text)> Scripts =>
        Directory
            .GetFiles(Etc, "*", SearchOption.AllDirectories)
            .Select(f => (Name: Path.GetRelativePath(Etc, f), Text: File.ReadAllText(f)))
            .Where(f => !f.Name.StartsWith("examples/", StringComparison.Ordinal));

    public static IEnumerable<string> All() => Scripts.SelectMany(s => Of(s.Name, s.Text));

    /// <summary>Variables that are documented in a comment, on a page or in a file of settings.</summary>
    public static IEnumerable<string> Variables()
    {
        var told =
            string.Concat(
                Scripts
                    .SelectMany(s => s.Text.Split('\n'))
                    .Where(l => l.StartsWith('#') || l.StartsWith("export ", StringComparison.Ordinal))
            )
            + string.Concat(
                Directory
                    .GetFiles(Path.Combine(InterfaceList.Root, "docs"), "*.md", SearchOption.AllDirectories)
                    .Select(File.ReadAllText)
            );
        return Scripts
            .SelectMany(s => VariablePattern().Matches(s.Text))
            .Select(m => m.Groups["name"].Value)
            .Where(name => Contains(told, name));
    }

    private static IEnumerable<string> Of(string name, string text)
    {
        // The comments at the top explain how the script is used.
        var head = string.Join(' ', text.Split('\n').TakeWhile(l => l.StartsWith('#')));
        var isSourced =
            head.Contains("ourced", StringComparison.Ordinal)
            || head.Contains("process_lock.sh", StringComparison.Ordinal);
        return
        [
            name,
            .. CountPattern().Matches(text).Select(m => $"{name}, arguments: {m.Groups["count"].Value}"),
            .. CasePattern()
                .Matches(text)
                .SelectMany(m => LabelPattern().Matches(m.Groups["body"].Value))
                .SelectMany(m => m.Groups["words"].Value.Split('|', StringSplitOptions.TrimEntries))
                .Select(word => $"{name} {word}"),
            .. FunctionPattern()
                .Matches(text)
                .Select(m => m.Groups["name"].Value)
                .Where(f => isSourced && Contains(head, f))
                .Select(f => $"{name}, function {f}"),
            .. head.Split("Exit: ")
                .Skip(1)
                .SelectMany(codes => CodePattern().Matches(codes))
                .Select(m => $"{name}, exit code {m.Groups["code"].Value}"),
        ];
    }

    private static bool Contains(string text, string word) =>
        Regex.IsMatch(text, $@"\b{word}\b", RegexOptions.None, TimeSpan.FromSeconds(1));

    [GeneratedRegex(@"\$# -(?:ne|eq) (?<count>\d)", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex CountPattern();

    /// <summary>A <c>case</c> over an argument: an action or an option.</summary>
    [GeneratedRegex(
        @"^\s*case (?:\$action|\$\d|\$\{!#\}) in(?<body>.*?)\besac$",
        RegexOptions.Multiline | RegexOptions.Singleline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex CasePattern();

    [GeneratedRegex(
        @"^\s*(?<words>(?:--)?[a-z]+(?: \| (?:--)?[a-z]+)*)\)",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex LabelPattern();

    [GeneratedRegex(@"^(?<name>\w+)\(\)", RegexOptions.Multiline, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex FunctionPattern();

    [GeneratedRegex(@"(?:^|[,;] )(?<code>\d+) [a-z]", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex CodePattern();

    [GeneratedRegex(
        @"\$\{(?<name>[A-Z]\w+)(?:\[\*\])?:?[-=+]|^export (?<name>[A-Z]\w+)=",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex VariablePattern();
}
