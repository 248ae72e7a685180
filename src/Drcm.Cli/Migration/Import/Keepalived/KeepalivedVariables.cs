using System.Text.RegularExpressions;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Prepares a file as keepalived does before it reads the blocks: handles lines that apply to one host only,
/// and variables (<c>$NAME=text</c>).</summary>
internal static partial class KeepalivedVariables
{
    /// <summary>A definition may contain other variables, so they are replaced several times.</summary>
    private const int PassesMax = 8;

    /// <param name="node">The host of this file, as <c>uname -n</c> prints it.</param>
    /// <returns>The text with as many lines as before.</returns>
    public static string Apply(string text, string node)
    {
        var definitions = new Dictionary<string, string>(StringComparer.Ordinal);
        return string.Join('\n', text.Split('\n').Select(Line));

        string Line(string line)
        {
            if (Condition().Match(line) is { Success: true } condition)
                line =
                    IsOn(node, condition.Groups["host"].Value) == condition.Groups["not"].Length > 0
                        ? ""
                        : line[condition.Length..];
            if (Definition().Match(line) is not { Success: true } definition)
                return Expand(line, definitions);
            definitions[definition.Groups["name"].Value] = definition.Groups["value"].Value.Trim();
            return "";
        }
    }

    private static string Expand(string line, Dictionary<string, string> definitions)
    {
        for (var pass = 0; pass < PassesMax && line.Contains('$'); pass++)
        {
            var expanded = Use()
                .Replace(line, use => definitions.GetValueOrDefault(use.Groups["name"].Value, use.Value));
            if (expanded == line)
                break;
            line = expanded;
        }
        return line;
    }

    private static bool IsOn(string node, string host) => host == node || host == node.Split('.')[0];

    [GeneratedRegex(@"^\s*@(?<not>\^?)(?<host>\S+)\s", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Condition();

    [GeneratedRegex(
        @"^\s*\$(?<name>\w+)\s*=(?<value>.*)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Definition();

    [GeneratedRegex(
        @"\$\{(?<name>\w+)\}|\$(?<name>\w+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Use();
}
