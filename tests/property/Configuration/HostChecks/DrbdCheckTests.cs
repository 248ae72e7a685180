using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>Each fault of a DRBD resource is found with the line that mends it.</summary>
public sealed class DrbdCheckTests
{
    private const string Asks = "disk fencing=resource-and-stonith; handlers fence-peer=/usr/bin/drcm drbd fence-peer";

    [Theory]
    [InlineData("net protocol=C; " + Asks, "")]
    [InlineData("", "net { fencing resource-and-stonith; }|handlers { fence-peer \"/usr/bin/drcm drbd fence-peer\"; }")]
    [InlineData("net protocol=A; " + Asks, "net { protocol C; }")]
    [InlineData("net allow-two-primaries=yes; " + Asks, "net { allow-two-primaries no; }")]
    [InlineData(
        "options quorum=majority; options on-no-quorum=io-error; " + Asks,
        "options { quorum off; }, or add a third host with disk none"
    )]
    [InlineData("options quorum=majority", "options { on-no-quorum io-error; }", "n1", "n2", "n3")]
    [InlineData("options quorum=2; options on-no-quorum=io-error", "", "n1", "n2", "n3")]
    [InlineData("options quorum=all; options on-no-quorum=io-error", "options { quorum majority; }", "n1", "n2", "n3")]
    [InlineData(
        "options quorum=1; options on-no-quorum=io-error; " + Asks,
        "options { quorum majority; }",
        "n1",
        "n2",
        "n3"
    )]
    [InlineData(
        "net protocol=c; net after-sb-0pri=discard-zero-changes; net after-sb-1pri=consensus; "
            + "net after-sb-2pri=disconnect; "
            + Asks,
        ""
    )]
    [InlineData(
        "net after-sb-0pri=discard-least-changes; net after-sb-1pri=discard-secondary; "
            + "net after-sb-2pri=violently-as0p; "
            + Asks,
        "net { after-sb-0pri disconnect; }|net { after-sb-1pri disconnect; }|net { after-sb-2pri disconnect; }"
    )]
    public void Check_Resource_NamesTheLineToWrite(string options, string lines, params string[] hosts)
    {
        var found = Check(Resource(options, hosts.Length > 0 ? hosts : ["n1", "n2"]), out _);
        Assert.Equal(lines, string.Join('|', found.Select(f => f.Remedy.Split(": ", 2)[1].Split("; then drbdadm")[0])));
    }

    [Fact]
    public void Check_Drbd84_FencingIsInItsOwnSection()
    {
        var found = Check(Resource("handlers fence-peer=/usr/bin/drcm drbd fence-peer", ["n1", "n2"]), out _, h =>
            h.WithText("/proc/drbd", "version: 8.4.11 (api:1/proto:86-101)")
        );
        Assert.Equal(
            "write into resource r0 in /etc/drbd.d/r0.res: disk { fencing resource-and-stonith; }; "
                + "then drbdadm adjust r0",
            Assert.Single(found).Remedy
        );
    }

    /// <summary>The output is that of drbd-utils 9.22 with DRBD 8.4.11.</summary>
    [Theory]
    [InlineData("", "meta-disk\t\t\tinternal;\n disk {\n fencing         \tresource-and-stonith;\n }", "")]
    [InlineData("", "meta-disk\t\t\tinternal;", "drbdadm adjust r0")]
    [InlineData(
        "protocol        \tA;",
        "meta-disk\t\t\tinternal;\n disk {\n fencing         \tresource-and-stonith;\n }",
        "drbdadm adjust r0"
    )]
    [InlineData(
        "allow-two-primaries\tyes;",
        "meta-disk\tinternal;\n fencing\tresource-and-stonith;",
        "drbdadm adjust r0"
    )]
    [InlineData("", "", "")]
    public void Check_OptionsOfTheKernel_CountWhileItHasADisk(string net, string volume, string remedy)
    {
        var found = Check(Resource(Asks, ["n1", "n2"]), out _, host =>
        {
            host.DiskInKernel =
                $"resource r0 {{\n net {{\n {net}\n }}\n _this_host {{\n volume 0 {{\n device\t\t\tminor 0;\n"
                + $" {volume}\n }}\n }}\n}}\n";
            return host;
        });

        Assert.Equal(remedy, string.Join('|', found.Select(f => f.Remedy)));
    }

    [Fact]
    public void Check_HandlerIsNotThere_NamesItsPath() =>
        Assert.Equal(
            "the handler of r0 does not exist, so this host cannot take over: /usr/bin/drcm",
            Assert.Single(Check(Resource(Asks, ["n1", "n2"]), out _, h => h.Without("/usr/bin/drcm"))).What
        );

