using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>The cluster of <see cref="CopiesRun"/> under <see cref="CopyFaults"/> and an administrator's mistakes, one
/// after the other. Half of the faults fall into one of <see cref="CopyCommands"/>. After each, all copies have to
/// return.</summary>
internal sealed class FaultsRun : IAsyncDisposable
{
    /// <summary>Room for a copy, its successor, two backups and their WAL, and small enough to be filled.</summary>
    private const int SpoolMiB = 2048;

    /// <summary>The longest hang: twice the default of <c>hang_timeout</c>.</summary>
    private const int HangSeconds = 14;

    private readonly ClusterOfHosts _cluster;
    private readonly Random _random;
    private readonly Action<string> _progress;
    private readonly CopyFaults _faults;
    private readonly RowWriter _writer;
    private readonly RowWriter[] _writers;
    private readonly List<DrawnFault> _drawn = [];

    private FaultsRun(ClusterOfHosts cluster, Random random, Action<string> progress)
    {
        (_cluster, _random, _progress) = (cluster, random, progress);
        _faults = new CopyFaults(cluster, CopiesRun.Database, sync =>
            CopiesRun.Configuration(sync, isPair: cluster.Daemons.Length == 2)
        );
        var step = cluster.Daemons.Length + 1;
        _writer = new RowWriter(cluster.Network, CopiesRun.Address, first: 1, step);
        // Each of the others clings to its host, so a row that a former primary acknowledges is noticed, because its
        // successor lacks it.
        _writers =
        [
            _writer,
            .. cluster.Daemons.Select((d, i) => new RowWriter(cluster.Network, d.Host.Address, i + 2, step)),
        ];
    }

    /// <summary>The names of all faults and mistakes.</summary>
    public static ImmutableArray<string> Kinds { get; } = [.. CopyFaults.All, .. Mistake.All.Select(m => m.Name)];

    /// <param name="kinds">Some of <see cref="Kinds"/>.</param>
    /// <param name="progress">Receives a line for each fault.</param>
    /// <exception cref="TimeoutException">The database or a copy did not come back. The message has the
    /// logs.</exception>
    public static async Task<FaultsReport> RunAsync(
        TimeSpan time,
        IReadOnlyList<string> kinds,
        bool isPair,
        Random random,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        await using var cluster = await CopiesRun.StartAsync(
            CopiesRun.Configuration("available", isPair: isPair),
            $"{CopiedDatabase.Site}\n{SiteFolders.Make}",
            cancellationToken,
            SpoolMiB,
            mayEnd: true,
            isPair
        );
        await using var run = new FaultsRun(cluster, random, progress);
        return await run.RunAsync(time, kinds, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var writer in _writers)
            await writer.DisposeAsync();
    }

    private async Task<FaultsReport> RunAsync(
        TimeSpan time,
        IReadOnlyList<string> kinds,
        CancellationToken cancellationToken
    )
    {
        await UntilAsync("the first row", () => Task.FromResult(_writer.Newest is not null), cancellationToken);
        var primary = await UntilAllAreBackAsync(cancellationToken);
        foreach (var daemon in _cluster.Daemons)
            await BackUpAsync(daemon, cancellationToken);
        var end = _cluster.Network.Now + time;
        var damaged = await DamagedAsync(cancellationToken);
        foreach (var kind in Shuffled(kinds).TakeWhile(_ => _cluster.Network.Now < end && damaged.Count == 0))
        {
            if (Mistake.All.FirstOrDefault(m => m.Name == kind) is { } mistake)
                await MakeAsync(mistake, primary, cancellationToken);
            else
                await InjectAsync(kind, primary, cancellationToken);
            await UntilAsync($"the next row after {kind}", IsWrittenToAsync, cancellationToken);
            primary = await UntilAllAreBackAsync(cancellationToken);
            damaged = await DamagedAsync(cancellationToken);
            foreach (var daemon in _cluster.Daemons)
                await Administrator.MakeRoomAsync(daemon.Host, cancellationToken);
            await BackUpAsync(Any(_cluster.Daemons), cancellationToken);
        }
        await UntilAsync("the last row", IsWrittenToAsync, cancellationToken);
        foreach (var writer in _writers)
            await writer.EndAsync();
        var there = await _writer.ReadAsync(cancellationToken);
        var acknowledged = _writers.SelectMany(w => w.Written).ToArray();
        return new FaultsReport(
            kinds,
            _drawn,
            acknowledged.Length,
            [.. acknowledged.Where(r => !there.Contains(r.Number)).OrderBy(r => r.At)],
            damaged
        );
    }

    /// <summary>Without end. Each round has each kind once, so that a short run leaves none out.</summary>
    private IEnumerable<string> Shuffled(IReadOnlyList<string> kinds)
    {
        while (true)
        {
            string[] round = [.. kinds];
            _random.Shuffle(round);
            foreach (var kind in round)
                yield return kind;
        }
    }

    private async Task InjectAsync(string fault, HostDaemon primary, CancellationToken cancellationToken)
    {
        var daemon = Any(_cluster.Daemons);
        Tell($"{fault} on {daemon.Name}; {primary.Name} has the primary");
        var command = Task.CompletedTask;
        if (_random.Next(2) == 0 && fault is not ("move" or "sync"))
        {
            var words = Any(CopyCommands.All);
            Tell($"  during {words}");
            command = CopyCommands.RunAsync(words, Any(_cluster.Daemons.Remove(daemon)), primary, cancellationToken);
            await PauseAsync(0, 2, cancellationToken);
        }
        await _faults.InjectAsync(fault, daemon, cancellationToken);
        await PauseAsync(1, 5, cancellationToken);
        foreach (var each in _cluster.Daemons)
            await _faults.HealAsync(each, cancellationToken);
        await UntilAsync("the command has ended", () => Task.FromResult(command.IsCompleted), cancellationToken);
        await command;
        _drawn.Add(new DrawnFault(fault));
    }

