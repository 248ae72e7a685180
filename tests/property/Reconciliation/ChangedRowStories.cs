using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A running resource is stopped with the values of its start, whatever cm.cfg contains by then.</summary>
public sealed class ChangedRowStories
{
    private const string Nginx = "[CM_SERVICES]\nweb, nginx, /service.sh";
    private const string Apache = "[CM_SERVICES]\nweb, apache2, /service.sh";

    [Fact]
    public void Apply_AnotherUnit_TheOldOneIsStoppedThenTheNewOneStartedAtOnce()
    {
        var node = new PretendedNode(Nginx);
        node.Apply(Apache);
        node.Run();
        Assert.Equal(["start nginx", "stop nginx", "start apache2"], node.Done);
        Assert.Equal(["apache2"], node.Running);
    }

    [Theory]
    [InlineData(
        "[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh",
        "[CM_IPADDRS]\nx, 192.0.2.9, 25, eth0, /ip.sh",
        "192.0.2.9/24",
        "192.0.2.9/25"
    )]
    [InlineData(
        "[CM_APPLICATIONS]\nx, root:root, run a, end a",
        "[CM_APPLICATIONS]\nx, root:root, run b, end b",
        "run a",
        "run b"
    )]
    [InlineData(
        "[CM_FILESYSTEMS]\nx, tmp, /srv/a, /fs.sh",
        "[CM_FILESYSTEMS]\nx, tmp, /srv/b, /fs.sh",
        "/srv/a",
        "/srv/b"
    )]
    [InlineData(
        "[CM_CRONTABS]\nx, /a/jobs, /etc/cron.d, /cron.sh",
        "[CM_CRONTABS]\nx, /b/jobs, /etc/cron.d, /cron.sh",
        "/a/jobs",
        "/b/jobs"
    )]
    public void Apply_AnotherValue_TheOldOneDoesNotStay(string before, string after, string old, string now)
    {
        var node = new PretendedNode(before);
        node.Apply(after);
        node.Run();
        Assert.Equal([$"start {old}", $"stop {old}", $"start {now}"], node.Done);
    }

    /// <summary>An exclusive resource with a new identity is first revoked by the leader, because the log records the
    /// identity that its owner holds.</summary>
    [Fact]
    public void Apply_ExclusiveWithAnotherIdentity_WaitsForTheLeader()
    {
        const string exclusive = "\n[CM_OPTIONS]\nservice:web, exclusive=yes";
        var node = new PretendedNode(Nginx + exclusive);
        node.Apply(Apache + exclusive);
        node.Run();
        Assert.Equal(["nginx"], node.Running);
    }

    [Fact]
    public void Apply_RowGoneOrInAnotherSection_TheOldOneIsStoppedByItsOwnRowBeforeTheNewOneStarts()
    {
        var node = new PretendedNode(Nginx);
        node.Apply("[CM_APPLICATIONS]\nweb, root:root, nginx -g daemon, nginx -s quit");
        node.Run();
        Assert.Equal(["start nginx", "stop nginx", "start nginx -g daemon"], node.Done);
    }

    /// <summary>The resource has run on this node before, under its first name.</summary>
    [Fact]
    public void Apply_RowInAnotherSectionAndBack_TheFormerOneIsStoppedFirstEachTime()
    {
        var node = new PretendedNode(Nginx);
        node.Apply("[CM_APPLICATIONS]\nweb, root:root, nginx -g daemon, nginx -s quit");
        node.Run();
        node.Apply(Nginx);
        node.Run();
        Assert.Equal(
            ["start nginx", "stop nginx", "start nginx -g daemon", "stop nginx -g daemon", "start nginx"],
            node.Done
        );
    }

    [Fact]
    public void Apply_RowUnderAnotherName_TheNewOneWaitsForTheStopOfTheOldOne()
    {
        var node = new PretendedNode("[CM_SERVICES]\nweb, nginx, /service.sh");
        node.Apply("[CM_SERVICES]\nfront, nginx, /service.sh");
        node.Run();
        Assert.Equal(["start nginx", "stop nginx", "start nginx"], node.Done);
    }

