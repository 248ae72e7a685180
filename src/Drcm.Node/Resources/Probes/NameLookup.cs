using System.Net.Http;
using System.Net.Sockets;

namespace Drcm.Node.Resources.Probes;

/// <summary>Connects one probe to its host. A lookup blocks its thread while the name server is silent, and the log
/// needs the threads of the pool. So it has a thread of its own, and later looks wait for the same. Thread-safe.
/// </summary>
internal sealed class NameLookup
{
    private readonly Lock _lock = new();
    private Task<IPAddress[]>? _lookup;
    private volatile IPAddress[]? _known;

    /// <summary>Uses the last known addresses without waiting, so that a dead name server is no failure.</summary>
    public bool KeepsAddresses { get; init; }

    public Func<string, IPAddress[]> Resolve { get; init; } = Dns.GetHostAddresses;

    /// <exception cref="SocketException">The name is unknown, or this is the error of its first address.</exception>
    public async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        SocketException? first = null;
        foreach (var address in await AddressesAsync(host).WaitAsync(cancellationToken))
        {
            try
            {
                return await ConnectAsync(new IPEndPoint(address, port), cancellationToken);
            }
            catch (SocketException e)
            {
                first ??= e;
            }
        }
        throw first ?? new SocketException((int)SocketError.HostNotFound);
    }

    /// <summary>For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext to, CancellationToken cancellationToken) =>
        new NetworkStream(
            await ConnectAsync(to.DnsEndPoint.Host, to.DnsEndPoint.Port, cancellationToken),
            ownsSocket: true
        );

    private static async Task<Socket> ConnectAsync(IPEndPoint to, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(to, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private Task<IPAddress[]> AddressesAsync(string host)
    {
        if (IPAddress.TryParse(host, out var literal))
            return Task.FromResult<IPAddress[]>([literal]);
        if (host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
            return Task.FromResult<IPAddress[]>([IPAddress.Loopback, IPAddress.IPv6Loopback]);
        lock (_lock)
        {
            if (_lookup is not { IsCompleted: false })
            {
                _lookup = Task.Factory.StartNew(
                    () => Find(host),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                );
            }
            return KeepsAddresses && _known is { } known ? Task.FromResult(known) : _lookup;
        }
    }

    private IPAddress[] Find(string host)
    {
        try
        {
            return _known = Resolve(host);
        }
        catch (ArgumentException)
        {
            // The name is too long.
            return [];
        }
    }
}
