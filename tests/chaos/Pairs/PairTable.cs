using Drcm.Chaos.Faults;
using Drcm.Chaos.Files;
using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Chaos.Pairs;

/// <summary>Results of one case.</summary>
/// <param name="Owners">Owners of each exclusive sight at the end of the case: host numbers, or nobody.</param>
/// <param name="LongestOverlap">The longest overlap of any exclusive sight.</param>
/// <param name="Ownerless">For each exclusive sight, the longest time without an owner from the fault to the end of the
/// case.</param>
/// <param name="IsSettled">Everything was at home again after the fault was healed.</param>
internal sealed record PairLine(
    PairCase Case,
    IReadOnlyList<string> Owners,
    TimeSpan LongestOverlap,
    IReadOnlyList<TimeSpan> Ownerless,
    bool IsSettled
);

/// <summary>Runs real daemons on two hosts, with every combination of cuts between the hosts and their
/// gateway.</summary>
internal sealed class PairTable : IAsyncDisposable
{
    /// <summary>Duration of a case as a multiple of D. A takeover of a pair takes 2 D at most.</summary>
    private const int HoldSilences = 4;

    /// <summary>Resources that can move in a pair without fencing.</summary>
    private static readonly Sight[] Shown = [RowGroups.Address[0], RowGroups.CustomAddress[0], RowGroups.Crontab[0]];

    private const int ProofSilences = 2;

    private const int StoryLines = 60;

    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ClusterOfHosts _cluster;
    private readonly FaultInjector _injector;
    private readonly Story _story = new();
    private readonly ResourceObserver _watch;

    private PairTable(ClusterOfHosts cluster)
    {
        _cluster = cluster;
        _injector = new FaultInjector(cluster);
        _watch = new ResourceObserver(cluster.Network, _story, RowGroups.SightsOf(RowGroups.Fixed));
    }

    /// <param name="told">Receives one line for each case when it ends.</param>
    /// <exception cref="TimeoutException">The pair does not come up.</exception>
    public static async Task<IReadOnlyList<PairLine>> RunAsync(
        ClusterTiming timing,
        IEnumerable<PairCase> cases,
        Action<string> told,
        CancellationToken cancellationToken
    )
    {
        await using var cluster = await ClusterOfHosts.StartAsync(
            timing,
            ClusterFile.First(timing, hosts: 2, RowGroups.Fixed).Text(),
            HostScripts.Prepare,
            cancellationToken,
            hosts: 2,
            isPair: true
        );
        await using var table = new PairTable(cluster);
        if (!await table.TrySettleAsync(cancellationToken))
            throw new TimeoutException(await cluster.TellAsync("the pair does not come up", cancellationToken));
        var lines = new List<PairLine>();
        foreach (var one in cases)
        {
            var line = await table.RunAsync(one, cancellationToken);
            lines.Add(line);
            told(Row(line));
            if (line.LongestOverlap > TimeSpan.Zero || !line.IsSettled)
                told(string.Join('\n', table._story.Tail(StoryLines)));
            if (!line.IsSettled)
                throw new TimeoutException(
                    await cluster.TellAsync($"not at home after: {one.Name}", cancellationToken)
                );
        }
        return lines;
    }

    /// <summary>The table in the format of docs/internals/two-nodes.md.</summary>
    public static string Markdown(IEnumerable<PairLine> lines)
    {
        var text = new StringBuilder(
            "| case | address of 1 | address of 2 | crontab of 1 | longest overlap | without an owner, at most |\n"
                + "| --- | --- | --- | --- | --- | --- |\n"
        );
        foreach (var line in lines)
            text.Append(Row(line)).Append('\n');
        return text.ToString();
    }

    public ValueTask DisposeAsync()
    {
        _watch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string Row(PairLine line)
    {
        var (most, index) = line.Ownerless.Select((o, i) => (o, i)).Max();
        var isLeft = line.Owners[index] == "nobody";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {line.Case.Name} | {string.Join(" | ", line.Owners)} | {line.LongestOverlap.TotalMilliseconds:0} ms | "
                + $"{(isLeft ? "as long as it lasts" : $"{most.TotalSeconds:0.0} s")} |"
        );
    }

