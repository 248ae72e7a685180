using Drcm.Chaos.Broken;
using Drcm.Chaos.Faults;
using Drcm.Chaos.Files;
using Drcm.Chaos.Observation;
using Drcm.Chaos.Reports;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;

namespace Drcm.Chaos;

/// <summary>Real daemons on hosts in namespaces, under faults of real kernels, while an observer watches all resources.
/// Needs what <see cref="TestNetwork"/> needs.</summary>
public sealed class ChaosRun : IAsyncDisposable
{
    private const int SpoolMiB = 48;
    private const int StoryLines = 120;

    /// <summary>A node that had trouble gets no resources for another half minute. The rest of this limit allows for a
    /// busy machine.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(120);

    /// <summary>After this time the next fault is injected, even if not everything is at home again.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(15);

    /// <summary>A failed stop is tried again after half a minute at the latest.</summary>
    private static readonly TimeSpan StrayTimeout = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ChaosOptions _options;
    private readonly ClusterOfHosts _cluster;
    private readonly FaultInjector _injector;
    private readonly Story _story = new();
    private readonly ResourceObserver _watch;
    private readonly EventFollower _events;
    private readonly StepTimes _times;
    private readonly FileApplier _applier;
    private readonly List<string> _problems = [];

    /// <summary>The cm.cfg that is in force, or the one that is being applied.</summary>
    private ClusterFile _file;

    private ChaosRun(ChaosOptions options, ClusterOfHosts cluster, ClusterFile file)
    {
        _options = options;
        _cluster = cluster;
        _file = file;
        _applier = new FileApplier(cluster, Tell);
        _injector = new FaultInjector(cluster);
        _watch = new ResourceObserver(
            cluster.Network,
            _story,
            RowGroups.SightsOf(file.Groups),
            RowGroups.DatabaseNeedsDisk
        );
        _events = new EventFollower(cluster, _story);
        _times = new StepTimes(cluster.Timing.DeadAfter);
    }