    /// <summary>Most mistakes lose rows only in a takeover. So after half of them, the primary loses its power until
    /// its node counts as dead.</summary>
    private async Task MakeAsync(Mistake mistake, HostDaemon primary, CancellationToken cancellationToken)
    {
        // Half of the mistakes that can hit any server hit the primary.
        var daemon = !mistake.IsOnStandby && _random.Next(2) == 0 ? primary : Any(_cluster.Daemons.Remove(primary));
        var (way, hasCut) = (mistake.Ways.IsEmpty ? "" : Any(mistake.Ways), _random.Next(2) == 0);
        Tell($"{mistake.Name}{(way.Length > 0 ? $" ({way})" : "")} on {daemon.Name}; {primary.Name} has the primary");
        if (mistake.IsInMaintenance)
            await SwitchMaintenanceAsync(isOn: true, cancellationToken);
        var failure = await Administrator.MakeAsync(mistake, way, daemon.Host, cancellationToken);
        if (failure is not null)
            Tell($"  not made: {failure}");
        if (mistake.BecomesPrimary)
            primary = await MoveAsync(daemon, cancellationToken);
        await PauseAsync(0, mistake.IsHang ? HangSeconds : 3, cancellationToken);
        if (hasCut)
        {
            Tell($"  {primary.Name} loses its power");
            await primary.PowerOffAsync(cancellationToken);
        }
        if (mistake.IsInMaintenance)
            await SwitchMaintenanceAsync(isOn: false, cancellationToken);
        if (hasCut)
            await PauseAsync(
                _cluster.Timing.DeadAfter.TotalSeconds + 1,
                _cluster.Timing.DeadAfter.TotalSeconds + 4,
                cancellationToken
            );
        foreach (var hit in new[] { daemon, primary }.Distinct())
            await _faults.HealAsync(hit, cancellationToken);
        _drawn.Add(new DrawnFault(mistake.Name, failure is null, hasCut));
    }

    private async Task<HostDaemon> MoveAsync(HostDaemon target, CancellationToken cancellationToken)
    {
        await UntilAsync(
            $"{target.Name} has the primary",
            () => Administrator.MoveAsync(_faults.Slot, target, cancellationToken),
            cancellationToken
        );
        Tell($"  the primary has moved to {target.Name}");
        return target;
    }

    private Task SwitchMaintenanceAsync(bool isOn, CancellationToken cancellationToken) =>
        UntilAsync(
            $"maintenance is {(isOn ? "on" : "off")}",
            () => Administrator.SwitchMaintenanceAsync(_cluster, isOn, cancellationToken),
            cancellationToken
        );

    private async Task BackUpAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        var isSnapshot = _random.Next(2) == 0;
        var failure = await Administrator.BackUpAsync(daemon.Host, isSnapshot, cancellationToken);
        Tell(
            $"  {(isSnapshot ? "snapshot" : "base backup")} of "
                + $"{daemon.Name}{(failure is null ? "" : $" not made: {failure}")}"
        );
    }

    private async Task<List<string>> DamagedAsync(CancellationToken cancellationToken)
    {
        var damaged = new List<string>();
        foreach (var daemon in _cluster.Daemons)
            damaged.AddRange(await SiteFolders.DamagedAsync(daemon.Host, cancellationToken));
        return damaged;
    }

    private Task<bool> IsWrittenToAsync() =>
        Task.FromResult(_writer.Newest!.At > _cluster.Network.Now - TimeSpan.FromSeconds(1));

    /// <returns>The daemon beside the primary.</returns>
    private async Task<HostDaemon> UntilAllAreBackAsync(CancellationToken cancellationToken)
    {
        string? primary = null;
        await UntilAsync(
            "all copies are back",
            async () =>
            {
                var line = (
                    await Operator.AttendAsync(_cluster.Daemons[0], cancellationToken)
                )?.Databases.SingleOrDefault();
                return (primary = line?.Primary) is not null && line!.Successors.Length == _cluster.Daemons.Length - 1;
            },
            cancellationToken
        );
        return _cluster.DaemonOf(primary!);
    }

    /// <summary>Meanwhile, daemons that have ended are started again: with <c>sync=always</c>, commits may wait for
    /// their replicas.</summary>
    private Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancellationToken) =>
        Wait.UntilAsync(
            what,
            async _ =>
            {
                await _faults.KeepRunningAsync(cancellationToken);
                return await condition();
            },
            cancellationToken,
            () => CopiesRun.TellAsync(_cluster, cancellationToken)
        );

    private T Any<T>(ImmutableArray<T> choices) => choices[_random.Next(choices.Length)];

    private Task PauseAsync(double fromSeconds, double toSeconds, CancellationToken cancellationToken) =>
        Task.Delay(
            TimeSpan.FromSeconds(fromSeconds + ((toSeconds - fromSeconds) * _random.NextDouble())),
            cancellationToken
        );

    /// <summary>With the time of day, as the logs have it.</summary>
    private void Tell(string what) =>
        _progress(
            FormattableString.Invariant($"{DateTime.Now:HH:mm:ss.f} {_cluster.Network.Now.TotalSeconds, 5:0} s  {what}")
        );
}
