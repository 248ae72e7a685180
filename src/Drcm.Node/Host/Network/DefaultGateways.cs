using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Network;

/// <summary>This host's present default gateways. The table is read again when the kernel reports that a link or a
/// default route has changed. Not thread-safe.</summary>
internal sealed class DefaultGateways : IDisposable
{
    /// <summary>RTMGRP_LINK, RTMGRP_IPV4_ROUTE, RTMGRP_IPV6_ROUTE. Links are needed because the kernel does not report
    /// the IPv4 routes that disappear with a link.</summary>
    private const uint Groups = 0x1 | 0x40 | 0x400;

    private const ushort LinkMessageMax = 17;

    /// <summary>Most reports that are read at once. If there are more, the table is read anyway.</summary>
    private const int NewsMax = 256;

    private NetlinkSocket? _news;
    private ImmutableArray<IPAddress> _known = [];

    public ImmutableArray<IPAddress> Current
    {
        get
        {
            if (HasNews())
                _known = Read();
            return _known;
        }
    }

    public void Dispose() => _news?.Dispose();

    private bool HasNews()
    {
        try
        {
            if (_news is null)
            {
                _news = NetlinkSocket.Open(Groups);
                return true;
            }
            var isNews = false;
            var pieces = 0;
            for (; pieces < NewsMax && _news.Wait(TimeSpan.Zero); pieces++)
                isNews |= IsNews(_news.Receive());
            return isNews || pieces == NewsMax;
        }
        catch (IOException)
        {
            // Reports were lost, or there is no such socket: the whole table has to be read.
            _news?.Dispose();
            _news = null;
            return true;
        }
    }

    /// <summary>Whether a report concerns a link or a default route. Other routes are ignored, because those of a large
    /// table may change all the time.</summary>
    private static bool IsNews(ReadOnlySpan<byte> rest)
    {
        while (NetlinkSocket.Next(ref rest, out var message))
        {
            if (message.Type <= LinkMessageMax || message.Body.Length < 2 || message.Body[1] == 0)
                return true;
        }
        return false;
    }

    public static ImmutableArray<IPAddress> Read()
    {
        var found = ImmutableArray.CreateBuilder<IPAddress>();
        foreach (var gateway in DefaultGateway.Of(Text(DefaultGateway.RoutesV4Path), Text(DefaultGateway.RoutesV6Path)))
        {
            var address = IPAddress.Parse(gateway.Address);
            if (address.IsIPv6LinkLocal)
                address.ScopeId = NetlinkAddresses.IndexOf(gateway.Device);
            found.Add(address);
        }
        return found.ToImmutable();
    }

    /// <summary>Reads the file for the network namespace of this thread, because tests run threads in the namespaces of
    /// simulated hosts.</summary>
    private static string? Text(string path) =>
        BestEffort.Read(
            () => File.ReadAllText(path.Replace("/proc/net/", "/proc/thread-self/net/", StringComparison.Ordinal)),
            null
        );
}
