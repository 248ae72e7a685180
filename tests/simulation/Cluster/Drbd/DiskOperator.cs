using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Disks;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Replicas.Drbd;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>An operator who follows docs/drbd.md: resets a host with frozen writes, ends a split brain, and accepts a
/// loss when only that helps.</summary>
internal sealed class DiskOperator(World world, WorldDrbd drbd)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The program writes much more often.</summary>
    private static readonly TimeSpan WriteIntervalMax = TimeSpan.FromSeconds(1);

    private TimeSpan _lookAt;

    /// <summary>What the operator still waits for; null: both copies get every write.</summary>
    public string? Awaited { get; private set; } = "a look at the disk";

    /// <summary>The other host is off, and the log calls this copy outdated. In a pair, a host that returns could
    /// continue its own history, so it has to be lost for good, which no story of a pair has.</summary>
    public void AcceptLoss(WorldHost host)
    {
        if (world.IsPair || drbd.Of(host.Id) is not { Peer.Host.IsOn: false } copy || host.Log.Leader is not { } leader)
            return;
        if (!host.IsTakingPart || !DiskCluster.RecordIn(host.Log.State).Outdated.ContainsKey(host.Id))
            return;
        world.Hosts[leader].Submit(new AcceptLoss(DiskCluster.Disk, host.Id));
        if (copy.Kernel.Mark == DrbdKernel.Outdated)
            copy.Kernel.Mark = "";
    }

    /// <summary>Gives up the copy that is not in use, after a reset of its host if that is still primary. Then both
    /// connect.</summary>
    public void Reconnect()
    {
        if (
            !drbd.Copies.Any(c => c.Kernel.IsStandAlone)
            || !drbd.Copies.All(c => c is { Kernel.IsUp: true, Host.IsFrozen: false })
        )
            return;
        var owner = world.Truth.Slots[DiskCluster.Slot].Owner;
        var lost = drbd
            .Copies.OrderBy(c => c.Kernel is { Lacks: 0, IsStray: false })
            .ThenBy(c => c.Host.Id == owner)
            .First();
        world.Say($"the operator keeps the copy of {lost.Peer.Host.Id}");
        if (lost.Kernel.IsPrimary)
            lost.Host.PowerOff(lost.Host.RestartDelay());
        if (lost.Kernel.IsStray)
            (lost.Kernel.IsStray, lost.Kernel.Mark) = (false, DrbdState.Inconsistent);
        lost.Kernel.IsStandAlone = lost.Kernel.Peer.IsStandAlone = false;
    }

    public bool IsSettled()
    {
        if (world.Now < _lookAt)
            return Awaited is null;
        _lookAt = world.Now + PollInterval;
        Awaited = Look() is { } awaited ? $"{awaited}; {string.Join("; ", drbd.Copies.Select(Describe))}" : null;
        return Awaited is null;
    }

    private string? Look()
    {
        Reconnect();
        if (world.Log.Leader is null)
            return "a leader";
        if (!drbd.Copies.All(c => c.Kernel is { IsConnected: true, IsWhole: true }))
            return "DRBD to make the copies equal";
        if (DiskCluster.RecordIn(world.Truth).Outdated is { IsEmpty: false } outdated)
            return $"disk.current for {string.Join(" and ", outdated.Keys)}";
        if (world.Now - drbd.Writes.NewestAt > WriteIntervalMax)
            return "a write";
        return world
            .Truth.Slots.Values.Where(s => DiskCluster.Has(s.Id))
            .All(s => s.Phase == SlotPhase.Started && s.Owner == s.Id.Home)
            ? null
            : "the disk's group to run at home";
    }

    private static string Describe(WorldVolume copy) =>
        $"{copy.Host.Id} is "
        + $"{(copy.Seen is { } seen ? $"{seen.Role}, {seen.Disk}, {seen.Peers[0].Connection}" : "down")}";
}
