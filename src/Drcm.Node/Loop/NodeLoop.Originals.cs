using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Loop;

/// <content>Hosts that still run the DataReel Cluster Manager, known by its datagrams.</content>
internal sealed partial class NodeLoop
{
    /// <summary>The original's daemon answers a ping at once, and does not count it as a keep-alive.</summary>
    void INodeEffects.AskOriginal(NodeId node) =>
        _parts.Udp.Send(node, OriginalDatagram.Of(OriginalCommand.Ping, _parts.Keys.OldHash));

    /// <returns>True: it is a datagram of the original, and has been handled.</returns>
    private bool IsOfOriginal(ReadOnlySpan<byte> datagram, NetworkPath? path)
    {
        if (!OriginalDatagram.TryRead(datagram, out var command, out var hash))
            return false;
        if (path is not { } way || _parts.Udp.NodeAt(way.Other) is not { } node || !_parts.Keys.IsOldHash(hash))
            Counts.Reject(RejectReason.BadSignature);
        else if (OriginalDatagram.IsOfDaemon(command))
            Step(now => _core.OriginalHeard(now, node));
        return true;
    }
}
