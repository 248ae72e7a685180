using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>If somebody else has mounted a file system, the node neither mounts it again nor unmounts it.</summary>
public sealed class MountStories
{
    private const string Rows = """
        [CM_FILESYSTEMS]
        disk, /dev/sdb1, /srv/disk, /fs.sh
        scratch, tmpfs, /srv/scratch, /fs.sh
        [CM_OPTIONS]
        filesystem:disk, exclusive=yes
        """;

    private static readonly ResourceId Disk = new(ResourceKind.Filesystem, "disk");
    private static readonly SlotId Scratch = new(
        new ResourceId(ResourceKind.Filesystem, "scratch"),
        PretendedNode.Self
    );

    [Fact]
    public void Found_NotGivenToThisNode_IsLeftAlone()
    {
        var node = FoundMounted(FeatureLevel.Second, isGiven: false);
        node.Run();
        Assert.DoesNotContain("stop /srv/disk", node.Done);
    }

    /// <summary>A leader of an older release does not read that the file system is mounted here, and lets another node
    /// mount it.</summary>
    [Fact]
    public void Found_OlderClusterHasNotGivenItToThisNode_IsUnmounted()
    {
        var node = FoundMounted(FeatureLevel.First, isGiven: false);
        node.Run();
        Assert.Contains("stop /srv/disk", node.Done);
    }

    [Fact]
    public void Found_GivenToThisNode_IsAdopted()
    {
        var node = FoundMounted(FeatureLevel.Second, isGiven: true);
        node.Run();
        Assert.Contains("adopt /srv/disk", node.Done);
        Assert.DoesNotContain("stop /srv/disk", node.Done);
    }

    [Fact]
    public void Occupied_StillMounted_IsReportedStoppedOnlyWhenItIsGone()
    {
        var node = FoundMounted(FeatureLevel.Second, isGiven: false);
        node.Mounted = [Disk];
        var slot = new SlotId(Disk, PretendedNode.Self);
        var occupied = new SlotState
        {
            Id = slot,
            Phase = SlotPhase.Unknown,
            Owner = PretendedNode.Self,
            Token = new LogIndex(7),
            HeldIdentity = "filesystem:/dev/sdb1 /srv/disk",
        };
        node.State = node.State with { Version = new LogIndex(7), Slots = node.State.Slots.SetItem(slot, occupied) };
        node.Run();
        Assert.NotEqual(RunPhase.Stopped, node.Reports.Single(r => r.Slot == slot).Phase);
        node.Mounted = [];
        node.Run();
        Assert.Equal(RunPhase.Stopped, node.Reports.Single(r => r.Slot == slot).Phase);
        Assert.DoesNotContain("stop /srv/disk", node.Done);
    }

    /// <summary>Its users write into the empty mount point meanwhile.</summary>
    [Fact]
    public void Unmounted_ByHand_IsMountedAgainBeforeItsMonitorIsDue()
    {
        var node = new PretendedNode(Rows);
        var table = node.NewMountTable();
        table.See(node.Now, LogIndex.None, [new SeenMount(Disk, "/srv/disk", Disk)]);
        node.Done.Clear();

        node.Running.Remove("/srv/disk");
        table.See(node.Now, LogIndex.None, []);
        node.Run();

        Assert.Contains("start /srv/disk", node.Done);
    }

    [Fact]
    public void Restart_DaemonKilled_NothingIsMountedAgain()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.RestartDaemon();
        node.Run();
        Assert.Empty(node.Done);
    }

    [Fact]
    public void Restart_KeptOverAShutdown_OnlyWhatIsExclusiveIsMountedAgain()
    {
        var node = new PretendedNode(Rows);
        var definition = node.State.Definition!;
        node.State = node.State with
        {
            Definition = definition with { Nodes = [definition.Nodes[0] with { KeepFilesystems = true }] },
            ConfiguredAt = new LogIndex(5),
        };
        node.Done.Clear();
        node.IsClosing = true;
        node.Run();
        node.IsClosing = false;
        node.RestartDaemon();
        node.Run();
        Assert.Equal(["stop /srv/disk", "start /srv/disk"], node.Done);
    }

    [Fact]
    public void Restart_DaemonKilledWhileItMounted_IsAdopted()
    {
        var node = new PretendedNode(Rows, isRunning: false);
        while (!node.Running.Contains("/srv/scratch"))
        {
            node.Step();
            // The script has mounted the file system, but its result is lost.
            if (node.Table.Entries.Any(e => e.Slot == Scratch))
                node.Running.Add("/srv/scratch");
            else
                node.Act();
        }
        node.RestartDaemon();
        node.Run();
        Assert.Contains("adopt /srv/scratch", node.Done);
        Assert.DoesNotContain("stop /srv/scratch", node.Done);
    }

    [Fact]
    public void Return_TakenOverMeanwhileAndGivenBack_StaysMounted()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        Give(node, "b", 20);
        node.Run();
        node.Now += TimeSpan.FromSeconds(30);
        node.Run();
        Give(node, "a", 21);
        node.Run();
        node.Now += TimeSpan.FromMinutes(5);
        node.Run();
        Assert.Empty(node.Done);
    }

    [Fact]
    public void Return_TakenOverAndNotGivenBack_IsUnmountedAfterAWhile()
    {
        var node = new PretendedNode(Rows);
        Give(node, "b", 20);
        node.Run();
        node.Now += TimeSpan.FromMinutes(2);
        node.Run();
        Assert.Contains("stop /srv/scratch", node.Done);
    }

    [Theory]
    [InlineData("/fs.sh", "/other.sh")]
    [InlineData("/srv/scratch,", "/srv/scratch/,")]
    [InlineData(
        "filesystem:disk, exclusive=yes",
        "filesystem:disk, exclusive=yes\nfilesystem:scratch, start_timeout=9, with=none"
    )]
    public void Apply_RowChangedInWhatIsNotTheFileSystem_StaysMounted(string before, string after)
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.Apply(Rows.Replace(before, after, StringComparison.Ordinal));
        node.Run();
        Assert.Empty(node.Done);
    }

    private static PretendedNode FoundMounted(int level, bool isGiven)
    {
        var node = new PretendedNode(Rows, isRunning: false);
        node.Running.Add("/srv/disk");
        node.State = node.State with
        {
            Level = level,
            Slots = isGiven ? node.State.Slots : node.State.Slots.Remove(new SlotId(Disk, PretendedNode.Self)),
        };
        return node;
    }

    private static void Give(PretendedNode node, string owner, long token) =>
        node.State = node.State with
        {
            Version = new LogIndex(token),
            Slots = node.State.Slots.SetItem(
                Scratch,
                node.State.Slots[Scratch] with
                {
                    Phase = SlotPhase.Started,
                    Owner = new NodeId(owner),
                    Token = new LogIndex(token),
                }
            ),
        };
}
