using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Control;

/// <summary>Answers other nodes, and clients that have the auth key, with this node's own status, on the log's port.
/// </summary>
internal static class PeerStatusHandler
{
    public static void Open(IPeerRequests requests, INodeView view) =>
        requests.Serve(PeerKind.Status, async (_, cancellationToken) =>
            JsonSerializer.SerializeToUtf8Bytes(
                await view.StatusAsync(cancellationToken),
                ControlJson.Default.ClusterStatus
            )
        );
}
