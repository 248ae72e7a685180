using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>During maintenance, administrators stop and start things by hand. drcm looks at them, and starts, stops and
/// repairs nothing.</summary>
public class MaintenanceStories
{
    private const string Group = """
        [CM_SERVICES]
        db, postgresql, /service.sh
        web, nginx, /service.sh
        [CM_GROUPS]
        site, service:db, service:web
        """;

    private static readonly ResourceId Database = new(ResourceKind.Service, "db");

    [Fact]
    public void MemberStoppedByHand_NothingIsStartedStoppedOrCounted()
    {
        var node = Maintained(Group);
        node.Running.Remove("postgresql");
        node.EndProcess(Database);
        Pass(node, TimeSpan.FromMinutes(10));
        Assert.Empty(node.Done);
        Assert.All(node.Reports, r => Assert.Equal(0, r.Failures));
        Assert.Equal((RunPhase.Starting, HaltCause.ByHand), (node.Reports[0].Phase, node.Reports[0].Halt?.Cause));
        Assert.Null(node.Reports[1].Halt);
        Assert.Contains("service:db does not run any more: somebody has stopped it during the maintenance", node.Notes);
    }

    /// <summary>The first look after the end of a process comes before the service is gone.</summary>
    [Fact]
    public void MemberStopsSlowly_IsReportedAsStoppedWithinSeconds()
    {
        var node = Maintained(Group);
        node.EndProcess(Database);
        node.Run();
        node.Running.Remove("postgresql");
        Pass(node, TimeSpan.FromSeconds(4));
        Assert.Equal(HaltCause.ByHand, node.Reports[0].Halt?.Cause);
    }

    /// <summary>What an administrator has restarted counts as running, without a start or a failure.</summary>
    [Fact]
    public void MemberRestartedByHand_IsAdoptedAfterwards()
    {
        var node = Maintained(Group);
        node.Running.Remove("postgresql");
        Pass(node, TimeSpan.FromMinutes(2));
        node.Running.Add("postgresql");
        End(node);
        Pass(node, TimeSpan.FromMinutes(10));
        Assert.Empty(node.Done);
        Assert.All(node.Reports, r => Assert.Equal((RunPhase.Started, 0), (r.Phase, r.Failures)));
    }

    /// <summary>Before the maintenance, the node had nothing to do with the service.</summary>
    [Fact]
    public void StartedByHandOnAnotherNode_WhichGetsItAtTheEnd_IsAdopted()
    {
        var node = new PretendedNode("[CM_SERVICES]\ndb, postgresql, /service.sh", isRunning: false);
        node.PutElsewhere(Database, SlotPhase.Started);
        node.Run();
        node.State = Switched(node.State, isOn: true);
        node.Run();
        node.Running.Add("postgresql");
        node.Assign(Database);
        End(node);
        node.Run();
        Assert.Empty(node.Done);
        Assert.Equal(RunPhase.Started, Assert.Single(node.Reports).Phase);
    }

    [Fact]
    public void MemberLeftStopped_StartsAfterwardsWithoutAFailure()
    {
        var node = Maintained(Group);
        node.Running.Remove("postgresql");
        Pass(node, TimeSpan.FromMinutes(2));
        End(node);
        Pass(node, TimeSpan.FromMinutes(2));
        Assert.Equal(["stop nginx", "start postgresql", "start nginx"], node.Done);
        Assert.All(node.Reports, r => Assert.Equal((RunPhase.Started, 0), (r.Phase, r.Failures)));
    }