    /// <summary>Executes a whole run.</summary>
    /// <exception cref="InvalidOperationException">The network cannot be made here.</exception>
    public static async Task<ChaosReport> RunAsync(ChaosOptions options, CancellationToken cancellationToken)
    {
        var variant = options.Broken is { } name ? BrokenVariants.All[name] : null;
        var timing =
            variant is { IsForgetful: true } ? ClusterTiming.Calm
            : options.IsFast ? ClusterTiming.Fast
            : ClusterTiming.Default;
        var rows = options.HasLongerLease ? RowGroups.ForLongerLease : RowGroups.All;
        var file = ClusterFile.First(timing, options.Hosts, rows);
        var empty = Directory.CreateTempSubdirectory("drcm-chaos-");
        try
        {
            await File.WriteAllTextAsync(Path.Combine(empty.FullName, "libnftables.so.1"), "", cancellationToken);
            await using var cluster = await ClusterOfHosts.StartAsync(
                timing,
                file.Text(),
                HostScripts.Prepare,
                cancellationToken,
                options.Hosts,
                SpoolMiB,
                variant?.Environment(empty.FullName),
                mayEnd: true
            );
            await using var run = new ChaosRun(options, cluster, file);
            return variant switch
            {
                null => await run.RandomAsync(cancellationToken),
                { IsForgetful: true } => await run.ForgetfulAsync(cancellationToken),
                _ => await run.DirectedAsync(variant, cancellationToken),
            };
        }
        finally
        {
            empty.Delete(recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _watch.Dispose();
        await _events.DisposeAsync();
    }

    private async Task<ChaosReport> RandomAsync(CancellationToken cancellationToken)
    {
        await SettleAsync("the start", cancellationToken);
        if (_options.HasLongerLease)
        {
            using var eye = new HostEye(_cluster.Network.Hosts[0], []);
            var usual = _cluster.Timing.DeadAfter * 2 / 3;
            await _cluster.UntilAsync("node1 has the longer lease", () => eye.LeaseRest() > usual, cancellationToken);
            Tell("-- node1 has the longer lease");
        }
        using var asker = _cluster.Network.Client.Ask(RowGroups.Front);
        var schedule = new FaultSchedule(_options.Seed, _options.Hosts, _cluster.Timing.DeadAfter);
        var first = _file;
        var files = new FileSchedule(_options.Seed, first);
        var begun = _cluster.Network.Now;
        var statements = _options.ChecksStatements ? new StatementCheck(_cluster, asker, "ip:front") : null;
        using var watch = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = statements?.WatchAsync(watch.Token) ?? Task.CompletedTask;
        while (_problems.Count == 0 && _cluster.Network.Now - begun < _options.Time)
        {
            var (since, step) = (_cluster.Network.Now, schedule.Next());
            await StepAsync(step, files.Next(), asker, cancellationToken);
            if (statements is null)
                continue;
            var member = _cluster.Daemons.First(daemon => daemon.Host.Number != _file.Away);
            await statements.CompareOutagesAsync(member, since, cancellationToken);
            foreach (var untruth in statements.Untruths.Distinct())
            {
                Tell(untruth);
                _problems.Add($"{untruth}: {step}");
            }
        }
        await watch.CancelAsync();
        await Task.WhenAny(watching);
        if (watching.IsFaulted)
            await watching;
        if (statements is not null)
            Tell($"-- {statements.Summary}");
        if (_problems.Count == 0)
        {
            // The first file has all nodes again, and each of them must have all events.
            await UntilInForceAsync(ApplyAsync(first, through: 1, cancellationToken), cancellationToken);
            await SettleAsync("the last step", cancellationToken);
        }
        FindViolations("between the steps");
        return await ReportAsync(_cluster.Network.Now - begun, cancellationToken);
    }

    private async Task StepAsync(
        FaultStep step,
        FileChange? change,
        AddressAsker asker,
        CancellationToken cancellationToken
    )
    {
        var now = _cluster.Network.Now;
        _watch.BeginStep();
        Tell($"-- step {step.Number}: {step}");
        foreach (var fault in step.Faults)
            await _injector.InjectAsync(fault, cancellationToken);
        await Task.Delay(step.Hold * (change?.At ?? 1), cancellationToken);
        var applying = change is null ? Task.CompletedTask : ApplyAsync(change.File, change.Through, cancellationToken);
        await Task.Delay(step.Hold * (1 - (change?.At ?? 1)), cancellationToken);
        Tell("-- healed");
        await _injector.HealAsync(cancellationToken);
        await UntilInForceAsync(applying, cancellationToken);
        var isSettled = true;
        if (change is null)
            isSettled = await TrySettleAsync(StepTimeout, cancellationToken);
        else
            await SettleAsync($"another cm.cfg, {step}", cancellationToken);
        _times.Add(step, isSettled && change is null && _file.Away == 0, _watch, asker.LongestSilence(now));
        FindViolations(step.ToString());
    }

    private async Task ApplyAsync(ClusterFile file, int through, CancellationToken cancellationToken)
    {
        Tell($"-- another cm.cfg: {file.After(_file)}");
        _times.AddFile();
        _file = file;
        await _applier.ApplyAsync(file.Text(), through, file.Away, cancellationToken);
    }

    /// <summary>Waits until a file is in force. Everything is healed, so a file that takes longer than the limit would
    /// never be in force.</summary>
    private async Task UntilInForceAsync(Task applying, CancellationToken cancellationToken)
    {
        var since = _cluster.Network.Now;
        while (!applying.IsCompleted)
        {
            if (_cluster.Network.Now - since > SettleTimeout)
                throw new TimeoutException(
                    await _cluster.TellAsync("cm.cfg does not come into force", cancellationToken)
                );
            await _injector.KeepRunningAsync(cancellationToken);
            await Task.WhenAny(applying, Task.Delay(PollInterval, cancellationToken));
        }
        await applying;
    }

    /// <summary>Injects the one fault that reveals a broken variant, and holds it until another node has taken
    /// over.</summary>
    private async Task<ChaosReport> DirectedAsync(BrokenVariant variant, CancellationToken cancellationToken)
    {
        var guards = new List<HostProcess>();
        try
        {
            if (variant.HasIdleGuard)
            {
                foreach (var host in _cluster.Network.Hosts)
                    guards.Add(
                        await host.StartAsync(
                            [Path.Combine(AppContext.BaseDirectory, "Drcm.Chaos"), IdleGuard.Verb, "/var/run/drcm"],
                            cancellationToken
                        )
                    );
            }
            await SettleAsync("the start", cancellationToken);
            var begun = _cluster.Network.Now;
            var step = new FaultStep(
                1,
                [new Fault(variant.Fault, 2, [], IsRestarted: false, LinkDirection.Both)],
                4 * _cluster.Timing.DeadAfter,
                HasMajority: true
            );
            Tell($"-- {step}; {variant.What}");
            _watch.BeginStep();
            await _injector.InjectAsync(step.Faults[0], cancellationToken);
            await Task.Delay(step.Hold, cancellationToken);
            // On a busy machine, the other node takes over later.
            while (_watch.Violations.Count == 0 && _cluster.Network.Now - begun < SettleTimeout)
                await Task.Delay(PollInterval, cancellationToken);
            _times.Add(step, isComparable: false, _watch, TimeSpan.Zero);
            FindViolations(step.ToString());
            return Report(_cluster.Network.Now - begun, []);
        }
        finally
        {
            foreach (var guard in guards)
                await guard.DisposeAsync();
        }
    }

    /// <summary>While the daemon is dead, removes the service on the disk from its record of what runs, and both rows
    /// from the configuration.</summary>
    private async Task<ChaosReport> ForgetfulAsync(CancellationToken cancellationToken)
    {
        await SettleAsync("the start", cancellationToken);
        var begun = _cluster.Network.Now;
        _watch.BeginStep();
        var disk = _file.Groups.IndexOf(RowGroups.Disk);
        var owner = _cluster.Daemons[RowGroups.Disk.Home - 1];
        await owner.KillAsync(cancellationToken);
        var record = Path.Combine(owner.Host.RunDirectory, RunTableFile.Name);
        var kept = (await File.ReadAllLinesAsync(record, cancellationToken)).Where(l =>
            !l.Contains(" service:db@", StringComparison.Ordinal)
        );
        await File.WriteAllLinesAsync(record, kept, cancellationToken);
        await ApplyAsync(
            _file with
            {
                Chosen = _file.Chosen.SetItem(disk, RowGroups.Disk.Choices.Length - 1),
            },
            through: 1,
            cancellationToken
        );
        await owner.StartAsync(cancellationToken);
        await SettleAsync("the restart", cancellationToken);
        _problems.AddRange(_watch.Violations);
        return Report(_cluster.Network.Now - begun, []);
    }

    /// <summary>Waits until everything is at home again, and restarts ended daemons meanwhile. If the cluster does not
    /// recover, that is a problem of its own.</summary>
    private async Task SettleAsync(string after, CancellationToken cancellationToken)
    {
        if (!await TrySettleAsync(SettleTimeout, cancellationToken) && _problems.Count == 0)
            _problems.Add(
                await _cluster.TellAsync(
                    $"not at home {SettleTimeout.TotalSeconds:0} s after {after}",
                    cancellationToken
                )
            );
    }

    /// <summary>Waits until exactly the resources of the file run. A resource that runs elsewhere while every daemon
    /// reports that all is at home is always a problem.</summary>
    private async Task<bool> TrySettleAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var since = _cluster.Network.Now;
        var homes = _file.Homes();
        TimeSpan? strayingSince = null;
        while (true)
        {
            var isAtHome = await IsAtHomeAsync(cancellationToken);
            var strays = isAtHome ? _watch.Strays(homes) : [];
            if (isAtHome && strays.Count == 0 && _watch.AreHeld(homes.Keys))
                break;
            var now = _cluster.Network.Now;
            strayingSince = strays.Count == 0 ? null : strayingSince ?? now;
            if (now - strayingSince > StrayTimeout)
            {
                _problems.Add(
                    await _cluster.TellAsync(
                        $"left running though no row says so: {string.Join(", ", strays)}",
                        cancellationToken
                    )
                );
                return false;
            }
            if (strays.Count == 0 && now - since > timeout)
            {
                Tell(FormattableString.Invariant($"-- not everything is at home after {timeout.TotalSeconds:0} s"));
                return false;
            }
            await _injector.KeepRunningAsync(cancellationToken);
            await Task.Delay(PollInterval, cancellationToken);
        }
        Tell(FormattableString.Invariant($"-- settled after {(_cluster.Network.Now - since).TotalMilliseconds:0} ms"));
        return true;
    }

    private async Task<bool> IsAtHomeAsync(CancellationToken cancellationToken)
    {
        foreach (var daemon in _cluster.Daemons.Where(d => d.Host.Number != _file.Away))
        {
            if (
                !daemon.IsRunning
                || await Operator.AttendAsync(daemon, cancellationToken) is not { } status
                || !ClusterOfHosts.IsAtHome(status)
            )
                return false;
        }
        return true;
    }

    private void FindViolations(string where)
    {
        if (_problems.Count == 0)
            _problems.AddRange(_watch.Violations.Select(v => $"{v}: {where}"));
    }

    private async Task<ChaosReport> ReportAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        if (_problems.Count > 0)
            return Report(time, []);
        var status = new List<ClusterStatus>();
        foreach (var daemon in _cluster.Daemons)
            status.Add(await _cluster.StatusAsync(daemon, cancellationToken));
        return Report(time, await _events.CompareAsync(status.Min(s => s.Cluster.Applied), cancellationToken));
    }

    private ChaosReport Report(TimeSpan time, IReadOnlyList<string> lost) =>
        new(
            _options.Seed,
            _options.Hosts,
            (int)_cluster.Timing.DeadAfter.TotalMilliseconds,
            time.TotalSeconds,
            _times.Faults,
            _watch.Samples,
            _watch.LongestGap.TotalMilliseconds,
            _watch.LateSamples,
            _watch.IsRealTime,
            [
                .. _watch.Sights.Select(s => new OverlapLine(
                    s.Words,
                    _watch[s].Longest.TotalMilliseconds,
                    _watch[s].DoubleSamples,
                    _watch[s].Moves,
                    s.IsExclusive
                )),
            ],
            _times.Lines,
            _events.Reported,
            lost.Count,
            [.. _problems, .. lost.Take(StoryLines)],
            _story.Tail(StoryLines),
            _options.Replay
        );

    private void Tell(string what)
    {
        _story.Tell(_cluster.Network.Now, what);
        _options.Progress?.Invoke(FormattableString.Invariant($"{_cluster.Network.Now.TotalSeconds, 8:0.0}  {what}"));
    }
}
