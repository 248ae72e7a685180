using System.Security.Cryptography;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>Real daemons, one on each host of a network, with real resources. Needs what <see cref="TestNetwork"/>
/// needs.</summary>
internal sealed partial class ClusterOfHosts : IAsyncDisposable
{
    private ClusterOfHosts(TestNetwork network, ClusterTiming timing)
    {
        Network = network;
        Timing = timing;
        Daemons = [.. network.Hosts.Select(h => new HostDaemon(h))];
    }

    public TestNetwork Network { get; }

    public ClusterTiming Timing { get; }

    public ImmutableArray<HostDaemon> Daemons { get; }

    public static IPAddress[] Addresses { get; } =
    [.. Enumerable.Range(1, ClusterConfiguration.Nodes).Select(ClusterConfiguration.AddressOf)];

    /// <summary>Starts all daemons, and does not wait for any state of the cluster.</summary>
    /// <param name="prepare">Changes files of a host before its daemon starts.</param>
    /// <param name="spoolMiB">Size of each host's spool; 0: as large as the machine's disk.</param>
    /// <param name="isPair">Whether the network has a keep-alive link and a gateway.</param>
    /// <param name="site">Shell text that a host runs before its daemon starts; $1 is its number.</param>
    /// <param name="environment">Further environment variables of every daemon, as <c>NAME=value</c>.</param>
    /// <param name="program">The drcmd of a host by its number; null: this release's everywhere.</param>
    /// <param name="mayEnd">See <see cref="HostDaemon.MayEnd"/>.</param>
    public static async Task<ClusterOfHosts> StartAsync(
        ClusterTiming timing,
        string configuration,
        Action<TestHost> prepare,
        CancellationToken cancellationToken,
        int hosts = ClusterConfiguration.Nodes,
        int spoolMiB = 0,
        IReadOnlyList<string>? environment = null,
        bool isPair = false,
        string site = "",
        Func<int, string>? program = null,
        bool mayEnd = false
    )
    {
        var cluster = await CreateAsync(timing, configuration, hosts, cancellationToken, spoolMiB, isPair);
        foreach (var daemon in cluster.Daemons)
        {
            daemon.Environment = environment ?? [];
            daemon.MayEnd = mayEnd;
            if (program is not null)
                daemon.Program = program(daemon.Host.Number);
            prepare(daemon.Host);
        }
        foreach (var daemon in cluster.Daemons)
        {
            if (site.Length > 0)
                await RunSiteAsync(daemon.Host, site, cancellationToken);
            await daemon.StartAsync(cancellationToken);
        }
        return cluster;
    }

    /// <summary>Hosts that are on and have their files. No daemon runs yet.</summary>
    public static async Task<ClusterOfHosts> CreateAsync(
        ClusterTiming timing,
        string configuration,
        int hosts,
        CancellationToken cancellationToken,
        int spoolMiB = 0,
        bool isPair = false
    )
    {
        var network = await TestNetwork.CreateAsync(hosts, cancellationToken, spoolMiB, isPair);
        var key = RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength);
        foreach (var host in network.Hosts)
            HostFiles.Write(host, configuration, key);
        return new ClusterOfHosts(network, timing);
    }

    /// <summary>Returns this cluster when it is ready for a story. If that fails, the cluster is removed and its logs
    /// are kept.</summary>
    public async Task<ClusterOfHosts> ReadyAsync(Func<Task> untilReady)
    {
        try
        {
            await untilReady();
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    public HostDaemon DaemonOf(string name) => Daemons.First(d => d.Name == name);

    public AddressObserver Observe() => new(Network, Addresses);

    /// <summary>Connects and switches on all hosts, and starts the daemons that the story has ended.</summary>
    public async Task UndoFaultsAsync(CancellationToken cancellationToken)
    {
        await Network.HealAsync(cancellationToken);
        foreach (var daemon in Daemons)
        {
            if (!daemon.Host.IsOn)
                await daemon.Host.PowerOnAsync(cancellationToken);
            if (!daemon.IsRunning)
                await daemon.StartAsync(cancellationToken);
        }
    }

    /// <summary>Undoes the faults of the story, and waits until everything is at home.</summary>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        await UndoFaultsAsync(cancellationToken);
        await UntilAtHomeAsync(cancellationToken);
    }

    /// <summary>Processes that outlive their daemon or host are not ended here. They end with the network.</summary>
    public async ValueTask DisposeAsync()
    {
        if (TestRecord.Current is { } record)
        {
            foreach (var host in Network.Hosts)
            {
                foreach (var log in Directory.GetFiles(host.LogDirectory, "*.log"))
                    record.Keep($"{host.Name}-{Path.GetFileName(log)}", await File.ReadAllTextAsync(log));
            }
        }
        await Network.DisposeAsync();
    }

    public static bool IsAtHome(ClusterStatus status) =>
        status.Cluster.HasQuorum
        && !status.Slots.IsEmpty
        && status.Nodes.All(n => n.Status == NodeStatus.Up && n.Standby == StandbyKind.None)
        && status.Slots.All(s => s.Phase == SlotPhase.Started && s.Owner == s.Home);

    /// <summary>All resources run, none of them on that node.</summary>
    public static bool IsWithout(ClusterStatus status, string node) =>
        status.Slots.All(s => s.Phase == SlotPhase.Started && s.Owner != node);

    /// <summary>Token of every slot: unchanged means that nothing has moved.</summary>
    public static string Tokens(ClusterStatus status) =>
        string.Join(' ', status.Slots.Select(s => $"{s.Slot}={s.Token}").Order(StringComparer.Ordinal));

    /// <summary>Checks that the <see cref="Tokens"/> are still these. A pause of the machine would excuse a
    /// move.</summary>
    public async Task NothingHasMovedAsync(string tokens, HostDaemon by, CancellationToken cancellationToken)
    {
        var now = Tokens(await StatusAsync(by, cancellationToken));
        TestRecord.InTime(now == tokens, $"something has moved: {tokens}, and now {now}");
    }

    public Task<ClusterStatus> StatusAsync(HostDaemon of, CancellationToken cancellationToken) =>
        of.Control.StatusAsync(cancellationToken);

    /// <summary>All events that a daemon has applied.</summary>
    public static async Task<IReadOnlyList<EventLine>> EventsAsync(HostDaemon of, CancellationToken cancellationToken)
    {
        var events = new List<EventLine>();
        var request = new EventsRequest();
        await foreach (var line in of.Control.EventsAsync(request, cancellationToken))
            events.Add(line);
        return events;
    }

    public async Task<string> LeaderAsync(CancellationToken cancellationToken) =>
        (await UntilAllAsync("all agree on a leader", s => s.Cluster.Leader is not null, cancellationToken))
            .Cluster
            .Leader!;

    /// <returns>The status; null: the daemon does not listen yet, or has just ended.</returns>
    public static async Task<ClusterStatus?> TryStatusAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        try
        {
            return await daemon.Control.StatusAsync(cancellationToken);
        }
        catch (ControlException)
        {
            return null;
        }
    }

    /// <summary>Runs the shell text of a site on a host that has booted.</summary>
    public static async Task RunSiteAsync(TestHost host, string site, CancellationToken cancellationToken)
    {
        var ran = await host.RunAsync(["bash", "-euc", site, "site", $"{host.Number}"], cancellationToken);
        if (ran.ExitCode != 0)
            throw new InvalidOperationException($"{host.Name} is not as its site wants it: {ran.Output}");
    }
}
