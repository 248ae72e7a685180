using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Bench;

/// <summary>Real daemons of a <see cref="RingConfiguration"/>. It asks only one of them for its status, and not often:
/// with a hundred nodes, the questions would otherwise cost more than what is measured.</summary>
internal sealed class RingCluster(ClusterOfHosts hosts) : IAsyncDisposable
{
    private const int Voters = 5;

    private const int LinesShown = 40;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    /// <summary>How many daemons, from the first one on, have to run.</summary>
    private int _enabled = hosts.Daemons.Length;

    private readonly HashSet<HostDaemon> _started = [];

    public ImmutableArray<HostDaemon> Daemons => hosts.Daemons;

    public ClusterOfHosts Hosts => hosts;

    /// <summary>The hosts are on, and no daemon runs yet.</summary>
    /// <param name="further">As in <see cref="RingConfiguration.Text"/>.</param>
    public static async Task<RingCluster> CreateAsync(int nodes, int addresses, ClusterTiming timing, int further = 0)
    {
        var hosts = await ClusterOfHosts.CreateAsync(
            timing,
            RingConfiguration.Text(nodes, addresses, timing, further),
            nodes,
            CancellationToken.None
        );
        await hosts.Network.IntroduceAsync(CancellationToken.None);
        // On real hosts, the voters do not share their processors with the other nodes.
        foreach (var other in hosts.Daemons.Skip(Voters))
            other.Niceness = 10;
        return new RingCluster(hosts);
    }

    /// <summary>Starts some daemons at a time, because they share the processors. Returns when everything runs at
    /// home.</summary>
    public async Task BeginAsync(int atOnce)
    {
        for (_enabled = atOnce; _enabled < Daemons.Length; _enabled += atOnce)
            await UntilAsync(Daemons[0], s => s.Nodes.Count(n => n.Status == NodeStatus.Up) == _enabled);
        await SettleAsync();
    }

    /// <summary>Returns when everything runs at home.</summary>
    public Task<ClusterStatus> SettleAsync() => UntilAsync(Daemons[0], ClusterOfHosts.IsAtHome);

    /// <summary>Meanwhile it starts daemons that do not run, as their systemd unit would.</summary>
    /// <param name="spared">A daemon that is not started.</param>
    /// <exception cref="TimeoutException">The condition is not reached.</exception>
    public async Task<ClusterStatus> UntilAsync(
        HostDaemon by,
        Func<ClusterStatus, bool> condition,
        HostDaemon? spared = null
    )
    {
        var (began, none) = (Stopwatch.GetTimestamp(), CancellationToken.None);
        while (true)
        {
            foreach (
                var daemon in Daemons
                    .Take(_enabled)
                    .Where(d => d != spared && d is { Host.IsOn: true, IsRunning: false })
            )
            {
                if (!_started.Add(daemon))
                    TellEnd(daemon);
                await daemon.StartAsync(none);
            }
            var status = await Operator.AttendAsync(by, none);
            if (status is not null && condition(status))
                return status;
            if (Stopwatch.GetElapsedTime(began) > Timeout)
                throw new TimeoutException(Tell(by, status));
            await Task.Delay(TimeSpan.FromMilliseconds(3 * Daemons.Length), none);
        }
    }

    public ValueTask DisposeAsync() => hosts.DisposeAsync();

    private static void TellEnd(HostDaemon daemon)
    {
        Console.WriteLine($"{daemon.Name} {daemon.Standing}");
        foreach (var line in daemon.LastPrinted(LinesShown).Where(l => l.Length > 0 && !l.Contains(" info: ")))
            Console.WriteLine(line);
    }

    private static string Tell(HostDaemon by, ClusterStatus? status) =>
        string.Join(
            '\n',
            [
                $"not within {Timeout.TotalSeconds} s; {by.Name} {by.Standing}, leader {status?.Cluster.Leader}",
                .. status?.Nodes.CountBy(n => n.Status).Select(c => $"{c.Value} nodes {c.Key}") ?? [],
                .. status?.Slots.CountBy(s => s.Phase).Select(c => $"{c.Value} resources {c.Key}") ?? [],
                .. by.LastLines(30),
            ]
        );
}
