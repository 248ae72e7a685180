using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>dpkg and rpm take the package of a later commit for an upgrade. Both kinds of packages have the same
/// version.</summary>
[Calm]
public sealed class VersionOrderTests : IDisposable
{
    private readonly SourceTree _tree = new();

    public void Dispose() => _tree.Dispose();

    [Theory]
    [InlineData(EarlierReleases.First)]
    [InlineData(EarlierReleases.Second)]
    [InlineData(EarlierReleases.Third)]
    [InlineData(EarlierReleases.Fourth)]
    [InlineData(EarlierReleases.Fifth)]
    public async Task Version_OfTheseSources_SortsAfterThePackageOfTheRelease(string release)
    {
        var package = EarlierReleases.PackageOf(release);
        SourceTree.Needs("dpkg", "rpm");

        await AssertOrderAsync(
            await _tree.OutputAsync($"dpkg-deb --field '{package}' Version"),
            await VersionAsync(RepositoryScripts.Root)
        );
    }

    /// <summary>One second later, the time has another number of leading zeros, or it is another day or year.</summary>
    [Theory]
    [InlineData("2027-01-15 00:00:00")]
    [InlineData("2027-01-15 09:59:59")]
    [InlineData("2027-01-15 23:59:59")]
    [InlineData("2027-12-31 23:59:59")]
    public async Task Version_OfTheNextSecond_SortsLater(string time)
    {
        SourceTree.Needs("dpkg", "rpm");
        await _tree.OutputAsync($"date -u -d '{time}' '+%s fff' >packaging/commit");
        var earlier = await VersionAsync(_tree[""]);
        await _tree.OutputAsync($"date -u -d '{time} UTC + 1 second' '+%s aaa' >packaging/commit");

        await AssertOrderAsync(earlier, await VersionAsync(_tree[""]));
    }

    /// <summary>The version that a package of the sources in that folder gets.</summary>
    private Task<string> VersionAsync(string root)
    {
        _tree.StandIn("programs/drcmd", $"echo drcmd \"$('{root}/packaging/release.sh' 2>/dev/null)\"");
        return _tree.OutputAsync("packaging/version.sh programs");
    }

    private async Task AssertOrderAsync(string earlier, string later)
    {
        await _tree.OutputAsync($"dpkg --compare-versions '{earlier}' lt '{later}'");
        Assert.Equal(
            "-1",
            await _tree.OutputAsync($"rpm --eval '%{{lua:print(rpm.vercmp(\"{earlier}\", \"{later}\"))}}'")
        );
    }
}
