using Drcm.Consensus;

namespace Drcm.Simulation.Log;

/// <summary>What all runs of one command have in common.</summary>
/// <param name="Parallel">Number of runs at a time.</param>
internal sealed record LogPlan(int Members, int Parallel)
{
    /// <summary>Name of the broken variant; null: none.</summary>
    public string? Break { get; init; }

    /// <summary>Members lose their disks and are replaced.</summary>
    public bool ChangesMembers { get; init; }

    /// <summary>Adds <see cref="DiskFaults"/>.</summary>
    public bool HasDiskFaults { get; init; }

    /// <summary>Each run is a <see cref="SlowElection"/>.</summary>
    public bool HasSlowElections
    {
        get => field || Break == Breaks.NeverBacksOff;
        init;
    }

    public Func<IReplicatedLog, IReplicatedLog> Wrap => Break is null ? l => l : Breaks.All[Break];

    public ILogRun RunOf(int seed) => HasSlowElections ? new SlowElection(seed, this) : new LogRun(seed, this);
}
