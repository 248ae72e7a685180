using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Members of a group start one after the other and stop in reverse order, whatever their kinds and however
/// long it takes.</summary>
public sealed class GroupStories
{
    private const string Rows = """
        [CM_FILESYSTEMS]
        disk, /dev/sdb1, /srv/disk, /fs.sh
        [CM_IPADDRS]
        front, 192.0.2.9, 24, eth0, /ip.sh
        [CM_SERVICES]
        db, postgresql, /service.sh
        other, nginx, /service.sh
        [CM_CRONTABS]
        jobs, /jobs, /etc/cron.d, /cron.sh
        [CM_OPTIONS]
        filesystem:disk, exclusive=yes
        service:other, with=none
        [CM_GROUPS]
        pg, filesystem:disk, ip:front, service:db, cron:jobs
        """;

    private static readonly string[] InOrder = ["/srv/disk", "192.0.2.9/24", "postgresql", "/jobs"];

    private static readonly ResourceId Database = new(ResourceKind.Service, "db");

    [Fact]
    public void Start_EachWaitsForTheOneBefore_HoweverLongThatTakes()
    {
        var node = new PretendedNode(Rows, isRunning: false);
        while (node.Running.Count < 5)
        {
            node.Step();
            node.Now += TimeSpan.FromMinutes(5);
            node.Step();
            Assert.True(node.Act());
        }
        Assert.Equal(InOrder.Select(m => $"start {m}"), Actions(node));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Stop_LastPushAwaitsOtherMembers_KeepsTheSlotUntilTheyAreGoneOrFail(bool fails)
    {
        var node = new PretendedNode(Rows) { AwaitsLeaving = true };
        node.Run();
        node.Answer = asked =>
            fails && asked is { Kind: ActionKind.Stop, Resource: FilesystemDefinition } ? ActionOutcome.Failed : null;
        node.Revoke();
        while (node.Running.Contains("192.0.2.9/24"))
        {
            node.Step();
            Assert.True(node.Act());
        }
        node.Step();
        Assert.Equal(RunPhase.Stopping, Phase());

        node.Run();

        Assert.Equal((RunPhase.Stopped, fails), (Phase(), node.Running.Contains("/srv/disk")));

        RunPhase Phase() => node.Reports.Single(report => report.Slot.Resource == Database).Phase;
    }

    /// <summary>The home directory of the application's user may be on the disk.</summary>
    [Fact]
    public void Start_LaterMembersArePreparedMeanwhile_AnApplicationOnlyOnceItsDiskIsMounted()
    {
        var node = new PretendedNode(
            Rows.Replace("service:db", "application:report", StringComparison.Ordinal)
                + "\n[CM_APPLICATIONS]\nreport, root:root, report.sh, true",
            isRunning: false
        );
        while (!node.Prepared.Contains("192.0.2.9/24"))
        {
            node.Step();
            Assert.True(node.Act());
        }
        Assert.DoesNotContain("report.sh", node.Prepared);

        node.Run();

        Assert.Contains("report.sh", node.Running);
        Assert.Equal(["192.0.2.9/24", "report.sh"], node.Prepared.Where(p => p != "/jobs"));
    }

    /// <summary>The address waits as well. People want to know what is broken, not what waits for it too.</summary>
    [Fact]
    public void Report_FirstMemberFails_AllOthersNameIt()
    {
        var node = new PretendedNode(Rows, isRunning: false);
        node.Answer = asked => asked.Resource is FilesystemDefinition ? ActionOutcome.Failed : null;

        node.Run();

        var reports = node.Reports.ToDictionary(r => r.Slot.Resource);
        var disk = new ResourceId(ResourceKind.Filesystem, "disk");
        Assert.True(reports[disk].IsFailing);
        Assert.Equal([disk, disk, disk], reports.Values.Select(r => r.WaitsFor).OfType<ResourceId>());
        Assert.Equal(RunPhase.Started, reports[new ResourceId(ResourceKind.Service, "other")].Phase);
    }

    /// <summary>The second service waits only for the first one, and that one for a disk outside of the
    /// group.</summary>
    [Fact]
    public void Report_DiskThatAMemberUsesFails_TheMemberAfterItNamesTheDisk()
    {
        var node = new PretendedNode(
            """
            [CM_FILESYSTEMS]
            disk, /dev/sdb1, /srv/disk, /fs.sh
            [CM_SERVICES]
            db, postgresql, /service.sh
            web, nginx, /service.sh
            [CM_OPTIONS]
            filesystem:disk, exclusive=yes
            service:db, with=filesystem:disk
            [CM_GROUPS]
            site, service:db, service:web
            """,
            isRunning: false
        )
        {
            Answer = asked => asked.Resource is FilesystemDefinition ? ActionOutcome.Failed : null,
        };

        node.Run();

        Assert.Equal(
            new ResourceId(ResourceKind.Filesystem, "disk"),
            node.Reports.Single(r => r.Slot.Resource.Nickname == "web").WaitsFor
        );
    }

    /// <summary>After several failures, the pause is long. An operator who has repaired the disk does not wait for its
    /// end.</summary>
    [Fact]
    public void ClearFailures_AfterARepair_TheNextTryComesAtOnce()
    {
        var (node, isBroken) = (new PretendedNode(Rows, isRunning: false), true);
        node.Answer = asked => isBroken && asked.Resource is FilesystemDefinition ? ActionOutcome.Failed : null;
        for (var tries = 0; tries < 8; tries++)
        {
            node.Run();
            node.Now += TimeSpan.FromSeconds(30);
        }
        node.Run();
        node.CountFailures(8);
        node.Run();
        (isBroken, node.Now) = (false, node.Now + TimeSpan.FromSeconds(1));
        node.Run();
        Assert.DoesNotContain("/srv/disk", node.Running);

        node.CountFailures(0);
        node.Run();

        Assert.Equal(5, node.Running.Count);
    }

    /// <summary>A planned move goes back in the entry that counts the failure of its start.</summary>
    [Fact]
    public void ClearFailures_WhileTheResourceIsElsewhere_ItsNextStartHereComesAtOnce()
    {
        var (node, isBroken) = (new PretendedNode(Rows, isRunning: false) { IsFinal = true }, true);
        node.Answer = asked => isBroken && asked.Kind == ActionKind.Start ? ActionOutcome.Failed : null;
        node.Run();
        node.Revoke();
        node.CountFailures(3);
        node.Run();

        node.CountFailures(0);
        node.Run();
        isBroken = false;
        foreach (var slot in node.State.Slots.Keys)
            node.Assign(slot.Resource);
        node.Run();

        Assert.Equal(5, node.Running.Count);
    }

    [Fact]
    public void Stop_EachWaitsForTheOneAfter()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.Revoke();
        while (node.Running.Count > 0)
        {
            node.Step();
            node.Now += TimeSpan.FromMinutes(5);
            node.Step();
            Assert.True(node.Act());
        }
        Assert.Equal(InOrder.Reverse().Select(m => $"stop {m}"), Actions(node));
    }

