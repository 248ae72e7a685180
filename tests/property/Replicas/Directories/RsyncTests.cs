using Drcm.Property.Tests.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

public sealed class RsyncTests
{
    private const string Row =
        "www, ip:web, /srv/www/, mirror, every=60, timeout=90, handover=0, bandwidth=500, user=sync, "
        + "key=/root/.ssh/id, port=2222, mounted=yes";

    [Fact]
    public void Read_Row_EveryValueOfIt()
    {
        var row = Assert.Single(Sample.Good(Text(Row)).Replications);

        Assert.Equal(
            ("www", "ip:web", "/srv/www", ReplicationMode.Mirror, 60, 90, 0, 500, "sync", "/root/.ssh/id", 2222, true),
            (
                row.Name,
                row.Follows.ToString(),
                row.Directory,
                row.Mode,
                (int)row.Every.TotalSeconds,
                (int)row.Timeout.TotalSeconds,
                (int)row.Handover.TotalSeconds,
                row.BandwidthKib,
                row.User,
                row.KeyFile,
                row.SshPort,
                row.MustBeMounted
            )
        );
        var again = CmConfigReader.Read(CanonicalText.Render(Sample.Good(Text(Row))));
        Assert.Equal(row, Assert.Single(again.Definition!.Replications));
    }

    [Theory]
    [InlineData("www, ip:web, /srv/www", "the row has 3 values, not at least 4")]
    [InlineData("www, ip:nosuch, /srv/www, copy", "\"ip:nosuch\" is not a resource of this file")]
    [InlineData(
        "www, service:web, /srv/www, copy",
        "service:web may run on several nodes at once, so it has no owner to push from"
    )]
    [InlineData("www, group:nosuch, /srv/www, copy", "\"group:nosuch\" is no group with an exclusive member")]
    [InlineData("www, ip:web, srv, copy", "\"srv\" is not a directory to replicate")]
    [InlineData("www, ip:web, /, mirror", "\"/\" is not a directory to replicate")]
    [InlineData("www, ip:web, /srv/../etc, mirror", "\"/srv/../etc\" is not a directory to replicate")]
    [InlineData("www, ip:web, /srv, move", "\"move\" is neither mirror nor copy")]
    [InlineData("w w, ip:web, /srv, copy", "\"w w\" is no name")]
    [InlineData("www, ip:web, /srv, copy\nwww, ip:web, /opt, copy", "www is listed twice")]
    [InlineData("www, ip:web, /srv, copy\nx, ip:web, /srv/x, copy", "/srv/x overlaps /srv of www")]
    [InlineData("www, ip:web, /srv, copy, every", "\"every\" is not key=value")]
    [InlineData("www, ip:web, /srv, copy, key=id", "\"id\" is not a key file")]
    [InlineData("www, ip:web, /srv, copy, via=10.9.0.2", "\"10.9.0.2\" is not NODE:ADDRESS")]
    [InlineData("www, ip:web, /srv, copy, via=b:-oProxy", "\"b:-oProxy\" is not NODE:ADDRESS")]
    [InlineData("www, ip:web, /srv, copy, via=b:10.9.0.2 b:10.9.0.3", "via names \"b\" twice")]
    public void Read_BadRow_IsNamedAndLeftOut(string rows, string what)
    {
        var finding = Sample.Single(Text(rows));

        Assert.Equal((Severity.Error, what), (finding.Severity, finding.What));
    }

