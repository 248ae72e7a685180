using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>A day of work of each earlier release, with a snapshot at 10,000 entries. It is outside of the
/// repository, in <see cref="EarlierReleases.Folder"/>.</summary>
[Calm]
public sealed class ReleaseFixtureTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(EarlierReleases.First)]
    [InlineData(EarlierReleases.Second)]
    [InlineData(EarlierReleases.Third)]
    [InlineData(EarlierReleases.Fourth)]
    [InlineData(EarlierReleases.Fifth)]
    public async Task Fixture_OpenedByThisRelease_SaysWhatTheReleasePrinted(string release)
    {
        var directory = Path.Combine(EarlierReleases.Folder, release);
        var recording = Path.Combine(directory, "cluster.tar.gz");
        Assert.SkipUnless(File.Exists(recording), $"needs the recorded day of release {release}, {recording}");
        using (var packed = File.OpenRead(recording))
        using (var plain = new GZipStream(packed, CompressionMode.Decompress))
            await TarFile.ExtractToDirectoryAsync(
                plain,
                _files.Root,
                overwriteFiles: false,
                TestContext.Current.CancellationToken
            );
        var cluster = Printed(directory, "status.json").GetProperty("cluster");

        foreach (var node in new[] { "node1", "node2", "node3" })
            Assert.Equal(
                cluster.GetProperty("state_digest").GetString(),
                StateDigest.Of(Node(node).State(cluster.GetProperty("applied").GetInt64()))
            );
        await Node("node1")
            .AssertLogAsync(
                Printed(directory, "verify-node1.json"),
                Printed(directory, "inspect-node1.json"),
                "--last",
                "200"
            );
        await Node("node2").AssertAuditAsync(Printed(directory, "audit.json.gz"));
        // The shutdown at the end of that day has cancelled the move.
        var state = Node("node3").State(cluster.GetProperty("applied").GetInt64());
        if (release != EarlierReleases.First)
            StoredWishes.AssertHold(state, new("node1"), new("node2"));
        if (release is not (EarlierReleases.First or EarlierReleases.Second))
            StoredWishes.AssertAsPrinted(state, Printed(directory, "status.json"));
    }

    private static JsonElement Printed(string directory, string name)
    {
        using Stream file = File.OpenRead(Path.Combine(directory, name));
        using var plain = name.EndsWith(".gz", StringComparison.Ordinal)
            ? new GZipStream(file, CompressionMode.Decompress)
            : file;
        using var json = JsonDocument.Parse(plain);
        return json.RootElement.Clone();
    }

    private StoredNode Node(string name) => new(_files[$"nodes/{name}/spool"]);
}
