using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary><c>needs</c> and <c>apart</c> in <c>[CM_OPTIONS]</c>.</summary>
public sealed class RelationReadingTests
{
    [Fact]
    public void Read_NamesOfResourcesAndGroups_AreKeptSortedAndReadBack()
    {
        var file = Read("service:site, needs=group:pg ip:front, apart=ip:front\nservice:mail, needs=service:site");

        Assert.Empty(file.Diagnostics);
        Assert.Equal(
            ["db: '' ''", "site: 'ip:front filesystem:data service:db' 'ip:front'", "mail: 'service:site' ''"],
            file.Definition!.Resources.OfType<ServiceDefinition>()
                .Select(r => $"{r.Id.Nickname}: '{r.Needs}' '{r.Apart}'")
        );
        var stored = CanonicalText.Render(file.Definition);
        Assert.Equal(stored, CanonicalText.Render(StoredText.Read(stored)));
    }

    [Fact]
    public void Read_NoneOfAMember_TakesBackWhatItsGroupNeeds()
    {
        var file = Read("group:pg, needs=service:site\nfilesystem:data, needs=none");

        Assert.Empty(file.Diagnostics);
        Assert.Equal(
            ["service:db"],
            file.Definition!.Resources.Where(r => r.Needs.Length > 0).Select(r => r.Id.ToString())
        );
    }

    /// <summary>A resource that follows others has to find all of them on one of its nodes while everything is at
    /// home.</summary>
    [Theory]
    [InlineData(
        "node_services = web, one",
        "node_services = two",
        "service:web uses service:one, service:two, which have different homes: "
            + "it starts only when one node runs all of them"
    )]
    [InlineData(
        "node_services = web",
        "node_services = one, two",
        "service:web uses service:one, service:two, and b, where they are at home, may not run it"
    )]
    [InlineData("node_services = web", "node_services = one, two\nnode_backup_services = a:web", "")]
    [InlineData("node_services = web, one, two", "node_services = one, two", "")]
    public void Read_WithResourcesThatNeverMeet_Warns(string a, string b, string what)
    {
        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_SERVICES]
            web, nginx, /service.sh
            one, one, /service.sh
            two, two, /service.sh
            [CM_OPTIONS]
            service:web, with=service:one service:two
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            {a}
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            {b}
            """
        );

        Assert.Equal(what.Length > 0 ? [what] : [], file.Diagnostics.Select(d => d.What));
    }

    [Theory]
    [InlineData("service:site, needs=service:dB", "needs of service:site names \"service:dB\", which no row has")]
    [InlineData("service:site, apart=group:pq", "apart of service:site names \"group:pq\", which no row has")]
    [InlineData("service:site, needs=service:site", "needs of service:site names itself")]
    [InlineData(
        "service:site, needs=service:mail\nservice:mail, needs=service:site",
        "needs = service:site would start service:mail after service:site, which starts after service:mail (line 15)"
    )]
    [InlineData(
        "filesystem:data, needs=service:db",
        "needs = service:db would start filesystem:data after service:db, which starts after filesystem:data "
            + "(group:pg, line 13)"
    )]
    [InlineData(
        "service:db, needs=service:site\nservice:site, with=service:mail\nservice:mail, needs=service:db",
        "needs = service:db would start service:mail after service:db, which starts after service:mail (line 15)"
    )]
    [InlineData(
        "service:site, with=service:mail, apart=service:mail",
        "apart = service:mail would keep service:site from the node of service:mail, and both have to run on "
            + "one node (line 15)"
    )]
    [InlineData(
        "service:db, apart=filesystem:data",
        "apart = filesystem:data would keep service:db from the node of filesystem:data, and both have to run on one "
            + "node (group:pg, line 13)"
    )]
    public void Read_WhatContradictsItself_IsAnErrorThatNamesBothLinesAndIsLeftOut(string rows, string what)
    {
        var file = Read(rows);

        var finding = Assert.Single(file.Diagnostics);
        Assert.Equal((Severity.Error, what), (finding.Severity, finding.What));
        Assert.NotNull(file.Definition);
        Assert.Empty(CmConfigReader.Read(CanonicalText.Render(file.Definition, file.Local)).Diagnostics);
    }

    private static CmConfigFile Read(string options) =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            self_fence = watchdog
            [CM_IPADDRS]
            front, 192.0.2.50, 24, eth0, /ip.sh
            [CM_FILESYSTEMS]
            data, /dev/sdb1, /srv/data, /fs.sh
            [CM_SERVICES]
            db, postgresql, /service.sh
            site, nginx, /service.sh
            mail, postfix, /service.sh

            [CM_GROUPS]
            pg, filesystem:data, service:db
            [CM_OPTIONS]
            {options}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            node_groups = pg
            node_floating_ip_addrs = front
            node_services = site, mail
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            node_backup_groups = a:pg
            node_backup_floating_ip_addrs = a:front
            node_backup_services = a:site, a:mail
            """
        );
}
