using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The version of sources without a repository, and one that the user sets.</summary>
public sealed class VersionTests : IDisposable
{
    private readonly SourceTree _tree = new();

    public void Dispose() => _tree.Dispose();

    [Fact]
    public async Task Release_OfAnArchive_HasTheTimeAndTheCommit()
    {
        await FillInAsync();

        Assert.Equal("2.0.20270115.093000+abc", await _tree.OutputAsync("packaging/release.sh"));
        Assert.Equal("1800005400", await _tree.OutputAsync("packaging/release.sh --time"));
    }

    [Fact]
    public async Task Release_OfAPlainCopy_HasTheTimeOfTheNewestSourceAndWarns()
    {
        var result = await _tree.RunAsync(
            $"find . -type f -exec touch -d @1 {{}} +; touch -d @{SourceTree.Time} src/a.cs; mkdir src/obj; "
                + $"touch -d @{SourceTree.Time + 1} src/obj/built; packaging/release.sh"
        );

        Assert.Equal("2.0.20270115.093000\n", result.Output);
        Assert.Contains("the commit of these sources is unknown", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2.1.0", "2.1.0+abc\n", "")]
    [InlineData("2.1.0-rc1", "2.1.0-rc1+abc\n", "")]
    [InlineData("2.0.1", "2.0.1+abc\n", "VERSION=2.0.1 sorts before 2.0.20270115.093000")]
    [InlineData("2.0.20270115.093000-1", "2.0.20270115.093000-1+abc\n", "sorts before 2.0.20270115.093000")]
    [InlineData("v2", "", "VERSION=v2 cannot be the version of a package")]
    [InlineData("2.1-a-b", "", "cannot be the version of a package")]
    public async Task Release_WithAVersion_TakesItOrSaysWhatIsWrong(string version, string output, string warning)
    {
        await FillInAsync();

        var result = await _tree.RunAsync($"packaging/release.sh {version}");

        Assert.Equal(output, result.Output);
        Assert.Equal(output.Length == 0 ? 1 : 0, result.Exit);
        Assert.Equal(warning.Length == 0, result.Errors.Length == 0);
        Assert.Contains(warning, result.Errors, StringComparison.Ordinal);
    }

    private Task<string> FillInAsync() => _tree.OutputAsync($"echo {SourceTree.Time} abc >packaging/commit");
}
