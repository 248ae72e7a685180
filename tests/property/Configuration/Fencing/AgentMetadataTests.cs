using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Fencing;

/// <summary>Metadata that fence agents print for <c>-o metadata</c>, by the documented schema.</summary>
public sealed class AgentMetadataTests
{
    [Theory]
    [InlineData(
        "<action name='on' automatic='0'/><action name='off'/><action name='reboot'/><action name='status'/>",
        FenceReach.Power
    )]
    [InlineData(
        "<action name='on' on_target='1' automatic='1'/><action name='off'/><action name='status'/>",
        FenceReach.Storage
    )]
    [InlineData("<action name='on' automatic='1'/><action name='off'/><action name='list'/>", FenceReach.Storage)]
    // An older agent for switch ports, without the attribute "automatic". Only agents that leave the host running offer
    // "on" without "reboot".
    [InlineData("<action name='on'/><action name='off'/>", FenceReach.Storage)]
    // An agent that waits for a message of the crashed kernel, and one for a serial cable at the reset button.
    [InlineData("<action name='off'/><action name='monitor'/>", FenceReach.Power)]
    [InlineData("<action name='reboot'/><action name='monitor'/>", FenceReach.Power)]
    public void Read_Actions_SayWhatOffTakesFromTheNode(string actions, FenceReach reach) =>
        Assert.Equal(reach, Facts("fence_x", Metadata(actions)).Reach);

    [Theory]
    [InlineData("fence_heuristics_ping", FenceReach.Nothing)]
    [InlineData("/usr/sbin/fence_aws_vpc_net", FenceReach.Nothing)]
    [InlineData("fence_ipmilan", FenceReach.Power)]
    public void Read_AgentThatNamesRebootAndStopsNothing_IsKnownByItsName(string agent, FenceReach reach) =>
        Assert.Equal(
            reach,
            Facts(agent, Metadata("<action name='on'/><action name='off'/><action name='reboot'/>")).Reach
        );

    /// <summary>stdout and stderr are read as one stream.</summary>
    [Fact]
    public void Read_WarningsAroundTheMetadata_AreLeftOut()
    {
        var read = AgentMetadata.Read(
            "fence_x",
            0,
            $"SyntaxWarning: invalid escape sequence\n{Metadata("<action name='off'/>")}\nclosing <stdin>\n"
        );

        Assert.Equal((null, FenceReach.Power), (read.Problem, read.Facts!.Reach));
    }

    [Theory]
    [InlineData(null, "", "did not print its metadata within 10 s")]
    [InlineData(0, "<resource-agent name='x'><actions><action name='off'/>", "prints damaged metadata: ")]
    [InlineData(
        0,
        "<resource-agent name='x'><actions><action name='status'/></actions></resource-agent>",
        "has neither off nor reboot among its actions"
    )]
    public void Read_BrokenAgent_CannotBeUsed(int? exitCode, string output, string problem)
    {
        var read = AgentMetadata.Read("fence_x", exitCode, output);

        Assert.Null(read.Facts);
        Assert.StartsWith(problem, read.Problem, StringComparison.Ordinal);
        Assert.NotEmpty(read.Remedy);
    }

    /// <summary>The first release asked no agent for metadata, so a site's own programs without metadata must still
    /// work.</summary>
    [Theory]
    [InlineData(0, "")]
    [InlineData(0, "cat: /etc/plug.conf: No such file or directory")]
    [InlineData(1, "")]
    [InlineData(1, "unknown action metadata")]
    [InlineData(2, "/etc/drcm/plug: 3: ip: parameter not set")]
    [InlineData(255, "usage: plug")]
    [InlineData(1, "Traceback (most recent call last):\n  File \"plug\", line 3\nKeyError: 'nodename'\n")]
    public void Read_ProgramWithoutMetadata_SwitchesOffAsBefore(int exitCode, string output)
    {
        var read = AgentMetadata.Read("/etc/drcm/plug", exitCode, output);

        Assert.Equal((null, FenceReach.Power, true), (read.Problem, read.Facts!.Reach, read.Facts.Knows("reboot")));
    }

    [Theory]
    [InlineData(127, "/usr/bin/env: 'python': No such file or directory")]
    [InlineData(127, "plug: 2: jq: not found")]
    [InlineData(126, "")]
    [InlineData(139, "")]
    [InlineData(2, "plug: 4: Syntax error: end of file unexpected")]
    [InlineData(2, "plug: 2: .: cannot open /usr/lib/plug.sh: No such file")]
    [InlineData(2, "Can't locate Net/Telnet.pm in @INC\nBEGIN failed--compilation aborted at plug line 2.")]
    [InlineData(1, "  File \"plug\", line 2\nSyntaxError: invalid syntax")]
    [InlineData(1, "Traceback (most recent call last):\nAttributeError: module 'lib' has no attribute 'X509'")]
    public void Read_ProgramThatCannotRun_IsReported(int exitCode, string output) =>
        Assert.StartsWith(
            $"cannot run (exit {exitCode}",
            AgentMetadata.Read("/etc/drcm/plug", exitCode, output).Problem,
            StringComparison.Ordinal
        );

