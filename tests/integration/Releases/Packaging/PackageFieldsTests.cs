using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>What the real packages say about owner, license and processor. A stand-in replaces the files.</summary>
[Calm]
public sealed class PackageFieldsTests : IDisposable
{
    private const string Maintainer = "Ann & Bob <ha@example.com>",
        Homepage = "https://example.com/a%20b?c&d",
        Security = "security@example.com";

    private const string Deb = "dpkg-deb --field $(packaging/deb/build.sh bin out)",
        Rpm = "rpm -qip $(packaging/rpm/build.sh bin out 2>/dev/null)";

    private readonly SourceTree _tree = new();

    public PackageFieldsTests()
    {
        SourceTree.Needs("dpkg-deb", "rpmbuild");
        _tree.Copy("packaging/deb/build.sh", "packaging/deb/control", "packaging/deb/configuration.sh");
        _tree.Copy("packaging/deb/lintian-overrides", "packaging/rpm/build.sh", "packaging/rpm/drcm.spec");
        _tree.Copy("packaging/deb/preinst");
        _tree.StandIn("bin/drcmd", "echo drcmd 2.1.0");
        _tree.StandIn("tools/dpkg-shlibdeps", "echo shlibs:Depends=libc6");
        _tree.StandIn(
            "packaging/install.sh",
            """
            mkdir -p "$2/etc/drcm" "$2/usr/lib/drcm/guard" "$2/usr/share/drcm" "$2/usr/share/doc/drcm"
            echo notices >"$2/usr/share/doc/drcm/copyright"
            echo /usr/share/doc/drcm/copyright
            """
        );
        _tree.StandIn("packaging/owner", "MAINTAINER='' HOMEPAGE='' SECURITY=''");
    }

    public void Dispose() => _tree.Dispose();

    [Theory]
    [InlineData(Deb, "Maintainer: ", "Homepage: ")]
    [InlineData(Rpm, "Packager    : ", "URL         : ")]
    public async Task Package_OwnerIsSet_NamesMaintainerAndAddresses(string show, string maintainer, string homepage)
    {
        _tree.StandIn("packaging/owner", $"MAINTAINER='{Maintainer}' HOMEPAGE='{Homepage}' SECURITY='{Security}'");

        var lines = (await _tree.OutputAsync(show)).Split('\n', StringSplitOptions.TrimEntries);

        Assert.Contains(maintainer + Maintainer, lines);
        Assert.Contains(homepage + Homepage, lines);
        Assert.Contains($"Report vulnerabilities to {Security}", lines);
    }

    [Theory]
    [InlineData(Deb)]
    [InlineData(Rpm)]
    public async Task Package_OwnerIsNotSet_NamesNoAddress(string show) =>
        Assert.DoesNotMatch("Homepage|URL|Packager|vulnerabilities", await _tree.OutputAsync(show));

    [Theory]
    [InlineData("dpkg-deb --info $(packaging/deb/build.sh bin out) preinst")]
    [InlineData("rpm -qp --queryformat '%{PREIN}' $(packaging/rpm/build.sh bin out 2>/dev/null)")]
    public async Task Package_ProcessorIsTooOld_IsRefusedBeforeAnyFileIsReplaced(string script)
    {
        await _tree.OutputAsync($"{script} >before");
        _tree.StandIn("tools/grep", "[ -n \"$flags\" ] && echo \"flags : $flags\"");
        Task<string> InstallAsync(string flags) => _tree.OutputAsync($"flags='{flags}' sh before 2 2>&1 || echo $?");

        Assert.Matches("lacks ssse3.*kvm64.*\n1$", await InstallAsync("fpu sse sse2 pni cx16"));
        Assert.Empty(await InstallAsync("fpu sse sse2 pni ssse3 sse4_1 sse4_2 popcnt"));
        Assert.Empty(await InstallAsync(""));
    }

    [Fact]
    public async Task Rpm_WithoutItsDocuments_StillHasTheNotices() =>
        Assert.Equal(
            "/usr/share/licenses/drcm/copyright",
            await _tree.OutputAsync("rpm -qp --licensefiles $(packaging/rpm/build.sh bin out 2>/dev/null)")
        );
}
