using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Upgrades;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Upgrades;

public sealed class UpgradeRulesTests
{
    [Theory]
    [InlineData("15/main", "18/main")]
    [InlineData("/var/lib/pgsql/15/data/", "/var/lib/pgsql/18/data")]
    [InlineData("/srv/shop", "/srv/shop-18")]
    [InlineData("/srv/shop-15", "/srv/shop-18")]
    public void Cluster_OfEachLayout_HasTheNewVersion(string former, string expected) =>
        Assert.Equal(expected, PlacesOf(former).Cluster);

    [Theory]
    [InlineData("data_directory = '/var/lib/postgresql/15/main'", "data_directory = '/var/lib/postgresql/18/main'")]
    [InlineData("hba_file = '/etc/postgresql/15/main/pg_hba.conf'", "hba_file = '/etc/postgresql/18/main/pg_hba.conf'")]
    [InlineData("external_pid_file = '/run/15-main.pid'", "external_pid_file = '/run/18-main.pid'")]
    [InlineData("cluster_name = '15/main'", "cluster_name = '18/main'")]
    [InlineData("include '/etc/postgresql/15/main2/a.conf'", "include '/etc/postgresql/15/main2/a.conf'")]
    [InlineData("log_directory = '/logs/15/main'", "log_directory = '/logs/15/main'")]
    public void Adapted_ALineOfDebian_ChangesOnlyThePlacesOfTheCluster(string line, string expected) =>
        Assert.Equal(expected, PlacesOf("15/main").Adapted(line));

    [Theory]
    [InlineData("pgBackRest 2.45\n", 15, false)]
    [InlineData("pgBackRest 2.45\n", 18, true)]
    [InlineData("pgBackRest 2.53\n", 17, true)]
    [InlineData("pgBackRest 2.53.1\n", 17, false)]
    [InlineData("pgBackRest 2.54dev\n", 19, true)]
    public void WhyTooOld_AVersionOfPgBackRest_IsComparedWithTheFirstThatFits(string said, int version, bool isOld) =>
        Assert.Equal(isOld, UpgradeCheck.WhyTooOld(said, version) is not null);

    [Theory]
    [InlineData("pgBackRest 2.55\nthe script is done\n", 18, false)]
    [InlineData("pgBackRest 2.55\n", 19, true)]
    [InlineData("archiver 3.1\n", 18, true)]
    [InlineData(null, 18, true)]
    public void WhyArchiveUnknown_WithoutTwoVersionsToCompare_Warns(string? said, int version, bool warns) =>
        Assert.Equal(warns, UpgradeCheck.WhyArchiveUnknown(said, version) is not null);

    private static UpgradePlaces PlacesOf(string cluster) =>
        new(
            new("/var/lib/postgresql/15/main", "/etc/postgresql/15/main/postgresql.conf", "", 15, default!, ""),
            cluster,
            18
        );
}
