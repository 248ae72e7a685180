using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>docs/internals/correctness.md names, for each rule of the ownership protocol, what fails without it. Every
/// test and broken variant that it names exists, and no broken variant is left out.</summary>
public sealed partial class RuleTableTests
{
    /// <summary>Begins the rows about the rules of docs/internals/postgres.md.</summary>
    private const string OfDatabases = "rule ";

    private static readonly string Root = Path.GetFullPath(Path.Combine(Here(), "../../../.."));

    [Fact]
    public void Table_EveryRuleOfOwnership_HasSomethingThatMissesIt()
    {
        var rows = Rows();

        Assert.Equal(
            File.ReadLines(Path.Combine(Root, "docs/internals/ownership.md"))
                .Select(l => HeadingPattern().Match(l))
                .Where(m => m.Success)
                .Select(m => m.Groups["rule"].Value),
            rows.Select(r => r.Rule).Where(r => !r.StartsWith(OfDatabases, StringComparison.Ordinal))
        );
        Assert.All(rows, r => Assert.True(r.Names.Count > 0, $"{r.Rule} has no test that fails without it"));
    }

    [Fact]
    public void Table_BrokenClusters_AreAllThereAndNoOthers() =>
        Assert.Equal(
            ClusterBreaks.All.Keys,
            Rows().SelectMany(r => r.Names).Where(n => !n.Contains('.')).Distinct().Order(StringComparer.Ordinal)
        );

    [Fact]
    public void Table_Tests_ExistAndRunBeforeAChangeLands()
    {
        var files = Directory
            .EnumerateFiles(Path.Combine(Root, "tests"), "*.cs", SearchOption.AllDirectories)
            .ToLookup(Path.GetFileNameWithoutExtension);

        Assert.All(Rows().SelectMany(r => r.Names).Where(n => n.Contains('.')).Select(n => n.Split('.')), name =>
        {
            var text = Assert.Single(files[name[0]].Select(file => File.ReadAllText(file)), text =>
                text.Contains($" {name[1]}(", StringComparison.Ordinal)
            );
            Assert.DoesNotMatch(
                @"\bFull\b|\bExplicit\b|\bSkip =",
                AttributesOf(text, $" class {name[0]}") + AttributesOf(text, $" {name[1]}(")
            );
        });
    }

    /// <summary>The lines of attributes above the first line that has these words.</summary>
    private static string AttributesOf(string text, string words) =>
        string.Concat(
            text.Split('\n')
                .TakeWhile(l => !l.Contains(words, StringComparison.Ordinal))
                .Reverse()
                .TakeWhile(l => l.TrimStart().StartsWith('['))
        );

    private static List<(string Rule, List<string> Names)> Rows() =>
        [
            .. File.ReadLines(Path.Combine(Root, "docs/internals/correctness.md"))
                .Select(l => RowPattern().Match(l))
                .Where(m => m.Success)
                .Select(m =>
                    (
                        m.Groups["rule"].Value,
                        NamePattern().Matches(m.Groups["names"].Value).Select(n => n.Groups["name"].Value).ToList()
                    )
                ),
        ];

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    [GeneratedRegex(@"^### (?<rule>[OT]\d+): ", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex HeadingPattern();

    [GeneratedRegex(
        @"^\| (?<rule>(?:[OT]|rule )\d+) \|[^|]*\|(?<names>[^|]*)\|$",
        RegexOptions.None,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex RowPattern();

    [GeneratedRegex("`(?<name>[A-Za-z_.-]+)`", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex NamePattern();
}
