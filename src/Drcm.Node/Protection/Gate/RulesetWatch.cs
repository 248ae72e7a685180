using System.Buffers.Binary;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Gate;

/// <summary>Notices that another program has changed nftables. A saved ruleset brings the gate's tables back under their names, with the addresses of
/// that time. The kernel counts all transactions, so each one that is not the gate's shows. One thread only.</summary>
internal sealed class RulesetWatch : IDisposable
{
    private const ushort NewGeneration = (LeaseRenewal.Tables << 8) | 15;
    private const ushort GetGeneration = (LeaseRenewal.Tables << 8) | 16;

    /// <summary>The number is the first attribute, after the header of netfilter and its own.</summary>
    private const int NumberPlace = 8;

    private NetlinkSocket? _socket;
    private uint _known;
    private bool _isChanged;

    /// <summary>Whether another program has changed anything since the gate last wrote its whole tables.</summary>
    public bool HasChanged() => _isChanged |= Generation() != _known;

    /// <summary>Runs one transaction of the gate.</summary>
    /// <param name="isWhole">The transaction writes the whole tables.</param>
    /// <returns>The result of the transaction.</returns>
    public T Own<T>(Func<T> transaction, bool isWhole)
    {
        var before = Generation();
        var result = transaction();
        var after = Generation();
        (_isChanged, _known) = (after - before > 1 || (!isWhole && (_isChanged || before != _known)), after);
        return result;
    }

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    /// <returns>0: the kernel does not say.</returns>
    private uint Generation()
    {
        try
        {
            _socket ??= NetlinkSocket.Open(protocol: LeaseRenewal.NetlinkNetfilter);
            _ = _socket.Send(LeaseRenewal.Message(GetGeneration, NetlinkRequest.Request, 0));
            var answer = _socket.Receive();
            return NetlinkSocket.Next(ref answer, out var message) && message.Type == NewGeneration ? BinaryPrimitives.ReadUInt32BigEndian(message.Body[NumberPlace..]) : 0;
        }
        catch (IOException)
        {
            Dispose();
            return 0;
        }
    }
}