    [Fact]
    public void Check_NoResourceOldScriptAndNotAtBoot_AreFound()
    {
        var found = Check("", out var file, h => h.WithText("/nfs.sh", "mount").WithDirectory("/run/systemd/system"));
        Assert.Equal(
            [
                "this host has no DRBD resource r0",
                "/nfs.sh does not know drbd:r0, so it cannot mount filesystem:data",
                "this host does not start DRBD at boot, so r0 has no second copy after a reboot",
            ],
            found.Select(f => f.What)
        );
        // A takeover needs no fence device, so none is asked for.
        Assert.DoesNotContain(file.Diagnostics, d => d.What.Contains("fencing", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("drbd: --kill-users", "/usr/bin/fuser", "")]
    [InlineData("drbd: --kill-users", "/usr/bin/other", "install the package psmisc")]
    [InlineData("drbd:", "/usr/bin/fuser", "use the nfs.sh of this release")]
    public void Check_KillUsers_NeedsFuserAndAScriptThatKnowsIt(string script, string program, string remedy)
    {
        var found = Check(
            Resource(Asks, ["n1", "n2"]),
            out _,
            h => h.WithText("/nfs.sh", script).WithText(program, ""),
            options: "--kill-users"
        );

        Assert.Equal(remedy, string.Join('|', found.Select(f => f.Remedy)));
    }

    [Theory]
    [InlineData("drbd.service")]
    [InlineData("drbd@r0.target")]
    public void Check_EitherUnitStartsAtBoot_FindsNothing(string unit) =>
        Assert.Empty(
            Check(Resource(Asks, ["n1", "n2"]), out _, h =>
                h.WithDirectory("/run/systemd/system")
                    .WithText($"/etc/systemd/system/multi-user.target.wants/{unit}", "")
            )
        );

    /// <summary>The output is that of drbd-utils 9.22.</summary>
    [Fact]
    public void Check_TypingErrorInAnyFile_NamesItsLine()
    {
        var found = Assert.Single(
            Check(
                "modinfo: ERROR: Module drbd not found.\ndrbd.d/r1.res:3: Parse error: ';' expected,\n"
                    + "\tbut got 'net' (TK 262)\n",
                out _
            )
        );
        Assert.Equal(
            (
                "drbdadm cannot read its files, so DRBD cannot call the handler of r0: drbd.d/r1.res:3: Parse error: "
                    + "';' expected, but got 'net' (TK 262)",
                false
            ),
            (found.What, found.IsWatched)
        );
    }

    [Theory]
    [InlineData(Asks, true)]
    [InlineData("net protocol=A; " + Asks, false)]
    [InlineData("net protocol=C", false)]
    public void IsGuarded_OnlyWithHandlerAndProtocolC(string options, bool isGuarded) =>
        Assert.Equal(isGuarded, DrbdFile.Read(Resource(options, ["n1", "n2"]))!.IsGuarded);

    /// <summary>If their only network fails, a pair cannot tell a dead host from a cut cable, and writes
    /// wait.</summary>
    [Fact]
    public void Check_TwoNodesWithoutAWitness_AsksForASecondNetworkOnEach()
    {
        var found = Check(Resource(Asks, ["n1", "n2"]), out _, hasWitness: false);
        Assert.Equal(
            ["n1 has one keep_alive_ip", "n2 has one keep_alive_ip"],
            found.Select(f => f.What.Split(':')[0]).Order(StringComparer.Ordinal)
        );
        Assert.All(found, f =>
            Assert.Equal("add an address on another network, for example that of DRBD; or add a witness", f.Remedy)
        );
    }

    [Fact]
    public void Check_OtherHostIsNoBackupNode_SaysThatWritesWouldWait() =>
        Assert.Equal(
            "filesystem:data has no backup node, so its writes wait if the other host of r0 fails",
            Assert.Single(Check(Resource(Asks, ["n1", "n2"]), out _, backups: "")).What
        );

    private static Diagnostic[] Check(
        string resource,
        out CmConfigFile file,
        Func<FakeHost, FakeHost>? prepare = null,
        bool hasWitness = true,
        string backups = "n1:data",
        string options = ""
    )
    {
        const string witness = """

            [CM_NODE]
            nodename = n3
            hostname = n3
            keep_alive_ip = 192.0.2.3
            witness = 1
            """;
        file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_FILESYSTEMS]
            data, drbd:r0, /srv/data, /nfs.sh --type ext4 {options}
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            node_filesystems = data
            [CM_NODE]
            nodename = n2
            hostname = n2
            keep_alive_ip = 192.0.2.2
            node_backup_filesystems = {backups}
            """ + (hasWitness ? witness : "")
        );
        var host = new FakeHost { Hostname = "n1" }.WithText("/usr/bin/drcm", "");
        host.Disks["r0"] = resource;
        return
        [
            .. HostCheck
                .Check(file, FakeHost.ConfigPath, null, prepare?.Invoke(host) ?? host)
                .Where(d => $"{d.What}{d.Remedy}".Contains("r0", StringComparison.Ordinal)),
        ];
    }

    private static string Resource(string options, string[] hosts) =>
        "<config><resource name=\"r0\" conf-file-line=\"/etc/drbd.d/r0.res:1\">"
        + $"{string.Concat(hosts.Select(h => $"<host name=\"{h}\"/>"))}"
        + string.Concat(
            options
                .Split("; ", StringSplitOptions.RemoveEmptyEntries)
                .Select(o => o.Split([' ', '='], 3))
                .Select(o => $"<section name=\"{o[0]}\"><option name=\"{o[1]}\" value=\"{o[2]}\"/></section>")
        )
        + "</resource></config>";
}
