using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>A copy of the files that give a package its version, in the folder <c>tree</c> of a temporary
/// directory.</summary>
internal sealed class SourceTree : IDisposable
{
    /// <summary>2027-01-15 09:30:00 UTC.</summary>
    public const long Time = 1_800_005_400;

    private readonly TemporaryDirectory _files = new();

    public SourceTree()
    {
        foreach (var folder in new[] { "src", "etc", "packaging/notices" })
            _files.Make($"tree/{folder}");
        Copy(".gitattributes", "Makefile", "packaging/release.sh", "packaging/target.sh", "packaging/version.sh");
        foreach (
            var name in new[]
            {
                "packaging/Publish.proj",
                "packaging/Cross.targets",
                "Directory.Packages.props",
                "global.json",
                "src/a.cs",
                "etc/cm.cfg",
            }
        )
            _files.Write($"tree/{name}", "");
        _files.Write("tree/Directory.Build.props", "    <VersionPrefix>2.0.0</VersionPrefix>\n");
        // Not a copy: the tests may run in an archive, where this file is filled in.
        _files.Write("tree/packaging/commit", "$Format:%ct %H$\n");
    }

    public string this[string name] => _files[$"tree/{name}"];

    public void Dispose() => _files.Dispose();

    public static void Needs(params string[] tools)
    {
        foreach (var tool in tools)
            Assert.SkipUnless(File.Exists($"/usr/bin/{tool}"), $"{tool} is missing: install it");
    }

    /// <summary>Adds files of the repository.</summary>
    public void Copy(params string[] names)
    {
        foreach (var name in names)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(this[name])!);
            _files.Write(
                $"tree/{name}",
                File.ReadAllText(Path.Combine(RepositoryScripts.Root, name)),
                isProgram: name.EndsWith(".sh", StringComparison.Ordinal)
            );
        }
    }

    public void StandIn(string name, string script)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[name])!);
        _files.Write($"tree/{name}", $"#!/bin/sh\n{script}\n", isProgram: true);
    }

    /// <summary>Runs a script in the tree, without the variables and git settings of the user, and in another time zone
    /// than UTC.</summary>
    public Task<ProgramResult> RunAsync(string script) =>
        RunProgram.ToEndAsync(
            "/usr/bin/env",
            [
                "-i",
                $"PATH={this["tools"]}:/usr/bin:/bin",
                $"HOME={_files.Root}",
                "TZ=JST-9",
                "/bin/sh",
                "-ec",
                $"cd {this[""]}; {script}",
            ],
            TestContext.Current.CancellationToken
        );

    /// <returns>Output of a script that has to succeed without a warning.</returns>
    public async Task<string> OutputAsync(string script)
    {
        var result = await RunAsync(script);
        Assert.True(result is { Exit: 0, Errors: "" }, $"{script}: {result}");
        return result.Output.TrimEnd();
    }
}
