using Drcm.Cli.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

public sealed class HostCheckTests
{
    private const int Open = 0b110_110_110;

    [Fact]
    public void Check_CompleteHost_FindsNothing() => Assert.Empty(Check(FakeHost.Complete()));

    [Theory]
    [InlineData("/etc/drcm", "the directory of cm.cfg /etc/drcm is missing")]
    [InlineData("/var/run/drcm", "run_dir /var/run/drcm is missing")]
    [InlineData("/var/log/drcm", "log_dir /var/log/drcm is missing")]
    [InlineData("/var/spool/drcm", "spool_dir /var/spool/drcm is missing")]
    [InlineData(
        "/etc/drcm/crontabs/apps",
        "the template /etc/drcm/crontabs/apps of cron:apps is missing or cannot be read"
    )]
    [InlineData("/etc/cron.d", "the install location /etc/cron.d of cron:apps is missing")]
    [InlineData("/etc/drcm/crontab.sh", "the script /etc/drcm/crontab.sh of cron:apps is missing or cannot be read")]
    [InlineData("/etc/drcm/ip.sh", "the script /etc/drcm/ip.sh of ip:web is missing or cannot be read")]
    [InlineData("/etc/drcm/service.sh", "the script /etc/drcm/service.sh of service:web is missing or cannot be read")]
    [InlineData("/etc/drcm/fs.sh", "the script /etc/drcm/fs.sh of filesystem:data is missing or cannot be read")]
    [InlineData("/etc/drcm/.auth/authkey", "the auth key /etc/drcm/.auth/authkey is missing or cannot be read")]
    public void Check_PathMissing_IsAnError(string path, string what) =>
        AssertFinds(Severity.Error, what, FakeHost.Complete().Without(path));

    [Fact]
    public void Check_PlaceOfACrontabIsReadOnly_Warns()
    {
        var host = FakeHost.Complete();
        host.ReadOnlyDirectory = "/etc/cron.d";

        AssertFinds(Severity.Warning, "the install location /etc/cron.d of cron:apps is read-only", host);
    }

    [Fact]
    public void Check_TemplateThatCronWouldRefuse_IsAnErrorThatNamesItsLine() =>
        AssertFinds(
            Severity.Error,
            "/etc/drcm/crontabs/apps:2: its minute cannot be read",
            FakeHost.Complete().WithText("/etc/drcm/crontabs/apps", "# jobs\nevery day root true\n")
        );

    /// <summary>The lines are checked as they are installed, with a guard before each command.</summary>
    [Theory]
    [InlineData(
        "SHELL=/usr/bin/fish\n0 4 * * * root true\n",
        "/etc/drcm/crontabs/apps:2: its shell, /usr/bin/fish, does not quote as sh does"
    )]
    [InlineData(
        "SHELL=/bin/sh\n0 4 * * * root true 0123456789\n",
        "/etc/drcm/crontabs/apps:2: the command has 1054 characters with its guard, and cron drops what is beyond 998"
    )]
    public void Check_TemplateThatTheStartWouldRefuse_IsAnError(string text, string what) =>
        AssertFinds(
            Severity.Error,
            what,
            FakeHost
                .Complete()
                .WithText(
                    "/etc/drcm/crontabs/apps",
                    text.Replace("0123456789", new string('0', 990), StringComparison.Ordinal)
                )
        );

    /// <summary>Only newer kernels report how a background program has ended.</summary>
    [Theory]
    [InlineData("on-failure", "6.1.0-18-amd64\n", true)]
    [InlineData("on-failure", "6.15.2\n", false)]
    [InlineData("on-failure", "7.0.0-rc1\n", false)]
    [InlineData("on-failure", "odd\n", false)]
    [InlineData("always", "5.14.0-427.el9.x86_64\n", false)]
    public void Check_RestartThatNeedsExitCodes_WarnsOnAnOlderKernel(string restart, string kernel, bool isWarned)
    {
        var file = CmConfigReader.Read(Sample.Text(options: $"application:app, restart={restart}"));
        var host = FakeHost.Complete().WithText("/proc/sys/kernel/osrelease", kernel);

        var found = HostCheck.Check(file, FakeHost.ConfigPath, node: null, host);

        Assert.Equal(
            isWarned,
            found.Any(d =>
                d is { Severity: Severity.Warning }
                && d.What.StartsWith("restart=on-failure never restarts application:app", StringComparison.Ordinal)
            )
        );
    }

