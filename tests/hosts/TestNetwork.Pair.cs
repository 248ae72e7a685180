namespace Drcm.TestHosts;

/// <summary>A port in the switch of a pair.</summary>
public enum PairEnd
{
    /// <summary>eth0 of the first host: the service network.</summary>
    Service1,
    Service2,

    /// <summary>eth1 of the first host: the keep-alive link.</summary>
    KeepAlive1,
    KeepAlive2,

    /// <summary>10.88.0.1, the default gateway of all hosts.</summary>
    Gateway,
}

/// <summary>Two hosts with a keep-alive link of their own (eth1, 10.89.0.11 and .12) beside the service network, and a
/// gateway on the latter.</summary>
public sealed partial class TestNetwork
{
    private const int GatewayNumber = 1;
    private const string PairBridge = "br1";

    private bool _isPair;

    public static System.Net.IPAddress GatewayAddress { get; } = System.Net.IPAddress.Parse("10.88.0.1");

    private string GatewayNetns => Name + "-gw";

    /// <summary>Drops frames from one port to another.</summary>
    public Task DropAsync(IEnumerable<(PairEnd From, PairEnd To)> ways, CancellationToken cancellationToken)
    {
        foreach (var (from, to) in ways)
            _rules.Add($"iifname {PortOf(from)} oifname {PortOf(to)} drop");
        return ApplyRulesAsync(cancellationToken);
    }

    /// <summary>Replaces all rules at once. So no packet passes between two hosts that are cut off both before and
    /// after the change.</summary>
    public Task DropOnlyAsync(IEnumerable<(PairEnd From, PairEnd To)> ways, CancellationToken cancellationToken)
    {
        _rules.Clear();
        return DropAsync(ways, cancellationToken);
    }

    /// <summary>The gateway loses its power, or gets it back.</summary>
    public Task SetGatewayAsync(bool isOn, CancellationToken cancellationToken) =>
        SetPortAsync("pg", isOn, cancellationToken);

    public static string KeepAliveAddress(int host) => $"10.89.0.{10 + host}";

    internal async Task PlugFurtherAsync(TestHost host, CancellationToken cancellationToken)
    {
        if (!_isPair)
            return;
        var port = FurtherPort(host);
        await Tool.IpAsync(
            _switch,
            cancellationToken,
            $"link add {port} type veth peer name eth1 address 02:00:00:89:00:{10 + host.Number:x2} netns {host.Netns}",
            $"link set {port} master {PairBridge}",
            $"link set {port} up"
        );
        await Tool.IpAsync(
            host.Netns,
            cancellationToken,
            "link set eth1 up",
            $"address add {KeepAliveAddress(host.Number)}/24 brd + dev eth1",
            $"route add default via {GatewayAddress}"
        );
    }

    internal Task UnplugFurtherAsync(TestHost host, CancellationToken cancellationToken) =>
        _isPair ? UnplugAsync(FurtherPort(host), cancellationToken) : Task.CompletedTask;

    internal Task SetFurtherPortAsync(TestHost host, bool isUp, CancellationToken cancellationToken) =>
        _isPair ? SetPortAsync(FurtherPort(host), isUp, cancellationToken) : Task.CompletedTask;

    private async Task BuildPairAsync(CancellationToken cancellationToken)
    {
        if (!_isPair)
            return;
        await Tool.IpAsync("", cancellationToken, $"netns add {GatewayNetns}");
        await Tool.IpAsync(
            _switch,
            cancellationToken,
            $"link add {PairBridge} type bridge stp_state 0 forward_delay 0 mcast_snooping 0",
            $"link set {PairBridge} up"
        );
        await PlugAsync(GatewayNetns, "pg", GatewayNumber, cancellationToken);
        await Tool.MustAsync(
            ["nsenter", "--net=" + Namespaces.PathOf(GatewayNetns), "sysctl", "-qw", "net.ipv4.ip_forward=1"],
            "",
            cancellationToken
        );
    }

    private static string FurtherPort(TestHost host) => $"q{host.Number}";

    private static string PortOf(PairEnd end) =>
        end switch
        {
            PairEnd.Service1 => "p1",
            PairEnd.Service2 => "p2",
            PairEnd.KeepAlive1 => "q1",
            PairEnd.KeepAlive2 => "q2",
            PairEnd.Gateway => "pg",
        };
}