    [Theory]
    [InlineData("db", "/srv/disk 192.0.2.9/24")]
    [InlineData("front", "/srv/disk")]
    [InlineData("jobs", "/srv/disk 192.0.2.9/24 postgresql")]
    public void Start_OneMemberFails_LaterOnesStayStopped(string failing, string running)
    {
        var node = new PretendedNode(Rows, isRunning: false)
        {
            Answer = a => a.Kind == ActionKind.Start && a.Resource.Id.Nickname == failing ? ActionOutcome.Failed : null,
        };
        for (var i = 0; i < 20; i++)
        {
            node.Run();
            node.Now += TimeSpan.FromSeconds(30);
        }
        Assert.Equal(running, string.Join(' ', InOrder.Where(node.Running.Contains)));
        Assert.Contains("nginx", node.Running);
    }

    [Fact]
    public void Stop_OneMemberCannotBeStopped_EarlierOnesStay()
    {
        var node = new PretendedNode(Rows)
        {
            Answer = a => a.Kind == ActionKind.Stop && a.Resource.Id == Database ? ActionOutcome.Failed : null,
        };
        node.Revoke();
        for (var i = 0; i < 20; i++)
        {
            node.Run();
            node.Now += TimeSpan.FromSeconds(30);
        }
        Assert.Equal(["/srv/disk", "192.0.2.9/24", "postgresql"], InOrder.Where(node.Running.Contains));
    }

