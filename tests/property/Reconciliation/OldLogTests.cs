using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A daemon reads old configurations before the present one.</summary>
public sealed class OldLogTests
{
    private const string Rows = "[CM_IPADDRS]\nfront, 192.0.2.9, 24, eth0, /ip.sh";

    [Theory]
    [InlineData($"{Rows}\nold, 192.0.2.7, 24, eth0, /ip.sh", "192.0.2.7/24")]
    [InlineData("[CM_IPADDRS]\nfront, 192.0.2.7, 24, eth0, /ip.sh", "192.0.2.7/24")]
    [InlineData("[CM_CRONTABS]\nold, /old, /etc/cron.d, /cron.sh", "/old")]
    public void Start_HostHasWhatARowOnceNamed_ItStaysAndThePresentRowIsLookedFor(string former, string thing)
    {
        var node = new PretendedNode(Rows, isRunning: false) { HasLease = false };
        node.State = node.State with { Slots = node.State.Slots.Clear() };
        node.Running.UnionWith([thing, "192.0.2.9/24"]);

        node.RestartDaemonAndRead(former);

        Assert.Equal([thing], node.Running);
    }
}
