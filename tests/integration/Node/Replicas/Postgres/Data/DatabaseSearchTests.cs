using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

[Calm]
public sealed class DatabaseSearchTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private static readonly string Version = Path.GetFileName(Path.GetDirectoryName(PostgresProgram.Directory)) ?? "";

    [Fact]
    public async Task FindAsync_NameOfDebian_ReadsTheDataDirectoryFromItsSettings()
    {
        Assert.SkipUnless(PostgresProgram.WhyUnavailable.Length == 0, PostgresProgram.WhyUnavailable);
        using var directory = new TemporaryDirectory();
        var data = directory.Make("data");
        GiveAway(directory, data);
        directory.Write("data/PG_VERSION", $"{Version}\n");
        directory.Make($"{Version}/main");
        var settings = directory.Write($"{Version}/main/postgresql.conf", $"data_directory = '{data}'\n");

        var files = await new DatabaseSearch(directory.Root).FindAsync($"{Version}/main", None);

        Assert.Equal((data, settings, PostgresProgram.Directory), (files.Data, files.Settings, files.Programs));
        Assert.Equal($"/var/log/postgresql/postgresql-{Version}-main.log", files.Log);
    }

    /// <summary>drcmd may restart while the server runs and somebody edits the file.</summary>
    [Fact]
    public async Task FindAsync_BrokenLineInTheSettings_FindsTheClusterAllTheSame()
    {
        Assert.SkipUnless(PostgresProgram.WhyUnavailable.Length == 0, PostgresProgram.WhyUnavailable);
        using var directory = new TemporaryDirectory();
        var data = directory.Make("data");
        GiveAway(directory, data);
        directory.Write("data/PG_VERSION", $"{Version}\n");
        directory.Make($"{Version}/main");
        directory.Write(
            $"{Version}/main/postgresql.conf",
            $"data_directory = '{data}' # here\nport = 5433\nhba_file = '/a/pg_hba.conf'\nwork_mem = 1 oops\n"
        );

        var files = await new DatabaseSearch(directory.Root).FindAsync($"{Version}/main", None);

        Assert.Equal((data, 5433, "/a/pg_hba.conf"), (files.Data, files.Port, files.Access));
    }

    [Fact]
    public async Task FindAsync_InterruptedRewindHasEmptiedTheSettings_ReadsTheSavedOnes()
    {
        Assert.SkipUnless(PostgresProgram.WhyUnavailable.Length == 0, PostgresProgram.WhyUnavailable);
        using var directory = new TemporaryDirectory();
        var data = directory.Make("data");
        GiveAway(directory, data);
        directory.Write("data/PG_VERSION", $"{Version}\n");
        var settings = directory.Write("data/postgresql.conf", "");
        directory.Make("data.drcm-settings/saved");
        directory.Write("data.drcm-settings/saved/postgresql.conf", "port = 5433\n");

        var files = await new DatabaseSearch().FindAsync(data, None);

        Assert.Equal((settings, 5433, $"{data}/pg_hba.conf"), (files.Settings, files.Port, files.Access));
    }

    [Fact]
    public async Task FindAsync_DataDirectoryOfRoot_IsRefused()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs a folder of root");
        using var directory = new TemporaryDirectory();
        directory.Write("PG_VERSION", "15\n");
        directory.Write("postgresql.conf", "");

        var refused = await Assert.ThrowsAsync<DatabaseException>(() =>
            new DatabaseSearch().FindAsync(directory.Root, None)
        );

        Assert.StartsWith($"{directory.Root} belongs to root", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("main", "is no PostgreSQL cluster; write VERSION/NAME or a data directory")]
    [InlineData("15/other", "pg_lsclusters lists those that exist")]
    [InlineData("/empty", "has no PostgreSQL database")]
    [InlineData("/old", "belongs to PostgreSQL 12; drcm needs 13 or newer")]
    [InlineData("/older", "belongs to PostgreSQL 9.6; drcm needs 13 or newer")]
    [InlineData("/debian", "on Debian, write VERSION/NAME instead of the directory")]
    public async Task FindAsync_UnusableCluster_SaysWhatToDo(string cluster, string expected)
    {
        using var directory = new TemporaryDirectory();
        foreach (var (name, version) in new[] { ("old", "12"), ("older", "9.6"), ("debian", "15") })
        {
            directory.Make(name);
            directory.Write($"{name}/PG_VERSION", $"{version}\n");
        }
        var place = cluster.StartsWith('/') ? directory.Root + cluster : cluster;

        var refused = await Assert.ThrowsAsync<DatabaseException>(() =>
            new DatabaseSearch(directory.Root).FindAsync(place, None)
        );

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "PostgreSQL 60 is needed, and this host has PostgreSQL ")]
    [InlineData("/nothing", "/nothing has no PostgreSQL; install it")]
    [InlineData(null, "needs PostgreSQL 60, and /")]
    public async Task FindAsync_ProgramsOfAnotherVersion_NamesBothVersions(string? programs, string expected)
    {
        Assert.SkipUnless(PostgresProgram.WhyUnavailable.Length == 0, PostgresProgram.WhyUnavailable);
        using var directory = new TemporaryDirectory();
        var data = directory.Make("data");
        GiveAway(directory, data);
        directory.Write("data/PG_VERSION", "60\n");
        directory.Write("data/postgresql.conf", "");

        var refused = await Assert.ThrowsAsync<DatabaseException>(() =>
            new DatabaseSearch(programs: programs ?? PostgresProgram.Directory!).FindAsync(data, None)
        );

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    private static void GiveAway(TemporaryDirectory directory, string data)
    {
        using var model = TestDatabase.NewDirectory();
        foreach (var folder in (string[])[directory.Root, data])
            FileOwner.Give(folder, FileOwner.Of(model.Root));
    }
}
