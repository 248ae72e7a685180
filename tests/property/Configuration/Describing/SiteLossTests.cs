using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

/// <summary>What <c>config check</c> says about sites.</summary>
public sealed class SiteLossTests
{
    private const string Cities = "oslo oslo bergen bergen +";

    [Theory]
    [InlineData(Cities)]
    [InlineData("dc1 dc2 dc3")]
    [InlineData("room-a room-b +")]
    [InlineData("east west +")]
    public void Read_NoSiteHasHalfOfTheVotes_SurvivesEach(string sites)
    {
        var file = Read(sites);

        Assert.Empty(file.Diagnostics);
        Assert.Contains(
            $"the loss of the site {sites.Split(' ')[0]}",
            Survival.Of(ConfigSummary.Of(file.Definition!)).Survives
        );
    }

    [Theory]
    [InlineData("oslo oslo bergen bergen", "", "if the site oslo is lost, it has 2 of the 4 votes")]
    [InlineData("oslo Oslo bergen bergen +", "", "only n2 has the site Oslo, which is not oslo")]
    [InlineData("oslo olso bergen bergen +", "", "only n2 has the site olso")]
    [InlineData("oslo bergen +oslo", "", "the witness n3 is lost together with other nodes at oslo")]
    [InlineData("os/lo bergen +", "", "cannot be used")]
    [InlineData("oslo oslo +", "sync=sites", "commits of postgres:shop could wait forever")]
    [InlineData("oslo oslo + + +", "remote=n2", "if the site oslo is lost, no node elsewhere takes over")]
    [InlineData("oslo - bergen bergen +", "", "may be only there, because cm.cfg has no site for n2")]
    [InlineData(Cities, "remote=site:paris", "site:paris")]
    [InlineData(Cities, "sync_copies=1\nservice:web, exclusive=yes", "service:web cannot fail over until an operator")]
    public void Read_LayoutHasAGap_NamesIt(string sites, string options, string finding) =>
        Assert.Contains(
            finding,
            string.Join('\n', Read(sites, options).Diagnostics.Select(d => d.Render("cm.cfg"))),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("sync=sites", "commits of postgres:shop wait for its replicas")]
    [InlineData("remote=site:bergen", "a remote copy takes over postgres:shop only by hand")]
    public void Read_FileAsksForAGap_NamesItWithoutAWarning(string options, string gap)
    {
        var file = Read(Cities, options);

        Assert.Empty(file.Diagnostics);
        Assert.Contains($"the loss of the site oslo: {gap}", Survival.Of(ConfigSummary.Of(file.Definition!)).StopsFor);
    }

    [Fact]
    public void Read_RemoteSite_MeansItsNodes() =>
        Assert.Equal(
            "n3 n4",
            Read(Cities, "remote=site:bergen").Definition!.Resources.OfType<DatabaseDefinition>().Single().Remote
        );

    [Fact]
    public void Read_MoreThanSevenNodes_TakesVotersFromTheSitesInTurn() =>
        Assert.Equal(
            "n1 n2 n5 n6 n9",
            string.Join(' ', Topology.Of(Read("a a a a b b b b +").Definition!).WantedVoters)
        );

    /// <param name="sites">The site of each node. A plus marks a witness, and a minus a node without a site.</param>
    private static CmConfigFile Read(string sites, string options = "") =>
        CmConfigReader.Read(
            "[CM_SERVER]\n[CM_POSTGRES]\nshop, 17/main\n[CM_IPADDRS]\nshop, 10.0.0.100\n"
                + "[CM_SERVICES]\nweb, nginx, nodes=all\n[CM_GROUPS]\nshop, postgres:shop, ip:shop, nodes=all\n"
                + (options.Length > 0 ? $"[CM_OPTIONS]\npostgres:shop, {options}\n" : "")
                + string.Concat(sites.Split(' ').Select((site, i) => Section(i + 1, site)))
        );

    private static string Section(int n, string site) =>
        $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n"
        + (site[0] == '+' ? "witness = 1\n" : "")
        + (site is "+" or "-" ? "" : $"site = {site.TrimStart('+')}\n");
}
