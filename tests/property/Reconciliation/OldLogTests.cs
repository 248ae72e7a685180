using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A daemon reads old configurations before the present one.</summary>
public sealed class OldLogTests
{
    private const string Rows = "[CM_IPADDRS]\nfront, 192.0.2.9, 24, eth0, /ip.sh";
    private const string OldAddress = $"{Rows}\nold, 192.0.2.7, 24, eth0, /ip.sh";
    private const string OldCrontab = "[CM_CRONTABS]\nold, /old, /etc/cron.d, /cron.sh";

    [Theory]
    [InlineData(OldAddress, "192.0.2.7/24", false)]
    [InlineData(OldAddress, "192.0.2.7/24", true)]
    [InlineData("[CM_IPADDRS]\nfront, 192.0.2.7, 24, eth0, /ip.sh", "192.0.2.7/24", false)]
    [InlineData("[CM_IPADDRS]\nfront, 192.0.2.7, 24, eth0, /ip.sh", "192.0.2.7/24", true)]
    [InlineData(OldCrontab, "/old", false)]
    [InlineData(OldCrontab, "/old", true)]
    public void Start_HostHasWhatARowOnceNamed_ItStaysAndThePresentRowIsLookedFor(
        string former,
        string thing,
        bool hasOldFile
    )
    {
        var node = Host(thing, "192.0.2.9/24");

        node.RestartDaemonAndRead(former, hasOldFile, Reconciler.IntroductionWaitMax / 2);

        Assert.Equal([thing], node.Running);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Start_ClusterIsOutOfReach_OnlyWhatTheOwnFileNamesIsReleased(bool hasOldFile, int left)
    {
        var node = Host("192.0.2.7/24");

        node.RestartDaemonAndRead(OldAddress, hasOldFile, Reconciler.IntroductionWaitMax);

        Assert.Equal(left, node.Running.Count);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Start_HostHasACrontabOfThatName_ItStaysUnlessTheNodeIsListed(bool isListed, int left)
    {
        var node = new PretendedNode(OldCrontab, isRunning: false) { HasLease = false };
        var definition = node.State.Definition!;
        if (!isListed)
            definition = definition with { Nodes = [definition.Nodes[0] with { HomeResources = [] }] };
        node.State = node.State with { Slots = node.State.Slots.Clear(), Definition = definition };
        node.Running.Add("/old");

        node.RestartDaemonAndRead(Rows);

        Assert.Equal(left, node.Running.Count);
    }

    private static PretendedNode Host(params string[] things)
    {
        var node = new PretendedNode(Rows, isRunning: false) { HasLease = false };
        node.State = node.State with { Slots = node.State.Slots.Clear() };
        node.Running.UnionWith(things);
        return node;
    }
}
