using System.Net.Sockets;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Datagrams;

namespace Drcm.Node.Peers.Solo;

/// <summary>Asks addresses on this host's own segments by ARP and neighbour solicitation, which a filter for pings does
/// not block. Not thread-safe.</summary>
/// <remarks>ARP has no nonce. Instead, the queue is emptied before each question, and questions alternate between this
/// host's address and none as their sender. Answers repeat the sender, so an answer to the previous sample is
/// recognised. Neighbour solicitations have no such mark. They are used only for the other node, where a late answer
/// can make it look alive but never dead. Sockets stay open, because closing one takes the kernel some
/// milliseconds.</remarks>
internal sealed class NeighbourQuestions : IDisposable
{
    /// <summary>Most frames that are dropped before a question. If a segment sends faster than they are read, its
    /// answers are not recognised.</summary>
    private const int WaitingFramesMax = 4096;

    private readonly Dictionary<(uint Link, PacketProtocol Protocol), PacketSocket> _sockets = [];
    private readonly List<Question> _asked = [];
    private readonly List<(Question To, byte[] Mac)> _beside = [];
    private readonly Dictionary<IPAddress, RouterWay> _ways = [];
    private readonly byte[] _buffer = new byte[PacketSocket.FrameBytesMax];
    private bool _isFromOwn;

    /// <param name="Router">Null: the routing table shows that the address is on the segment. Otherwise, the router on
    /// whose segment the address is asked.</param>
    private readonly record struct Question(
        PacketSocket Socket,
        uint Link,
        IPAddress Address,
        IPAddress From,
        IPAddress? Source,
        IPAddress? Router
    );

    /// <summary>Sockets with questions that are not answered yet.</summary>
    public IEnumerable<Descriptor> Descriptors => _asked.Select(a => a.Socket.Descriptor).Distinct();

    /// <summary>The way to an address that has answered before; null: it never has.</summary>
    public RouterWay? WayTo(IPAddress address) => _ways.GetValueOrDefault(address);

    /// <summary>Begins a new sample. Answers to earlier questions do not count any more.</summary>
    public void Begin()
    {
        _asked.Clear();
        _beside.Clear();
        _isFromOwn = !_isFromOwn;
        foreach (var (place, socket) in _sockets)
        {
            if (!TryEmpty(socket))
                Drop(place);
        }
    }

    /// <summary>For IPv6, only the other node is asked. Does nothing if the address is beyond a router, its link is not
    /// Ethernet, or this process lacks permission.</summary>
    /// <returns>True: the question was sent.</returns>
    public bool Ask(IPAddress address, FoundRoute route) => route.IsOnLink && Ask(address, route, router: null);

    /// <summary>Asks on the segment of a router for an address that this host's routing table has, or may have, on
    /// another segment. This works because a host answers on each of its interfaces for all of its addresses
    /// (arp_ignore = 0). An answer of the router itself does not count, because it may answer for all addresses that it
    /// forwards to (proxy ARP).</summary>
    public void AskBeside(IPAddress router, FoundRoute route, IPAddress address) => Ask(address, route, router);

    /// <summary>Reads all frames that have arrived. Calls <paramref name="answered"/> for each address that answered
    /// its own question, with the link on which the answer came.</summary>
    public void Read(Action<IPAddress, uint> answered)
    {
        foreach (var socket in _asked.Select(a => a.Socket).Distinct().ToArray())
        {
            try
            {
                for (int count; (count = socket.Receive(_buffer, TimeSpan.Zero)) > 0; )
                    Match(socket, _buffer.AsSpan(0, count), answered);
            }
            catch (IOException)
            {
                _asked.RemoveAll(a => a.Socket == socket);
            }
        }
        // Checked last, because the router's own answer may have come last.
        foreach (var (question, mac) in _beside)
        {
            if (WayTo(question.Router!) is { } way && !way.RouterMac.AsSpan().SequenceEqual(mac))
                answered(question.Address, question.Link);
        }
    }

    /// <summary>Waits until one of them can be read, or the time is over.</summary>
    public static unsafe void Wait(IEnumerable<SafeHandle> descriptors, TimeSpan time)
    {
        Posix.PollFd[] requests = [.. descriptors.Select(d => new Posix.PollFd(d))];
        fixed (Posix.PollFd* first = requests)
            _ = Posix.Poll(first, (nuint)requests.Length, (int)Math.Ceiling(time.TotalMilliseconds));
    }

    public void Dispose()
    {
        foreach (var socket in _sockets.Values)
            socket.Dispose();
        _sockets.Clear();
    }

    private bool Ask(IPAddress address, FoundRoute route, IPAddress? router)
    {
        var isV6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        var place = (route.Link, isV6 ? PacketProtocol.IpV6 : PacketProtocol.Arp);
        var from = !isV6 && _isFromOwn && route.Source is { } own ? own : IPAddress.Any;
        try
        {
            if (!_sockets.TryGetValue(place, out var socket))
                _sockets[place] = socket = PacketSocket.Open(NetlinkAddresses.NameOfLink(route.Link), place.Item2);
            socket.Send(
                isV6
                    ? AnnouncementFrames.Question(address, socket.Mac)
                    : AnnouncementFrames.Question(address, socket.Mac, from)
            );
            _asked.Add(new Question(socket, route.Link, address, from, route.Source, router));
            return true;
        }
        catch (IOException)
        {
            Drop(place);
            return false;
        }
    }

    private void Match(PacketSocket socket, ReadOnlySpan<byte> frame, Action<IPAddress, uint> answered)
    {
        foreach (var question in _asked)
        {
            if (question.Socket != socket)
                continue;
            if (question.Address.AddressFamily == AddressFamily.InterNetworkV6)
            {
                if (!AnnouncementFrames.AnswerFor(question.Address, frame).IsEmpty)
                    answered(question.Address, question.Link);
                continue;
            }
            if (!AnnouncementFrames.Answers(question.Address, socket.Mac, question.From, frame))
                continue;
            var mac = AnnouncementFrames.SenderOf(frame).ToArray();
            if (question.Router is not null)
            {
                if (_beside.Count < WaitingFramesMax)
                    _beside.Add((question, mac));
                continue;
            }
            if (question.Source is { } source)
                _ways[question.Address] = new RouterWay(question.Link, source, socket.Mac, mac);
            answered(question.Address, question.Link);
        }
    }

    private bool TryEmpty(PacketSocket socket) =>
        BestEffort.Do(() =>
        {
            for (var frames = 0; frames < WaitingFramesMax && socket.Receive(_buffer, TimeSpan.Zero) > 0; frames++) { }
        });

    private void Drop((uint, PacketProtocol) place)
    {
        if (!_sockets.Remove(place, out var socket))
            return;
        _asked.RemoveAll(a => a.Socket == socket);
        socket.Dispose();
    }
}
