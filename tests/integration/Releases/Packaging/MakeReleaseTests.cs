using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>make release on an amd64 host. Stand-ins replace the compiler, the emulator and the builders.</summary>
[Calm]
public sealed class MakeReleaseTests : IDisposable
{
    private const string Commit =
        "git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm first";

    private const string Make = "make -s release VERSION=2.1.0-rc1";

    private readonly SourceTree _tree = new();

    public MakeReleaseTests()
    {
        SourceTree.Needs("make", "git");
        _tree.Copy(".gitignore", "packaging/collect.sh");
        _tree.StandIn("packaging/owner", "MAINTAINER=a HOMEPAGE=b SECURITY=c");
        _tree.StandIn("packaging/needs.sh", "");
        _tree.StandIn("tools/uname", "echo x86_64");
        _tree.StandIn("tools/qemu-aarch64", "exec \"$@\"");
        const string Version = ". packaging/target.sh; v=$(packaging/version.sh \"$1\")";
        _tree.StandIn("packaging/deb/build.sh", Version + "; echo deb >$2/drcm_${v}_$ARCH.deb");
        _tree.StandIn("packaging/rpm/build.sh", Version + "; echo rpm >$2/drcm-$v-1.$MACHINE.rpm");
        _tree.StandIn(
            "packaging/image/build.sh",
            "n=${1#*_}; touch artifacts/drcm_${n%deb}oci.tar artifacts/drcm-witness_${n%deb}oci.tar"
        );
        _tree.StandIn(
            "tools/dotnet",
            """
            for word; do
                case $word in -p:Release=*) release=${word#*=} ;; -p:LaunchDir=*) bin=${word#*=}bin ;; esac
            done
            mkdir -p "$bin"
            printf '#!/bin/sh\necho drcmd %s\n' "$release" >"$bin/drcmd"
            chmod +x "$bin/drcmd"
            echo "$ARCH" >"$bin/components.cdx.json"
            """
        );
    }

    public void Dispose() => _tree.Dispose();

    [Fact]
    public async Task Release_AfterAnEarlierOne_HasOnlyItsOwnFilesAndTheirChecksums()
    {
        await _tree.OutputAsync($"{Commit}; make -s release VERSION=2.0.99999999; {Make}");

        string[] files =
        [
            "drcm-2.1.0-rc1-1.aarch64.rpm",
            "drcm-2.1.0-rc1-1.x86_64.rpm",
            "drcm-witness_2.1.0-rc1_amd64.oci.tar",
            "drcm-witness_2.1.0-rc1_arm64.oci.tar",
            "drcm_2.1.0-rc1_amd64.cdx.json",
            "drcm_2.1.0-rc1_amd64.deb",
            "drcm_2.1.0-rc1_amd64.oci.tar",
            "drcm_2.1.0-rc1_arm64.cdx.json",
            "drcm_2.1.0-rc1_arm64.deb",
            "drcm_2.1.0-rc1_arm64.oci.tar",
        ];
        Assert.Equal(string.Join('\n', files.Prepend("SHA256SUMS")), await _tree.OutputAsync("ls artifacts/release"));
        var sums = await _tree.OutputAsync("cd artifacts/release; sha256sum -c SHA256SUMS");
        Assert.Equal(files.Select(f => $"{f}: OK"), sums.Split('\n'));
        Assert.Equal("amd64\narm64", await _tree.OutputAsync("cat artifacts/release/*.cdx.json"));
    }

    [Theory]
    [InlineData("packaging/needs.sh", "artifacts")]
    [InlineData("packaging/rpm/build.sh", "artifacts/release")]
    public async Task Release_AStepFailsForOneProcessor_FailsAndLeavesNoResult(string step, string absent)
    {
        _tree.StandIn(step, "[ $ARCH = amd64 ]");

        Assert.Equal(2, (await _tree.RunAsync($"{Commit}; {Make}")).Exit);
        Assert.False(Path.Exists(_tree[absent]));
    }

    [Fact]
    public async Task Release_WithAChangeThatIsNotCommitted_IsRefused()
    {
        var result = await _tree.RunAsync($"{Commit}; touch src/b.cs; {Make}");

        Assert.Contains("a release is built from a commit", result.Errors, StringComparison.Ordinal);
        Assert.False(Path.Exists(_tree["artifacts"]));
    }

    [Fact]
    public async Task Release_OwnerHasLeftAValueEmpty_NamesIt()
    {
        _tree.StandIn("packaging/owner", "MAINTAINER=a HOMEPAGE='' SECURITY=c");

        var result = await _tree.RunAsync($"{Commit}; {Make} ARCHES=amd64");

        Assert.Equal(0, result.Exit);
        Assert.Matches(@"^drcm: HOMEPAGE is empty in packaging/owner\..*\n$", result.Errors);
    }
}