    private async Task<PairLine> RunAsync(PairCase one, CancellationToken cancellationToken)
    {
        // By then each node has probed the addresses of the other node (T1).
        await Task.Delay(ProofSilences * _cluster.Timing.DeadAfter, cancellationToken);
        _watch.BeginStep();
        var doubleBefore = DoubleSamples();
        _story.Tell(_cluster.Network.Now, $"-- {one.Name}");
        await InjectAsync(one, cancellationToken);
        await Task.Delay(HoldSilences * _cluster.Timing.DeadAfter, cancellationToken);
        if (!one.ThenCuts.IsEmpty)
        {
            await _cluster.Network.DropOnlyAsync(one.ThenCuts, cancellationToken);
            await Task.Delay(HoldSilences * _cluster.Timing.DeadAfter, cancellationToken);
        }
        string[] owners = [.. Shown.Select(_watch.Owner)];
        TimeSpan[] ownerless = [.. Shown.Select(_watch.Ownerless)];
        _story.Tell(_cluster.Network.Now, "-- healed");
        await _injector.HealAsync(cancellationToken);
        await _cluster.Network.SetGatewayAsync(isOn: true, cancellationToken);
        var isSettled = await TrySettleAsync(cancellationToken);
        return new PairLine(
            one,
            owners,
            DoubleSamples() > doubleBefore ? Overlap() : TimeSpan.Zero,
            ownerless,
            isSettled
        );
    }

    /// <summary>Cuts the links first, so that the other node learns nothing of a killed daemon before the
    /// cut.</summary>
    private async Task InjectAsync(PairCase one, CancellationToken cancellationToken)
    {
        if (!one.Cuts.IsEmpty)
            await _cluster.Network.DropAsync(one.Cuts, cancellationToken);
        if (one.IsGatewayDead)
            await _cluster.Network.SetGatewayAsync(isOn: false, cancellationToken);
        var first = _cluster.Daemons[0];
        if (one.IsHostDead)
            await first.PowerOffAsync(cancellationToken);
        if (one.Daemon == DaemonFate.Killed)
            first.Signal(HostDaemon.SigKill);
        if (one.Daemon == DaemonFate.Frozen)
            first.Freeze();
    }

    private long DoubleSamples() => _watch.Sights.Where(s => s.IsExclusive).Sum(s => _watch[s].DoubleSamples);

    private TimeSpan Overlap() => _watch.Sights.Where(s => s.IsExclusive).Max(s => _watch[s].Longest);

    private async Task<bool> TrySettleAsync(CancellationToken cancellationToken)
    {
        var since = _cluster.Network.Now;
        while (!await IsAtHomeAsync(cancellationToken))
        {
            if (_cluster.Network.Now - since > SettleTimeout)
                return false;
            await _injector.KeepRunningAsync(cancellationToken);
            await Task.Delay(PollInterval, cancellationToken);
        }
        _story.Tell(
            _cluster.Network.Now,
            FormattableString.Invariant($"-- at home after {(_cluster.Network.Now - since).TotalSeconds:0.0} s")
        );
        return true;
    }

    /// <summary>Whether all resources are at home, and either node may continue alone again. The next case needs
    /// both.</summary>
    private async Task<bool> IsAtHomeAsync(CancellationToken cancellationToken)
    {
        foreach (var daemon in _cluster.Daemons)
        {
            if (
                !daemon.IsRunning
                || await Operator.AttendAsync(daemon, cancellationToken) is not { } status
                || !ClusterOfHosts.IsAtHome(status)
                || status.Cluster.Pair is not { MayGoAlone: true, IsAlone: false }
            )
                return false;
        }
        return _watch.AreHeld(_watch.Sights);
    }
}
