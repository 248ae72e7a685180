using System.Runtime.CompilerServices;
using Drcm.Cli.Migration.Import;
using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Heartbeat;
using Drcm.Cli.Migration.Import.Keepalived;
using Drcm.Integration.Tests.Cli.Original;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

public sealed partial class ImportTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("drcm-test-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Heartbeat_GivesExactlyThisFileAndTheseRemarks()
    {
        var cluster = HeartbeatImport.Of(
            Read("heartbeat/ha.cf"),
            Read("heartbeat/haresources"),
            Read("heartbeat/authkeys"),
            Read("heartbeat/hosts")
        );

        Golden("heartbeat/expected.cfg", cluster.Render("heartbeat's /etc/ha.d"));
        Golden("heartbeat/expected.txt", Remarks(cluster));
        Assert.DoesNotContain("mysecretpassword", Remarks(cluster) + cluster.Render(""), StringComparison.Ordinal);
    }

    [Fact]
    public void Heartbeat_SwitchInCapitals_Counts() =>
        Assert.Contains(
            "failback = manual",
            HeartbeatImport
                .Of(
                    $"{Read("heartbeat/ha.cf")}\nauto_failback Off\n",
                    Read("heartbeat/haresources"),
                    Read("heartbeat/authkeys"),
                    ""
                )
                .Server
        );

    [Fact]
    public void Keepalived_GivesExactlyThisFileAndTheseRemarks()
    {
        var cluster = KeepalivedImport.Of([
            ("lb1.example.com", Read("keepalived/lb1.conf")),
            ("lb2.example.com", Read("keepalived/lb2.conf")),
        ]);

        Golden("keepalived/expected.cfg", cluster.Render("keepalived.conf"));
        Golden("keepalived/expected.txt", Remarks(cluster));
    }

    /// <summary>Configurations with everything that people write, and the whole result of each.</summary>
    [Theory]
    [InlineData("estate.xml")]
    [InlineData("erp.xml")]
    [InlineData("nfs.xml")]
    [InlineData("member-rules.xml")]
    [InlineData("san-loop.xml")]
    [InlineData("outlets.xml")]
    [InlineData("clones.xml")]
    [InlineData("promotable-postgres.xml")]
    [InlineData("fence-options.txt")]
    [InlineData("move-left-behind.txt")]
    [InlineData("keepalived/proxies")]
    [InlineData("keepalived/routers")]
    [InlineData("keepalived/mixed")]
    [InlineData("keepalived/tracks")]
    [InlineData("heartbeat/mail")]
    [InlineData("heartbeat/web")]
    [InlineData("heartbeat/old")]
    [InlineData("drbd-reactor")]
    [InlineData("two-volume-groups.xml")]
    [InlineData("quotes.txt")]
    [InlineData("keepalived/pgrep")]
    [InlineData("promoters/lvm")]
    [InlineData("promoters/two-targets")]
    [InlineData("promoters/vm")]
    [InlineData("promoters/volumes")]
    [InlineData("replicas/auto-failover")]
    [InlineData("replicas/patroni-anchors")]
    [InlineData("replicas/patroni-debian")]
    [InlineData("replicas/patroni-directory")]
    [InlineData("replicas/patroni-rules")]
    [InlineData("replicas/patroni-settings")]
    [InlineData("replicas/repmgr-roles")]
    [InlineData("replicas/repmgr-tab")]
    [InlineData("replicas/repmgr-uri")]
    public void Import_OfASample_GivesExactlyThis(string sample)
    {
        var cluster = ImportSamples.Import(ImportSamples.Read($"import/samples/{sample}"));

        Golden($"samples/expected/{sample.Replace('/', '-').Split('.')[0]}.txt", ImportSamples.Print(cluster));
    }

    /// <summary>The import must carry over or name everything that matters in the old files.</summary>
    [Theory]
    [InlineData(
        "postfix",
        "MailTo",
        "/var/mail",
        "httpd",
        "drbddisk",
        "dovecot",
        "192.168.10.50",
        "192.168.10.51",
        "/srv/web"
    )]
    [InlineData("192.168.10.254", "ipfail", "stonith_host", "ttyS0", "694")]
    public void Heartbeat_EveryWordThatMatters_IsCarriedOverOrNamed(params string[] words)
    {
        var cluster = HeartbeatImport.Of(Read("heartbeat/ha.cf"), Read("heartbeat/haresources"), "", "");

        var all = cluster.Render("") + Remarks(cluster);
        Assert.All(words, word => Assert.Contains(word, all, StringComparison.Ordinal));
    }

    [Fact]
    public void Keepalived_FileOfBothNodes_HasNoErrors()
    {
        var cluster = KeepalivedImport.Of([("lb1", Read("keepalived/lb1.conf")), ("lb2", Read("keepalived/lb2.conf"))]);

        var read = CmConfigReader.Read(cluster.Render("keepalived.conf"));

        Assert.False(read.HasErrors);
        Assert.Equal(
            ["10.0.0.100", "10.0.0.101", "2001:db8::100"],
            read.Definition!.Resources.OfType<IpAddressDefinition>().Select(r => r.Address)
        );
        Assert.Equal("lb2", read.Definition.Nodes.Single(n => n.HomeResources.Any(r => r.Nickname == "VI_6")).Id.Value);
    }

    [Theory]
    [InlineData("vrrp_instance V {\n interface eth0\n", "line 1: the block vrrp_instance is not closed")]
    [InlineData("a b\n}\n", "line 2: a closing brace without its opening one")]
    [InlineData("{ }\n", "line 1: an opening brace without a name before it")]
    public void Keepalived_BracesThatDoNotMatch_NameTheLine(string text, string expected)
    {
        var thrown = Assert.Throws<FormatException>(() => KeepalivedImport.Of([("n", text)]));

        Assert.Equal(expected, thrown.Message);
    }

    [Fact]
    public async Task Heartbeat_AsACommand_WritesTheFileOnceAndTellsWhatIsLeft()
    {
        var output = $"{_directory}/cm.cfg";
        string[] words =
        [
            "import",
            "heartbeat",
            "--dir",
            TestData("heartbeat"),
            "--hosts",
            TestData("heartbeat/hosts"),
            "--output",
            output,
        ];

        var first = await RunCommand.ToEndAsync(words, Token);
        var second = await RunCommand.ToEndAsync(words, Token);

        Assert.Equal((2, ""), (first.Exit, first.Output));
        Assert.Contains(
            "left to you: authkeys: heartbeat's secret is not used",
            first.Errors,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "filesystem:var_mail, exclusive=yes",
            await File.ReadAllTextAsync(output, Token),
            StringComparison.Ordinal
        );
        Assert.Equal(
            (1, $"drcm: {output} exists; move it away or name another file with --output\n"),
            (second.Exit, second.Errors)
        );
    }

    [Fact]
    public async Task Heartbeat_NoFiles_NamesTheFile()
    {
        var result = await RunCommand.ToEndAsync(["import", "heartbeat", "--dir", "/nonexistent"], Token);

        Assert.Equal(1, result.Exit);
        Assert.Contains("/nonexistent/ha.cf cannot be read", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Import_DeviceWithoutEnd_IsRefusedAtTheLimit()
    {
        var result = await RunCommand.ToEndAsync(["import", "patroni", "/dev/zero"], Token);

        Assert.Equal(
            (1, "drcm: /dev/zero has more than 4194304 bytes; name the right file\n"),
            (result.Exit, result.Errors)
        );
    }

    [Fact]
    public void Heartbeat_EmptyHaCf_SaysWhatIsAssumed()
    {
        var cluster = HeartbeatImport.Of("# empty\n", "alpha 192.0.2.100/24/eth0\n", "", "192.0.2.11 alpha\n");

        Assert.Contains(cluster.Left, l =>
            l.StartsWith(
                "ha.cf: it is empty; heartbeat's default deadtime of 30 s is assumed",
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public async Task Heartbeat_FilesWithoutNodes_AreRefused()
    {
        await File.WriteAllTextAsync($"{_directory}/ha.cf", "", Token);

        var result = await RunCommand.ToEndAsync(["import", "heartbeat", "--dir", _directory], Token);

        Assert.Equal(
            (
                1,
                "",
                "drcm: neither ha.cf nor haresources names a node; name the directory with heartbeat's "
                    + "files with --dir\n"
            ),
            (result.Exit, result.Output, result.Errors)
        );
    }

    /// <summary>The text was copied from a terminal that showed it in colours.</summary>
    [Theory]
    [InlineData("heartbeat", "ha.cf", "--dir", "")]
    [InlineData("keepalived", "lb1.conf", "", "lb1.conf")]
    [InlineData("pacemaker", "pcs-0.11.txt", "", "pcs-0.11.txt")]
    [InlineData("pacemaker", "cib.xml", "", "cib.xml")]
    public async Task Import_TextWithTerminalCodes_IsReadWithoutThemOrRefusedWithTheLine(
        string source,
        string file,
        string option,
        string argument
    )
    {
        string[] words =
        [
            .. new[]
            {
                "import",
                source,
                option,
                Path.Join(_directory, argument),
                "--hosts",
                TestData("heartbeat/hosts"),
            }.Where(w => w.Length > 0),
        ];
        foreach (var path in Directory.EnumerateFiles(TestData(source)))
            File.Copy(path, $"{_directory}/{Path.GetFileName(path)}");
        var lines = await File.ReadAllLinesAsync($"{_directory}/{file}", Token);
        var plain = await RunCommand.ToEndAsync(words, Token);

        await File.WriteAllTextAsync(
            $"{_directory}/{file}",
            $"\e]0;root@alpha\a{string.Concat(lines.Select(l => $"\e[1;32m{l}\e(B\e[m\e[K\n"))}",
            Token
        );
        var coloured = await RunCommand.ToEndAsync(words, Token);
        Assert.NotEmpty(plain.Output);
        Assert.Equal(plain, coloured);

        foreach (
            var (code, expected) in new[]
            {
                ("\e[2A", "there is a control character, U+001B"),
                ("[1m", "[1m is the rest of a colour code"),
                ("^[[0;31m", "^[[0;31m is the rest of a colour code"),
            }
        )
        {
            await File.WriteAllLinesAsync($"{_directory}/{file}", [lines[0], code + lines[1], .. lines[2..]], Token);
            var refused = await RunCommand.ToEndAsync(words, Token);
            Assert.Equal((1, ""), (refused.Exit, refused.Output));
            Assert.Equal(
                $"drcm: {_directory}/{file} cannot be read: line 2: {expected}; delete it, or print the text again "
                    + "without colours\n",
                refused.Errors
            );
        }
    }

    [Fact]
    public void Drcm_ExistingTree_SaysWhatIsKeptAndWhatChanges()
    {
        var text = Captured
            .Read("cm.cfg")
            .Replace("dead_node_count = 3", "dead_node_count = 60;", StringComparison.Ordinal);

        var tree = new ExistingTree("/etc/drcm", text, CmConfigReader.Read(text), new Captured.Host());

        Assert.Contains(
            "scripts of your own, called with the same arguments: /opt/example/fakefs.sh, /opt/example/fakesvc.sh",
            tree.Keeps()
        );
        Assert.Contains(tree.Changes(), c =>
            c.StartsWith("dead_node_count = 60: a node is given up after 6 s of silence", StringComparison.Ordinal)
        );
        Assert.Contains(tree.Changes(), c => c.StartsWith("no longer needed: sudo_command", StringComparison.Ordinal));
        Assert.Contains(tree.Changes(), c => c.StartsWith("two nodes:", StringComparison.Ordinal));
    }

    [Fact]
    public void Drcm_ExistingTree_KnowsTheScriptsThatComeWithDrcm()
    {
        var scripts = Directory
            .EnumerateFiles(RepositoryScripts.Directory)
            .Select(f => Path.GetFileName(f))
            .Where(n => !n.EndsWith("_include.sh", StringComparison.Ordinal))
            .Append("mine.sh");
        var rows = string.Concat(scripts.Select((name, i) => $"s{i}, unit{i}, /etc/drcm/resources/{name}\n"));
        var text = Captured
            .Read("cm.cfg")
            .Replace("[CM_SERVICES]\n", $"[CM_SERVICES]\n{rows}", StringComparison.Ordinal);

        var tree = new ExistingTree("/srv/copy", text, CmConfigReader.Read(text), new Captured.Host());

        Assert.Contains(
            "scripts of your own, called with the same arguments: /opt/example/fakefs.sh, /etc/drcm/resources/mine.sh, "
                + "/opt/example/fakesvc.sh",
            tree.Keeps()
        );
    }

    private static string Remarks(ImportedCluster cluster) =>
        string.Concat(
            cluster.Carried.Select(c => $"carried over: {c}\n").Concat(cluster.Left.Select(l => $"left to you: {l}\n"))
        );

    private static void Golden(string name, string actual)
    {
        var path = TestData(name);
        if (Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1")
            File.WriteAllText(path, actual);
        Assert.Equal(File.Exists(path) ? File.ReadAllText(path) : "", actual);
    }

    private static string Read(string name) => File.ReadAllText(TestData(name));

    private static string TestData(string name, [CallerFilePath] string here = "") =>
        Path.GetFullPath($"{Path.GetDirectoryName(here)}/../../testdata/import/{name}");
}
