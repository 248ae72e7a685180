using Drcm.Cli.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>Which resources use which file system, and which are exclusive because of it.</summary>
public sealed class FilesystemUseTests
{
    private const string Disk = "disk, /dev/sdb1, /srv/disk, /etc/drcm/fs.sh";

    [Theory]
    [InlineData("", "application:job application:other cron:jobs service:db")]
    [InlineData("service:db, with=none", "application:job application:other cron:jobs")]
    [InlineData(
        "service:far, with=filesystem:disk",
        "application:job application:other cron:jobs service:db service:far"
    )]
    [InlineData("filesystem:disk, exclusive=no", "application:job")]
    public void Of_OptionsPathsAndPlaces_TellTheUsers(string options, string users)
    {
        var definition = Read(options).Definition!;
        Assert.Equal(
            users,
            string.Join(' ', FilesystemUses.Of(definition).Select(u => u.Key.ToString()).Order(StringComparer.Ordinal))
        );
    }

    [Theory]
    [InlineData("/dev/sdb1", "/fs.sh --type ext4", true)]
    [InlineData("UUID=0c1f", "/fs.sh --type xfs", true)]
    [InlineData("-U 0c1f", "ocf:heartbeat:Filesystem fstype=xfs", true)]
    [InlineData("-L data", "ocf:heartbeat:Filesystem fstype=gfs2", false)]
    [InlineData("/dev/sdb1", "/fs.sh --type gfs2", false)]
    [InlineData("drbd:r0", "/fs.sh --type ext4", true)]
    [InlineData("/dev/sdb1", "/fs.sh fstype=ocfs2", false)]
    [InlineData("192.0.2.1:/data", "/nfs.sh", false)]
    public void Read_SharedDisk_IsExclusiveUnlessMadeForSeveralNodes(string source, string script, bool isExclusive)
    {
        var file = CmConfigReader.Read(
            Text("").Replace(Disk, $"disk, {source}, /srv/disk, {script}", StringComparison.Ordinal)
        );
        Assert.Equal(
            isExclusive,
            file.Definition!.Resources.Single(r => r.Id.Kind == ResourceKind.Filesystem).IsExclusive
        );
    }

    [Theory]
    [InlineData("service:db, with=filesystem:disc", "with of service:db names \"filesystem:disc\", which no row has")]
    [InlineData("service:db, with=service:db", "with of service:db names itself")]
    [InlineData(
        "cron:jobs, with=filesystem:disk\nservice:twice, with=filesystem:disk",
        "service:twice uses filesystem:disk, which one node has at a time, and is at home on several: "
            + "it runs only beside filesystem:disk"
    )]
    public void Read_OddWish_IsFound(string options, string what) =>
        Assert.Contains(what, Read(options).Diagnostics.Select(d => d.What));

    [Theory]
    [InlineData(
        "service:db, with=none\ncron:jobs, with=none\napplication:other, with=none",
        "service:twice, with=filesystem:disk"
    )]
    [InlineData(
        "filesystem:disk, exclusive=no",
        "service:db, with=filesystem:disk; service:twice, with=filesystem:disk; cron:jobs, with=filesystem:disk; "
            + "application:other, with=filesystem:disk"
    )]
    public void MountWaits_WhoWaitsWithoutUse_GetsARowThatEndsIt(string options, string rows)
    {
        var definition = Read(options).Definition!;
        var waits = ConfigSummary.Of(definition).MountWaits.Select(w => w.Row).ToArray();
        Assert.Equal(rows, string.Join("; ", waits));
        Assert.Empty(ConfigSummary.Of(Read($"{options}\n{string.Join('\n', waits)}").Definition!).MountWaits);
    }

    [Theory]
    [InlineData("", "service:db cron:jobs application:other")]
    [InlineData("service:db, with=filesystem:disk\ncron:jobs, with=none", "application:other")]
    [InlineData("filesystem:disk, exclusive=no", "")]
    public void AssumedUsers_OnlyTheNodesAreThoseOfTheDisk(string options, string users) =>
        Assert.Equal(users, string.Join(' ', ConfigSummary.Of(Read(options).Definition!).AssumedUsers));

    [Fact]
    public void HostUses_UnitAndTemplateNamePathsOfTheDisk_AreFoundWithTheirRows()
    {
        var host = new FakeHost().WithText(
            "/etc/drcm/crontabs/jobs",
            "# /srv/disk\n0 1 * * * root tar c /srv/disk/data\n"
        );
        host.Units["postgresql"] = "RequiresMountsFor=/srv/diskette\nWorkingDirectory=/srv/disk/data\n";
        var definition = Read("filesystem:disk, exclusive=no").Definition!;

        var uses = HostUses.Of(definition, host);

        Assert.Equal(
            [
                "service:db, with=filesystem:disk: WorkingDirectory of the unit postgresql",
                "cron:jobs, with=filesystem:disk: line 2 of /etc/drcm/crontabs/jobs",
            ],
            uses.Select(u => $"{u.Row}: {u.Why}")
        );
        var applied = CmConfigReader.Read(FoundOptions.Add(Text("filesystem:disk, exclusive=no"), uses));
        Assert.Empty(HostUses.Of(applied.Definition!, host));
        Assert.Equal("filesystem:disk", applied.Definition!.Resources.Single(r => r.Id.Nickname == "jobs").With);
        Assert.Empty(FoundOptions.Findings(applied, host));
        Assert.Equal(2, FoundOptions.Findings(Read("filesystem:disk, exclusive=no"), host).Count());
        Assert.Empty(
            HostUses.Of(
                Read("filesystem:disk, exclusive=no\nservice:db, with=none\ncron:jobs, with=none").Definition!,
                host
            )
        );
    }

    [Fact]
    public void Takeovers_ManyOfOneKind_AreOneLine()
    {
        var lines = ConfigSummary.Of(Read("service:db, exclusive=yes").Definition!).Takeovers().ToArray();
        Assert.Equal(
            [
                "cron:jobs: taken over when the owner is declared dead",
                "filesystem:disk, service:db: taken over when the owner was fenced, has rebooted or reports it stopped "
                    + "(self_fence is off)",
            ],
            lines
        );
    }

    private static CmConfigFile Read(string options) => CmConfigReader.Read(Text(options));

    private static string Text(string options) =>
        $"""
            [CM_SERVER]
            [CM_FILESYSTEMS]
            {Disk}
            [CM_SERVICES]
            db, postgresql, /etc/drcm/service.sh
            far, nginx, /etc/drcm/service.sh
            twice, httpd, /etc/drcm/service.sh
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /etc/drcm/crontab.sh
            [CM_APPLICATIONS]
            job, root:root, run --dir=/srv/disk/data, end
            other, root:root, run --dir=/srv/diskette, end
            [CM_OPTIONS]
            {options}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            node_filesystems = disk
            node_services = db, twice
            node_crontabs = jobs
            node_applications = job, other
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            node_services = far, twice
            node_backup_filesystems = a:disk
            node_backup_services = a:db
            node_backup_crontabs = a:jobs
            node_backup_applications = a:job, a:other
            [CM_NODE]
            nodename = c
            hostname = c
            keep_alive_ip = 192.0.2.3
            witness = 1
            """;
}
