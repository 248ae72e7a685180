using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A database never runs without its file system, and the file system is never unmounted while the database
/// runs.</summary>
public sealed class FilesystemStories
{
    private const string Rows = """
        [CM_FILESYSTEMS]
        disk, /dev/sdb1, /srv/disk, /fs.sh
        [CM_SERVICES]
        db, postgresql, /service.sh
        web, nginx, /service.sh
        [CM_OPTIONS]
        filesystem:disk, exclusive=yes
        service:db, with=filesystem:disk
        service:web, with=none
        """;

    /// <summary>The same rows, but without the information that the database uses the disk.</summary>
    private static readonly string Unrelated = Rows.Replace(
        "with=filesystem:disk",
        "with=none",
        StringComparison.Ordinal
    );

    /// <summary>Three users of one disk. The stop of the database may take longer than the others.</summary>
    private const string Shared = """
        [CM_FILESYSTEMS]
        disk, /dev/sdb1, /srv/disk, /fs.sh
        [CM_SERVICES]
        db, postgresql, /service.sh
        web, nginx, /service.sh
        [CM_APPLICATIONS]
        report, root:root, report.sh, true
        [CM_OPTIONS]
        filesystem:disk, exclusive=yes
        service:db, with=filesystem:disk, stop_timeout=80
        service:web, with=filesystem:disk
        application:report, with=filesystem:disk
        """;

    private static readonly ResourceId Disk = new(ResourceKind.Filesystem, "disk");

    [Fact]
    public void Start_MountTakesLong_OnlyItsUsersWaitForIt()
    {
        var node = new PretendedNode(Rows, isRunning: false);
        node.Step();
        // First, the node checks whether the two exclusive resources already run.
        while (node.Act()) { }
        node.Step();
        node.Now += TimeSpan.FromMinutes(5);
        node.Step();
        Assert.Equal(1, node.Asked);
        node.Run();
        Assert.Equal("start /srv/disk", node.Done[0]);
        Assert.Equal(["/srv/disk", "nginx", "postgresql"], node.Running);
    }

    [Fact]
    public void Start_MountFails_ItsUsersStayStoppedAndOthersStart()
    {
        var node = new PretendedNode(Rows, isRunning: false)
        {
            Answer = a => a.Resource.Id == Disk ? ActionOutcome.Failed : null,
        };
        for (var i = 0; i < 20; i++)
        {
            node.Run();
            node.Now += TimeSpan.FromSeconds(30);
        }
        Assert.Equal(["nginx"], node.Running);
    }

