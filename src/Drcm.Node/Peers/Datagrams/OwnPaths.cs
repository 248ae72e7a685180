using System.Net.Sockets;
using Drcm.Consensus.Transport;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>The addresses at which this node receives messages. Further ones follow the configuration in force. The
/// main one stays, because it identifies the node.</summary>
/// <param name="isBound">True: each address has its own socket. False: one socket receives everything.</param>
internal sealed partial class OwnPaths(
    NodeId self,
    bool isBound,
    IDatagramLink udp,
    PeerPaths log,
    ILogger<OwnPaths> logger
)
{
    public static IReadOnlyList<IPEndPoint> Of(NodeDefinition node, ClusterDefinition definition, bool isBound)
    {
        var all = NodeAddresses.Of(node, definition).KeepAlive;
        return isBound
            ? all
            :
            [
                new IPEndPoint(
                    all[0].AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any,
                    definition.UdpPort
                ),
            ];
    }

    /// <summary>Applies the addresses of a definition. Call on the loop's thread.</summary>
    public void Follow(ClusterDefinition definition)
    {
        if (!isBound || definition.Nodes.FirstOrDefault(n => n.Id == self) is not { } node)
            return;
        try
        {
            udp.SetOwn(Of(node, definition, isBound));
            log.ListenAt(NodeAddresses.Of(node, definition).FurtherLog);
        }
        catch (Exception e) when (e is StartupException or TransportUnavailableException)
        {
            LogNotOpened(e.Message);
        }
    }

    [LoggerMessage(
        2340,
        LogLevel.Error,
        "a further keep_alive_ip is not used: {Reason}; restart drcmd when that is mended"
    )]
    private partial void LogNotOpened(string reason);
}
