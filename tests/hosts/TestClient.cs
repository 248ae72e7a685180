using System.Net.Sockets;

namespace Drcm.TestHosts;

/// <summary>A machine on the same switch that is no part of the cluster: 10.88.0.2.</summary>
public sealed class TestClient
{
    internal const int Number = 2;

    private readonly TestNetwork _network;

    internal TestClient(TestNetwork network, string netns) => (_network, Netns) = (network, netns);

    internal string Netns { get; }

    /// <summary>Runs a program of this machine in the client's network.</summary>
    public Task<ToolResult> RunAsync(IReadOnlyList<string> argv, CancellationToken cancellationToken) =>
        Tool.RunAsync(["nsenter", "--net=" + Namespaces.PathOf(Netns), "--", .. argv], "", cancellationToken);

    /// <summary>Whether the address answers an ICMP echo request within this time.</summary>
    public Task<bool> IsAnsweredByAsync(IPAddress address, TimeSpan timeout) =>
        Echo.IsAnsweredAsync(Netns, address, timeout);

    /// <summary>A socket of the client's network.</summary>
    public Socket OpenSocket(AddressFamily family, SocketType type, ProtocolType protocol) =>
        Namespaces.Within(Netns, () => new Socket(family, type, protocol));

    /// <summary>Runs <paramref name="work"/> of this process in the client's network; blocks until it is
    /// done.</summary>
    public T Within<T>(Func<T> work) => Namespaces.Within(Netns, work);

    /// <summary>Sends a request to <paramref name="address"/> every few milliseconds until disposed. The host that has
    /// the address answers with its name.</summary>
    public AddressAsker Ask(IPAddress address) => new(_network, this, address);

    /// <summary>Sends requests to many addresses, which must be in <see cref="TestNetwork.ManyNetwork"/>.</summary>
    public async Task<AddressesAsker> AskAllAsync(
        IReadOnlyList<IPAddress> addresses,
        CancellationToken cancellationToken
    )
    {
        await Tool.IpAsync(Netns, cancellationToken, $"route replace {TestNetwork.ManyNetwork} dev eth0");
        return new AddressesAsker(_network, this, addresses);
    }
}
