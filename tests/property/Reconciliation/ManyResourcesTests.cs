using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Writing the run table takes time for each of its entries. With hundreds of resources, one write for each of
/// them would take longer than a lease.</summary>
public sealed class ManyResourcesTests
{
    private const int Count = 300;

    private static readonly string Rows =
        "[CM_IPADDRS]\n"
        + string.Join(
            '\n',
            Enumerable.Range(0, Count).Select(i => $"v{i}, 198.51.{i / 250}.{1 + (i % 250)}, 32, eth0, ip.sh")
        );

    [Fact]
    public void Step_HundredsStart_OneRunTableHasAllOfThem()
    {
        var node = new PretendedNode(Rows, isRunning: false);
        node.Step();
        Look(node);
        var before = node.TableWrites;
        node.Step();
        Assert.Equal((Count, before + 1), (node.Asked, node.TableWrites));
        Assert.Equal(Count, node.Table.Entries.Length);
        Assert.All(node.Table.Entries, e => Assert.False(e.IsSettled));
    }

    [Fact]
    public void Step_HundredsStop_OneRunTableSaysSo()
    {
        var node = new PretendedNode(Rows);
        node.Step();
        var before = node.TableWrites;
        node.HasLease = false;
        node.Step();
        Assert.Equal((Count, before + 1), (node.Asked, node.TableWrites));
    }

    /// <summary>The first start of one address fails, so it starts half a second after the other.</summary>
    [Fact]
    public void Step_AddressesStartedAtDifferentMoments_AreMonitoredTogether()
    {
        var failures = 1;
        var node = new PretendedNode(
            "[CM_IPADDRS]\nv0, 198.51.0.1, 32, eth0, ip.sh\nv1, 198.51.0.2, 32, eth0, ip.sh",
            isRunning: false
        )
        {
            Answer = action => action.Kind == ActionKind.Start && failures-- > 0 ? ActionOutcome.Failed : null,
        };
        var begun = node.Now;
        List<int> together = [];
        while (node.Now < begun + TimeSpan.FromSeconds(30))
        {
            node.Step();
            if (node.Asked > 0 && node.Now > begun + TimeSpan.FromSeconds(10))
                together.Add(node.Asked);
            Look(node);
            node.Now += TimeSpan.FromMilliseconds(100);
        }
        Assert.Equal([2, 2, 2], together);
    }

    /// <summary>Before it starts a resource for the first time, a daemon checks whether an earlier run has left it
    /// running. This answers all of these checks.</summary>
    private static void Look(PretendedNode node)
    {
        while (node.Act()) { }
    }
}