    /// <summary>Stopped and ended within the interval of the checks, so that nothing has been noticed before.</summary>
    [Fact]
    public void StoppedRightBeforeTheEnd_StartsWithoutAFailure()
    {
        var node = Maintained("[CM_SERVICES]\nweb, nginx, /service.sh");
        node.Running.Clear();
        End(node);
        node.Run();
        Assert.Equal(["start nginx"], node.Done);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    /// <summary><c>watch</c> and <c>ensure_script</c> may start what they look at.</summary>
    [Fact]
    public void ProgramsThatMayStartSomething_AreNotCalled()
    {
        var node = Maintained(
            "[CM_SERVICES]\nweb, nginx, /service.sh\n[CM_APPLICATIONS]\n"
                + "shop, root:root, /opt/shop, pkill shop, /opt/ensure"
        );
        var called = new HashSet<ActionKind>();
        node.Answer = request =>
        {
            called.Add(request.Kind);
            return null;
        };
        Pass(node, TimeSpan.FromMinutes(10));
        Assert.Equal([ActionKind.Look], called);
    }

    /// <summary>Only its <c>ensure_script</c> can tell whether the application runs, and it may start it.</summary>
    [Fact]
    public void ApplicationWithoutStatusStoppedByHand_IsCheckedAfterwardsWithoutAFailure()
    {
        var node = Maintained("[CM_APPLICATIONS]\nshop, root:root, /opt/shop, pkill shop, /opt/ensure");
        node.Running.Clear();
        Pass(node, TimeSpan.FromMinutes(2));
        Assert.Empty(node.Done);
        End(node);
        Pass(node, TimeSpan.FromSeconds(10));
        Assert.Equal(["stop /opt/shop", "start /opt/shop"], node.Done);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    [Theory]
    [InlineData("[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh", "192.0.2.9/24")]
    [InlineData("[CM_CRONTABS]\nx, /a/jobs, /etc/cron.d, /cron.sh", "/a/jobs")]
    [InlineData("[CM_FILESYSTEMS]\nx, nas:/a, /srv/a, /fs.sh", "/srv/a")]
    public void RemovedByHand_IsPutBackAfterwards(string rows, string thing)
    {
        var node = Maintained(rows);
        node.Remove(node.Reports[0].Slot.Resource, thing);
        Pass(node, TimeSpan.FromMinutes(10));
        Assert.Empty(node.Done);
        End(node);
        node.Run();
        Assert.Equal([$"start {thing}"], node.Done);
        Assert.Empty(node.Disturbed);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    [Fact]
    public void AddressAddedByHandWhereItDoesNotBelong_IsReportedAndRemovedAfterwards()
    {
        var node = Maintained("[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh");
        var address = node.Reports[0].Slot.Resource;
        node.PutElsewhere(address, SlotPhase.Started);
        node.Remove(address, "192.0.2.9/24");
        node.Run();
        node.Add(address, "192.0.2.9/24");
        node.Run();
        Assert.Empty(node.Done);
        Assert.Single(node.Disturbed);
        End(node);
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24"], node.Done);
    }

    /// <summary>A move had just begun. It continues after the maintenance.</summary>
    [Fact]
    public void RevokedBefore_StopsAfterwards()
    {
        var node = new PretendedNode(Group);
        node.Done.Clear();
        node.Revoke();
        node.State = Switched(node.State, isOn: true);
        Pass(node, TimeSpan.FromMinutes(1));
        Assert.Empty(node.Done);
        End(node);
        node.Run();
        Assert.Equal(["stop nginx", "stop postgresql"], node.Done);
    }

    [Fact]
    public void AssignedBefore_StartsAfterwards()
    {
        var node = new PretendedNode(Group, isRunning: false);
        node.State = Switched(node.State, isOn: true);
        Pass(node, TimeSpan.FromMinutes(1));
        Assert.Empty(node.Done);
        End(node);
        node.Run();
        Assert.Equal(["start postgresql", "start nginx"], node.Done);
    }

    [Fact]
    public void FailedBefore_IsNotRepaired()
    {
        var node = new PretendedNode(Group) { Answer = r => r.Kind == ActionKind.Start ? ActionOutcome.Failed : null };
        node.Running.Remove("nginx");
        node.EndProcess(new ResourceId(ResourceKind.Service, "web"));
        node.Run();
        node.Done.Clear();
        node.State = Switched(node.State, isOn: true);
        Pass(node, TimeSpan.FromMinutes(10));
        Assert.Empty(node.Done);
    }

    /// <summary>O15. The leader then gives the address back, and the node starts nothing else.</summary>
    [Fact]
    public void LeaseEnds_WhatIsExclusiveIsReleased_AndStartsWhenItIsGivenBack()
    {
        var node = Maintained(Group + "\n[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh");
        node.Running.Remove("nginx");
        Pass(node, TimeSpan.FromMinutes(1));
        node.HasLease = false;
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24"], node.Done);
        Assert.Equal(RunPhase.Stopped, node.Reports[0].Phase);

        node.HasLease = true;
        node.GiveBack(node.Reports[0].Slot.Resource);
        Pass(node, TimeSpan.FromMinutes(1));

        Assert.Equal(["stop 192.0.2.9/24", "start 192.0.2.9/24"], node.Done);
    }

    /// <summary>The guard may have released the database while the daemon still waited for its user.</summary>
    [Fact]
    public void LeaseComesBackWhileADiskWaits_WhatTheGuardReleasedIsReportedAsStopped()
    {
        var node = Maintained(
            "[CM_FILESYSTEMS]\ndisk, /dev/sdb1, /srv/disk, /fs.sh\n[CM_OPTIONS]\nfilesystem:disk, exclusive=yes\n"
                + Group.Replace("site, ", "site, filesystem:disk, ", StringComparison.Ordinal)
        );
        node.HasLease = false;
        node.Step();
        node.Running.Clear();
        node.HasLease = true;
        Pass(node, TimeSpan.FromMinutes(2));
        Assert.Equal(["stop nginx"], node.Done);
        Assert.All(node.Reports, r => Assert.Equal(RunPhase.Stopped, r.Phase));
    }

    /// <summary>The lease is away so shortly that the address is still being looked at, and stays. The program before
    /// it stays as well.</summary>
    [Fact]
    public void LeaseComesBackDuringALook_MembersBeforeTheAddressStay()
    {
        var node = Maintained(
            "[CM_APPLICATIONS]\nshop, root:root, /opt/shop, pkill shop\n[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh\n"
                + "[CM_GROUPS]\ng, application:shop, ip:x\n[CM_OPTIONS]\napplication:shop, exclusive=yes"
        );
        node.Now += TimeSpan.FromMinutes(2);
        node.Step();
        node.HasLease = false;
        node.Step();
        node.HasLease = true;
        Pass(node, TimeSpan.FromMinutes(1));
        Assert.Empty(node.Done);
    }

    /// <summary>A new release of drcm is installed while the cluster is in maintenance.</summary>
    [Fact]
    public void DaemonIsShutDown_OnlyWhatIsExclusiveIsStopped()
    {
        var node = Maintained(Group + "\n[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh");
        node.IsClosing = true;
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24"], node.Done);

        node.IsClosing = false;
        node.RestartDaemon();
        Pass(node, TimeSpan.FromMinutes(1));

        Assert.Equal(["stop 192.0.2.9/24"], node.Done);
    }

    [Fact]
    public void DaemonIsShutDown_AddressOfAGroup_DoesNotWaitForTheServiceThatStays()
    {
        var node = Maintained(
            Group.Replace("site, ", "site, ip:x, ", StringComparison.Ordinal)
                + "\n[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh"
        );
        node.IsClosing = true;
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24"], node.Done);
    }

    /// <summary>Somebody may have started the address again, so it is stopped once, and not again and again.</summary>
    [Fact]
    public void StoppedByHandBeforeTheDaemonIsKilled_LeaseEnds_IsReleasedOnce()
    {
        var node = Maintained("[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh");
        node.Remove(node.Reports[0].Slot.Resource, "192.0.2.9/24");
        node.Run();
        node.RestartDaemon();
        node.Run();
        node.HasLease = false;
        node.Run();
        Assert.Equal(["stop 192.0.2.9/24"], node.Done);
        Assert.Equal(RunPhase.Stopped, Assert.Single(node.Reports).Phase);
    }

    [Fact]
    public void DaemonIsKilled_WhatWasStoppedByHandStaysStopped()
    {
        var node = Maintained(Group);
        node.Running.Remove("postgresql");
        Pass(node, TimeSpan.FromMinutes(1));
        node.RestartDaemon();
        Pass(node, TimeSpan.FromMinutes(10));
        Assert.Empty(node.Done);
        Assert.Equal(HaltCause.ByHand, node.Reports.Single(r => r.Slot.Resource == Database).Halt?.Cause);
    }

    private protected virtual ClusterState Switched(ClusterState state, bool isOn) =>
        state with
        {
            InMaintenance = isOn,
        };

    /// <summary>All resources run, and maintenance has just begun.</summary>
    private PretendedNode Maintained(string rows)
    {
        var node = new PretendedNode(rows);
        node.Done.Clear();
        node.State = Switched(node.State, isOn: true);
        node.Run();
        return node;
    }

    private void End(PretendedNode node) => node.State = Switched(node.State, isOn: false);

    private static void Pass(PretendedNode node, TimeSpan time)
    {
        for (var end = node.Now + time; node.Now < end; node.Now += TimeSpan.FromSeconds(1))
            node.Run();
    }
}

/// <summary>The same for the maintenance of the node alone.</summary>
public sealed class NodeMaintenanceStories : MaintenanceStories
{
    private protected override ClusterState Switched(ClusterState state, bool isOn) =>
        Parts.Switched(state, isOn, PretendedNode.Self.Value);
}

/// <summary>The same for the maintenance of each resource by its name.</summary>
public sealed class SlotMaintenanceStories : MaintenanceStories
{
    private protected override ClusterState Switched(ClusterState state, bool isOn) =>
        Parts.Switched(state, isOn, [.. state.Slots.Keys.Select(s => s.ToString())]);
}

internal static class Parts
{
    public static ClusterState Switched(ClusterState state, bool isOn, params ReadOnlySpan<string> names)
    {
        var parts = state.Maintained.Clear();
        foreach (var name in names)
            parts = isOn ? parts.Add(name, new WishNote("operator ann", default)) : parts;
        return state with { Maintained = parts, Version = new LogIndex(state.Version.Value + 1) };
    }
}