    /// <summary>If an address has two owners, all clients notice it at once, so the address does not wait. The database
    /// needs time to stop.</summary>
    [Fact]
    public void LeaseEnds_AddressAndCrontabGoAtOnce_TheRestInOrder()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.HasLease = false;
        node.Step();
        Assert.Equal(2, node.Asked);
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24", "stop /jobs", "stop postgresql", "stop /srv/disk"], node.Done);
    }

    /// <summary>The guard releases everything that is left, without regard to the order of the members.</summary>
    [Fact]
    public void LeaseComesBackWhileMembersWait_NoneCountsAsRunningUnseen()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.HasLease = false;
        node.Step();
        node.Running.Clear();
        node.HasLease = true;
        Wait(node, TimeSpan.FromSeconds(30));
        Assert.Equal(["stop 192.0.2.9/24", "stop /jobs", "stop postgresql", "start /srv/disk"], Actions(node));
    }

    /// <summary>A service waits for the disk, which is the next member, and the disk waits for the service after it.
    /// Only that last service has stopped by then, and needs a new token.</summary>
    [Fact]
    public void LeaseComesBackWhileAServiceWaitsForADisk_BothStartAgain()
    {
        var node = new PretendedNode(
            Rows.Replace(
                    "pg, filesystem:disk, ip:front, service:db, cron:jobs",
                    "pg, service:other, filesystem:disk, service:db",
                    StringComparison.Ordinal
                )
                .Replace("with=none", "with=none, exclusive=yes", StringComparison.Ordinal)
        );
        node.HasLease = false;
        node.Step();
        node.Running.Clear();
        node.HasLease = true;
        Wait(node, TimeSpan.FromSeconds(30));
        Assert.Equal(["/srv/disk", "nginx"], node.Running);
    }

    [Fact]
    public void AddressIsLostAndRepaired_NothingAfterItIsRestarted()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.Running.Remove("192.0.2.9/24");
        Wait(node, TimeSpan.FromMinutes(2));
        Assert.Equal(["start 192.0.2.9/24"], node.Done);
    }

    [Fact]
    public void DatabaseDies_WhatComesAfterItStopsFirst()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.Running.Remove("postgresql");
        Wait(node, TimeSpan.FromMinutes(4));
        Assert.Equal(["stop /jobs", "stop postgresql", "start postgresql", "start /jobs"], node.Done);
    }

    [Fact]
    public void Apply_AMemberInTheMiddle_OnlyLaterOnesRestart()
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();
        node.Apply(
            Rows.Replace(
                    "db, postgresql, /service.sh",
                    "db, postgresql, /service.sh\npool, pgbouncer, /service.sh",
                    StringComparison.Ordinal
                )
                .Replace("service:db, cron", "service:db, service:pool, cron", StringComparison.Ordinal)
        );
        node.Run();
        Assert.Equal(["stop /jobs", "start pgbouncer", "start /jobs"], node.Done);
    }

    private static void Wait(PretendedNode node, TimeSpan time)
    {
        for (var end = node.Now + time; node.Now < end; node.Now += TimeSpan.FromSeconds(1))
            node.Run();
    }

    /// <summary>Actions for members of the group.</summary>
    private static IEnumerable<string> Actions(PretendedNode node) =>
        node.Done.Where(d => !d.Contains("nginx", StringComparison.Ordinal));
}
