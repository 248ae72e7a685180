using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>Two builds of one commit give the same programs.</summary>
public sealed partial class ReproducibleTests
{
    /// <summary>The generator of log messages takes the files of a class in a random order.</summary>
    [Fact]
    public void LogMessages_OfAClass_StandInOneFile()
    {
        var files =
            from path in Directory.EnumerateFiles(
                Path.Combine(RepositoryScripts.Root, "src"),
                "*.cs",
                SearchOption.AllDirectories
            )
            let text = File.ReadAllText(path)
            where text.Contains("[LoggerMessage(", StringComparison.Ordinal)
            select (
                Class: $"{Path.GetDirectoryName(path)}/{PartialType().Match(text).Groups["name"].Value}",
                Path: path
            );

        var scattered = files.GroupBy(f => f.Class).Where(g => g.Count() > 1).SelectMany(g => g.Select(f => f.Path));

        Assert.NotEmpty(files);
        Assert.Empty(scattered);
    }

    [GeneratedRegex(
        @"partial (class|record|struct) (?<name>\w+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex PartialType();
}
