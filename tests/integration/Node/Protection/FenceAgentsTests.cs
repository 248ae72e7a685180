using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Protection.Fencing;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Protection;

/// <summary>Real agents, as shell programs that follow the convention.</summary>
public sealed class FenceAgentsTests : IDisposable
{
    /// <summary>The actions of an agent whose power switch is a file: "off" deletes the file.</summary>
    private const string Device = """
        case $action in
            off) rm -f "$0.power" ;;
            reboot) echo again > "$0.power" ;;
            status) test -e "$0.power" || exit 2 ;;
        esac
        """;

    private static readonly SlotId Disk = new(new ResourceId(ResourceKind.Filesystem, "data"), new NodeId("n3"));

    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Off_HonestAgent_GetsItsOptionsAndSwitchesOff()
    {
        var agent = Agent(Device);
        await File.WriteAllTextAsync(agent + ".power", "on", Test);

        Assert.Equal(FenceOutcome.Ended, await FenceAsync(agent, "ip=10.0.0.9", "password=hush"));

        Assert.False(File.Exists(agent + ".power"));
        Assert.Equal(
            ["ip=10.0.0.9 password=hush nodename=n3 action=off", "ip=10.0.0.9 password=hush nodename=n3 action=status"],
            Asked(agent)
        );
    }

    /// <summary>A site's own programs do not know the action "metadata". They read their action only from stdin, so
    /// stdin must name one that fences nobody.</summary>
    [Fact]
    public async Task Off_AgentWithoutMetadata_IsBelievedAsBefore()
    {
        var agent = Write(
            """
            #!/bin/sh
            action=reboot
            while read -r line; do case $line in action=*) action=${line#action=} ;; esac; done
            echo "$action" >> "$0.asked"
            test "$action" != status || exit 2
            """
        );

        Assert.Equal(FenceOutcome.Ended, await FenceAsync(agent));

        Assert.Equal(["metadata", "off", "status"], Asked(agent));
    }

    [Fact]
    public async Task Reboot_HonestAgent_IsBelieved()
    {
        var agent = Agent(Device);

        Assert.Equal(
            FenceOutcome.Ended,
            await FenceAsync(
                Step(agent) with
                {
                    Agent = new FenceDefinition(agent, [], Reboots: true, TimeSpan.Zero),
                },
                Test
            )
        );

        Assert.Equal("again\n", await File.ReadAllTextAsync(agent + ".power", Test));
    }

    /// <summary>The success of such an agent would not show that the host is stopped.</summary>
    [Theory]
    [InlineData("<action name='on' on_target='1' automatic='1'/><action name='off'/><action name='status'/>")]
    [InlineData("<action name='on' automatic='1'/><action name='off'/><action name='list'/><action name='status'/>")]
    public async Task Off_AgentThatLeavesTheHostRunning_IsNotRunForNothing(string actions)
    {
        var agent = Agent(Device, actions);

        var outcome = await FenceAsync(agent);

        Assert.Equal(FenceEnd.NotReached, outcome.End);
        Assert.Contains("its host still runs", outcome.Why, StringComparison.Ordinal);
        Assert.Empty(Asked(agent));
    }

    [Fact]
    public async Task Off_AgentThatCutsOffStorage_ReportsNoMoreThanThat()
    {
        var agent = Agent(
            Device,
            "<action name='on' on_target='1' automatic='1'/><action name='off'/><action name='status'/>"
        );

        Assert.Equal(FenceOutcome.StorageCut, await FenceAsync(Step(agent) with { OnStorage = [Disk] }, Test));
    }

