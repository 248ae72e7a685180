using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

[assembly: AssemblyFixture(typeof(EarlierReleases))]

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>The programs of earlier releases, from their packages beside the repository. A package is unpacked when a
/// test first needs it.</summary>
public sealed class EarlierReleases : IDisposable
{
    /// <summary>The first release, by the commit that it was built from.</summary>
    public const string First = "370a1c6";

    /// <summary>The release with feature level 2.</summary>
    public const string Second = "7c04e8ed";

    /// <summary>The release with feature level 3.</summary>
    public const string Third = "fc604ebd";

    /// <summary>The release with feature level 4.</summary>
    public const string Fourth = "a082b0a6";

    /// <summary>The release with feature level 5.</summary>
    public const string Fifth = "1fe58019";

    /// <summary>The release before this one. <c>.ci/run</c> has the stories of mixed clusters with it.</summary>
    public const string Previous = Fifth;

    /// <summary>The folder with a subfolder for each release. docs/internals/tests.md says how to fill it.</summary>
    internal static string Folder { get; } =
        Path.GetFullPath(
            Path.Combine(
                RepositoryScripts.Root,
                Environment.GetEnvironmentVariable("DRCM_RELEASES") is { Length: > 0 } named
                    ? named
                    : "../shared/releases"
            )
        );

    private readonly TemporaryDirectory _directory = new();
    private readonly Lock _unpacking = new();
    private readonly Dictionary<string, Task<string>> _unpacked = [];

    public void Dispose() => _directory.Dispose();

    /// <returns>Path of its drcmd. If the package is missing, the test is skipped with the reason.</returns>
    internal async Task<string> DaemonAsync(string release) => Path.Combine(await ProgramsAsync(release), "drcmd");

    /// <returns>Path of its drcm. If the package is missing, the test is skipped with the reason.</returns>
    internal async Task<string> CliAsync(string release) => Path.Combine(await ProgramsAsync(release), "drcm");

    /// <returns>Path of its Debian package. If that is missing, the test is skipped with the reason.</returns>
    internal static string PackageOf(string release)
    {
        var package = Path.Combine(Folder, release, "drcm_amd64.deb");
        Assert.SkipUnless(File.Exists(package), $"needs the package of release {release}, {package}");
        return package;
    }

    private Task<string> ProgramsAsync(string release)
    {
        var package = PackageOf(release);
        lock (_unpacking)
        {
            if (!_unpacked.TryGetValue(release, out var programs))
                _unpacked[release] = programs = UnpackAsync(package, _directory[release]);
            return programs;
        }
    }

    private static async Task<string> UnpackAsync(string package, string directory)
    {
        var unpacked = await RunProgram.ToEndAsync("dpkg-deb", ["-x", package, directory], CancellationToken.None);
        return unpacked.Exit == 0
            ? Path.Combine(directory, "usr/lib/drcm")
            : throw new InvalidOperationException($"{package}: {unpacked.Errors}");
    }
}