    [Fact]
    public void Check_KeepAliveAddressOfNoInterface_Warns()
    {
        var host = FakeHost.Complete();
        host.Addresses = [new HostAddress("lo", "127.0.0.1", 8)];
        AssertFinds(Severity.Warning, "10.0.0.1, keep_alive_ip of a, is on no interface of this host", host);
    }

    [Theory]
    [InlineData("eth0@if5", "write eth0")]
    [InlineData("ETH0", "write eth0")]
    [InlineData("eth2 eth3", "separate names by |: 'eth2|eth3'")]
    [InlineData("eth9", "write a name that ip -br link lists, or create the interface")]
    [InlineData("'eth9|eth0'", "")]
    public void Check_InterfaceThatTheHostLacks_SaysWhatToWrite(string name, string remedy)
    {
        var file = CmConfigReader.Read(Sample.Text().Replace("24, eth0,", $"24, {name},", StringComparison.Ordinal));
        var found = HostCheck
            .Check(file, FakeHost.ConfigPath, node: null, FakeHost.Complete())
            .SingleOrDefault(d => d.What.StartsWith("this host has no interface", StringComparison.Ordinal));
        Assert.Equal(remedy, found?.Remedy ?? "");
    }

    [Fact]
    public void Check_WithoutNftables_WarnsWhatIsNotCovered()
    {
        var host = FakeHost.Complete();
        host.HasNftables = false;
        AssertFinds(
            Severity.Warning,
            "libnftables.so.1 is missing: if drcmd and its guard are frozen together, this node keeps its floating "
                + "addresses for longer than D",
            host
        );
    }

    /// <summary>On the interface that its row names, the address is expected, because drcm may be running.</summary>
    [Fact]
    public void Check_HostHasAFloatingAddressAsItsOwn_Warns()
    {
        var host = FakeHost.Complete();
        host.Addresses = [new HostAddress("eth0", "10.0.0.100", 24), new HostAddress("eth1", "10.0.0.1", 24)];
        Assert.Empty(Check(host));
        host.Addresses = [new HostAddress("eth0", "10.0.0.1", 24), new HostAddress("eth1", "10.0.0.100", 24)];
        AssertFinds(Severity.Warning, "this host has 10.0.0.100 as its own on eth1, which drcm leaves there", host);
        host.Addresses = [new HostAddress("eth0", "10.0.0.1", 24), new HostAddress("eth0", "10.0.0.100", 32)];
        AssertFinds(
            Severity.Warning,
            "this host has 10.0.0.100/32 on eth0, where drcm removes it, because only the owner of ip:web "
                + "may have it there",
            host
        );
    }

    [Fact]
    public void Check_HashMissing_Warns() =>
        AssertFinds(
            Severity.Warning,
            "/etc/drcm/.auth/authkey.sha1 is missing or cannot be read",
            FakeHost.Complete().Without("/etc/drcm/.auth/authkey.sha1")
        );

    /// <summary>A node that joins needs the key of the others, not <c>drcm auth init</c>.</summary>
    [Fact]
    public void Check_KeyAndHashMissing_SaysOnlyToCopyTheKey()
    {
        var host = FakeHost.Complete().Without("/etc/drcm/.auth/authkey").Without("/etc/drcm/.auth/authkey.sha1");

        Assert.Equal(AuthKeyRules.MissingRemedy, Assert.Single(Check(host)).Remedy);
    }

