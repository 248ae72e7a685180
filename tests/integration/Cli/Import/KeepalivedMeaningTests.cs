using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Keepalived;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>An imported cluster does what keepalived did.</summary>
public sealed class KeepalivedMeaningTests
{
    private const string Server = """
        virtual_server 192.0.2.50 80
        {
            lb_algo rr  # in turns
            lb_kind DR
            real_server 192.0.2.21 80 { MISC_CHECK { misc_path "/bin/ask 'a  b' {#}" } }
        }
        """;

    [Theory]
    [InlineData("priority 100", "priority 100", true)]
    [InlineData("state MASTER", "state BACKUP", true)]
    [InlineData("preempt_delay 60", "", true)]
    [InlineData("priority 101", "priority 100", false)]
    public void Import_EqualPriorities_GiveNoFailback(string first, string second, bool isManual) =>
        Assert.Equal(
            isManual,
            Import(Instance(first), Instance(second)).Resources[0].Options.Contains("failback=manual")
        );

    [Theory]
    [InlineData("nopreempt", true)]
    [InlineData("nopreempt\nstate MASTER", false)]
    [InlineData("", false)]
    public void Import_WeightThatTheBackupIgnored_IsListed(string backup, bool isListed)
    {
        const string script = "vrrp_script ask {\nscript /bin/ask\nweight -20\n}\n";
        const string tracks = "track_script { ask }\n";

        var cluster = Import(script + Instance($"{tracks}priority 101"), script + Instance(tracks + backup));

        Assert.Equal(isListed, cluster.Left.Any(l => l.Contains("alone moved nothing", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("/bin/ask", 1)]
    [InlineData("curl -sf http://127.0.0.1:8008/primary", 1)]
    [InlineData("pidof haproxy", 0)]
    public void Import_ChecksThatMayLookForARole_NameTheKeyOnce(string command, int lines)
    {
        var text = $$"""
            vrrp_script one { script "{{command}}" }
            vrrp_script two { script "{{command}}" }
            {{Instance("track_script {\none\ntwo\n}")}}
            """;

        Assert.Equal(lines, Import(text, text).Carried.Count(l => l.Contains("expect=one", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("label eth1:web", "eth1:web", false)]
    [InlineData("dev eth2 label eth2:0", "eth2:0", false)]
    [InlineData("dev eth2 label shop:front", "eth2", true)]
    [InlineData("label front", "eth1", true)]
    public void Import_Label_NeverChangesTheInterface(string words, string device, bool isListed)
    {
        var text = $"vrrp_instance web {{\ninterface eth1\nvirtual_ipaddress {{ 192.0.2.50/24 {words} }}\n}}\n";

        var cluster = Import(text, text);

        Assert.Equal(device, cluster.Resources[0].Values[2]);
        Assert.Equal(isListed, cluster.Left.Any(l => l.StartsWith("label ", StringComparison.Ordinal)));
    }

    [Fact]
    public void Import_InstanceWithoutInterface_GuessesNone()
    {
        var address = Assert.IsType<IpAddressDefinition>(Read(Import(Instance(""), Instance(""))).Resources[0]);

        Assert.Equal(("auto/24", "auto"), (address.Netmask, address.Interface));
    }

    [Theory]
    [InlineData("192.0.2.25", "smtp_alert", "192.0.2.25")]
    [InlineData("2001:db8::25 587", "smtp_alert true", "[2001:db8::25]:587")]
    [InlineData("mail.example.com", "", "mail.example.com")]
    public void Import_MailSettings_BecomeAnAlertRow(string server, string alert, string relay)
    {
        var text = $$"""
            global_defs {
                notification_email {
                    ops@example.com
                    "On Call <pager@example.com>"
                }
                notification_email_from lb@example.com
                smtp_server {{server}}
            }
            {{Instance(alert)}}
            """;

        var cluster = Import(text, text);

        var row = Assert.Single(Read(cluster).Alerts);
        Assert.Equal(["ops@example.com", "pager@example.com"], row.To);
        Assert.Equal(("lb@example.com", relay), (row.From, row.Relay));
        Assert.Equal(alert.Length == 0 ? 1 : 0, cluster.Left.Count(l => l.Contains("mail", StringComparison.Ordinal)));
    }

    [Fact]
    public void Import_VirtualServers_AreKeptWordForWordAndCheckedOnEveryNode()
    {
        var cluster = Import(
            $"{Instance("")}{Server} static_routes {{ }}",
            Instance("") + Server.Replace("    ", "\t")
        );

        Assert.EndsWith($"keepalived.conf(5)\n{Server}\n", cluster.Balancer, StringComparison.Ordinal);
        var definition = Read(cluster);
        Assert.All(definition.Nodes, n =>
            Assert.Contains(new ResourceId(ResourceKind.Service, "lvs"), n.HomeResources)
        );
        Assert.Equal("service drcm-lvs", Assert.Single(definition.Checks).Target);
        Assert.Equal(["check:lvs"], cluster.Resources[0].Related("with"));
    }

    [Fact]
    public void Import_VirtualServerOfOneNode_AppliesOnlyThere() =>
        Assert.EndsWith(
            $"{Server}\n@n2 virtual_server fwmark 1 {{\n@n2 lb_kind DR }}\n",
            Import(
                Instance("") + Server,
                $"{Instance("")}{Server}\nvirtual_server fwmark 1 {{\nlb_kind DR }}"
            ).Balancer,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("lvs_sync_daemon eth1 web", "", "eth1 id 51")]
    [InlineData("lvs_sync_daemon eth1 web 7", "", "eth1 id 7")]
    [InlineData("lvs_sync_daemon eth1 ttl 2 inst web id 7", "", "eth1 ttl 2 id 7")]
    [InlineData("lvs_sync_daemon eth1", "", "eth1")]
    [InlineData("", "lvs_sync_daemon_interface eth1", "eth1 id 51")]
    public void Import_SyncDaemon_LosesItsInstanceAndKeepsItsId(string global, string own, string expected)
    {
        var text = $"global_defs {{\nrouter_id a\nlvs_flush\n{global}\n}}\n{Instance(own)}{Server}";

        var cluster = Import(text, text);

        Assert.Contains(
            $"global_defs {{\n    lvs_flush\n    lvs_sync_daemon {expected}\n}}\n",
            cluster.Balancer,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(cluster.Left, l => l.Contains("lvs_", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("lb_kind NAT", "ip:web, ip:gateway move separately")]
    [InlineData("lb_kind DR\nreal_server 192.0.2.12 80 { }", "n2 is also a real server")]
    [InlineData("lb_kind DR\ninclude servers.conf", "needs an absolute path")]
    public void Import_VirtualServerThatNeedsCare_IsListed(string lines, string remark)
    {
        var text = $$"""
            {{Instance("")}}
            vrrp_instance gateway { virtual_ipaddress { 10.0.0.1/24 } }
            virtual_server 192.0.2.50 80 {
            {{lines}}
            }
            """;

        Assert.Contains(remark, Import(text, text).Left[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Command_VirtualServers_WritesTheSecondFileAndOverwritesNone()
    {
        var token = TestContext.Current.CancellationToken;
        using var directory = new TemporaryDirectory();
        var (source, output, second) = (directory["old"], directory["cm.cfg"], directory["lvs.conf"]);
        string[] words = ["import", "keepalived", $"n1={source}", "--output", output];
        await File.WriteAllTextAsync(source, Instance("") + Server, token);

        await RunCommand.ToEndAsync(words, token);
        File.Delete(output);
        var same = await RunCommand.ToEndAsync(words, token);
        File.Delete(output);
        await File.WriteAllTextAsync(source, Instance("") + Server.Replace("rr", "wlc"), token);
        var other = await RunCommand.ToEndAsync(words, token);

        Assert.Contains($"left to you: {second}: install it", same.Errors, StringComparison.Ordinal);
        Assert.StartsWith($"drcm: {second} exists", other.Errors, StringComparison.Ordinal);
        Assert.Contains(Server, await File.ReadAllTextAsync(second, token), StringComparison.Ordinal);
        Assert.False(File.Exists(output));
    }

    private static string Instance(string line) =>
        $"vrrp_instance web {{\n{line}\nvirtual_router_id 51\nvirtual_ipaddress {{ 192.0.2.50/24 }}\n}}\n";

    private static ImportedCluster Import(string first, string second) =>
        KeepalivedImport.Of([("n1", first), ("n2", second)], "192.0.2.11 n1\n192.0.2.12 n2\n");

    private static ClusterDefinition Read(ImportedCluster cluster)
    {
        var file = CmConfigReader.Read(cluster.Render(""));
        Assert.Empty(file.Diagnostics.Select(d => d.Render("cm.cfg")));
        return file.Definition!;
    }
}