    [Fact]
    public void Read_AgentThatLacksAModule_IsNamedWithItsLastWords_AndKnownByItsName()
    {
        const string traceback = "Traceback (most recent call last):\nModuleNotFoundError: No module named 'pexpect'\n";

        Assert.Equal(
            "cannot run (exit 1: ModuleNotFoundError: No module named 'pexpect')",
            AgentMetadata.Read("fence_apc", 1, traceback).Problem
        );
        Assert.Equal(FenceReach.Storage, AgentMetadata.Read("fence_scsi", 1, traceback).Facts!.Reach);
    }

    [Theory]
    // An agent without these parameters has the limit that every agent had in the first release.
    [InlineData("", "", 60, 20)]
    // With power_timeout, an agent asks for the state that many times. Each time takes up to 4 × 3 s, and a pause of 1
    // s.
    [InlineData("power_timeout=20", "", 300, 20)]
    [InlineData("power_timeout=20 login_timeout=10", "", 305, 25)]
    [InlineData("power_timeout=150", "power_timeout=30", 440, 20)]
    [InlineData("power_timeout=150", "power-timeout=30", 440, 20)]
    [InlineData("power_timeout=50", "power_timeout=soon", 720, 20)]
    [InlineData("power_timeout=20 stonith_status_sleep=1", "stonith_status_sleep=5", 380, 20)]
    [InlineData("power_timeout=10 apitimeout=60", "", 688, 68)]
    // Two power supplies.
    [InlineData("power_timeout=20 plug_separator=,", "port=3,4", 572, 32)]
    [InlineData("power_wait=4 shell_timeout=5", "login_timeout=1", 68, 24)]
    [InlineData("timeout=60", "", 120, 80)]
    [InlineData("retry_on=3", "action=reboot", 180, 20)]
    [InlineData("power_timeout=20 retry_on=1", "action=reboot", 580, 20)]
    // The upper bound of the limit, also for an agent that would wait forever.
    [InlineData("operation_timeout=900 power_timeout=300", "power_timeout=900", 1800, 20)]
    [InlineData("", "power_timeout=0", 1800, 20)]
    [InlineData("shell_timeout=500", "", 1800, 120)]
    public void Limits_ComeFromTheNodesLineThenTheMetadata(string defaults, string options, double action, double look)
    {
        var parameters = defaults
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(d => d.Split('='))
            .Select(d => $"<parameter name='{d[0]}'><content type='second' default='{d[1]}'/></parameter>");
        var facts = Facts(
            "fence_x",
            Metadata("<action name='off'/><action name='reboot'/>", string.Concat(parameters))
        );
        var reboots = options == "action=reboot";
        var fence = new FenceDefinition(
            "fence_x",
            reboots || options.Length == 0 ? [] : [options],
            reboots,
            TimeSpan.Zero
        );

        Assert.Equal((action, look), (facts.ActionLimit(fence).TotalSeconds, facts.LookLimit(fence).TotalSeconds));
    }

    /// <summary>With these options, the agents report success while the host may still write to its disks.</summary>
    [Theory]
    [InlineData("fence_azure_arm", "network_fencing=1", false)]
    [InlineData("/usr/sbin/fence_azure_arm", "network-fencing=0", false)]
    [InlineData("fence_gce", "earlyexit=1", false)]
    [InlineData("fence_gce", "warntimeout=30", false)]
    [InlineData("fence_virsh", "missing_as_off=1", false)]
    [InlineData("fence_ipmilan", "method=cycle", false)]
    [InlineData("fence_ipmilan", "method=onoff", true)]
    [InlineData("fence_x", "network_fencing=1", true)]
    public void LeftOut_OptionForAnEarlySuccess_IsNotPassedOn(string agent, string option, bool isPassedOn)
    {
        const string method = "<parameter name='method'><content type='select' default='onoff'/></parameter>";
        var facts = Facts(agent, Metadata("<action name='off'/><action name='reboot'/>", method));
        var fence = new FenceDefinition(agent, ["ip=192.0.2.9", option], Reboots: true, TimeSpan.Zero);

        string[] expected = isPassedOn ? ["ip=192.0.2.9", option] : ["ip=192.0.2.9"];
        Assert.Equal(expected, AsyncOptions.LeftOut(fence, facts).Options);
    }

    /// <summary>A reset is the only method of some agents.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("<parameter name='method'><content type='select' default='cycle'/></parameter>")]
    public void LeftOut_AgentThatCanOnlyCycle_KeepsItsMethod(string parameters)
    {
        var facts = Facts("fence_rcd_serial", Metadata("<action name='reboot'/>", parameters));
        var fence = new FenceDefinition("fence_rcd_serial", ["method=cycle"], Reboots: true, TimeSpan.Zero);

        Assert.Equal(fence, AsyncOptions.LeftOut(fence, facts));
    }

    private static AgentFacts Facts(string agent, string output) => AgentMetadata.Read(agent, 0, output).Facts!;

    internal static string Metadata(string actions, string parameters = "") =>
        $"""
            <?xml version="1.0" ?>
            <resource-agent name="fence_x" shortdesc="Fence agent of a test" >
            <longdesc>By the schema of FenceAgentAPI.</longdesc>
            <vendor-url></vendor-url>
            <parameters>
            	<parameter name="action" unique="0" required="1">
            		<getopt mixed="-o, --action=[action]" /><content type="string" default="off" />
            	</parameter>{parameters}
            </parameters>
            <actions>{actions}</actions>
            </resource-agent>
            """;
}
