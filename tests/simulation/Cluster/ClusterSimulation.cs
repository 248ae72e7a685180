using System.Diagnostics;
using System.Text.Json;

namespace Drcm.Simulation.Cluster;

/// <summary>Executes many runs, several at a time, and prints the results.</summary>
internal sealed class ClusterSimulation(ClusterOptions options)
{
    private readonly Lock _sync = new();
    private readonly SortedDictionary<string, TimeSpan> _notCovered = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, int> _statements = new(StringComparer.Ordinal);
    private readonly List<ClusterRun> _failed = [];
    private readonly SortedSet<ulong> _thawed = [];
    private int _runs;
    private TimeSpan _virtual;
    private TimeSpan _settledMax;
    private (long Rows, int Promotions, int Losses, int GivenUp) _databases;
    private (long Writes, long Pushes, long Kept) _files;
    private (long Writes, int Losses, int InWindow) _disks;

    /// <returns>0: no violation. 1: at least one.</returns>
    public int Run()
    {
        var started = Stopwatch.GetTimestamp();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.Parallel };
        Parallel.For((long)options.First, (long)options.Last + 1, parallel, (seed, loop) =>
        {
            var run = new ClusterRun(options.StoryOf((ulong)seed), options.Rules).Run(options.MustSettle);
            lock (_sync)
                Take(run);
            if (run.Violation.Length > 0 && !options.KeepsGoing)
                loop.Stop();
        });
        Tell(Stopwatch.GetElapsedTime(started));
        return _failed.Count == 0 ? 0 : 1;
    }

    private void Take(ClusterRun run)
    {
        _runs++;
        foreach (var (kind, count) in run.World.Statements?.Counts ?? [])
            _statements[kind] = _statements.GetValueOrDefault(kind) + count;
        _virtual += run.World.Now;
        if (run.Settled > _settledMax)
            _settledMax = run.Settled;
        foreach (var (reason, longest) in run.World.NotCovered)
        {
            if (!_notCovered.TryGetValue(reason, out var known) || longest > known)
                _notCovered[reason] = longest;
        }
        if (run.World.Database is { Rows: var rows, Operator.HasGivenUp: var hasGivenUp })
            _databases = (
                _databases.Rows + rows.Count,
                _databases.Promotions + rows.Promotions,
                _databases.Losses + rows.Losses,
                _databases.GivenUp + (hasGivenUp ? 1 : 0)
            );
        if (run.World.Drbd?.Writes is { } writes)
            _disks = (
                _disks.Writes + writes.Count,
                _disks.Losses + writes.Losses,
                _disks.InWindow + writes.LossesInWindow
            );
        if (run.World.Drbd?.Writes.HasThawedByMistake == true)
            _thawed.Add(run.Story.Seed);
        if (run.World.Directory is { } files)
            _files = (_files.Writes + files.Writes, _files.Pushes + files.Pushes, _files.Kept + files.Kept);
        if (run.Violation.Length > 0)
            _failed.Add(run);
    }

    private void Tell(TimeSpan elapsed)
    {
        _failed.Sort((a, b) => a.Story.Seed.CompareTo(b.Story.Seed));
        var hoursPerSecond = _virtual.TotalHours / elapsed.TotalSeconds;
        if (options.Json)
        {
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        simulation = "cluster",
                        @break = options.Break,
                        firstSeed = options.First,
                        lastSeed = options.Last,
                        runs = _runs,
                        virtualHours = Math.Round(_virtual.TotalHours, 2),
                        seconds = Math.Round(elapsed.TotalSeconds, 1),
                        virtualHoursPerSecond = Math.Round(hoursPerSecond, 3),
                        settledMilliseconds = _settledMax.TotalMilliseconds,
                        notCovered = _notCovered.ToDictionary(n => n.Key, n => n.Value.TotalMilliseconds),
                        violations = _failed.Select(f => new { seed = f.Story.Seed, f.Violation }),
                    }
                )
            );
            return;
        }
        foreach (var run in _failed.Take(options.KeepsGoing ? 20 : 1))
            Tell(run);
        foreach (var (reason, longest) in _notCovered)
            Console.WriteLine($"cluster: not covered, and seen for {longest.TotalMilliseconds:0} ms at most: {reason}");
        if (_statements.Count > 0)
            Console.WriteLine($"cluster: checked {string.Join(", ", _statements.Select(s => $"{s.Value} '{s.Key}'"))}");
        if (_thawed.Count > 0)
            Console.WriteLine(
                $"cluster: not covered, and seen with seeds {string.Join(", ", _thawed)}: a replaced host with frozen "
                    + "writes meets a peer without a disk, and writes to its old copy"
            );
        if (options.HasDirectory)
            Console.WriteLine($"cluster: {_files.Writes} writes, {_files.Pushes} pushes, {_files.Kept} set aside");
        if (options.HasDisk)
            Console.WriteLine(
                $"cluster: {_disks.Writes} acknowledged writes, {_disks.Losses} announced losses; not covered: "
                    + $"{_disks.InWindow} losses between a detach and its entry in the log"
            );
        if (options.HasDatabase)
            Console.WriteLine(
                $"cluster: {_databases.Rows} acknowledged rows, {_databases.Promotions} promotions, "
                    + $"{_databases.Losses} announced losses, {_databases.GivenUp} databases without a copy "
                    + "that can continue"
            );
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"cluster: {_runs} runs, seeds {options.First} to {options.Last}, {_failed.Count} with violations, "
                    + $"settled within {_settledMax.TotalSeconds:0.0} s, {_virtual.TotalHours:0.0} virtual hours in "
                    + $"{elapsed.TotalSeconds:0} s, {hoursPerSecond:0.00} per second"
            )
        );
    }

    private void Tell(ClusterRun run)
    {
        var seed = run.Story.Seed;
        Console.WriteLine($"seed {seed}: {run.Violation} (again: cluster --seeds {seed}..{seed}{options.Again})");
        if (options.IsBrief)
            return;
        foreach (var line in run.World.Story.Split('\n'))
            Console.WriteLine($"    {line}");
        Console.WriteLine("  as a story, to be kept:");
        foreach (var line in run.Story.ToString().Split('\n'))
            Console.WriteLine($"    {line}");
    }
}
