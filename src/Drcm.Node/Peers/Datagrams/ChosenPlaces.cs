using System.Net.Sockets;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>Ports and addresses change for all nodes at once. A node that has read an edited cm.cfg keeps the former
/// ones until the cluster uses the new ones.</summary>
internal static class ChosenPlaces
{
    /// <summary>Longest wait for an answer, over the network that the nodes use anyway.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(1);

    /// <summary>The definition whose ports and addresses count for this node now.</summary>
    /// <param name="applied">The newest definition that this node has read in the log; null: none.</param>
    public static async Task<ClusterDefinition> FindAsync(NodeIdentity identity, AppliedConfiguration? applied)
    {
        var own = identity.Definition;
        if (
            applied?.Places is not { } former
            || NodePlaces.AreSame(former, own)
            || former.Nodes.All(n => n.Id != identity.Id)
        )
            return own;
        // The other nodes may have changed while this node was away.
        return !await IsAnyoneAtAsync(former, identity) && await IsAnyoneAtAsync(own, identity)
            ? own
            : NodePlaces.Joined(former, own);
    }

    private static async Task<bool> IsAnyoneAtAsync(ClusterDefinition places, NodeIdentity identity) =>
        (
            await Task.WhenAll(
                places
                    .Nodes.Where(n => n.Id != identity.Id)
                    .Select(n => IsListeningAsync(NodeAddresses.Of(n, places).Log))
            )
        ).Any(a => a);

    private static async Task<bool> IsListeningAsync(IPEndPoint log)
    {
        using var socket = new Socket(log.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using var timeout = new CancellationTokenSource(AnswerMax);
        try
        {
            await socket.ConnectAsync(log, timeout.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
