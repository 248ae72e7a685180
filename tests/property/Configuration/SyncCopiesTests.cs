using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary><c>sync_copies</c> of a PostgreSQL with a copy on each of three nodes.</summary>
public sealed class SyncCopiesTests
{
    [Theory]
    [InlineData(
        "sync_copies=2",
        "sync = available: each acknowledged row is on 3 hosts; while fewer than 2 replicas are up, commits continue, "
            + "and their rows are on fewer hosts"
    )]
    [InlineData(
        "sync_copies=2, sync=always",
        "sync = always: each acknowledged row is on 3 hosts; while fewer than 2 replicas are up, commits wait"
    )]
    public void Summary_TwoCopies_SaysWhatCanBeLost(string options, string promise)
    {
        var file = Read(options);

        Assert.DoesNotContain(file.Diagnostics, d => d.Severity == Severity.Error);
        Assert.Equal(promise, Assert.Single(ConfigSummary.Of(file.Definition!).Databases).Text);
    }

    [Fact]
    public void Read_MoreCopiesThanStandbys_IsAnErrorAtTheOption()
    {
        var error = Assert.Single(Read("sync_copies=3").Diagnostics, d => d.Severity == Severity.Error);

        Assert.Equal(("sync_copies of postgres:shop is 3, and it is on 3 nodes", 7), (error.What, error.Line));
    }

    internal static CmConfigFile Read(string options) =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, 17/main
            [CM_IPADDRS]
            shop, 192.0.2.52, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_OPTIONS]
            postgres:shop, {options}
            [CM_GROUPS]
            shop, postgres:shop, ip:shop
            {Node(1, "node_groups = shop")}
            {Node(2, "node_backup_groups = n1:shop")}
            {Node(3, "node_backup_groups = n1:shop")}
            """
        );

    private static string Node(int number, string lists) =>
        $"[CM_NODE]\nnodename = n{number}\nhostname = h{number}\nkeep_alive_ip = 192.0.2.{number}\n{lists}\n";
}