    [Theory]
    [InlineData("/srv, mirror", "/srv/pg", true)]
    [InlineData("/var/lib/postgresql, copy", "17/main", true)]
    [InlineData("/srv, mirror, exclude=/pg*", "/srv/pg", false)]
    [InlineData("/srv/p, mirror", "/srv/pg", false)]
    public void Read_DirectoryWithADatabase_Warns(string row, string cluster, bool isWarned)
    {
        var read = CmConfigReader.Read(Text($"www, ip:web, {row}\n[CM_POSTGRES]\nshop, {cluster}, nodes=all"));

        Assert.Single(read.Definition!.Replications);
        Assert.Equal(isWarned, read.Diagnostics.Any(d => d.What.EndsWith("would overwrite", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("group:app", "", 1)]
    [InlineData("ip:app", ", delay=1", 1)]
    [InlineData("group:app", ", delay=1", 2)]
    [InlineData("ip:app", "", 0)]
    public void Read_GroupOrDelay_NeedsLevelSixAndIsStoredAsWritten(string follows, string option, int features)
    {
        var read = CmConfigReader.Read(WithGroup($"data, {follows}, /srv/app, mirror{option}"));
        var definition = read.Definition!;
        var (row, text) = (Assert.Single(definition.Replications), CanonicalText.Render(definition));

        Assert.Equal(("ip:app", option.Length > 0 ? 1 : 0), ($"{row.Follows}", row.Delay.TotalSeconds));
        Assert.Contains($"data, {follows}, /srv/app, mirror", text, StringComparison.Ordinal);
        Assert.Equal(option.Length > 0, text.Contains("delay=", StringComparison.Ordinal));
        Assert.Equal(row, Assert.Single(Sample.Good(CanonicalText.Render(definition, read.Local)).Replications));
        Assert.Equal(row, Assert.Single(StoredText.Read(text).Replications));
        Assert.Equal(text, CanonicalText.Render(StoredText.Read(text)));
        Assert.Equal(features, FeatureTable.Missing(FeatureTable.All, definition, FeatureLevel.Fifth).Length);
    }

    [Fact]
    public void Read_ServiceThatStopsAfterTheAddress_HasNoFindingAboutTheLastPush() =>
        Assert.DoesNotContain(CmConfigReader.Read(WithGroup("data, ip:app, /srv/app, mirror")).Diagnostics, found =>
            found.What.Contains("push", StringComparison.Ordinal)
        );

    [Fact]
    public void Whole_MirrorWithLimits_OneArgumentVector()
    {
        var words = new RsyncWords(
            JobOf(Sample.Good(Text(Row))),
            "/run/drcm/sync/row-www.in/7/lock",
            FileExtras.Acls | FileExtras.Attributes
        ).Whole(deletes: true);

        Assert.Equal("rsync", words[0]);
        Assert.Empty(((string[])["--delay-updates", "--acls", "--xattrs", "--sparse", "--numeric-ids"]).Except(words));
        Assert.DoesNotContain("--backup", words);
        Assert.Contains("--delete-delay", words);
        Assert.Contains("--bwlimit=500", words);
        Assert.DoesNotContain("--dry-run", words);
        Assert.EndsWith(
            "-p 2222 -o IdentitiesOnly=yes -i /root/.ssh/id",
            words[words.IndexOf("--rsh") + 1],
            StringComparison.Ordinal
        );
        Assert.EndsWith(
            "exit $status' '/run/drcm/sync/row-www.in/7/lock'",
            words[words.IndexOf("--rsync-path") + 1],
            StringComparison.Ordinal
        );
        Assert.Equal(["/srv/www/", "sync@10.0.0.2:/srv/www/"], words[^2..]);
    }

    [Fact]
    public void Whole_CopyToIpV6_DeletesNothing()
    {
        var job = JobOf(Sample.Good(Text("www, ip:web, /srv, copy"))) with { Address = "fd00::2" };

        var words = new RsyncWords(job, "/l", FileExtras.None).Whole(deletes: true, "--dry-run");

        Assert.DoesNotContain("--delete-delay", words);
        Assert.Contains("--dry-run", words);
        Assert.Equal("root@[fd00::2]:/srv/", words[^1]);
    }

    [Fact]
    public void Of_OwnersByNameExclusionsAndAnotherNetwork_AreObeyedAndNeedLevelFive()
    {
        var definition = Sample.Good(Text("www, ip:web, /srv, mirror, owners=name, exclude=/a/ *.tmp, via=b:fd00::9"));
        var row = Assert.Single(definition.Replications);

        var words = new RsyncWords(JobOf(definition), "/l", FileExtras.None).Whole(deletes: true);

        Assert.DoesNotContain("--numeric-ids", words);
        Assert.Equal(
            ["--filter=- /a/", "--filter=- *.tmp"],
            words.Where(w => w.StartsWith("--filter=-", StringComparison.Ordinal))
        );
        Assert.Equal("root@[fd00::9]:/srv/", words[^1]);
        Assert.Equal(definition.Nodes[0].KeepAliveAddresses[0], row.AddressOf(definition.Nodes[0]));
        Assert.Equal(row, CmConfigReader.Read(CanonicalText.Render(definition)).Definition!.Replications[0]);
        Assert.Equal(3, FeatureTable.Missing(FeatureTable.All, definition, FeatureLevel.Fourth).Length);
        Assert.Empty(FeatureTable.Missing(FeatureTable.All, Sample.Good(Text(Row)), FeatureLevel.Fourth));
    }

    [Fact]
    public void Read_Stats_NumbersOfIt() =>
        Assert.Equal(
            new RsyncOutput(2, 1, 4711),
            RsyncOutput.Read(
                "\nNumber of files: 5 (reg: 3, dir: 2)\nNumber of deleted files: 1 (reg: 1)\n"
                    + "Number of regular files transferred: 2\nTotal transferred file size: 4711 bytes\n"
            )
        );

    [Theory]
    [InlineData(255, "Host key verification failed.\r\n", "the host key of root@n2 is not known")]
    [InlineData(255, "root@n2: Permission denied (publickey).\r\n", "root@n2 accepts no ssh key of root")]
    [InlineData(255, "ssh: connect to host n2 port 22: Connection refused\r\n", "no sshd answers for root@n2")]
    [InlineData(
        255,
        "root@n2: Permission denied (publickey).\nrsync: connection unexpectedly closed\n",
        "root@n2 accepts no ssh key of root; add the public key to authorized_keys there"
    )]
    [InlineData(
        255,
        "Host key verification failed.\n",
        "the host key of root@n2 is not known; add the output of ssh-keyscan to /root/.ssh/known_hosts"
    )]
    [InlineData(
        12,
        "drcm: busy\nrsync error: error in rsync protocol data stream (code 12)\n",
        "another push of the same directory is running there"
    )]
    [InlineData(127, "bash: line 1: flock: command not found\n", "rsync or flock is missing")]
    [InlineData(12, "flock: cannot open lock file /run/7/lock: No such file or directory\n", "root@n2 has ended")]
    [InlineData(11, "rsync: write failed on \"x\": No space left on device (28)\n", "the disk of root@n2 is full")]
    [InlineData(23, "rsync: [receiver] mkstemp failed: Permission denied (13)\n", "files under /srv")]
    [InlineData(
        23,
        "rsync: [sender] change_dir: strange\nrsync error: some files (code 23)\n",
        "rsync ended with 23: rsync error: some files (code 23)"
    )]
    [InlineData(
        23,
        "rsync: mkstemp \"/srv/.a.x7Gq2Z\" failed: Read-only\nrsync: open \"b\"\nrsync error: some (code 23)\n",
        "rsync ended with 23: rsync: mkstemp \"/srv/.a.XXXXXX\" failed: Read-only"
    )]
    [InlineData(
        23,
        "cannot delete non-empty directory: a/b\ncould not make way for new regular file: a/b\nrsync error: some\n",
        "/srv/a/b is no folder here, but one with files on root@n2; move it away there"
    )]
    public void Explain_Failure_CauseAndRemedy(int code, string output, string said) =>
        Assert.StartsWith(said, RsyncOutput.Explain(code, output, "root@n2", "/srv"), StringComparison.Ordinal);

    private static RsyncJob JobOf(ClusterDefinition definition) =>
        RsyncJob.Of(definition.Replications[0], definition.Nodes[1]);

    private static string WithGroup(string row) =>
        $"""
            [CM_SERVER]
            [CM_IPADDRS]
            app, 192.0.2.9
            [CM_SERVICES]
            app, redis
            [CM_GROUPS]
            app, service:app, ip:app, nodes=a b
            [CM_REPLICATION]
            {row}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            """;

    private static string Text(string rows) =>
        Sample.Text(node2: "node_backup_floating_ip_addrs = a:web", rest: $"[CM_REPLICATION]\n{rows}");
}
