using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>make names what a host lacks before it compiles. PATH has the basic tools and stand-ins.</summary>
public sealed class NeedsTests : IDisposable
{
    private readonly TemporaryDirectory _host = new();

    public NeedsTests()
    {
        string[] basic = ["dirname", "mktemp", "rm", "readlink", "find", "tr", "date"];
        foreach (var tool in basic)
            File.CreateSymbolicLink(_host[tool], $"/usr/bin/{tool}");
        Give("uname", "echo x86_64");
        Give("git", "");
        Give("dotnet", $"[ \"$1\" = --version ] || {{ : >{_host["compiled"]}; exit 1; }}");
    }

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData("deb", "", "apt-get install gcc libc6-dev dpkg dpkg-dev\n")]
    [InlineData("rpm", "", "dnf install gcc glibc-devel rpm-build\n")]
    [InlineData("image", "", " mmdebstrap\n")]
    [InlineData("all", "arm64", "apt-get install qemu-user gcc-aarch64-linux-gnu libc6-dev-arm64-cross\n")]
    [InlineData("release", "", " qemu-user-static binfmt-support arch-test\n")]
    [InlineData("deb", "mips", "for amd64 and arm64, not for mips")]
    public async Task Make_OnlyTheSdk_NamesAllThatIsMissingAndCompilesNothing(string goal, string arch, string named)
    {
        var result = await MakeAsync(goal, $"ARCH={arch}");

        Assert.NotEqual(0, result.Exit);
        Assert.Contains(named, result.Errors, StringComparison.Ordinal);
        Assert.False(File.Exists(_host["compiled"]));
    }

    [Fact]
    public async Task Make_CompilerWithoutZlib_NamesZlibOnlyIfTheSdkHasNone()
    {
        Give("gcc", "case $* in *-lz) exit 1 ;; esac");
        Give("objcopy", "");
        Assert.Equal("", (await MakeAsync("needs")).Errors);

        _host.Make("packs");
        _host.Write("packs/libRuntime.WorkstationGC.a", "");
        Assert.Contains("apt-get install zlib1g-dev\n", (await MakeAsync("needs")).Errors, StringComparison.Ordinal);
    }

    private void Give(string program, string script) => _host.Write(program, $"#!/bin/sh\n{script}\n", isProgram: true);

    private Task<ProgramResult> MakeAsync(params string[] words)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/make"), "make is missing: install it");
        string[] make = ["/usr/bin/make", "-s", "-C", RepositoryScripts.Root, $"OUT={_host["out"]}/", .. words];
        return RunProgram.ToEndAsync(
            "/usr/bin/env",
            ["-i", $"PATH={_host.Root}", .. make],
            TestContext.Current.CancellationToken
        );
    }
}
