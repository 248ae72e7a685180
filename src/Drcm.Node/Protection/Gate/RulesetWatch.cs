using System.Buffers.Binary;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Gate;

/// <summary>Notices that another program has changed nftables. A saved ruleset brings the gate's tables back under
/// their names, with the addresses of that time. The kernel counts all transactions, so each one that is not the gate's
/// shows. One thread only.</summary>
/// <remarks>Without daemon and guard, such a ruleset unblocks an address for as long as the lease had left when it was
/// saved. Clients may then keep the wrong host in their ARP cache.</remarks>
internal sealed class RulesetWatch : IDisposable
{
    private const ushort NewGeneration = (LeaseRenewal.Tables << 8) | 15;
    private const ushort GetGeneration = (LeaseRenewal.Tables << 8) | 16;

    /// <summary>The number is the first attribute, after the header of netfilter and its own.</summary>
    private const int NumberPlace = 8;

    private NetlinkSocket? _socket;
    private uint _known;

    /// <summary>Whether another program has changed anything since <see cref="Reset"/>.</summary>
    public bool HasChanged() => Generation() is not 0 and var generation && generation != _known;

    /// <summary>Forgets earlier changes. Call it before the gate writes its whole tables.</summary>
    public void Reset() => _known = Generation();

    /// <summary>Counts a transaction of the gate that has succeeded. The kernel does not count an empty one.</summary>
    /// <param name="before">The <see cref="Generation"/> before the transaction.</param>
    public void CountOwn(uint before)
    {
        if (Generation() != before)
            _known++;
    }

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    /// <summary>The number of transactions so far; 0: the kernel does not say.</summary>
    public uint Generation()
    {
        try
        {
            _socket ??= NetlinkSocket.Open(protocol: LeaseRenewal.NetlinkNetfilter);
            _ = _socket.Send(LeaseRenewal.Message(GetGeneration, NetlinkRequest.Request, 0));
            var answer = _socket.Receive();
            return NetlinkSocket.Next(ref answer, out var message) && message.Type == NewGeneration
                ? BinaryPrimitives.ReadUInt32BigEndian(message.Body[NumberPlace..])
                : 0;
        }
        catch (IOException)
        {
            Dispose();
            return 0;
        }
    }
}
