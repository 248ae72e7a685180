using System.Net.Sockets;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Announcements;

/// <summary>Asks the neighbours whether another host has an address, before this node adds it: with ARP probes of RFC
/// 5227 (sender 0.0.0.0, so that no cache changes), and neighbour solicitations of RFC 4862 for IPv6. The questions are
/// fewer and faster than in the RFCs, because a takeover waits for them. One thread per interface asks for all
/// addresses at the same time. Thread-safe.</summary>
internal sealed class NeighbourProbe
{
    /// <summary>A living host on the same segment answers within 1 or 2 ms. <see cref="ClaimMonitor"/> notices later
    /// answers.</summary>
    private const double IntervalLeastMs = 4,
        IntervalMostMs = 10;

    /// <summary>Pause after each question.</summary>
    internal TimeSpan Interval { get; set; } = TimeSpan.FromMilliseconds(IntervalMostMs);

    /// <summary>Longest delay of a question that is added while others wait for answers.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();

    /// <summary>Questions that the thread of an interface has not read yet. An interface without a thread has no
    /// entry.</summary>
    private readonly Dictionary<(string Device, PacketProtocol Protocol), List<AddressQuestion>> _new = [];

    /// <summary>A cluster that sends its keep-alives faster has a fast network, and waits less for answers.</summary>
    public void Follow(TimeSpan keepAliveInterval) =>
        Interval = TimeSpan.FromMilliseconds(
            Math.Clamp(keepAliveInterval.TotalMilliseconds / 5, IntervalLeastMs, IntervalMostMs)
        );

    /// <summary>Hardware address of another host that answers; null: none answered, or this node cannot ask (no
    /// permission, or not Ethernet).</summary>
    public Task<byte[]?> AskAsync(string device, IPAddress address, CancellationToken cancellationToken)
    {
        var place = (
            device,
            address.AddressFamily == AddressFamily.InterNetworkV6 ? PacketProtocol.IpV6 : PacketProtocol.Arp
        );
        var question = new AddressQuestion(address, Interval, cancellationToken);
        lock (_lock)
        {
            if (_new.TryGetValue(place, out var waiting))
            {
                waiting.Add(question);
                return question.Answer.Task;
            }
            _new[place] = [question];
        }
        new Thread(() => Run(place))
        {
            IsBackground = true,
            Name = "neighbour probe",
            Priority = ThreadPriority.AboveNormal,
        }.Start();
        return question.Answer.Task;
    }

    internal static string Text(ReadOnlySpan<byte> mac) =>
        Convert.ToHexStringLower(mac) is var hex
            ? string.Join(':', Enumerable.Range(0, hex.Length / 2).Select(i => hex.Substring(2 * i, 2)))
            : "";

    /// <summary>Whether an interface of this host has the hardware address. The runtime's list of interfaces would also
    /// read files in /etc and /var.</summary>
    internal static bool IsOwn(ReadOnlySpan<byte> mac)
    {
        const ushort getLink = 18;
        const ushort attributeAddress = 1;
        const int headerBytes = 16;
        var (wanted, isFound) = (mac.ToArray(), false);
        _ = RawNetlink.Dump(getLink, new byte[headerBytes], link =>
        {
            for (var attributes = new NetlinkAttributes(link[headerBytes..]); attributes.Next(); )
                isFound |= attributes.Type == attributeAddress && attributes.Value.SequenceEqual(wanted);
            return !isFound;
        });
        return isFound;
    }

    private void Run((string Device, PacketProtocol Protocol) place)
    {
        var open = new Dictionary<IPAddress, List<AddressQuestion>>();
        try
        {
            using var socket = PacketSocket.Open(place.Device, place.Protocol);
            while (TakeNew(place, open))
                Ask(socket, open);
        }
        catch (IOException)
        {
            // This node cannot ask on the interface, or the link went down, so no answer can arrive.
            lock (_lock)
            {
                _new.Remove(place, out var waiting);
                open[IPAddress.None] = waiting ?? [];
            }
            foreach (var question in open.Values.SelectMany(q => q))
                question.Answer.TrySetResult(null);
        }
    }

    /// <returns>False: no question is open, and the thread ends.</returns>
    private bool TakeNew((string, PacketProtocol) place, Dictionary<IPAddress, List<AddressQuestion>> open)
    {
        lock (_lock)
        {
            foreach (var question in _new[place])
            {
                if (!open.TryGetValue(question.Address, out var same))
                    open[question.Address] = same = [];
                same.Add(question);
            }
            _new[place].Clear();
            return open.Count > 0 || !_new.Remove(place);
        }
    }

    private void Ask(PacketSocket socket, Dictionary<IPAddress, List<AddressQuestion>> open)
    {
        var now = MonotonicClock.Now;
        // Reads answers that arrived while the thread had to wait for a processor, before the last round counts as
        // unanswered.
        Hear(socket, open, now);
        var next = now + Interval;
        foreach (var (address, questions) in open)
        {
            questions.RemoveAll(q => q.IsOver(now));
            if (questions.Count == 0)
                open.Remove(address);
            foreach (var question in questions)
            {
                if (now >= question.Due)
                {
                    foreach (var frame in question.NextRound(socket.Mac, MonotonicClock.Now))
                        socket.Send(frame);
                }
                if (question.Due < next)
                    next = question.Due;
            }
        }
        Hear(socket, open, next);
    }

    /// <summary>Reads answers until the next question is due, but at most for <see cref="PollInterval"/>.</summary>
    private static void Hear(PacketSocket socket, Dictionary<IPAddress, List<AddressQuestion>> open, TimeSpan until)
    {
        Span<byte> frame = stackalloc byte[PacketSocket.FrameBytesMax];
        var rest = TimeSpan.FromTicks(Math.Clamp((until - MonotonicClock.Now).Ticks, 0, PollInterval.Ticks));
        for (var count = socket.Receive(frame, rest); count > 0; count = socket.Receive(frame, TimeSpan.Zero))
        {
            if (
                AnnouncementFrames.Claimed(frame[..count], out var mac) is not { } address
                || !open.TryGetValue(address, out var questions)
                || IsOwn(mac)
            )
                continue;
            foreach (var question in questions)
                question.Hear(mac, MonotonicClock.Now);
        }
    }
}