    /// <summary>A key that was typed, and then saved or transferred in another way on one node.</summary>
    [Theory]
    [InlineData("correct horse battery staple, four words\r\n", "line ends of Windows")]
    [InlineData("\u00ef\u00bb\u00bfcorrect horse battery staple, four words\n", "a byte-order mark")]
    [InlineData("\u00ff\u00fec\0o\0r\0r\0e\0c\0t\0 \0h\0o\0r\0s\0e\0 \0b\0a\0t\0", "a byte-order mark")]
    [InlineData("correct horse battery staple, four words\n", null)]
    [InlineData("\u00ef\u00bb\u00bf\u0001\r\n random bytes, forty of them in this file", null)]
    public void Check_TypedKey_WarnsIfACopyMayDiffer(string secret, string? trouble)
    {
        const string key = "/etc/drcm/.auth/authkey";

        var found = Check(
            FakeHost
                .Complete()
                .WithText(key, secret)
                .With(key, 0b110_000_000, secret.Length)
                .WithText($"{key}.sha1", AuthKeyRules.OldHashOf(Encoding.Latin1.GetBytes(secret)))
        );

        Assert.Equal(
            trouble is null ? 0 : 1,
            found.Count(d => d.What.StartsWith($"{key} is text with {trouble}", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Check_HashOfTheOriginalThatIsNotTheKeys_Warns()
    {
        const string key = "/etc/drcm/.auth/authkey";
        var secret = new string('\u00e9', AuthKeyRules.KeyLength);
        var right = AuthKeyRules.OldHashOf(Encoding.Latin1.GetBytes(secret));
        FakeHost Host(string hash) =>
            FakeHost
                .Complete()
                .WithText(key, secret)
                .With(key, 0b110_000_000, secret.Length)
                .WithText($"{key}.sha1", hash);

        AssertFinds(
            Severity.Warning,
            "/etc/drcm/.auth/authkey.sha1 is not the SHA-1 of /etc/drcm/.auth/authkey",
            Host(right[1..] + "0\n")
        );
        Assert.DoesNotContain(Check(Host($"{right.ToUpperInvariant()}\n")), d =>
            d.What.Contains("SHA-1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Check_KeyUnreadable_IsAnError() =>
        AssertFinds(
            Severity.Error,
            "the auth key /etc/drcm/.auth/authkey is missing or cannot be read",
            FakeHost
                .Complete()
                .With("/etc/drcm/.auth/authkey", 0b110_000_000, AuthKeyRules.KeyLength, isReadable: false)
        );

    /// <summary>The documentation of the original gives users of its utilities read access to the key, so that is only
    /// a warning.</summary>
    [Theory]
    [InlineData(
        0b110_100_000,
        Severity.Warning,
        "/etc/drcm/.auth/authkey has mode 0640: its group can act as a node of the cluster"
    )]
    [InlineData(
        0b110_100_100,
        Severity.Warning,
        "/etc/drcm/.auth/authkey has mode 0644: every user of this host can act as a node of the cluster"
    )]
    [InlineData(0b110_110_000, Severity.Error, "/etc/drcm/.auth/authkey has mode 0660: others may replace the key")]
    [InlineData(0b110_000_010, Severity.Error, "/etc/drcm/.auth/authkey has mode 0602: others may replace the key")]
    public void Check_KeyOfOthers_ReadIsAWarningWriteAnError(int mode, Severity severity, string what) =>
        AssertFinds(
            severity,
            what,
            FakeHost
                .Complete()
                .With("/etc/drcm/.auth/authkey", mode, AuthKeyRules.KeyLength)
                .WithDirectory("/etc/drcm/.auth", 0b111_101_000)
        );

    /// <summary>A cluster whose key can be read by others, as the original documents, still starts. If others can
    /// replace the key, the cluster does not start.</summary>
    [Property]
    public void Check_AnyModeOfAKey_RefusedIfAndOnlyIfOthersMayWrite(ushort bits)
    {
        var mode = (UnixFileMode)(bits & 0b111_111_111);
        const UnixFileMode others = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

        Assert.Equal(
            (mode & others) != UnixFileMode.None,
            AuthKeyRules.Check("/k", mode, AuthKeyRules.KeyLength).Any(d => d.Severity == Severity.Error)
        );
    }

    [Theory]
    [InlineData(0, Severity.Error)]
    [InlineData(31, Severity.Error)]
    [InlineData(32, Severity.Warning)]
    [InlineData(2_000_000, Severity.Error)]
    public void Check_KeyOfWrongLength_IsFound(long length, Severity severity) =>
        Assert.Equal(
            severity,
            Assert.Single(Check(FakeHost.Complete().With("/etc/drcm/.auth/authkey", 0b110_000_000, length))).Severity
        );

    [Fact]
    public void Check_KeyDirectoryWritableByOthers_IsAnError() =>
        AssertFinds(
            Severity.Error,
            "/etc/drcm/.auth has mode 0777: others may replace the key",
            FakeHost.Complete().WithDirectory("/etc/drcm/.auth", 0b111_111_111)
        );

    [Fact]
    public void Check_SpoolWritableByOthers_IsAnError() =>
        AssertFinds(
            Severity.Error,
            "spool_dir /var/spool/drcm has mode 0777: others may forge its promises",
            FakeHost.Complete().WithDirectory("/var/spool/drcm", 0b111_111_111)
        );

    [Fact]
    public void Check_ScriptNotExecutable_IsAnError() =>
        AssertFinds(
            Severity.Error,
            "the script /etc/drcm/ip.sh of ip:web is not executable",
            FakeHost.Complete().With("/etc/drcm/ip.sh", Open)
        );

    [Fact]
    public void Check_NotRoot_Warns() =>
        AssertFinds(
            Severity.Warning,
            "this user is not root",
            new Func<FakeHost>(() =>
            {
                var host = FakeHost.Complete();
                host.IsRoot = false;
                return host;
            })()
        );

    [Fact]
    public void Check_HostnameNotInTheFile_IsAnErrorUnlessTheNodeIsNamed()
    {
        var host = FakeHost.Complete();
        host.Hostname = "z";

        AssertFinds(Severity.Error, "no [CM_NODE] has the hostname of this host, z", host);
        Assert.Empty(Check(host, new NodeId("b")));
        Assert.Equal("no [CM_NODE] has the nodename c", Assert.Single(Check(host, new NodeId("c"))).What);
    }

    /// <summary><c>drcm config apply</c> asks every node, also one that the file removes.</summary>
    [Fact]
    public void Check_NodeIsNotInTheFile_NothingPreventsATakeover()
    {
        Assert.Contains(Check(new FakeHost(), new NodeId("b")), d => d.Prevents is not null);
        Assert.DoesNotContain(Check(new FakeHost(), new NodeId("c")), d => d.Prevents is not null);
    }

    [Theory]
    [InlineData("a.example.com", true)]
    [InlineData("A.Example.COM", true)]
    [InlineData("a", true)]
    [InlineData("a.example.org", false)]
    public void Check_Hostname_IsThatOfTheNodeWhateverItsCase(string hostname, bool isIt)
    {
        var host = FakeHost.Complete();
        host.Hostname = hostname;

        Assert.Equal(isIt, Check(host).Count == 0);
        Assert.Equal(isIt, CmConfigReader.Read(Sample.Text()).Definition!.NodeOf(hostname) is not null);
    }

    [Fact]
    public void Check_Witness_NeedsNoScripts()
    {
        var file = CmConfigReader.Read(Sample.Text(rest: Sample.Node("w", 1, "witness = 1")));
        var host = FakeHost.Complete().Without("/etc/drcm/ip.sh");

        Assert.Empty(HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("w"), host));
    }

    [Fact]
    public void Check_MissingScript_PointsAtItsColumn()
    {
        var finding = Assert.Single(Check(FakeHost.Complete().Without("/etc/drcm/fs.sh")));

        Assert.Equal((16, 19), (finding.Line, finding.Column));
    }

    [Fact]
    public void Check_BadFileOfTheOriginal_FindsItsMissingScripts()
    {
        var file = CmConfigReader.Read(TestData.Read("bad.cfg"));
        var host = FakeHost.Complete();
        host.Hostname = "vm1.example.com";

        var missing = HostCheck
            .Check(file, FakeHost.ConfigPath, node: null, host)
            .Where(d => d.What.Contains("/nope.sh", StringComparison.Ordinal));

        Assert.Equal([(21, 55), (22, 55)], missing.Select(d => (d.Line, d.Column)));
    }

    /// <summary>A cluster with thousands of addresses would otherwise read the interfaces as often.</summary>
    [Fact]
    public void Addresses_AskedAgain_AreNotReadAgain()
    {
        var host = new LinuxHost();

        Assert.True(host.Addresses == host.Addresses);
    }

    [Theory]
    [InlineData("/a/b.sh --flag", "/a/b.sh")]
    [InlineData("'/a b/c.sh' x", "/a b/c.sh")]
    [InlineData("/a\\ b.sh x", "/a b.sh")]
    [InlineData("\"/a\"/b", "/a/b")]
    [InlineData("/a/b.sh; /a/c.sh", "/a/b.sh")]
    [InlineData("(cd /a; b)", "(cd")]
    [InlineData("", "")]
    public void First_Script_IsCutAsAShellWould(string script, string word) =>
        Assert.Equal(word, ScriptWords.First(script));

    private static IReadOnlyList<Diagnostic> Check(FakeHost host, NodeId? node = null) =>
        HostCheck.Check(CmConfigReader.Read(Sample.Text()), FakeHost.ConfigPath, node, host);

    private static void AssertFinds(Severity severity, string what, FakeHost host)
    {
        var finding = Assert.Single(Check(host));
        Assert.Equal((severity, what), (finding.Severity, finding.What));
    }
}
