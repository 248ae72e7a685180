using System.Diagnostics;

namespace Drcm.TestHosts;

/// <summary>Hosts and a client on one switch, each in namespaces of its own: nothing reaches the machine's network.
/// Needs root. Several networks can exist at once, with the same addresses. Not thread-safe for faults of one
/// network.</summary>
public sealed partial class TestNetwork : IAsyncDisposable
{
    /// <summary>Hosts have the addresses from .11 on. With more than 89 of them, floating addresses have to be of
    /// <see cref="ManyNetwork"/>.</summary>
    public const int HostsMax = 100;

    private const string Bridge = "br0";

    private static readonly (string Program, string Package)[] Needed =
    [
        ("ip", "iproute2"),
        ("nft", "nftables"),
        ("nsenter", "util-linux"),
        ("unshare", "util-linux"),
        ("pkill", "procps"),
        ("sysctl", "procps"),
    ];

    private static int _count;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly string _switch;

    private TestNetwork(string name, int spoolMiB)
    {
        Name = name;
        SpoolMiB = spoolMiB;
        _switch = name + "-sw";
        Root = Path.Combine(Path.GetTempPath(), name);
        Client = new TestClient(this, name + "-cl");
    }

    /// <summary>Why networks cannot be made here; empty if they can. For <c>Assert.SkipUnless</c>.</summary>
    public static string WhyUnavailable { get; } = FindObstacle();

    public static bool IsAvailable => WhyUnavailable.Length == 0;

    public IReadOnlyList<TestHost> Hosts { get; private set; } = [];

    public TestClient Client { get; }

    /// <summary>Monotonic time of this network; all records use it.</summary>
    public TimeSpan Now => _clock.Elapsed;

    /// <summary>Directory of the hosts' disks, removed with the network.</summary>
    public string Root { get; }

    internal string Name { get; }

    /// <summary>0: spools are as large as the machine's disk.</summary>
    internal int SpoolMiB { get; }