    /// <summary>The volume dm-0 is on sdb1, which has the label data.</summary>
    [Theory]
    [InlineData("LABEL=data", "/dev/sdb", true)]
    [InlineData("LABEL=data", "/dev/sdc", false)]
    [InlineData("/dev/vg/data", "/dev/sdb", true)]
    [InlineData("/dev/vg/data", "/dev/sdc", false)]
    [InlineData("/dev/vg/inactive", "/dev/sdc", true)]
    [InlineData("LABEL=data", "/dev/sdc /dev/unknown", true)]
    public async Task Off_DiskHasAnotherName_CountsUnlessTheKernelContradicts(string source, string devices, bool isCut)
    {
        string[] folders = ["sdb/device", "sdb/slaves", "sdb/sdb1", "sdc/device", "sdc/slaves", "dm-0/slaves/sdb1"];
        foreach (var folder in folders.Select(f => $"sys/class/block/{f}").Append("dev/vg").Append("dev/disk/by-label"))
            Directory.CreateDirectory(_directory[folder]);
        string[] files = ["dev/sdb", "dev/sdb1", "dev/sdc", "dev/dm-0", "sys/class/block/sdb/sdb1/partition"];
        foreach (var file in files)
            _directory.Write(file, "");
        File.CreateSymbolicLink(_directory["sys/class/block/sdb1"], "sdb/sdb1");
        File.CreateSymbolicLink(_directory["dev/disk/by-label/data"], "../../sdb1");
        File.CreateSymbolicLink(_directory["dev/vg/data"], "../dm-0");
        var text = $"""
            [CM_SERVER]
            [CM_FILESYSTEMS]
            data, {source}, /srv/data, /etc/drcm/resources/nfs.sh
            [CM_OPTIONS]
            filesystem:data, exclusive=yes
            [CM_NODE]
            nodename = n3
            hostname = n3
            keep_alive_ip = 192.0.2.3
            node_filesystems = data
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            node_backup_filesystems = n3:data
            """;
        var agents = new FenceAgents(new NodeId("n1"), new ScriptRunner()) { Disks = new(_directory.Root) };
        agents.Follow(CmConfigReader.Read(text).Definition!);
        var agent = Agent(Device, "<action name='on' on_target='1' automatic='1'/><action name='off'/>");

        var outcome = await agents.FenceAsync(Step(agent, $"devices={devices}") with { OnStorage = [Disk] }, Test);

        var why = $"devices= of {agent} lacks the disk of filesystem:data; add it to the fence line of n3";
        Assert.Equal(isCut ? FenceOutcome.StorageCut : new FenceOutcome(FenceEnd.NotReached, why), outcome);
    }

    [Fact]
    public async Task Off_AgentThatLies_ItsOwnStatusContradictsIt()
    {
        var outcome = await FenceAsync(Agent("exit 0"));

        Assert.Equal(FenceEnd.Failed, outcome.End);
        Assert.Contains("its status is on", outcome.Why, StringComparison.Ordinal);
    }

    /// <summary>A second look at a slow management board would only delay the takeover.</summary>
    [Fact]
    public async Task Off_AgentThatChecksTheStateItself_IsAskedOnce()
    {
        var agent = Agent(Device);
        var metadata = await File.ReadAllTextAsync(agent + ".xml", Test);
        await File.WriteAllTextAsync(
            agent + ".xml",
            metadata.Replace(
                "<parameters/>",
                "<parameters><parameter name='power_timeout'><content type='second' "
                    + "default='20'/></parameter></parameters>",
                StringComparison.Ordinal
            ),
            Test
        );

        Assert.Equal(FenceOutcome.Ended, await FenceAsync(agent));

        Assert.Equal(["nodename=n3 action=off"], Asked(agent));
    }

    /// <summary>With this option, the agent reports success as soon as the host's network is cut off. It then takes
    /// some time to switch the host off, and until then the host writes to its disks.</summary>
    [Fact]
    public async Task Off_AgentThatMayCutOnlyTheNetwork_IsToldToSwitchOff()
    {
        var agent = Agent(
            $"""
            case $all in
                *network-fencing=1*) test $action != status || exit 2 ;;
                *) {Device} ;;
            esac
            """,
            name: "fence_azure_arm"
        );
        await File.WriteAllTextAsync(agent + ".power", "on", Test);

        Assert.Equal(FenceOutcome.Ended, await FenceAsync(agent, "network-fencing=1"));

        Assert.False(File.Exists(agent + ".power"));
    }

    [Fact]
    public async Task Off_AgentWithoutStatus_IsNotAskedForIt()
    {
        var agent = Agent("exit 0", "<action name='off'/><action name='monitor'/>");

        Assert.Equal(FenceOutcome.Ended, await FenceAsync(agent));

        Assert.Equal(["nodename=n3 action=off"], Asked(agent));
    }

