using Drcm.Chaos.Files;
using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Chaos.Disks;

/// <summary>Real daemons whose spools are slow, pause, fail and lose unflushed writes, while an observer watches all
/// resources.</summary>
internal sealed class DiskRun : IAsyncDisposable
{
    private const int StoryLines = 120;

    /// <summary>A node that had trouble gets no resources for half a minute, and a node of a pair that has given up
    /// waits as long before that. The rest allows for a busy machine.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromMinutes(3);

    private readonly DiskCluster _hosts;
    private readonly ClusterFile _file;
    private readonly Action<string> _progress;
    private readonly Story _story = new();
    private readonly ResourceObserver _watch;
    private readonly EventFollower _events;
    private readonly List<string> _problems = [];

    private DiskRun(DiskCluster hosts, ClusterFile file, Action<string> progress)
    {
        (_hosts, _file, _progress) = (hosts, file, progress);
        _watch = new ResourceObserver(hosts.Cluster.Network, _story, RowGroups.SightsOf(file.Groups));
        _events = new EventFollower(hosts.Cluster, _story);
    }

    /// <summary>Runs one whole round of the schedule, and further steps until the time is over.</summary>
    /// <param name="progress">Receives one line for each step and each measurement.</param>
    /// <returns>What is wrong.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(
        TimeSpan time,
        int hosts,
        int seed,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        var file = ClusterFile.First(ClusterTiming.Default, hosts, RowGroups.Fixed);
        await using var cluster = await DiskCluster.CreateAsync(file, cancellationToken);
        await using var run = new DiskRun(cluster, file, progress);
        if (await run.TryStepsAsync(time, new DiskSchedule(seed, hosts), cancellationToken))
            await run.CompareEventsAsync(cancellationToken);
        return run._problems;
    }

    public async ValueTask DisposeAsync()
    {
        await _events.DisposeAsync();
        _watch.Dispose();
    }

    /// <summary>A broken promise does not end the run, so that one run shows all of them.</summary>
    private async Task<bool> TryStepsAsync(TimeSpan time, DiskSchedule schedule, CancellationToken cancellationToken)
    {
        if (!await TrySettleAsync("the start", cancellationToken))
            return false;
        var promises = new DiskPromises(_hosts, _watch, what => Tell($"   {what}"));
        var end = _hosts.Now + time;
        for (var isFirstRound = true; isFirstRound || _hosts.Now < end; isFirstRound = false)
        {
            foreach (var step in schedule.NextRound().TakeWhile(_ => isFirstRound || _hosts.Now < end))
            {
                Tell($"-- {step}");
                foreach (var broken in await promises.CheckAsync(step, cancellationToken))
                {
                    Tell($"   WRONG: {broken}");
                    _problems.Add($"{step}: {broken}");
                }
                await _hosts.HealAsync(cancellationToken);
                if (!await TrySettleAsync(step.ToString(), cancellationToken))
                    return false;
            }
        }
        return true;
    }

    /// <returns>False: the cluster has not recovered, or a resource was on two hosts.</returns>
    private async Task<bool> TrySettleAsync(string after, CancellationToken cancellationToken)
    {
        var (since, homes) = (_hosts.Now, _file.Homes());
        var isSettled = await _hosts.WithinAsync(
            SettleTimeout,
            async () =>
                await _hosts.IsAtHomeAsync(cancellationToken)
                && _watch.AreHeld(homes.Keys)
                && _watch.Strays(homes).Count == 0,
            cancellationToken
        );
        if (!isSettled || _watch.Violations.Count > 0)
        {
            _problems.AddRange(_watch.Violations.Select(violation => $"{after}: {violation}"));
            if (!isSettled)
                _problems.Add(await _hosts.Cluster.TellAsync($"{after}: no recovery", cancellationToken));
            _problems.Add($"the last that happened:\n{string.Join('\n', _story.Tail(StoryLines))}");
            return false;
        }
        Tell(FormattableString.Invariant($"   healthy after {(_hosts.Now - since).TotalSeconds:0.0} s"));
        // By then each node of a pair has probed the addresses of the other node (T1).
        if (_hosts.IsPair)
            await _hosts.HoldAsync(2 * _file.Timing.DeadAfter, cancellationToken);
        return true;
    }

    private async Task CompareEventsAsync(CancellationToken cancellationToken)
    {
        var applied = long.MaxValue;
        foreach (var daemon in _hosts.Cluster.Daemons)
            applied = Math.Min(applied, (await daemon.Control.StatusAsync(cancellationToken)).Cluster.Applied);
        _problems.AddRange((await _events.CompareAsync(applied, cancellationToken)).Take(StoryLines));
    }

    private void Tell(string what)
    {
        _story.Tell(_hosts.Now, what);
        _progress(FormattableString.Invariant($"{_hosts.Now.TotalSeconds, 8:0.0}  {what}"));
    }
}
