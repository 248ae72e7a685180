using System.Text.RegularExpressions;
using Drcm.Property.Tests.Project.Interfaces;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>The developers' pages name only files and folders of the sources that exist.</summary>
public sealed partial class DocsPathTests
{
    private static readonly string[] TopFolders = ["src", "tests", "bench", "docs", "etc", "ops", "packaging", ".ci"];

    private static readonly string[] Sources =
    [
        .. TopFolders.SelectMany(folder => Below(Path.Combine(InterfaceList.Root, folder))),
    ];

    [Fact]
    public void Paths_InTheDevelopersPages_Exist() =>
        Assert.Empty(
            from page in Directory
                .GetFiles($"{InterfaceList.Root}/docs/internals", "*.md", SearchOption.AllDirectories)
                .Append($"{InterfaceList.Root}/CONTRIBUTING.md")
            from path in Missing(File.ReadAllText(page))
            select $"{Path.GetFileName(page)}: {path}"
        );

    [Theory]
    [InlineData("`src/Drcm.Node/Gone`")]
    [InlineData("`Drcm.Node/Postgres`")]
    [InlineData("`Service/Gone.cs`")]
    [InlineData("`.ci/gone CLASS`")]
    public void Paths_Gone_AreFound(string text) => Assert.Single(Missing(text));

    /// <summary>The paths of a text that no source has. A page may leave out the first folders, and ".cs".</summary>
    private static IEnumerable<string> Missing(string text) =>
        from match in QuotedPath().Matches(text)
        let path = match.Groups["path"].Value.TrimEnd('/')
        where IsOfSources(path) && !Exists($"/{path}") && !Exists($"/{path}.cs")
        select path;

    /// <summary>Whether a path is in this repository. Those of spools and of other programs begin otherwise.</summary>
    private static bool IsOfSources(string path) =>
        path is [>= 'A' and <= 'Z', >= 'a' and <= 'z', ..] || TopFolders.Contains(path.Split('/')[0]);

    private static bool Exists(string end) => Sources.Any(source => source.EndsWith(end, StringComparison.Ordinal));

    private static IEnumerable<string> Below(string path) =>
        Directory.Exists(path) && Path.GetFileName(path) is not ("bin" or "obj" or "node_modules")
            ? Directory.EnumerateFileSystemEntries(path).SelectMany(Below).Prepend(path)
            : [path];

    [GeneratedRegex(@"`(?<path>[\w.-]+/[\w./-]*)[` ]", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex QuotedPath();
}
