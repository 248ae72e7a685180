using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Ocf;

/// <summary>Rows of cm.cfg with an OCF agent instead of a script.</summary>
public sealed class OcfRowTests
{
    [Theory]
    [InlineData("ocf:heartbeat", "ocf:heartbeat names no OCF agent")]
    [InlineData("ocf:heartbeat:../../bin/sh", "ocf:heartbeat:../../bin/sh names no OCF agent")]
    [InlineData("ocf:.:Dummy", "ocf:.:Dummy names no OCF agent")]
    [InlineData("ocf:heartbeat:Dummy start", "start is not a parameter of ocf:heartbeat:Dummy")]
    [InlineData("ocf:heartbeat:Dummy a-b=1", "a-b=1 is not a parameter of ocf:heartbeat:Dummy")]
    [InlineData("ocf:heartbeat:Dummy state=/a state=/b", "the parameter state of ocf:heartbeat:Dummy is given twice")]
    public void Read_NoAgent_IsRefusedWithTheForm(string script, string what)
    {
        var found = CmConfigReader.Read(Sample.Text(services: $"db, db, {script}")).Diagnostics;

        Assert.Equal(what, Assert.Single(found).What);
    }

    [Fact]
    public void Read_AgentAsAnApplication_IsSentToTheServices()
    {
        var found = Assert.Single(
            CmConfigReader.Read(Sample.Text(applications: "db, root:root, ocf:heartbeat:Dummy, true")).Diagnostics
        );

        Assert.Equal("list it in [CM_SERVICES], as the resource_script of a service", found.Remedy);
    }

    /// <summary>The parameters that the columns of a row become. docs/scripts.md lists them too.</summary>
    [Theory]
    [InlineData("ip:a", "ip=10.0.0.7 ipv6addr=10.0.0.7 cidr_netmask=24 nic=eth0 arp_count=1")]
    [InlineData("ip:b", "ip=10.0.0.8 ipv6addr=10.0.0.8 cidr_netmask=32")]
    [InlineData("filesystem:disk", "device=/dev/sdb1 directory=/srv/db fstype=xfs options=noatime,ro")]
    [InlineData("filesystem:other", "directory=/srv/other device=-U1234 fstype=ext4")]
    [InlineData("cron:jobs", "target=/etc/drcm/crontabs/apps link=/srv/cron.d/apps")]
    [InlineData("service:db", "pgdata=/srv/db/my data")]
    public void Parameters_OfEachSection_AreItsColumnsThenItsOwn(string id, string expected)
    {
        var resource = Rows().Resources.OfType<ScriptedDefinition>().Single(r => r.Id.ToString() == id);

        Assert.Equal(
            expected,
            string.Join(' ', OcfCall.Parameters(resource.Agent!, resource).Select(p => $"{p.Name}={p.Value}"))
        );
    }

    [Fact]
    public void ScriptFor_AnAgent_IsCalledAsTheStandardSays()
    {
        var service = Rows().Resources.Single(r => r.Id.ToString() == "service:db");

        var start = service.ScriptFor(ScriptAction.Start)!;
        var watch = service.ScriptFor(ScriptAction.Watch)!;

        Assert.Equal(
            ("/usr/lib/ocf/resource.d/heartbeat/pgsql", "start", 7),
            (start.Text, Assert.Single(start.Arguments), start.NotActive)
        );
        Assert.Equal("monitor", Assert.Single(watch.Arguments));
        Assert.Equal("monitor", Assert.Single(service.ScriptFor(ScriptAction.Status)!.Arguments));
        Assert.Superset(
            new HashSet<string>
            {
                "OCF_ROOT=/usr/lib/ocf",
                "OCF_RA_VERSION_MAJOR=1",
                "OCF_RA_VERSION_MINOR=1",
                "OCF_RESOURCE_PROVIDER=heartbeat",
                "OCF_RESOURCE_TYPE=pgsql",
                "OCF_RESOURCE_INSTANCE=service-db",
                "OCF_CHECK_LEVEL=10",
                "OCF_RESKEY_pgdata=/srv/db/my data",
                "OCF_RESKEY_CRM_meta_interval=30000",
            },
            watch.Environment.ToHashSet()
        );
        Assert.Contains("OCF_RESKEY_CRM_meta_interval=0", service.ScriptFor(ScriptAction.Status)!.Environment);
    }

    /// <summary>Timeouts that no option sets are left out of the log, so that each node asks its own agent for
    /// them.</summary>
    [Fact]
    public void Stored_RowsWithAgents_AreReadBackWithTheirTimeouts()
    {
        var definition = Rows("service:db, start_timeout=60");
        var stored = StoredText.Read(CanonicalText.Render(definition));
        var db = stored.Resources.Single(r => r.Id.ToString() == "service:db");

        Assert.Equal(Structure.Of(definition), Structure.Of(stored));
        Assert.Equal(
            Structure.Of(definition),
            Structure.Of(CmConfigReader.Read(CanonicalText.Render(definition)).Definition)
        );
        Assert.Equal(
            (new TimeLimit(TimeSpan.FromSeconds(60)), new TimeLimit(TimeSpan.FromSeconds(30), IsOpen: true)),
            (db.StartTimeout, db.StopTimeout)
        );
        Assert.False(stored.Resources.Single(r => r.Id.ToString() == "service:web").StopTimeout.IsOpen);
    }

    [Fact]
    public void Features_AnAgent_KeepsOutOlderReleases() =>
        Assert.Contains(
            "an OCF agent as resource_script",
            FeatureTable.Missing(FeatureTable.All, Rows(), FeatureLevel.First).Select(f => f.Name)
        );

    private static ClusterDefinition Rows(string options = "") =>
        Sample.Good(
            Sample.Text(
                addresses: "a, 10.0.0.7, 255.255.255.0, eth0:1, ocf:heartbeat:IPaddr2 arp_count=1\n"
                    + "b, 10.0.0.8, 32, 'eth0|eth1', ocf::heartbeat:IPaddr2",
                filesystems: "disk, /dev/sdb1, /srv/db, \"ocf:heartbeat:Filesystem fstype=xfs options=noatime,ro\"\n"
                    + "other, UUID=1234, /srv/other, ocf:heartbeat:Filesystem device=-U1234 fstype=ext4",
                crontabs: "jobs, /etc/drcm/crontabs/apps, /srv/cron.d, ocf:heartbeat:symlink",
                services: "db, db, ocf:heartbeat:pgsql pgdata='/srv/db/my data' OCF_CHECK_LEVEL=10",
                options: options,
                node1: "",
                rest: Sample.Node(
                    "c",
                    3,
                    "node_floating_ip_addrs = a, b\nnode_filesystems = disk, other\nnode_crontabs = jobs\n"
                        + "node_services = db"
                )
            )
        );
}
