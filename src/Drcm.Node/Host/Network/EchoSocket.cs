using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Drcm.Node.Host.Network;

/// <summary>Sends echo requests to addresses of one family. Lives for one sample: late answers to an earlier sample go
/// to another socket, or carry another nonce.</summary>
/// <remarks>Uses a ping socket if the kernel allows it (<c>net.ipv4.ping_group_range</c>, icmp(7)), because that
/// receives only its own answers. Otherwise a raw socket (CAP_NET_RAW).</remarks>
internal sealed class EchoSocket : IDisposable
{
    /// <summary>Buffer size for packets that a raw socket receives while it waits, including those of other
    /// programs.</summary>
    private const int PacketBytesMax = 2048;

    /// <summary>Most packets that are read at once. During a flood, the rest waits for the next call.</summary>
    private const int PacketsMax = 4096;

    private readonly Socket _socket;
    private readonly bool _hasIpHeader;
    private readonly byte[] _buffer = new byte[PacketBytesMax];
    private readonly ushort _identifier = (ushort)RandomNumberGenerator.GetInt32(1, ushort.MaxValue);
    private readonly Dictionary<IPAddress, byte[]> _nonces = [];
    private EndPoint _from;

    private EchoSocket(Socket socket)
    {
        _socket = socket;
        _hasIpHeader = socket.SocketType == SocketType.Raw && socket.AddressFamily == AddressFamily.InterNetwork;
        _from = new IPEndPoint(
            socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any,
            0
        );
        socket.Blocking = false;
    }

    public AddressFamily Family => _socket.AddressFamily;

    public SafeHandle Descriptor => _socket.SafeHandle;

    /// <summary>Null: this process lacks permission.</summary>
    public static EchoSocket? Open(AddressFamily family)
    {
        var protocol = family == AddressFamily.InterNetworkV6 ? ProtocolType.IcmpV6 : ProtocolType.Icmp;
        foreach (var type in (ReadOnlySpan<SocketType>)[SocketType.Dgram, SocketType.Raw])
        {
            try
            {
                return new EchoSocket(new Socket(family, type, protocol));
            }
            catch (SocketException)
            {
                // Tries the next type of socket, if there is one.
            }
        }
        return null;
    }

    /// <summary>Sends a question. If that fails, the address counts as not answering.</summary>
    public void Ask(IPAddress address)
    {
        var nonce = RandomNumberGenerator.GetBytes(EchoPacket.NonceBytes);
        try
        {
            _socket.SendTo(EchoPacket.Request(_socket.AddressFamily, _identifier, nonce), new IPEndPoint(address, 0));
            _nonces[address] = nonce;
        }
        catch (SocketException)
        {
            // No route, or the link is down.
        }
    }

    /// <summary>Reads all packets that have arrived, and calls <paramref name="answered"/> for each address that
    /// answered its own question.</summary>
    public void Read(Action<IPAddress> answered)
    {
        for (var packets = 0; packets < PacketsMax; packets++)
        {
            int count;
            try
            {
                if (_socket.Available == 0 && !_socket.Poll(0, SelectMode.SelectRead))
                    return;
                count = _socket.ReceiveFrom(_buffer, SocketFlags.None, ref _from);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.WouldBlock)
            {
                return;
            }
            catch (SocketException)
            {
                // The kernel reported an ICMP error for an earlier question. The next read continues after it.
                continue;
            }
            if (Answers(count) is { } address)
                answered(address);
        }
    }

    public void Dispose() => _socket.Dispose();

    private IPAddress? Answers(int count)
    {
        var nonce = EchoPacket.NonceOf(_buffer.AsSpan(0, count), _socket.AddressFamily, _hasIpHeader);
        if (nonce.IsEmpty)
            return null;
        foreach (var (address, asked) in _nonces)
        {
            if (CryptographicOperations.FixedTimeEquals(nonce, asked) && address.Equals(((IPEndPoint)_from).Address))
                return address;
        }
        return null;
    }
}
