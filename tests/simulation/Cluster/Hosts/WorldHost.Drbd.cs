using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>What <see cref="Drbd.WorldDiskDaemon"/> gives to the core.</content>
internal sealed partial class WorldHost
{
    /// <summary>Lower numbers are those of operators' commands.</summary>
    private const long FirstReportId = 3;

    /// <summary>A node has sent a report to this leader.</summary>
    /// <returns>The number that its answer has.</returns>
    public long Forward(ReportDisk report)
    {
        var id = FirstReportId + _world.Drbd!.Reports++;
        Tell(core => core.Submit(Clock, id, "node:test", report));
        return id;
    }

    public void SeeDisks(ImmutableArray<DiskReport> disks, ImmutableArray<UnfitReport> unfit) =>
        Tell(core => core.Notice(Clock, (host, _) => host.DisksSeen(disks, unfit)));
}