    /// <summary>The run table contains the values of the start, so that a later daemon finds them, even one of another
    /// release.</summary>
    [Fact]
    public void Apply_WhileTheDaemonIsDown_TheOldOneIsStoppedByTheNextDaemon()
    {
        var node = new PretendedNode(Nginx);
        node.RestartDaemon();
        node.Apply(Apache);
        node.Run();
        Assert.Equal(["start nginx", "stop nginx", "start apache2"], node.Done);
        Assert.Equal(["apache2"], node.Running);
    }

    [Fact]
    public void Apply_RowGoneWhileTheDaemonIsDown_TheOldOneIsStopped()
    {
        var node = new PretendedNode(Nginx);
        node.RestartDaemon();
        node.Apply("[CM_SERVICES]\nother, other, /service.sh");
        node.Run();
        Assert.Equal(["other"], node.Running);
    }

    [Fact]
    public void Apply_OnlyTheScriptAndTimes_NothingIsTouched()
    {
        var node = new PretendedNode(Nginx);
        node.Apply(
            "[CM_SERVICES]\nweb, nginx, /mine.sh --fast\n[CM_OPTIONS]\nservice:web, stop_timeout=2, start_timeout=3, "
                + "migration_threshold=1"
        );
        node.Run();
        Assert.Equal(["start nginx"], node.Done);
    }

    [Fact]
    public void Apply_InMaintenance_WaitsForItsEnd()
    {
        var node = new PretendedNode(Nginx);
        node.State = node.State with { InMaintenance = true };
        node.Apply(Apache);
        node.Run();
        Assert.Equal(["nginx"], node.Running);
        node.State = node.State with { InMaintenance = false };
        node.Run();
        Assert.Equal(["apache2"], node.Running);
    }

    /// <summary>At the end of a lease, the old values are released, not those of the new row.</summary>
    [Fact]
    public void LeaseEnds_RowWasChanged_TheOldValuesAreReleased()
    {
        const string exclusive = "\n[CM_OPTIONS]\nservice:web, exclusive=yes";
        var node = new PretendedNode(Nginx + exclusive);
        node.Apply(Apache + exclusive);
        node.Step();
        node.HasLease = false;
        node.Run();
        Assert.Empty(node.Running);
        Assert.Empty(node.Table.Entries);
    }

    /// <summary>The resource was started as exclusive, so the other nodes still expect its release at the end of the
    /// lease.</summary>
    [Fact]
    public void Apply_NoLongerExclusive_IsReleasedWithTheLeaseAllTheSame()
    {
        var node = new PretendedNode(Nginx + "\n[CM_OPTIONS]\nservice:web, exclusive=yes, stop_timeout=60");
        node.Apply(Nginx + "\n[CM_OPTIONS]\nservice:web, stop_timeout=5");
        node.Run();
        Assert.Equal(["start nginx"], node.Done);
        Assert.Equal(TimeSpan.FromSeconds(60), Assert.Single(node.Table.Entries).Definition!.StopTimeout.Time);
        node.HasLease = false;
        node.Run();
        Assert.Empty(node.Running);
    }

    [Fact]
    public void Apply_StopOfTheOldOneFails_TheNewOneDoesNotStartBesideIt()
    {
        var node = new PretendedNode(Nginx);
        var isBroken = true;
        node.Answer = a => a.Kind == ActionKind.Stop && isBroken ? ActionOutcome.Failed : null;
        node.Apply(Apache);
        node.Run();
        Assert.Equal(["nginx"], node.Running);
        isBroken = false;
        node.Now += TimeSpan.FromSeconds(2);
        node.Run();
        Assert.Equal(["start nginx", "stop nginx fails", "stop nginx", "start apache2"], node.Done);
    }
}
