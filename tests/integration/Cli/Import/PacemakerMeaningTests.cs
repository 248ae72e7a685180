using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Pacemaker;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>An imported cluster does what Pacemaker did, or the import says that it cannot.</summary>
public sealed class PacemakerMeaningTests
{
    private const string Promotable = """<meta_attributes><nvpair name="promotable" value="true"/></meta_attributes>""";

    [Theory]
    [InlineData("fence_virsh", "n1 n2", "true", 2, true)]
    [InlineData("fence_virsh", "n1 n2", "False", 2, false)]
    [InlineData("fence_virsh", "n1", "true", 2, false)]
    [InlineData("fence_scsi", "n1 n2", "true", 2, false)]
    [InlineData("fence_sbd", "n1 n2", "true", 2, false)]
    [InlineData("fence_virsh", "n1 n2 n3", "true", 3, false)]
    public void Import_FenceDevices_BreakTheTieOfAPairThatTheySwitchOff(
        string agent,
        string hosts,
        string enabled,
        int nodes,
        bool breaksTie
    )
    {
        var cluster = Import(Primitive("off", $"stonith::{agent}", $"pcmk_host_list={hosts}"), "", nodes, enabled);

        var definition = Read(cluster);
        Assert.Equal(breaksTie, !definition.GoesAlone);
        Assert.True(!breaksTie || definition.Nodes.All(n => n.Fence is { Reboots: false }));
        Assert.Equal(
            nodes == 2 && enabled == "true" && !breaksTie,
            cluster.Left.Any(l => l.StartsWith("tie-breaker:", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("reboot", true)]
    [InlineData("off", false)]
    public void Import_ActionAmongTheOptionsOfADevice_CountsAndIsNotListed(string action, bool reboots)
    {
        var cluster = Import(Primitive("off", "stonith::fence_virsh", "pcmk_host_list=n1", $"action={action}"));

        Assert.Equal(reboots, Read(cluster).Nodes[0].Fence!.Reboots);
        Assert.DoesNotContain(cluster.Left, l => l.Contains($"action={action}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("auto", "ip=192.0.2.50")]
    [InlineData("auto", "ip=192.0.2.50", "nic=ens3")]
    [InlineData("auto/25", "ip=192.0.2.50", "cidr_netmask=25")]
    [InlineData("auto/255.255.255.128", "ip=192.0.2.50", "cidr_netmask=255.255.255.128")]
    [InlineData("auto/64", "ip=2001:db8::50/64")]
    public void Import_AddressWithoutInterfaceOrNetmask_GuessesNeither(string netmask, params string[] parameters)
    {
        var definition = Read(Import(Primitive("web", "ocf:heartbeat:IPaddr2", parameters)));

        var address = Assert.IsType<IpAddressDefinition>(Assert.Single(definition.Resources));
        Assert.Equal((netmask, "auto"), (address.Netmask, address.Interface));
    }

    [Theory]
    [InlineData("pgsqlms", "15/main", "pgdata=/etc/postgresql/15/main", "datadir=/srv/shop")]
    [InlineData(
        "pgsqlms",
        "15/main",
        "pgdata=/srv/x",
        "start_opts=-c config_file=/etc/postgresql/15/main/postgresql.conf"
    )]
    [InlineData("pgsqlms", "/var/lib/pgsql/data")]
    [InlineData("pgsql", "16/shop", "config=/etc/postgresql/16/shop/postgresql.conf", "rep_mode=sync")]
    [InlineData("pgsql", "/srv/shop", "pgdata=/srv/shop/", "pgctl=/usr/pgsql-16/bin/pg_ctl", "node_list=n1 n2 n3")]
    public void Import_PromotablePostgres_IsAGroupWithWhatFollowsItsPrimary(
        string agent,
        string data,
        params string[] parameters
    )
    {
        var cluster = Import(
            $"""
            <group id="front">{Primitive("writer", "ocf:heartbeat:IPaddr2", "ip=192.0.2.52")}</group>
            <master id="ms">{Primitive("shop", $"ocf:heartbeat:{agent}", parameters)}</master>
            """,
            """
            <rsc_colocation id="c" rsc="front" with-rsc="ms" with-rsc-role="Master" score="INFINITY"/>
            <rsc_order id="up" first="ms" first-action="promote" then="front" then-action="start" symmetrical="false"/>
            <rsc_order id="down" first="ms" first-action="demote" then="front" then-action="stop" score="0"/>
            """
        );

        Assert.Equal(data, Read(cluster).Resources.OfType<PostgresDefinition>().Single().Cluster);
        Assert.Contains(
            "shop, postgres:shop, ip:writer, nodes=n1 n2 n3\n",
            cluster.Render(""),
            StringComparison.Ordinal
        );
        Assert.Equal(["postgres:shop", "the"], cluster.Left.Select(l => l.Split(' ')[0]));
    }

    [Theory]
    [InlineData("pgsqlms", "bindir=/opt/vendor/bin")]
    [InlineData("pgsql", "pgctl=/opt/vendor/bin/pg_ctl")]
    public void Import_PromotablePostgresOfAVendor_NamesItsPrograms(string agent, string parameter) =>
        Assert.Equal(
            ["programs=/opt/vendor/bin"],
            Import($"<clone>{Primitive("shop", $"ocf:heartbeat:{agent}", parameter)}{Promotable}</clone>")
                .Resources[0]
                .Options
        );

    [Theory]
    [InlineData("", false)]
    [InlineData("n1 n2 n3", true)]
    public void Import_ServicesOnDrbd_WaitForFencingOnlyIfThereIsAny(string fenced, bool isExclusive)
    {
        var cluster = Import(
            $"""
            <master id="ms">{Primitive("r0", "ocf:linbit:drbd", "drbd_resource=r0")}</master>
            <group id="g">
              {Primitive("before", "systemd::before")}
              {Primitive("fs", "ocf:heartbeat:Filesystem", "device=/dev/drbd/by-res/r0", "directory=/srv")}
              {Primitive("after", "systemd::after")}
            </group>
            <group id="h">{Primitive("beside", "systemd::beside")}</group>
            {Primitive("elsewhere", "systemd::elsewhere")}
            {Primitive("off", "stonith::fence_virsh", $"pcmk_host_list={fenced}")}
            """,
            """<rsc_colocation id="c" rsc="h" with-rsc="g" score="INFINITY"/>"""
        );

        Assert.Equal(
            [true, isExclusive, isExclusive, true],
            cluster.Resources.Where(r => r.Name.StartsWith('s')).Select(r => r.Has("exclusive"))
        );
    }

    [Theory]
    [InlineData("ocf:heartbeat:Filesystem", "", "lock manager", "fstype=gfs2")]
    [InlineData("systemd::dlm", "", "lock manager")]
    [InlineData("ocf:suse:SAPHanaTopology", "", "SAP")]
    [InlineData("ocf:mssql:ag", Promotable, "SQL Server")]
    [InlineData("ocf:heartbeat:galera", Promotable, "promotes only")]
    public async Task Import_WhatDrcmCannotDo_SaysFirstToStay(
        string agent,
        string meta,
        string reason,
        params string[] parameters
    )
    {
        var file = Path.GetTempFileName();
        var token = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(file, Cib($"<clone>{Primitive("it", agent, parameters)}{meta}</clone>"), token);

        var result = await RunCommand.ToEndAsync(["import", "pacemaker", file], token);

        File.Delete(file);
        Assert.Matches($@"^stay with Pacemaker: .*{reason}.* \(it\)\n", result.Errors);
        Assert.StartsWith($"# {result.Errors.Split('\n')[0]}\n", result.Output, StringComparison.Ordinal);
    }

    private static ClusterDefinition Read(ImportedCluster cluster)
    {
        var file = CmConfigReader.Read(cluster.Render(""));
        Assert.False(file.HasErrors, string.Join('\n', file.Diagnostics));
        return file.Definition!;
    }

    /// <param name="agent"><c>class:provider:type</c>.</param>
    private static string Primitive(string id, string agent, params string[] parameters)
    {
        var pairs = parameters.Select(p => p.Split('=', 2)).Select(p => $"<nvpair name='{p[0]}' value='{p[1]}'/>");
        var parts = agent.Split(':');
        var provider = parts[1].Length > 0 ? $" provider='{parts[1]}'" : "";
        return $"<primitive id='{id}' class='{parts[0]}'{provider} type='{parts[2]}'>"
            + $"<instance_attributes>{string.Concat(pairs)}</instance_attributes></primitive>";
    }

    private static ImportedCluster Import(
        string resources,
        string constraints = "",
        int nodes = 3,
        string fences = "true"
    ) => PacemakerImport.Of(Cib(resources, constraints, nodes, fences), "192.0.2.1 n1\n192.0.2.2 n2\n192.0.2.3 n3\n");

    private static string Cib(string resources, string constraints = "", int nodes = 3, string fences = "true") =>
        $"""
            <cib><configuration>
            <crm_config><cluster_property_set>
              <nvpair name="stonith-enabled" value="{fences}"/>
            </cluster_property_set></crm_config>
            <nodes>{string.Concat(Enumerable.Range(1, nodes).Select(k => $"<node uname='n{k}'/>"))}</nodes>
            <resources>{resources}</resources><constraints>{constraints}</constraints>
            </configuration></cib>
            """;
}
