using System.Net.Sockets;
using Drcm.Node.Host.Network;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Connections;

/// <summary>A server on a host, and clients that wait for it without sending anything.</summary>
internal sealed class OpenConnections : IDisposable
{
    private const int Port = 7000;

    private readonly TestClient _client;
    private readonly Socket _listener;
    private readonly List<(Socket Client, Socket Server)> _pairs = [];

    /// <param name="family">Of the server's socket. With IPv6, it also accepts clients of IPv4.</param>
    public OpenConnections(TestClient client, TestHost host, AddressFamily family = AddressFamily.InterNetworkV6)
    {
        _client = client;
        _listener = host.OpenSocket(family, SocketType.Stream, ProtocolType.Tcp);
        var isSix = family == AddressFamily.InterNetworkV6;
        if (isSix)
            _listener.DualMode = true;
        _listener.Bind(new IPEndPoint(isSix ? IPAddress.IPv6Any : IPAddress.Any, Port));
        _listener.Listen();
    }

    /// <summary>Clients whose wait has ended.</summary>
    public int Told => _pairs.Count(pair => pair.Client.Poll(0, SelectMode.SelectRead));

    public void Open(IPAddress address, int count = 1) =>
        _ = _client.Within(() =>
        {
            var to = address.IsIPv6LinkLocal
                ? new IPAddress(address.GetAddressBytes(), NetlinkAddresses.IndexOf("eth0"))
                : address;
            for (var i = 0; i < count; i++)
            {
                var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                socket.Connect(to, Port);
                _pairs.Add((socket, _listener.Accept()));
            }
            return true;
        });

    public Task UntilAllAreToldAsync() =>
        Wait.UntilAsync(() => Told == _pairs.Count, TestContext.Current.CancellationToken);

    public void AssertWorks(Index index)
    {
        var (client, server) = _pairs[index];
        var bytes = new byte[1];
        Assert.Equal(4, client.Send(bytes) + server.Receive(bytes) + server.Send(bytes) + client.Receive(bytes));
    }

    public void Dispose()
    {
        foreach (var (client, server) in _pairs)
        {
            client.Dispose();
            server.Dispose();
        }
        _listener.Dispose();
    }
}