    /// <summary>Makes <paramref name="hosts"/> hosts named node1, node2, …, with addresses 10.88.0.11, .12, …, all
    /// switched on.</summary>
    /// <param name="spoolMiB">Each host's spool is a file system of this size, which can be filled; 0: it lies on the
    /// machine's disk.</param>
    /// <param name="isPair">Adds a keep-alive link and a gateway, see <see cref="PairEnd"/>.</param>
    /// <exception cref="InvalidOperationException">A command failed; its output is in the message.</exception>
    public static async Task<TestNetwork> CreateAsync(
        int hosts,
        CancellationToken cancellationToken,
        int spoolMiB = 0,
        bool isPair = false
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(hosts);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(hosts, HostsMax);
        TestRecord.Current?.NeedsHosts();
        if (!IsAvailable)
            throw new InvalidOperationException(WhyUnavailable);
        await Leftovers.SweepAsync(cancellationToken);
        var network = new TestNetwork($"{RunName.Own}-{Interlocked.Increment(ref _count)}", spoolMiB)
        {
            _isPair = isPair,
        };
        try
        {
            await network.BuildAsync(hosts, cancellationToken);
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>An address of this network that no host has: a floating one.</summary>
    /// <param name="number">From 0 to 99.</param>
    public static IPAddress FloatingAddress(int number)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(number, 99);
        ArgumentOutOfRangeException.ThrowIfNegative(number);
        return IPAddress.Parse($"10.88.0.{100 + number}");
    }

    /// <summary>Range for thousands of floating addresses, each of which is a network of its own.</summary>
    public static IPNetwork ManyNetwork { get; } = IPNetwork.Parse("10.89.0.0/16");

    /// <param name="number">From 0 to 9,999.</param>
    public static IPAddress ManyAddress(int number)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(number, 9_999);
        ArgumentOutOfRangeException.ThrowIfNegative(number);
        return IPAddress.Parse($"10.89.{number / 250}.{1 + (number % 250)}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Hosts)
            await host.DisposeAsync();
        foreach (
            var netns in Hosts
                .Select(h => h.Netns)
                .Append(Client.Netns)
                .Append(_switch)
                .Concat(_isPair ? [GatewayNetns] : [])
        )
            await Leftovers.RemoveNamespaceAsync(netns, CancellationToken.None);
        Leftovers.RemoveDirectory(Root);
    }

    /// <summary>Moves the processing of this host's packets, in the switch and in the receiving hosts, to the given
    /// processor. By default, the kernel does this work on the sender's processor.</summary>
    public Task ForwardOnAsync(TestHost sender, int processor, CancellationToken cancellationToken) =>
        Tool.MustAsync(
            [
                "ip",
                "netns",
                "exec",
                _switch,
                "sh",
                "-c",
                $"echo {1 << processor:x} > /sys/class/net/{sender.Port}/queues/rx-0/rps_cpus",
            ],
            "",
            cancellationToken
        );

    /// <summary>Tells every host the hardware addresses of the others, until its next loss of power. All namespaces
    /// share one table of learnt neighbours, which holds 1,024 of them by default; real hosts have one each.</summary>
    public async Task IntroduceAsync(CancellationToken cancellationToken)
    {
        string[] all = [.. Hosts.Select(h => $"neigh replace {h.Address} lladdr {MacOf(10 + h.Number)} dev eth0")];
        foreach (var host in Hosts)
            await Tool.IpAsync(host.Netns, cancellationToken, all);
    }

    private static string MacOf(int number) => $"02:00:00:88:00:{number:x2}";

    /// <summary>Connects <paramref name="netns"/> to the switch with a cable, whose end in the namespace is
    /// eth0.</summary>
    internal async Task PlugAsync(string netns, string port, int number, CancellationToken cancellationToken)
    {
        await Tool.IpAsync(
            _switch,
            cancellationToken,
            $"link add {port} type veth peer name eth0 address {MacOf(number)} netns {netns}",
            $"link set {port} master {Bridge}",
            $"link set {port} up"
        );
        await Tool.IpAsync(
            netns,
            cancellationToken,
            "link set lo up",
            "link set eth0 up",
            $"address add 10.88.0.{number}/24 brd + dev eth0",
            $"address add fd88::{number}/64 dev eth0 nodad"
        );
    }

    internal Task SetPortAsync(string port, bool isUp, CancellationToken cancellationToken) =>
        Tool.IpAsync(_switch, cancellationToken, $"link set {port} {(isUp ? "up" : "down")}");

    /// <summary>Removes the cable, and with it all addresses, routes and neighbours that the host had on it.</summary>
    internal Task UnplugAsync(string port, CancellationToken cancellationToken) =>
        Tool.IpAsync(_switch, cancellationToken, $"link delete {port}");

    private async Task BuildAsync(int hosts, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Root);
        Hosts = [.. Enumerable.Range(1, hosts).Select(n => new TestHost(this, n))];
        var names = Hosts.Select(h => h.Netns).Append(Client.Netns).Append(_switch);
        await Tool.IpAsync("", cancellationToken, [.. names.Select(n => $"netns add {n}")]);
        await Tool.IpAsync(
            _switch,
            cancellationToken,
            $"link add {Bridge} type bridge stp_state 0 forward_delay 0 mcast_snooping 0",
            $"link set {Bridge} up"
        );
        await PlugAsync(Client.Netns, "pc", TestClient.Number, cancellationToken);
        await BuildPairAsync(cancellationToken);
        foreach (var host in Hosts)
            await host.PowerOnAsync(cancellationToken);
    }

    private static string FindObstacle()
    {
        if (!Environment.IsPrivilegedProcess)
            return "needs root: hosts are network and process namespaces";
        var missing = Needed.FirstOrDefault(tool =>
            !new[] { "/usr/sbin", "/usr/bin", "/sbin", "/bin" }.Any(d => File.Exists($"{d}/{tool.Program}"))
        );
        if (missing.Program is not null)
            return $"needs {missing.Program}: install {missing.Package}";
        return Directory.Exists("/proc/self/ns") && File.Exists("/proc/self/ns/net")
            ? ""
            : "the kernel has no network namespaces";
    }
}