    /// <summary>Agents exit with 1 whether the device refused or never answered. The action "status" tells the two
    /// cases apart.</summary>
    [Theory]
    [InlineData("echo 'login of admin with hush failed' >&2; exit 1", FenceEnd.NotReached)]
    [InlineData("test $action = status || { echo 'hush: the outlet stays on' >&2; exit 1; }", FenceEnd.Failed)]
    public async Task Off_AgentThatFails_SaysWhyWithoutSecrets(string text, FenceEnd end)
    {
        var outcome = await FenceAsync(Agent(text), "password=hush");

        Assert.Equal(end, outcome.End);
        Assert.Contains("***", outcome.Why, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", outcome.Why, StringComparison.Ordinal);
    }

    /// <summary>3 s to start, 0.2 s for the login, 0.8 s for commands, and twice 0.5 s for the change: 5 s in all, not
    /// the fixed minute that every agent had before.</summary>
    [Fact]
    public async Task Off_AgentThatHangs_HasTheTimeoutsOfItsNode()
    {
        var outcome = await FenceAsync(
            Agent("test $action = status || sleep 600"),
            "login_timeout=0.2",
            "shell_timeout=0.2",
            "power_timeout=0.5"
        );

        Assert.Equal(FenceEnd.Failed, outcome.End);
        // A busy machine ends the agent some seconds late.
        Assert.Matches("^timed out after ([5-9][0-9]{3} ms|[1-5][0-9][.][0-9] s) ", outcome.Why);
    }

    [Fact]
    public async Task Off_AgentThatHangsAndIgnoresTerm_EndsWhenTheCallerGivesUp()
    {
        using var timeout = new CancellationTokenSource();
        var agent = Agent("trap '' TERM\ntouch \"$0.started\"\nwhile :; do sleep 600; done");
        var fencing = FenceAsync(Step(agent), timeout.Token);
        await Wait.UntilAsync(() => File.Exists(agent + ".started"), Test);

        await timeout.CancelAsync();

        Assert.Contains("killed", (await fencing).Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Off_AgentThatIsMissing_NamesIt() =>
        Assert.Equal(
            new FenceOutcome(FenceEnd.NotReached, "the agent fence_nowhere is missing on n1"),
            await FenceAsync("fence_nowhere")
        );

    /// <summary>Without its metadata, it is unknown whether the agent's action "off" stops the host. So the agent does
    /// not run until its metadata can be read.</summary>
    [Fact]
    public async Task Off_AgentWithDamagedMetadata_IsAskedAgainAndThenRun()
    {
        var agent = Agent(Device);
        var metadata = await File.ReadAllTextAsync(agent + ".xml", Test);
        await File.WriteAllTextAsync(agent + ".xml", metadata[..^20], Test);
        var agents = Agents();

        Assert.Contains(
            "prints damaged metadata",
            (await agents.FenceAsync(Step(agent), Test)).Why,
            StringComparison.Ordinal
        );
        Assert.Empty(Asked(agent));

        await File.WriteAllTextAsync(agent + ".xml", metadata, Test);
        Assert.Equal(FenceOutcome.Ended, await agents.FenceAsync(Step(agent), Test));
    }

    private static string[] Asked(string agent) =>
        File.Exists(agent + ".asked") ? File.ReadAllLines(agent + ".asked") : [];

    private string Write(string text, string name = "fence_test") => _directory.Write(name, text, isProgram: true);

    /// <param name="actions">The actions in the agent's metadata; null: those of a power switch.</param>
    private string Agent(string text, string? actions = null, string name = "fence_test")
    {
        var agent = Write(
            name: name,
            text: $$"""
            #!/bin/sh
            if [ "$1" = -o ]; then exec cat "$0.xml"; fi
            all=
            while read -r line; do
                all="$all $line"
                case $line in action=*) action=${line#action=} ;; esac
            done
            echo "${all# }" >> "$0.asked"
            {{text}}
            """
        );
        actions ??=
            "<action name='on' automatic='0'/><action name='off'/><action name='reboot'/><action "
            + "name='status'/><action name='monitor'/>";
        File.WriteAllText(
            agent + ".xml",
            "<?xml version=\"1.0\" ?>\n<resource-agent name=\"fence_test\" shortdesc=\"Of a test\" >\n<parameters/>\n"
                + $"<actions>{actions}</actions>\n</resource-agent>\n"
        );
        return agent;
    }

    private static FenceAgents Agents() =>
        new(new NodeId("n1"), new ScriptRunner(new ScriptRunnerOptions { Grace = TimeSpan.FromMilliseconds(200) }));

    private static FenceStep Step(string agent, params string[] options) =>
        new(
            new NodeId("n3"),
            new FenceDefinition(agent, [.. options], Reboots: false, TimeSpan.Zero),
            "the test wants it"
        );

    private static Task<FenceOutcome> FenceAsync(string agent, params string[] options) =>
        FenceAsync(Step(agent, options), Test);

    private static Task<FenceOutcome> FenceAsync(FenceStep step, CancellationToken cancellationToken) =>
        Agents().FenceAsync(step, cancellationToken);
}
