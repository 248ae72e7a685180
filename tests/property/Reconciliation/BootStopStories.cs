using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Applications with <c>stop_at_boot</c>, as the import makes them of keepalived's notify scripts.</summary>
public sealed class BootStopStories
{
    private const string Plain =
        "[CM_IPADDRS]\nweb, 192.0.2.9, 24, eth0, /ip.sh\n[CM_APPLICATIONS]\nrole, root:root, role, demote\n"
        + "[CM_GROUPS]\nweb, ip:web, application:role\n";

    private const string Rows = Plain + "[CM_OPTIONS]\napplication:role, stop_at_boot=yes\n";

    [Theory]
    [InlineData(Rows, "stop role")]
    [InlineData(Plain, "")]
    public void Boot_AnotherNodeOwnsIt_StopsOnceIfTheRowInForceSaysSo(string rows, string expected)
    {
        var node = Backup(rows);
        node.RestartDaemonAndRead(Rows);
        node.Now += TimeSpan.FromHours(1);
        node.Run();

        Assert.Equal(expected, string.Join(", ", node.Done));
        Assert.Empty(node.Table.Entries);
    }

    [Fact]
    public void Boot_ThisNodeOwnsIt_StopsBeforeTheStart()
    {
        var node = new PretendedNode(Rows, isRunning: false);
        node.RestartDaemonAndRead(Rows);

        Assert.Equal(["stop role", "start role"], node.Done.Where(d => d.EndsWith("role", StringComparison.Ordinal)));
        Assert.Equal([RunPhase.Started, RunPhase.Started], node.Reports.Select(report => report.Phase));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Boot_WithoutALeaseOrInMaintenance_StopWaits(bool hasLease, bool inMaintenance)
    {
        var node = Backup(Rows);
        (node.HasLease, node.State) = (hasLease, node.State with { InMaintenance = inMaintenance });
        node.RestartDaemonAndRead(Rows);
        Assert.Empty(node.Done);

        (node.HasLease, node.State) = (true, node.State with { InMaintenance = false });
        node.Run();
        Assert.Equal(["stop role"], node.Done);
    }

    [Fact]
    public void NewDaemon_AdoptsIt_StopsNothing()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.RestartDaemonAndRead(Rows);

        Assert.Empty(node.Done);
    }

    private static PretendedNode Backup(string rows)
    {
        var node = new PretendedNode(rows, isRunning: false);
        var slots = node.State.Slots.Values.Select(slot => slot with { Owner = new NodeId("b") });
        node.State = node.State with { Slots = slots.ToImmutableSortedDictionary(slot => slot.Id, slot => slot) };
        return node;
    }
}
