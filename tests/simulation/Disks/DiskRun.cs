namespace Drcm.Simulation.Disks;

/// <summary>One seed: random steps, each with a weight of its own that changes now and then. Then all faults end, and a
/// host has to write.</summary>
internal sealed class DiskRun
{
    private const int Steps = 3000;
    private const int StepsPerWeather = 100;

    /// <summary>Rounds in which every host does everything once.</summary>
    private const int CalmRounds = 40;

    private readonly (Action Run, double Weight)[] _steps;
    private readonly double[] _weather;

    public DiskRun(ulong seed, DiskRules rules)
    {
        World = new DiskWorld(new SplitMix64(seed), rules);
        var steps = new List<(Action, double)>
        {
            (World.Decide, 3),
            (World.Deliver, 6),
            (() => World.HasLink = !World.HasLink, 0.1),
        };
        foreach (var disk in World.Disks)
        {
            steps.AddRange([
                .. Normal(disk).Select(s => (s, 2.0)),
                (disk.Crash, 0.05),
                (disk.Boot, 0.3),
                (disk.Bury, 0.1),
                (disk.Return, 0.5),
            ]);
        }
        _steps = [.. steps];
        _weather = new double[_steps.Length];
    }

    public DiskWorld World { get; }

    /// <returns>How a write was lost; empty: none was.</returns>
    public string Run()
    {
        for (var i = 0; i < Steps && World.Violation.Length == 0; i++)
        {
            if (i % StepsPerWeather == 0)
                Change();
            Next().Invoke();
        }
        if (World.Violation.Length == 0 && World.Rules == DiskRules.All)
            Settle();
        return World.Violation;
    }

    private static IEnumerable<Action> Normal(SimulatedDisk disk) =>
        [
            disk.Apply,
            disk.Notice,
            disk.Fence,
            disk.Guard,
            disk.Promote,
            disk.Demote,
            disk.Write,
            disk.Connect,
            disk.Synchronise,
            disk.Look,
            disk.End,
        ];

    private void Change()
    {
        for (var i = 0; i < _weather.Length; i++)
            _weather[i] = _steps[i].Weight * (World.Random.Chance(0.2) ? 0.01 : 1);
    }

    private Action Next()
    {
        var at = _weather.Sum() * World.Random.Below(1 << 24) / (1 << 24);
        var i = 0;
        while (i < _weather.Length - 1 && (at -= _weather[i]) >= 0)
            i++;
        return _steps[i].Run;
    }

    /// <summary>Hosts whose writes stay frozen are reset, as their administrator does.</summary>
    private void Settle()
    {
        World.HasLink = true;
        foreach (var disk in World.Disks)
            disk.Crash();
        var writes = World.Writes;
        for (var i = 0; i < CalmRounds && World.Violation.Length == 0; i++)
        {
            foreach (var disk in World.Disks)
            {
                disk.Boot();
                disk.Return();
                disk.ReportUnstarted();
                foreach (var step in Normal(disk))
                    step();
            }
            World.Decide();
            for (var message = 0; message < 5; message++)
                World.Deliver();
        }
        if (World.Violation.Length == 0 && World.Writes == writes)
            World.Violation = "no host writes after all faults have ended";
    }
}
