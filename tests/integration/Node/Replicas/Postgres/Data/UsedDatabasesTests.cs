using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

/// <summary>Which files show that somebody has stored data in a PostgreSQL cluster.</summary>
public sealed class UsedDatabasesTests
{
    [Theory]
    [InlineData("5/13400_vm", "")]
    [InlineData("pgsql_tmp/pgsql_tmp7.0", "")]
    [InlineData("5/16384", "5")]
    [InlineData("16384/13400", "16384")]
    // A table from single-user mode.
    [InlineData("5/13401", "5")]
    public void UsedDatabases_NewClusterWithOneMoreFile_AreThoseWithSomethingOfAUser(string file, string used)
    {
        using var directory = new TemporaryDirectory();
        foreach (var name in (string[])["1/13400", "4/13400", "5/13400", file])
        {
            Directory.CreateDirectory(directory[$"data/base/{Path.GetDirectoryName(name)}"]);
            directory.Write($"data/base/{name}", "");
        }
        var files = new DatabaseFiles(directory["data"], "", "", 0, FileOwner.Of(directory.Root), "");

        Assert.Equal(used, string.Join(' ', StoredData.UsedDatabases(files)));
    }
}
