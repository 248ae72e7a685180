using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The version with git and make. Stand-ins replace the compiler and the builder of packages.</summary>
[Calm]
public sealed class VersionBuildTests : IDisposable
{
    private readonly SourceTree _tree = new();

    public VersionBuildTests()
    {
        _tree.StandIn("packaging/needs.sh", "");
        _tree.StandIn("packaging/install.sh", "");
        _tree.StandIn(
            "packaging/deb/build.sh",
            ". packaging/target.sh; touch \"$2/drcm_$(packaging/version.sh \"$1\")_$ARCH.deb\""
        );
        _tree.StandIn(
            "tools/dotnet",
            """
            [ -z "$VERSION" ] || exit 1
            for word; do case $word in -p:Release=*) release=${word#*=} ;; esac; done
            echo "${release%+*}" >>../compiled
            mkdir -p artifacts/package/bin
            printf '#!/bin/sh\necho drcmd %s\n' "$release" >artifacts/package/bin/drcmd
            chmod +x artifacts/package/bin/drcmd
            """
        );
    }

    public void Dispose() => _tree.Dispose();

    /// <summary>The archive is unpacked below a repository with a later commit.</summary>
    [Theory]
    [InlineData("git clone -q . ../other; cd ../other")]
    [InlineData("git clone -q --depth 1 \"file://$PWD\" ../other; cd ../other")]
    [InlineData(
        "mkdir other; git archive HEAD | tar -mx -C other; git -c user.name=a -c user.email=a@example.com commit -q "
            + "--allow-empty -m later; cd other"
    )]
    public async Task Release_OfACloneOrAnArchive_IsThatOfTheCommit(string copy)
    {
        await CommitAsync(SourceTree.Time - 1);
        var commit = await CommitAsync(SourceTree.Time);

        Assert.Equal($"2.0.20270115.093000+{commit}", await _tree.OutputAsync($"{copy}; packaging/release.sh"));
    }

    [Fact]
    public async Task MakeDeb_AfterACommitThatChangesNoSource_CompilesOnceAndReplacesThePackage()
    {
        SourceTree.Needs("make");
        await CommitAsync(SourceTree.Time);
        await _tree.OutputAsync("make deb; make deb");
        await CommitAsync(SourceTree.Time + 1);
        await _tree.OutputAsync("make deb; make deb");

        Assert.Equal("2.0.20270115.093000\n2.0.20270115.093001", await _tree.OutputAsync("cat ../compiled"));
        Assert.Equal("2.0.20270115.093001", await _tree.OutputAsync("ls artifacts/*.deb | cut -d _ -f 2"));
    }

    [Fact]
    public async Task Make_WithAnotherVersion_CompilesAgainExceptForTheInstallation()
    {
        SourceTree.Needs("make");
        await CommitAsync(SourceTree.Time);

        await _tree.OutputAsync("make; make deb VERSION=2.1.0-rc1; DESTDIR=$PWD/../root make install_root; make deb");

        Assert.Equal("2.0.20270115.093000\n2.1.0-rc1\n2.0.20270115.093000", await _tree.OutputAsync("cat ../compiled"));
        Assert.Equal("2.0.20270115.093000\n2.1.0~rc1", await _tree.OutputAsync("ls artifacts/*.deb | cut -d _ -f 2"));
    }

    /// <returns>The ID of the new commit.</returns>
    private Task<string> CommitAsync(long time)
    {
        SourceTree.Needs("git");
        return _tree.OutputAsync(
            $"""
            [ -e .git ] || git init -q -b main
            git add .gitattributes Directory.Build.props packaging
            GIT_COMMITTER_DATE='{time} +0500' git -c user.name=a -c user.email=a@example.com \
                commit -q --allow-empty -m next
            git rev-parse HEAD
            """
        );
    }
}
