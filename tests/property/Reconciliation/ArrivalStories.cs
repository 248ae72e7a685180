using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Resources return to their home node one after the other, because the other node needs different times to
/// stop them.</summary>
public sealed class ArrivalStories
{
    private const string Rows = """
        [CM_FILESYSTEMS]
        www, nas:/www, /var/www, /fs.sh
        [CM_SERVICES]
        web, httpd, /service.sh
        """;

    private static readonly ResourceId Front = new(ResourceKind.Ip, "front");
    private static readonly ResourceId Files = new(ResourceKind.Filesystem, "www");
    private static readonly ResourceId Web = new(ResourceKind.Service, "web");

    [Fact]
    public void ServiceArrivesFirst_WaitsUntilItsFileSystemIsMountedHere()
    {
        var node = Returning(Rows, Files, Web);
        node.Assign(Web);
        Pass(node, TimeSpan.FromSeconds(25));
        Assert.Empty(node.Running);

        node.Assign(Files);
        node.Run();

        Assert.Equal(["start /var/www", "start httpd"], node.Done);
    }

    /// <summary>A web server cannot listen on an address that its host does not have yet.</summary>
    [Fact]
    public void ServiceArrivesFirst_WaitsForItsAddress_ButNotLong()
    {
        var node = Returning(
            "[CM_IPADDRS]\nfront, 192.0.2.9, 24, eth0, /ip.sh\n[CM_SERVICES]\nweb, httpd, /service.sh",
            Front,
            Web
        );
        node.Assign(Web);
        Pass(node, TimeSpan.FromSeconds(4));
        Assert.Empty(node.Running);
        Pass(node, TimeSpan.FromSeconds(2));
        Assert.Equal(["httpd"], node.Running);
    }

    [Fact]
    public void FileSystemCannotBeUnmounted_TheServiceStarts()
    {
        var node = Returning(Rows, Files, Web);
        node.Assign(Web);
        node.Run();
        node.PutElsewhere(Files, SlotPhase.Unknown);
        node.Run();
        Assert.Equal(["httpd"], node.Running);
    }

    [Fact]
    public void MountFailsHere_TheServiceStarts()
    {
        var node = Returning(Rows, Files, Web);
        node.Answer = a => a.Resource.Id == Files ? ActionOutcome.Failed : null;
        node.Assign(Web);
        node.Assign(Files);
        node.Run();
        Assert.Equal(["httpd"], node.Running);
    }

    /// <summary>An operator wants the file system on a third node, has stopped it, or it has failed here
    /// before.</summary>
    [Theory]
    [InlineData("moves")]
    [InlineData("is stopped")]
    [InlineData("fails here")]
    public void FileSystemDoesNotComeHere_TheServiceStarts(string why)
    {
        var node = Returning(Rows, Files, Web);
        var slot = node.State.Slots[new SlotId(Files, PretendedNode.Self)];
        slot = why switch
        {
            "moves" => slot with { MoveTarget = new NodeId("c") },
            "is stopped" => slot with { Stop = new StopOrder(null) },
            _ => slot with { Failures = slot.Failures.Add(PretendedNode.Self, 1) },
        };
        node.State = node.State with { Slots = node.State.Slots.SetItem(slot.Id, slot) };
        node.Assign(Web);
        node.Run();
        Assert.Equal(["httpd"], node.Running);
    }

    /// <summary>An exclusive disk may have to wait for a slow database. Only resources that use it wait for
    /// it.</summary>
    [Fact]
    public void ExclusiveDiskArrivesLate_OnlyItsUsersWait()
    {
        var node = Returning(
            Rows + "\n[CM_OPTIONS]\nfilesystem:www, exclusive=yes\nservice:web, with=none",
            Files,
            Web
        );
        node.Assign(Web);
        node.Run();
        Assert.Equal(["httpd"], node.Running);
    }

    /// <summary>These resources are being stopped on the other node; all others run here.</summary>
    private static PretendedNode Returning(string rows, params ResourceId[] away)
    {
        var node = new PretendedNode(rows, isRunning: false);
        foreach (var resource in away)
            node.PutElsewhere(resource, SlotPhase.Revoked);
        node.Run();
        node.Done.Clear();
        return node;
    }

    private static void Pass(PretendedNode node, TimeSpan time)
    {
        for (var end = node.Now + time; node.Now < end; node.Now += TimeSpan.FromSeconds(1))
            node.Run();
    }
}
