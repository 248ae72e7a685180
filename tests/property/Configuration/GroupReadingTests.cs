using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary><c>[CM_GROUPS]</c> and the lists that name groups.</summary>
public sealed class GroupReadingTests
{
    [Fact]
    public void Read_MistypedKey_ComesBeforeTheWarningsThatItCauses()
    {
        const string rows = "[CM_SERVER]\n[CM_SERVICES]\nweb, nginx\n[CM_GROUPS]\nweb, service:web\n";

        var findings = CmConfigReader.Read(rows + Sample.Node("a", 1, "node_group = web")).Diagnostics;

        Assert.Equal([10, 3, 5], findings.Select(f => f.Line));
        Assert.Equal("did you mean node_groups?", findings[0].Remedy);
    }

    private const string Group = "pg, filesystem:data, ip:front, service:db";

    [Fact]
    public void Read_AGroup_ItsMembersHaveItsNodes()
    {
        var file = Read(Group);
        Assert.Empty(file.Diagnostics);
        ResourceId[] members =
        [
            new(ResourceKind.Ip, "front"),
            new(ResourceKind.Filesystem, "data"),
            new(ResourceKind.Service, "db"),
        ];
        Assert.Equal(
            members.Append(new(ResourceKind.Service, "web")),
            file.Definition!.Nodes[0].HomeResources.OrderBy(r => r)
        );
        Assert.Equal(members.Select(m => new SlotId(m, new("a"))), file.Definition.Nodes[1].Backups);
    }

    /// <summary>The output of <c>drcm config show</c> is a file with the same meaning.</summary>
    [Fact]
    public void Render_ForPeopleAndForTheLog_ReadsBackTheSame()
    {
        var file = Read(Group);
        var stored = CanonicalText.Render(file.Definition!);
        Assert.Equal(stored, CanonicalText.Render(StoredText.Read(stored)));
        var shown = CmConfigReader.Read(CanonicalText.Render(file.Definition!, file.Local));
        Assert.Empty(shown.Diagnostics);
        Assert.Equal(stored, CanonicalText.Render(shown.Definition!));
    }

    [Theory]
    [InlineData("pg", "a group needs a nickname and members")]
    [InlineData("pg, filesystem:date", "[CM_GROUPS] names \"date\", which [CM_FILESYSTEMS] does not list")]
    [InlineData("pg, data", "\"data\" is no kind:nickname")]
    [InlineData("pg, service:db\ntwo, service:db", "service:db is a member of group:pg already (line 14)")]
    [InlineData("pg, service:db\npg, ip:front", "group:pg is listed twice (line 14)")]
    [InlineData("pg, service:db, service:db", "service:db is a member of group:pg twice")]
    [InlineData(
        "pg, service:web, service:db",
        "node_services names service:web, a member of group:pg: the nodes of the group count"
    )]
    [InlineData("other, service:db", "node_groups of a names \"pg\", which [CM_GROUPS] does not list")]
    [InlineData(
        "pg, service:db\nother, ip:front",
        "group:other is at home on no node, so that its members are no group"
    )]
    [InlineData(
        "pg, service:db, filesystem:data\n[CM_OPTIONS]\nservice:db, with=filesystem:data",
        "with = filesystem:data would start service:db after filesystem:data, which starts after service:db "
            + "(group:pg, line 14)"
    )]
    [InlineData(
        "pg, service:db\n[CM_OPTIONS]\nservice:db, with=service:web\nservice:web, with=service:db",
        "with = service:web would start service:db after service:web, which starts after service:db (line 17)"
    )]
    public void Read_WhatCannotBeMeant_IsFound(string rows, string what) =>
        Assert.Contains(what, Read(rows).Diagnostics.Select(d => d.What));

    [Fact]
    public void Read_OptionsOfAGroup_CountForMembersWithoutTheirOwn()
    {
        var file = Read(
            $"{Group}\n[CM_OPTIONS]\ngroup:pg, failback=manual, stop_timeout=90\nservice:db, stop_timeout=5"
        );
        Assert.Empty(file.Diagnostics);
        Assert.Equal(
            ["ip:front Manual 90", "filesystem:data Manual 90", "service:db Manual 5", "service:web Auto 30"],
            file.Definition!.Resources.Select(r => $"{r.Id} {r.Failback.Kind} {r.StopTimeout.Time.TotalSeconds}")
        );
    }

    private static CmConfigFile Read(string groups) =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            udpport = 53897
            self_fence = watchdog
            [CM_IPADDRS]
            front, 192.0.2.50, 24, eth0, /ip.sh
            [CM_FILESYSTEMS]
            data, /dev/sdb1, /srv/data, /fs.sh
            [CM_SERVICES]
            db, postgresql, /service.sh
            web, nginx, /service.sh


            [CM_GROUPS]
            {groups}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            node_groups = pg
            node_services = web
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            node_backup_groups = a:pg
            """
        );
}
