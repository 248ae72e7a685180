using Drcm.Node.Host.Clock;
using Drcm.Node.Spool.Identity;

namespace Drcm.Node.Service.Http;

/// <param name="EndPoint">Null: no HTTP (<c>http_port = 0</c>).</param>
/// <param name="OtlpEndpoint">Collector that also receives the metrics; empty: none.</param>
/// <param name="Instance">Name of this daemon among all that send to the same collector.</param>
internal sealed record HttpOptions(IPEndPoint? EndPoint, string OtlpEndpoint, string Instance = "")
{
    /// <summary>Enough for a few scrapers, monitoring checks and open pages. Further connections are closed at
    /// once.</summary>
    public int ConnectionsMax { get; init; } = 128;

    /// <summary>Each stream holds a connection as long as a client reads it. Further streams are refused.</summary>
    public int EventStreamsMax { get; init; } = 32;

    /// <summary>Time that a client has to send the head of its request.</summary>
    public TimeSpan RequestTimeout { get; init; } = Patience.For(TimeSpan.FromSeconds(5));

    /// <summary>Time that a client has to accept one piece of an answer. A client that stopped reading is
    /// disconnected.</summary>
    public TimeSpan AnswerTimeout { get; init; } = Patience.For(TimeSpan.FromSeconds(10));

    /// <summary>Interval of the signs of life on a stream without events. They reveal a client that left, and show a
    /// page that the daemon is alive.</summary>
    public TimeSpan StreamBeat { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>From the node's own cm.cfg: <c>http_port</c>, <c>http_bind</c>.</summary>
    public static HttpOptions Of(NodeIdentity identity)
    {
        var local = identity.Local;
        var address = local.HttpBind.Length > 0 ? local.HttpBind : identity.Self.KeepAliveAddresses[0];
        return new HttpOptions(
            local.HttpPort == 0 ? null : new IPEndPoint(IPAddress.Parse(address), local.HttpPort),
            local.OtlpEndpoint,
            $"{identity.Id}@{identity.Self.Hostname}"
        );
    }
}
