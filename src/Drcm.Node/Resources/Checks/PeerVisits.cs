using System.Net.Sockets;
using System.Security.Cryptography;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>Tests the way to another node and asks it for its clock and its files; answers the same
/// questions.</summary>
internal sealed class PeerVisits
{
    private static readonly PeerCall<VisitQuestion, VisitAnswer> Call = new(
        PeerKind.Visit,
        VisitJson.Default.VisitQuestion,
        VisitJson.Default.VisitAnswer
    );

    /// <summary>A lost datagram is no closed port.</summary>
    private const int Rounds = 4;

    /// <summary>Pause after a round in which a probe was lost or is late.</summary>
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(200);

    /// <summary>The kernel sends three requests to connect in this time.</summary>
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(3.5);

    /// <summary>Larger than jumbo frames. Only the loopback interface has a greater MTU.</summary>
    private const int MtuMax = 16_384;

    /// <summary>Most files that are compared, and the size of the largest one.</summary>
    private const int FilesMax = 1000;

    private const int FileBytesMax = 1024 * 1024;

    private readonly NodeId _self;
    private readonly IPeerRequests _requests;
    private readonly UdpLink _udp;
    private readonly Func<Task<ClusterDefinition?>> _definition;

    /// <param name="definition">The configuration in force. Asks the node loop, which then has read its
    /// datagrams.</param>
    public PeerVisits(NodeId self, IPeerRequests requests, UdpLink udp, Func<Task<ClusterDefinition?>> definition)
    {
        (_self, _requests, _udp, _definition) = (self, requests, udp, definition);
        Call.Serve(requests, AnswerAsync);
    }

    /// <summary>Digests of the scripts and templates of this node, by path. Compiled programs are left out, because
    /// they differ between processors.</summary>
    public Dictionary<string, string> OwnFiles(ClusterDefinition definition) =>
        SharedFiles
            .Of(definition, _self)
            .Take(FilesMax)
            .Select(path => (path, digest: BestEffort.Read(() => Digest(path), "")))
            .Where(f => f.digest.Length > 0)
            .ToDictionary(f => f.path, f => f.digest, StringComparer.Ordinal);

    /// <summary>What could not be found out, for example because the node is busy, is missing in the result.</summary>
    public async Task<PeerSight> VisitAsync(
        NodeId peer,
        ClusterDefinition definition,
        CancellationToken cancellationToken
    )
    {
        var sight = new PeerSight(peer);
        var places = NodeAddresses.Of(definition.Nodes.First(n => n.Id == peer), definition);
        try
        {
            foreach (var place in places.KeepAlive)
                sight = await ProbeAsync(sight, place, cancellationToken);
            var files = await AskAsync(peer, new VisitQuestion(VisitStep.Files), cancellationToken);
            return sight with { Files = files.Files ?? [] };
        }
        catch (Exception e) when (e is PeerUnreachableException or ObjectDisposedException)
        {
            var isBroken = sight.Clock is null && e.InnerException is not null;
            return isBroken && await WhyClosedAsync(places.Log, cancellationToken) is { } why
                ? sight.With(HostFaultKind.Tcp, $"TCP port {places.Log.Port} of {places.Log.Address} {why}")
                : sight;
        }
    }

    private async Task<PeerSight> ProbeAsync(PeerSight sight, IPEndPoint place, CancellationToken cancellationToken)
    {
        var token = Guid.NewGuid();
        await AskAsync(sight.Node, new VisitQuestion(VisitStep.Announce, token), cancellationToken);
        // The IP and UDP headers.
        var headers = place.AddressFamily == AddressFamily.InterNetworkV6 ? 48 : 28;
        var (mtu, arrived) = (0, 0);
        for (var round = 0; round < Rounds; round++)
        {
            if (round > 0)
                await Task.Delay(RoundPause, cancellationToken);
            // A router may have reported a smaller MTU meanwhile. That works, and is no fault.
            mtu = MtuTo(place);
            _udp.SendProbe(place, PathProbes.Datagram(token, PathProbes.BytesMin));
            _udp.SendProbe(place, PathProbes.Datagram(token, mtu - headers));
            var before = TimeProvider.System.GetUtcNow();
            var answer = await AskAsync(sight.Node, new VisitQuestion(VisitStep.Count, token), cancellationToken);
            sight = sight with { Clock = ClockOffset.Of(before, answer.Clock, TimeProvider.System.GetUtcNow()) };
            if (answer.Largest is not { } largest || largest >= Math.Max(1, mtu - headers))
                return sight;
            arrived = largest;
        }
        return arrived == 0
            ? sight.With(HostFaultKind.Udp, $"none arrives at UDP port {place.Port} of {place.Address}")
            : sight.With(HostFaultKind.Mtu, $"packets of {mtu} bytes to {place.Address} are lost, small ones arrive");
    }

    private Task<VisitAnswer> AskAsync(NodeId peer, VisitQuestion question, CancellationToken cancellationToken) =>
        Call.AskAsync(_requests, peer.Value, question, cancellationToken);

    private async Task<VisitAnswer> AnswerAsync(
        string from,
        VisitQuestion question,
        CancellationToken cancellationToken
    )
    {
        if (question.Step == VisitStep.Announce)
            _udp.Probes.Expect(from, question.Token);
        var definition = await _definition().WaitAsync(cancellationToken);
        return new VisitAnswer(TimeProvider.System.GetUtcNow(), _udp.Probes.Largest(from, question.Token))
        {
            Files = question.Step == VisitStep.Files && definition is not null ? OwnFiles(definition) : null,
        };
    }

    /// <summary>Only the kernels take part in this, so a daemon that is slow does not look like a firewall.</summary>
    /// <returns>Null: the port is open.</returns>
    private async Task<string?> WhyClosedAsync(IPEndPoint place, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectMax);
        try
        {
            using var socket = new Socket(place.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (_udp.OwnAddress(place.AddressFamily) is { } own)
                socket.Bind(new IPEndPoint(own, 0));
            await socket.ConnectAsync(place, timeout.Token);
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "does not answer";
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionRefused ? "refuses it" : $"is closed ({e.Message})";
        }
    }

    /// <summary>The largest packet that this host sends there in one piece (IP_MTU of ip(7), IPV6_MTU of ipv6(7)); 0:
    /// it has no route.</summary>
    private static int MtuTo(IPEndPoint place)
    {
        var (level, name) = place.AddressFamily == AddressFamily.InterNetworkV6 ? (41, 24) : (0, 14);
        try
        {
            using var socket = new Socket(place.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(place);
            Span<byte> mtu = stackalloc byte[sizeof(int)];
            socket.GetRawSocketOption(level, name, mtu);
            return Math.Min(BitConverter.ToInt32(mtu), MtuMax);
        }
        catch (SocketException)
        {
            return 0;
        }
    }

    /// <returns>Empty: the file is not compared.</returns>
    private static string Digest(string path)
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);
        if (file.Length > FileBytesMax)
            return "";
        // A pipe or a device has no length either, and opening it may never return.
        var content = file.Length == 0 ? [] : File.ReadAllBytes(path);
        return content.AsSpan().StartsWith("\u007fELF"u8)
            ? ""
            : Convert.ToHexStringLower(SHA256.HashData(content), 0, 8);
    }
}
