using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>Which findings about a host reach the status, and which only look like faults.</summary>
public sealed class ReadinessCheckTests
{
    private const int Program = 0b111_101_101;
    private const int Readable = 0b110_100_100;
    private const long Gib = 1024L * 1024 * 1024;
    private const string Nfs = "/etc/drcm/resources/nfs.sh";
    private const string Backup = "node_backup_filesystems = b:db\nnode_backup_services = b:db";

    private readonly FakeHost _host = FakeHost.Complete().With(Nfs, Program).WithDirectory("/dev/disk");

    [Theory]
    [InlineData("/dev/sdb1", "", "filesystem:db")]
    [InlineData("/dev/sdb1", "/dev/sdb1", "")]
    [InlineData("LABEL=db", "", "filesystem:db")]
    [InlineData("UUID=0A1B", "/dev/disk/by-uuid/0a1b", "")]
    [InlineData("nas:/db", "", "")]
    public void Check_SharedDisk_HasToBeOnTheBackup(string source, string present, string reported)
    {
        _host.With(present, Readable);

        Assert.Equal(reported, Reported(WithDatabase($"{source}, /srv/db, {Nfs}")));
    }

    [Fact]
    public void Check_DiskThatAnotherResourceProvides_IsNotMissed()
    {
        var text = Sample.Text(
            filesystems: $"db, /dev/vg/db, /srv/db, {Nfs}",
            services: "lvm, lvm, /etc/drcm/service.sh",
            node1: "node_groups = shop",
            rest: "[CM_GROUPS]\nshop, service:lvm, filesystem:db"
        );

        Assert.Equal("", Reported(text));
    }

    [Theory]
    [InlineData("case $3 in\n  mount) mount \"$1\" \"$2\" ;;\nesac", "filesystem:db")]
    [InlineData("mkdir -p $2\n/bin/mount -t nfs $1 $2", "")]
    [InlineData("# mount $1\nexec other.sh \"$@\"", "")]
    public void Check_MountPointIsMissing_MattersIfTheScriptDoesNotMakeIt(string script, string reported)
    {
        _host.WithText("/etc/drcm/own.sh", script).With("/etc/drcm/own.sh", Program);

        Assert.Equal(reported, Reported(WithDatabase("nas:/db, /srv/db, /etc/drcm/own.sh")));
    }

    [Fact]
    public void Check_MountPointIsAFile_IsReported()
    {
        _host.With("/srv/db", Readable);

        Assert.Equal("filesystem:db", Reported(WithDatabase($"nas:/db, /srv/db, {Nfs}")));
    }

    [Theory]
    [InlineData("/srv/db/bin/db.sh", "")]
    [InlineData("/srv/db2/bin/db.sh", "service:db")]
    public void Check_ScriptOnTheSharedDisk_IsNotMissedOnTheBackup(string script, string reported) =>
        Assert.Equal(reported, Reported(WithDatabase($"nas:/db, /srv/db, {Nfs}", script)));

    [Theory]
    [InlineData("Setup problem: couldn't find command: /usr/bin/mysqld_safe", "service:db")]
    [InlineData("Setup problem: couldn't find command: /srv/db/bin/mysqld", "")]
    [InlineData("/srv/db/data doesn't exist", "")]
    public void Check_AgentFindsSomething_OnlyAMissingProgramIsReported(string said, string reported)
    {
        const string agent = "/usr/lib/ocf/resource.d/heartbeat/mysql";
        _host.With(agent, Program).OcfAgents[agent] =
            "<resource-agent name=\"mysql\"><parameters/><actions/></resource-agent>";
        _host.Invalid = OcfExit.WhyNotValid(5, $"ocf-exit-reason:{said}\n");

        Assert.Equal(reported, Reported(WithDatabase($"nas:/db, /srv/db, {Nfs}", "ocf:heartbeat:mysql")));
    }

    [Fact]
    public void Check_InterfaceIsMissing_PreventsTheAddress()
    {
        _host.Interfaces = ["ens3"];

        Assert.Equal("ip:web", Reported(Sample.Text()));
    }

    [Theory]
    [InlineData(Gib / 4, 20 * Gib, "room:/var/spool/drcm")]
    [InlineData(Gib / 4, Gib / 2, "")]
    [InlineData(10 * Gib, 1000 * Gib, "")]
    public void Check_LittleIsFree_IsReportedOncePerDisk(long free, long size, string reported)
    {
        _host.Room["/var/spool/drcm"] = _host.Room["/var/log/drcm"] = (free, size);

        Assert.Equal(reported, Reported(Sample.Text()));
    }

    [Theory]
    [InlineData("/etc/drcm/service.sh --password=abc", Program, "secret:/etc/drcm/cm.cfg")]
    [InlineData("/etc/drcm/service.sh --password=abc", 0b111_101_000, "")]
    [InlineData("/etc/drcm/service.sh password_file=/etc/db ping=1 bypass=no", Program, "")]
    public void Check_ReadableConfiguration_IsReportedIfAPasswordCanBeRead(
        string script,
        int directoryMode,
        string reported
    )
    {
        _host.With(FakeHost.ConfigPath, Readable).WithDirectory("/etc/drcm", directoryMode);

        Assert.Equal(reported, Reported(WithDatabase($"nas:/db, /srv/db, {Nfs}", script)));
    }

    [Fact]
    public void Check_FormerConfigurationHasAPassword_IsReported()
    {
        _host.WithText(
            $"{FakeHost.ConfigPath}.previous",
            Sample.Text(node2: "fence = fence_ipmi, ip=192.0.2.1, password=abc")
        );

        Assert.Equal("secret:/etc/drcm/cm.cfg.previous", Reported(Sample.Text()));
    }

    /// <summary>A disk and a service of b, of which this host, a, is the backup.</summary>
    private static string WithDatabase(string disk, string script = "/etc/drcm/service.sh") =>
        Sample.Text(
            filesystems: $"db, {disk}",
            services: $"db, db, {script}",
            node1: Backup,
            node2: "node_filesystems = db\nnode_services = db"
        );

    private string Reported(string text)
    {
        Sample.Good(text);
        var found = HostCheck.Check(CmConfigReader.Read(text), FakeHost.ConfigPath, new NodeId("a"), _host);
        return string.Join(' ', found.Select(d => $"{d.Prevents}{d.Fault}").Where(name => name.Length > 0));
    }
}
