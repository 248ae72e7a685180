using Drcm.Consensus;
using Drcm.Node.Host;
using Drcm.Node.Host.Files;
using Drcm.Node.Loop;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Crontabs;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Hosting;

namespace Drcm.Node.Startup;

/// <summary>Keeps the reserve of the run directory filled, and reports faults of the host that cannot wait for the
/// next check of its readiness: a run directory without room, crontabs that wait for the clock, and a changed seed of
/// a container.</summary>
internal sealed class HostWatch(NodeId self, string runDir, NodeLoop loop, ClockWait clock) : BackgroundService
{
    /// <summary>The pace of the daemon's other periodic checks.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>The run directory and the seed are checked at every fifth look.</summary>
    private const int LooksPerWrite = 5;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        UnfitReport[] ofFiles = [];
        ImmutableArray<UnfitReport> told = [];
        for (var look = 0L; ; look++)
        {
            // A disk that hangs must not keep the daemon from ending.
            if (look % LooksPerWrite == 0)
                ofFiles = await Task.Run(OfFiles, stoppingToken).WaitAsync(stoppingToken);
            var state = loop.State;
            ImmutableArray<UnfitReport> found = state.Level < FeatureLevel.Sixth ? [] : [.. ofFiles, .. OfClock(state)];
            if (!found.SequenceEqual(told))
                loop.Notice((host, _) => host.FaultsSeen(found));
            told = found;
            await CommonPause.EndAsync(PollInterval, stoppingToken);
        }
    }

    /// <summary>A finding if a crontab that is assigned to the node waits for the clock.</summary>
    private UnfitReport[] OfClock(ClusterState state) =>
        clock.IsOn
        && state.Slots.Values.Any(s =>
            s.Owner == self && s is { Phase: SlotPhase.Assigned, Id.Resource.Kind: ResourceKind.Cron }
        )
            ?
            [
                new(
                    new HostFault(HostFaultKind.Time).ToString(),
                    $"it is not synchronised yet; they start {ClockWait.UptimeMax.TotalMinutes} minutes after the boot "
                        + "at the latest"
                ),
            ]
            : [];

    private UnfitReport[] OfFiles() =>
        Container.IsInside ? [.. OfRoom(), .. UnappliedEdit.OfSeed(loop.State, HostFault.SeedFile)] : OfRoom();

    private UnfitReport[] OfRoom()
    {
        var path = Path.Combine(runDir, RunReserve.Name, "test");
        if (RunReserve.Fill(runDir) is null && BestEffort.Do(() => Write(path)))
            return [];
        var why = BestEffort.Do(() => RunReserve.Use(runDir, 1, () => Write(path)))
            ? $"{runDir} is full; drcm has a reserve there, but services may fail to start"
            : $"{runDir} cannot be written, so nothing can start on this node";
        return [new(new HostFault(HostFaultKind.Room, runDir).ToString(), why)];
    }

    private static void Write(string path)
    {
        File.WriteAllText(path, "\n");
        File.Delete(path);
    }
}
