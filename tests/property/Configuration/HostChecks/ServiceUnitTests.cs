using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>What <c>drcm config check</c> says about the units of a host. The properties are those that systemd 252
/// shows.</summary>
public sealed class ServiceUnitTests
{
    private const string Multi = "WantedBy=multi-user.target\n";
    private const string WithSql = "systemd starts db at boot together with sql";

    [Theory]
    [InlineData("UnitFileState=enabled\n" + Multi, "systemd starts db at boot", "systemctl disable db")]
    [InlineData("UnitFileState=generated\n" + Multi, "systemd starts db at boot", "systemctl disable db")]
    [InlineData(
        "UnitFileState=static\n" + Multi,
        "systemd starts db at boot",
        "ln -s /dev/null /etc/systemd/system/multi-user.target.wants/db.service"
    )]
    [InlineData("UnitFileState=enabled-runtime\nWantedBy=sql.service\n", WithSql, "systemctl disable sql")]
    [InlineData("UnitFileState=disabled\nRequiredBy=sql.service\n", WithSql, "systemctl disable sql")]
    public void Check_UnitThatStartsAtBoot_SaysHowToEndThat(string properties, string what, string remedy) =>
        Assert.Equal(
            [$"{what}, even while another node runs service:db; on every node: {remedy}"],
            Find(Host(("db", "Id=db.service\n" + properties)))
        );

    /// <summary>A link to /dev/null removes the start, and systemctl is-enabled says "enabled" then.</summary>
    [Theory]
    [InlineData("UnitFileState=enabled\n")]
    [InlineData("UnitFileState=static\n")]
    [InlineData("UnitFileState=indirect\n")]
    [InlineData("UnitFileState=linked\n")]
    [InlineData("UnitFileState=enabled\nWantedBy=rescue.target\n")]
    [InlineData("UnitFileState=static\nWantedBy=other.service\n")]
    public void Check_UnitThatNothingStarts_FindsNothing(string properties) =>
        Assert.Empty(Find(Host(("db", "Id=db.service\n" + properties))));

    [Fact]
    public void Check_UnitEnabledUntilTheNextBoot_FindsNothing()
    {
        var host = Host(("db", "Id=db.service\nUnitFileState=enabled-runtime\n" + Multi));
        Assert.NotEmpty(Find(host));
        Assert.Empty(Find(host.With("/run/systemd/system/multi-user.target.wants/db.service", 0b110_100_100)));
    }

    [Theory]
    [InlineData("ActiveState=inactive\n", "UnitFileState=enabled\nWantedBy=sockets.target\n", true)]
    [InlineData("ActiveState=inactive\n", "UnitFileState=disabled\nActiveState=active\n", true)]
    [InlineData("ActiveState=active\n", "UnitFileState=disabled\nActiveState=active\n", false)]
    [InlineData("ActiveState=inactive\n", "UnitFileState=disabled\nActiveState=inactive\n", false)]
    public void Check_SocketThatStartsTheService_IsNamed(string service, string socket, bool isFound)
    {
        const string expected =
            "db.socket starts db by itself, even while another node runs service:db; on every node "
            + "that does not run service:db: systemctl disable --now db.socket; "
            + "on the one that does: the same without --now";
        var host = Host(
            ("db", $"Id=db.service\nTriggeredBy=db.socket\n{service}"),
            ("db.socket", $"Id=db.socket\n{socket}")
        );
        Assert.Equal(isFound ? [expected] : [], Find(host));
    }

    [Theory]
    [InlineData("LoadState=not-found\n", "this host has no unit db; install the service, or correct its name")]
    [InlineData("LoadState=masked\n", "db is masked on this host, so systemd does not start it; systemctl unmask db")]
    [InlineData("LoadState=bad-setting\n", "systemd cannot read the unit db; systemctl status db says why")]
    [InlineData(
        "UnitFileState=transient\n",
        "db was started by systemd-run, and does not exist after its stop; write a unit file for it"
    )]
    [InlineData(
        "Persistent=yes\n",
        "db has Persistent=true: after a move, systemd repeats a run that the other node has done; "
            + "remove that line, or write the job into [CM_CRONTABS]"
    )]
    public void Check_UnitThatIsNotWhatItSeems_SaysWhatToDo(string properties, string finding) =>
        Assert.Equal([finding], Find(Host(("db", properties))));

    /// <summary>Debian's redis is a link to redis-server that systemctl disable removes.</summary>
    [Theory]
    [InlineData("Id=sql.service\nLoadState=loaded\n")]
    [InlineData("LoadState=not-found\n")]
    public void Check_NameThatExistsOnlyWhileTheUnitIsEnabled_SaysWhatToWrite(string properties)
    {
        var host = Host(("db", properties));
        host.WithText("/lib/systemd/system/sql.service", "[Install]\nAlias=db.service\n");
        Assert.Equal(
            ["db is another name of sql, and exists only while that unit is enabled; write sql in the row"],
            Find(host)
        );
        if (!properties.StartsWith("Id=", StringComparison.Ordinal))
            return;
        // A link from the package stays.
        Assert.Empty(Find(host.With("/lib/systemd/system/db.service", 0b110_100_100)));
    }

    /// <summary>Debian's mysql is a link to mariadb from its package.</summary>
    [Fact]
    public void Check_TwoNamesOfOneUnitThatIsExclusive_Warns()
    {
        const string properties = "Id=sql.service\nLoadState=loaded\n";
        var host = Host(("db", properties), ("sql", properties)).With("/lib/systemd/system/db.service", 0b110_100_100);
        Assert.Equal(
            [
                "service:other is the same unit as service:db (sql), and exclusive: two nodes may run it; "
                    + "remove one of the rows, or write sql in both",
            ],
            Find(host, "other, sql, /etc/drcm/resources/service.sh")
        );
    }

    private static FakeHost Host(params (string Name, string Properties)[] units)
    {
        var host = FakeHost.Complete().With("/etc/drcm/resources/service.sh", 0b111_101_101);
        foreach (var target in (string[])["multi-user.target", "sockets.target"])
            host.Units[target] = $"Id={target}\nActiveState=active\n";
        host.Units["rescue.target"] = "Id=rescue.target\nActiveState=inactive\n";
        host.Units["sql.service"] = $"Id=sql.service\nUnitFileState=enabled\n{Multi}";
        host.Units["other.service"] = "Id=other.service\nUnitFileState=disabled\n";
        foreach (var (name, properties) in units)
            host.Units[name] = properties;
        return host;
    }

    private static IEnumerable<string> Find(FakeHost host, string row = "")
    {
        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            self_fence = sysrq
            [CM_SERVICES]
            db, db, /etc/drcm/resources/service.sh
            {row}
            [CM_OPTIONS]
            service:db, exclusive=yes
            [CM_NODE]
            nodename = a
            hostname = a.example.com
            keep_alive_ip = 10.0.0.1
            node_services = db{(row.Length > 0 ? ", other" : "")}
            [CM_NODE]
            nodename = b
            hostname = b.example.com
            keep_alive_ip = 10.0.0.2
            node_backup_services = a:db
            [CM_NODE]
            nodename = c
            hostname = c.example.com
            keep_alive_ip = 10.0.0.3
            witness = 1
            """
        );
        return HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("a"), host).Select(d => $"{d.What}; {d.Remedy}");
    }
}
