using Drcm.Chaos.Files;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Chaos.Disks;

/// <summary>A cluster whose spools are on disks of their own. Two hosts are a pair with a router.</summary>
internal sealed class DiskCluster : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly List<SpoolDisk> _disks = [];

    private DiskCluster(ClusterOfHosts cluster) => Cluster = cluster;

    public ClusterOfHosts Cluster { get; }

    /// <summary>In the order of the hosts.</summary>
    public IReadOnlyList<SpoolDisk> Disks => _disks;

    public bool IsPair => _disks.Count == 2;

    public TimeSpan Now => Cluster.Network.Now;

    /// <summary>The hosts are on. The first wait starts their daemons.</summary>
    public static async Task<DiskCluster> CreateAsync(ClusterFile file, CancellationToken cancellationToken)
    {
        var made = new DiskCluster(
            await ClusterOfHosts.CreateAsync(
                file.Timing,
                file.Text(),
                file.Hosts,
                cancellationToken,
                isPair: file.Hosts == 2
            )
        );
        await made.Cluster.ReadyAsync(async () =>
        {
            foreach (var daemon in made.Cluster.Daemons)
            {
                daemon.MayEnd = true;
                HostScripts.Prepare(daemon.Host);
                await daemon.PowerOffAsync(cancellationToken);
                made._disks.Add(await SpoolDisk.CreateAsync(daemon.Host, cancellationToken));
                await daemon.Host.PowerOnAsync(cancellationToken);
            }
        });
        return made;
    }

    /// <summary>Ends the faults of all disks, and boots the hosts that are off.</summary>
    public async Task HealAsync(CancellationToken cancellationToken)
    {
        foreach (var disk in _disks)
            disk.Heal();
        foreach (var (daemon, disk) in Cluster.Daemons.Zip(_disks).Where(pair => !pair.First.Host.IsOn))
        {
            await disk.RemountAsync(cancellationToken);
            await daemon.Host.PowerOnAsync(cancellationToken);
        }
    }

    /// <summary>Whether the condition holds within the limit. Meanwhile, ended daemons are started again, as a service
    /// manager does; a crash ends the run.</summary>
    public async Task<bool> WithinAsync(TimeSpan limit, Func<Task<bool>> holds, CancellationToken cancellationToken)
    {
        var since = Now;
        while (true)
        {
            foreach (var daemon in Cluster.Daemons.Where(d => d.Host.IsOn && !d.IsRunning))
                await daemon.StartAsync(cancellationToken);
            if (await holds())
                return true;
            if (Now - since > limit)
                return false;
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Lets time pass, and starts ended daemons meanwhile.</summary>
    public Task HoldAsync(TimeSpan time, CancellationToken cancellationToken) =>
        WithinAsync(time, () => Task.FromResult(false), cancellationToken);

    /// <summary>Whether every daemon reports that everything is at home, and that it could bear the next
    /// fault.</summary>
    public async Task<bool> IsAtHomeAsync(CancellationToken cancellationToken)
    {
        foreach (var daemon in Cluster.Daemons)
        {
            if (await Operator.AttendAsync(daemon, cancellationToken) is not { } status || !IsReady(status))
                return false;
        }
        return true;
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    private static bool IsReady(ClusterStatus status) =>
        ClusterOfHosts.IsAtHome(status)
        && Health.Of(status).Level == HealthLevel.Good
        && status.Cluster is { Leader: not null, Pair: null or { MayGoAlone: true, IsAlone: false } };
}
