using System.Runtime.CompilerServices;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>The code of a product that replicates data is in folders of its name. Outside of them, few files name it:
/// tables of all kinds, requests, and the wiring.
/// Imports read the files of other cluster managers, whose words they need.</summary>
public sealed class ProductNameTests
{
    /// <summary>Raise this limit rather than hide a name behind an alias, or in a folder with one file.</summary>
    private const int FilesMax = 25;

    private static readonly string Source = Path.GetFullPath(Path.Combine(Here(), "../../../../src"));

    [Theory]
    [InlineData("Postgres")]
    [InlineData("Drbd")]
    public void Code_OutsideTheFoldersOfAProduct_HardlyNamesIt(string product)
    {
        string[] skipped = ["bin", "obj", "Import", product];
        string[] naming =
        [
            .. from path in Directory.EnumerateFiles(Source, "*.cs", SearchOption.AllDirectories)
            let file = Path.GetRelativePath(Source, path)
            where !file.Split('/').Intersect(skipped, StringComparer.Ordinal).Any()
            where File.ReadLines(path).Any(line => Names(line, product))
            select file,
        ];

        Assert.True(naming.Length is > 0 and <= FilesMax, string.Join('\n', naming));
    }

    private static bool Names(string line, string product) =>
        !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        && line.Contains(product, StringComparison.OrdinalIgnoreCase);

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
