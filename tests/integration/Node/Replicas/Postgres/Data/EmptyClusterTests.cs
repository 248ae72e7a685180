using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

[Calm]
public sealed class EmptyClusterTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly string Version = Path.GetFileName(Path.GetDirectoryName(PostgresProgram.Directory)) ?? "";

    /// <summary>A new disk has no data, but the settings of Debian are elsewhere and stay.</summary>
    [Fact]
    public async Task CreateAsync_DebianWithoutData_KeepsTheSettings()
    {
        Assert.SkipUnless(PostgresProgram.WhyUnavailable.Length == 0, PostgresProgram.WhyUnavailable);
        Assert.SkipUnless(Posix.EffectiveUser() == 0, "creates files of another account");
        using var directory = new TemporaryDirectory();
        File.SetUnixFileMode(directory.Root, (UnixFileMode)0x1ed);
        var data = directory["disk/data"];
        directory.Make($"{Version}/main");
        var settings = directory.Write($"{Version}/main/postgresql.conf", $"data_directory = '{data}'\nport = 5433\n");
        var missing = await EmptyCluster.OfAsync($"{Version}/main", None, directory.Root);

        await missing!.CreateAsync(None);

        var files = await new DatabaseSearch(directory.Root).FindAsync($"{Version}/main", None);
        Assert.Equal((data, settings, 5433), (files.Data, files.Settings, files.Port));
        Assert.Null(await EmptyCluster.OfAsync($"{Version}/main", None, directory.Root));
    }
}
