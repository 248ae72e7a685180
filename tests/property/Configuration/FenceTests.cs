using Drcm.Property.Tests.Configuration.Fencing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

public sealed class FenceTests
{
    private const string Good =
        "fence = fence_ipmilan, ip=10.9.0.1, username=admin, password=p\\#w, delay=2.5, action=reboot";

    [Fact]
    public void Read_Fence_AgentAndOptionsInOrder()
    {
        var fence = Sample.Good(Sample.Text(node1: Good)).Nodes[0].Fence!;

        Assert.Equal("fence_ipmilan", fence.Agent);
        Assert.Equal(["ip=10.9.0.1", "username=admin", "password=p#w"], fence.Options);
        Assert.True(fence.Reboots);
        Assert.Equal(TimeSpan.FromSeconds(2.5), fence.Delay);
    }

    [Fact]
    public void Shown_Secrets_AreStars()
    {
        var file = CmConfigReader.Read(Sample.Text(node1: Good));

        Assert.Contains(
            "password=***",
            file.Definition!.Nodes[0].Fence!.WithoutSecrets().Text,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("p\\#w", CanonicalText.Render(file.Definition, file.Local), StringComparison.Ordinal);
        Assert.Contains("p\\#w", CanonicalText.Render(file.Definition), StringComparison.Ordinal);
        Assert.Equal(
            "login with *** refused",
            file.Definition.Nodes[0].Fence!.WithoutSecrets("login with p#w refused")
        );
    }

    [Theory]
    [InlineData("fence = ip=10.0.0.1, password=hush", "fence does not begin with the name of an agent")]
    [InlineData("fence = bin/agent", "fence does not begin with the name of an agent")]
    [InlineData("fence = agent, hush", "an option of fence is not key=value")]
    [InlineData("fence = agent, action=status, password=hush", "action of fence is neither off nor reboot")]
    [InlineData("fence = agent, delay=hush", "delay of fence is not a number of seconds")]
    [InlineData("fence = agent, delay=-1", "delay of fence is not a number of seconds")]
    public void Read_BadFence_IsLeftOutAndNothingOfItIsQuoted(string line, string what)
    {
        var finding = Sample.Single(Sample.Text(node1: line));

        Assert.Equal((Severity.Error, what), (finding.Severity, finding.What));
        Assert.DoesNotContain("hush", finding.Render("cm.cfg"), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_ExclusiveServiceOfNodesThatCanBeFenced_NothingToSay() =>
        Assert.Empty(
            CmConfigReader.Read(Sample.Text(options: "service:web, exclusive=yes", node1: "fence = agent")).Diagnostics
        );

    [Theory]
    [InlineData(null, "the fence agent fence_x of b is missing")]
    [InlineData(0b110_100_100, "the fence agent fence_x of b is not executable")]
    [InlineData(0b111_101_101, null)]
    public void Check_AgentOfAnotherNode_MustBeInstalledHere(int? mode, string? what)
    {
        var host = FakeHost.Complete();
        if (mode is { } bits)
            host.With("/usr/sbin/fence_x", bits);
        var file = CmConfigReader.Read(Sample.Text(node1: "fence = fence_own", node2: "fence = fence_x"));

        var found = HostCheck.Check(file, FakeHost.ConfigPath, null, host);

        Assert.Equal(
            what is null ? [] : [what],
            found.Where(d => d.What.Contains("fence", StringComparison.Ordinal)).Select(d => d.What)
        );
    }

    /// <summary>If the agent leaves the host running, other nodes must not start the resources that may still run
    /// there.</summary>
    [Theory]
    [InlineData(
        "fence = fence_x",
        "service:web, with=none",
        "cuts off its storage and leaves its host running: after a crash service:web still waits for its reboot"
    )]
    // The service has the same home and backups as the file system, but that may be chance. Only with= in its row
    // counts.
    [InlineData(
        "fence = fence_x",
        "filesystem:data, exclusive=yes\nservice:web",
        "cuts off its storage and leaves its host running: after a crash service:web still waits for its reboot"
    )]
    [InlineData("fence = fence_x", "filesystem:data, exclusive=yes\nservice:web, with=filesystem:data", null)]
    [InlineData(
        "fence = fence_x, devices=/dev/sdc",
        "service:web, with=none\nfilesystem:data",
        "cuts off its storage and leaves its host running: after a crash filesystem:data still waits for its reboot"
    )]
    [InlineData("fence = fence_x, devices=/dev/sdb", "service:web, with=none\nfilesystem:data", null)]
    [InlineData("fence = fence_x, action=reboot", "service:web, with=none\nfilesystem:data", "has no action reboot")]
    public void Check_AgentThatCutsOffStorage_NamesWhatItDoesNotRelease(string fence, string exclusive, string? what)
    {
        var host = FakeHost.Complete().With("/usr/sbin/fence_x", 0b111_101_101);
        host.Agents["/usr/sbin/fence_x"] = AgentMetadata.Read(
            "fence_x",
            0,
            AgentMetadataTests.Metadata("<action name='on' on_target='1' automatic='1'/><action name='off'/>")
        );
        var text = Sample
            .Text(
                options: $"{exclusive}, exclusive=yes",
                node2: $"{fence}\nnode_backup_services = a:web\nnode_backup_filesystems = a:data"
            )
            .Replace("tmp1", "/dev/sdb1", StringComparison.Ordinal);

        var found = HostCheck
            .Check(CmConfigReader.Read(text), FakeHost.ConfigPath, null, host)
            .Where(d => d.What.Contains("fence", StringComparison.Ordinal));

        Assert.Equal(what is null ? [] : [$"the fence agent fence_x of b {what}"], found.Select(d => d.What));
    }

    [Fact]
    public void Check_OptionForAnEarlySuccess_IsAWarning()
    {
        var host = FakeHost.Complete().With("/usr/sbin/fence_azure_arm", 0b111_101_101);
        host.Agents["/usr/sbin/fence_azure_arm"] = AgentMetadata.Read("fence_azure_arm", 0, "");
        var file = CmConfigReader.Read(Sample.Text(node2: "fence = fence_azure_arm, network-fencing=1"));

        var finding = Assert.Single(HostCheck.Check(file, FakeHost.ConfigPath, null, host));

        Assert.Equal((Severity.Warning, "remove network_fencing from fence"), (finding.Severity, finding.Remedy));
        Assert.StartsWith(
            "the fence agent fence_azure_arm of b is run without its option network_fencing: ",
            finding.What,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Check_BrokenAgent_IsAnError()
    {
        var host = FakeHost.Complete().With("/usr/sbin/fence_x", 0b111_101_101);
        host.Agents["/usr/sbin/fence_x"] = AgentMetadata.Read("/usr/sbin/fence_x", exitCode: null, "");

        var finding = Assert.Single(
            HostCheck.Check(CmConfigReader.Read(Sample.Text(node2: "fence = fence_x")), FakeHost.ConfigPath, null, host)
        );

        Assert.Equal(
            (Severity.Error, "the fence agent fence_x of b did not print its metadata within 10 s"),
            (finding.Severity, finding.What)
        );
    }
}