    /// <summary>The guard has released both resources. The next daemon gets its lease back before it would have
    /// unmounted the disk itself.</summary>
    [Fact]
    public void DaemonKilled_GuardHasUnmounted_TheDatabaseWaitsForTheMount()
    {
        var node = new PretendedNode(Rows);
        node.Running.Clear();
        node.Done.Clear();
        node.RestartDaemon();
        node.HasLease = false;
        node.Step();
        node.HasLease = true;
        Assert.True(node.Act());
        var slot = node.State.Slots.Values.Single(s => s.Id.Resource.Nickname == "db");
        node.State = node.State with
        {
            Slots = node.State.Slots.SetItem(slot.Id, slot with { Token = new LogIndex(20) }),
            Version = new LogIndex(20),
        };
        for (var i = 0; i < 4; i++)
        {
            node.Run();
            node.Now += TimeSpan.FromSeconds(2);
        }

        Assert.Equal(
            ["stop postgresql", "start /srv/disk", "start postgresql"],
            node.Done.Where(d => !d.Contains("nginx", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Apply_DiskAndDatabaseLeaveAndTheLeaseEnds_TheDatabaseStopsFirst()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.Apply("[CM_SERVICES]\nweb, nginx, /service.sh");
        node.HasLease = false;

        node.Step();

        Assert.Equal(1, node.Asked);
        node.Run();
        Assert.Equal(["stop postgresql", "stop /srv/disk"], node.Done);
    }

    [Fact]
    public void Stop_UserTakesLong_TheFileSystemStaysMountedUntilItHasStopped()
    {
        var node = new PretendedNode(Rows);
        node.Revoke();
        node.Step();
        node.Now += TimeSpan.FromMinutes(5);
        node.Step();
        node.Run();
        Assert.True(node.Done.IndexOf("stop postgresql") < node.Done.IndexOf("stop /srv/disk"));
        Assert.Empty(node.Running);
    }

    /// <summary>The web server cannot start on the next node before the disk is there, and the disk waits for the
    /// database.</summary>
    [Fact]
    public void Stop_UserWithLongStopTimeout_TheOtherUsersGoOnUntilItHasStopped()
    {
        var node = new PretendedNode(Shared);
        node.Revoke();
        node.Step();
        node.Now += TimeSpan.FromMinutes(1);
        node.Step();
        Assert.Equal(1, node.Asked);

        node.Run();

        Assert.Equal(["stop postgresql", "stop report.sh", "stop nginx", "stop /srv/disk"], node.Done.TakeLast(4));
    }

    [Fact]
    public void LeaseEndsDuringAMove_UserWithLongStopTimeout_AllUsersStopAtOnce()
    {
        var node = new PretendedNode(Shared) { HasLease = false };
        node.Revoke();
        node.Step();
        Assert.Equal(3, node.Asked);
    }

    /// <summary>The database does not stop. Nothing is gained if the others wait for it, and the daemon could not
    /// exit.</summary>
    [Fact]
    public void Stop_UserWithLongStopTimeoutCannotBeStopped_TheOtherUsersStop()
    {
        var node = new PretendedNode(Shared)
        {
            Answer = a => a.Kind == ActionKind.Stop && a.Resource.Id.Nickname == "db" ? ActionOutcome.Failed : null,
        };
        node.Revoke();
        node.Run();
        Assert.Equal(["/srv/disk", "postgresql"], node.Running);
    }

    /// <summary>The web server leaves the configuration, the disk stays: nothing that the web server could wait for is
    /// about to move.</summary>
    [Fact]
    public void Stop_FileSystemStays_NoUserWaitsForAnother()
    {
        var node = new PretendedNode(Shared);
        node.Revoke(new ResourceId(ResourceKind.Service, "db"));
        node.Revoke(new ResourceId(ResourceKind.Service, "web"));
        node.Step();
        Assert.Equal(2, node.Asked);
    }

    /// <summary>Addresses that use no file system start before file systems and stop after them.</summary>
    [Fact]
    public void AddressUsesTheFileSystem_NeitherWaitsForTheOther()
    {
        var node = new PretendedNode(
            $"[CM_IPADDRS]\nfront, 192.0.2.9, 24, eth0, /ip.sh\n{Rows}\nip:front, with=filesystem:disk"
        );
        Assert.Equal(["start /srv/disk", "start 192.0.2.9/24"], node.Done.Take(2));
        node.Revoke();
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24", "stop /srv/disk"], node.Done.TakeLast(2));
    }

    [Fact]
    public void Stop_UserCannotBeStopped_TheFileSystemStaysMounted()
    {
        var node = new PretendedNode(Rows)
        {
            Answer = a => a.Kind == ActionKind.Stop && a.Resource.Id.Nickname == "db" ? ActionOutcome.Failed : null,
        };
        node.Revoke();
        for (var i = 0; i < 20; i++)
        {
            node.Run();
            node.Now += TimeSpan.FromSeconds(30);
        }
        Assert.Equal(["/srv/disk", "postgresql"], node.Running);
    }

    [Fact]
    public void LeaseEnds_UserIsStoppedFirst()
    {
        var node = new PretendedNode(Rows) { HasLease = false };
        node.Run();
        Assert.Equal(["stop postgresql", "stop /srv/disk"], node.Done.TakeLast(2));
        Assert.Equal(["nginx"], node.Running);
    }

    /// <summary>A leader of an earlier release revokes only the file system.</summary>
    [Fact]
    public void Revoke_FileSystemAlone_ItsUserStopsFirstAndStaysStopped()
    {
        var node = new PretendedNode(Rows);
        node.Revoke(Disk);
        node.Run();
        Assert.Equal(["stop postgresql", "stop /srv/disk"], node.Done.TakeLast(2));
        Assert.Equal(["nginx"], node.Running);
    }

    [Fact]
    public void Broken_UsersDoNotWait_RunOnTheDirectoryBelowTheMountPoint()
    {
        var node = new PretendedNode(Unrelated, isRunning: false)
        {
            Answer = a => a.Resource.Id == Disk ? ActionOutcome.Failed : null,
        };
        node.Run();
        Assert.Contains("postgresql", node.Running);
    }

    [Fact]
    public void Broken_UnmountsAfterAWhile_WhileItsUserStillStops()
    {
        var node = new PretendedNode(Unrelated);
        node.Revoke();
        node.Step();
        node.Now += TimeSpan.FromMinutes(1);
        node.Step();
        Assert.Equal(3, node.Asked);
    }
}
