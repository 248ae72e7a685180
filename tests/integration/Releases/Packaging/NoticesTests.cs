using System.Text.Json.Nodes;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The notices and the list of components, from the real lock files and packages. A stand-in replaces the
/// runtime, which only make downloads.</summary>
public sealed class NoticesTests : IDisposable
{
    private const string Runtime = "Microsoft.NETCore.App.Runtime.NativeAOT.linux-x64";

    private static readonly string[] Projects = ["Drcm.Node", "Drcm.Cli"];

    private readonly TemporaryDirectory _build = new();

    public NoticesTests()
    {
        _build.Make("locks");
        foreach (var project in Projects)
        {
            _build.Make($"obj/{project}/release/native");
            File.Copy(Source(project, "packages.lock.json"), _build[$"locks/{project}.json"]);
            File.Copy(Source(project, "obj/project.nuget.cache"), _build[$"obj/{project}/project.nuget.cache"]);
        }
        var runtime = _build.Make($"sdk/packs/{Runtime}/11.0.0");
        _build.Write("obj/Drcm.Cli/release/native/drcm.ilc.rsp", $"-r:{runtime}/runtimes/linux-x64/lib/System.dll\n");
        _build.Write("sdk/ThirdPartyNotices.txt", "Notices of the runtime\n");
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _build.Dispose();

    [Fact]
    public async Task Notices_OfTheLockFiles_HaveAllCodeOfTheProgramsAndNothingElse()
    {
        Assert.Equal(new ProgramResult(0, "", ""), await BuildAsync());

        string[] expected = [.. Projects.SelectMany(WithCode).Distinct(), $"{Runtime} 11.0.0"];
        var notices = await File.ReadAllTextAsync(_build["notices"], Test);
        Assert.Equivalent(expected, Components(_build.Root), strict: true);
        Assert.All(expected, c => Assert.Matches($@"\n{c}\n  Copyright: .+\n  License: .+\n  Texts: \d", notices));
        Assert.Contains("Notices of the runtime", notices, StringComparison.Ordinal);
        Assert.Contains("Yoshifumi Kawai", notices, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Notices_NewLibraryWithAKnownLicense_HaveItsCopyrightAndItsFiles()
    {
        AddLibrary("""<license type="expression">MIT</license><copyright>Ann &amp; Bob</copyright>""");

        Assert.Equal(new ProgramResult(0, "", ""), await BuildAsync());

        var notices = await File.ReadAllTextAsync(_build["notices"], Test);
        Assert.Contains("\nNew 1.0.0\n  Copyright: Ann & Bob\n  License: MIT\n", notices, StringComparison.Ordinal);
        Assert.Contains("Notice of the new library", notices, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""<license type="expression">GPL-3.0-only</license>""", "texts/GPL-3.0-only.txt")]
    [InlineData("""<license type="file">NOTICE</license>""", "texts/LicenseRef-New.txt")]
    [InlineData("", "texts/LicenseRef-New.txt")]
    public async Task Notices_NewLibraryWithAnotherLicense_FailAndNameTheMissingFile(string license, string missing)
    {
        AddLibrary(license);

        await AssertFailsAsync(missing);
    }

    [Theory]
    [InlineData("obj/Drcm.Node/project.nuget.cache", "was not restored")]
    [InlineData("obj/Drcm.Cli/release/native/drcm.ilc.rsp", "names no .NET runtime")]
    [InlineData("locks/Drcm.Node.json", "names no package")]
    public async Task Notices_AnInputIsEmpty_FailInsteadOfLeavingSomethingOut(string input, string said)
    {
        _build.Write(input, "");

        await AssertFailsAsync(said);
    }

    [Fact]
    [Calm]
    public void Components_OfThePackagedPrograms_HaveBothRuntimes()
    {
        Assert.SkipUnless(TestPrograms.ArePackaged, "needs native programs: make, and DRCM_PROGRAMS");

        var components = Components(Path.GetDirectoryName(TestPrograms.Daemon)!);

        Assert.Contains(components, c => c.StartsWith("Microsoft.NETCore.App.Runtime.", StringComparison.Ordinal));
        Assert.Contains(components, c => c.StartsWith("Microsoft.AspNetCore.App.Runtime.", StringComparison.Ordinal));
    }

    private static string Source(string project, string file) => $"{RepositoryScripts.Root}/src/{project}/{file}";

    /// <summary>The packages from which NuGet gives the project files for run time.</summary>
    private static IEnumerable<string> WithCode(string project) =>
        from target in JsonNode.Parse(File.ReadAllText(Source(project, "obj/project.assets.json")))![
            "targets"
        ]!.AsObject()
        from package in target.Value!.AsObject()
        where (string?)package.Value!["type"] == "package"
        from kind in package.Value!.AsObject()
        where kind.Key is "runtime" or "runtimeTargets"
        where kind.Value!.AsObject().Any(file => !file.Key.EndsWith("/_._", StringComparison.Ordinal))
        select package.Key.Replace('/', ' ');

    private static string[] Components(string folder)
    {
        var list = JsonNode.Parse(File.ReadAllText($"{folder}/components.cdx.json"))!;
        return [.. list["components"]!.AsArray().Select(c => $"{(string?)c!["name"]} {(string?)c["version"]}")];
    }

    private void AddLibrary(string metadata)
    {
        _build.Make("new/1.0.0/lib/net11.0");
        _build.Write("new/1.0.0/lib/net11.0/New.dll", "");
        _build.Write("new/1.0.0/NOTICE", "Notice of the new library\n");
        var nuspec = _build.Write("new/1.0.0/new.nuspec", $"<metadata><id>New</id>{metadata}</metadata>");
        _build.Write("locks/Drcm.Cli.json", "\"New\": {\n  \"resolved\": \"1.0.0\"\n}\n");
        _build.Write("obj/Drcm.Cli/project.nuget.cache", $"\"{nuspec}\"\n");
    }

    private async Task AssertFailsAsync(string said)
    {
        var result = await BuildAsync();

        Assert.Equal(1, result.Exit);
        Assert.Contains(said, result.Errors, StringComparison.Ordinal);
        Assert.False(File.Exists(_build["notices"]));
    }

    private Task<ProgramResult> BuildAsync() =>
        RunProgram.ToEndAsync(
            $"{RepositoryScripts.Root}/packaging/notices/build.sh",
            [_build.Root, _build.Root, "2.1.0"],
            Test
        );
}
