using System.Buffers.Binary;
using System.Net.Sockets;
using Drcm.Consensus.Tests.Support;
using Drcm.Consensus.Transport;
using static Drcm.Consensus.Tests.Support.LogClusterExtensions;

namespace Drcm.Consensus.Tests.Transport;

/// <summary>Opens many bad connections at once to a working cluster: strangers that send little or nothing, and peers
/// with the right key that send invalid data. The cluster has to continue to commit. Afterwards, no resources of these
/// connections may be left.</summary>
[Timed]
public sealed class GarbageWithKeyTests
{
    private const int SilentPerMember = 40;
    private const int SlowPerMember = 10;
    private const int PeersPerKind = 6;
    private const int Appends = 100;
    private const int GarbageBytes = 32 * 1024;

    /// <summary>Number of file descriptors that the members may open for their own connections during the
    /// test.</summary>
    private const int SpareDescriptors = 60;
    private const long SpareBytes = 64 * 1024 * 1024;

    [Fact]
    public async Task BadConnections_OfAllKindsAtOnce_CommitsGoOnAndNothingIsLeft()
    {
        using var limit = new Limit();
        await using var cluster = new DotNextLogCluster("a", "b", "c")
        {
            Adjust = o => o with { PreambleTimeout = TimeSpan.FromMilliseconds(500) },
        };
        await Task.WhenAll(cluster.Members.Keys.Select(n => cluster.RestartAsync(n, limit.Token)));
        await AppendAsync(cluster, 1, limit.Token);
        var (descriptors, memory) = (Descriptors(), GC.GetTotalMemory(forceFullCollection: true));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        List<Socket> sockets = [];
        var slow = new List<Task>();
        foreach (var member in cluster.Members.Values)
        {
            for (var i = 0; i < SilentPerMember; i++)
            {
                sockets.Add(await ConnectAsync(member, limit.Token));
            }

            for (var i = 0; i < SlowPerMember; i++)
            {
                sockets.Add(await ConnectAsync(member, limit.Token));
                slow.Add(DripAsync(sockets[^1], end.Token));
            }

            foreach (var kind in new[] { Preamble.Raft, Preamble.Peer, Preamble.Request })
            {
                for (var i = 0; i < PeersPerKind; i++)
                {
                    slow.Add(MisbehaveAsync(member, kind, i, end.Token));
                }
            }
        }

        await AppendAsync(cluster, Appends, limit.Token);
        await end.CancelAsync();
        sockets.ForEach(s => s.Dispose());
        await Task.WhenAll(slow);
        await AppendAsync(cluster, 1, limit.Token);
        while (Descriptors() > descriptors + SpareDescriptors)
        {
            limit.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }

        Assert.True(
            GC.GetTotalMemory(forceFullCollection: true) < memory + SpareBytes,
            "what bad connections cost is not given back"
        );
        Assert.All(cluster.Running, name => Assert.Null(cluster.Log(name).Trouble));
    }

    /// <summary>Connects with the key and a valid preamble, then sends garbage, lengths outside all limits, or half a
    /// frame and nothing more.</summary>
    private static async Task MisbehaveAsync(IPEndPoint member, byte kind, int how, CancellationToken end)
    {
        try
        {
            using var socket = await ConnectAsync(member, end);
            await using var tls = new PeerStream(socket, Secret.Keys());
            await tls.ProveAsClientAsync(end);
            await tls.WriteAsync(Preamble.Of(kind, "a").ToBytes(), end);
            if (await Preamble.ReadAsync(tls, end) is null)
            {
                return;
            }

            await tls.WriteAsync(Nonsense(kind, how), end);
            _ = await tls.ReadAtLeastAsync(new byte[1], 1, throwOnEndOfStream: false, end);
        }
        catch (Exception e)
            when (e
                    is IOException
                        or SocketException
                        or OperationCanceledException
                        or System.Security.Authentication.AuthenticationException
            )
        {
            // The connection was refused because there were too many, closed because of its content, or the test is
            // over.
        }
    }

    private static byte[] Nonsense(byte kind, int how)
    {
        var random = new byte[GarbageBytes];
        new Random(kind * 100 + how).NextBytes(random);
        var head = new byte[RequestFrame.HeadBytes];
        switch (how % 3)
        {
            case 0:
                return Enumerable.Repeat((byte)0xEE, GarbageBytes).ToArray();
            case 1 when kind != Preamble.Raft:
                BinaryPrimitives.WriteInt32LittleEndian(
                    head.AsSpan(kind == Preamble.Peer ? 0 : 1),
                    how % 2 == 0 ? int.MaxValue : -1
                );
                return head;
            case 1:
                // A message type that the engine does not know. With a known type, the random bytes could be a valid
                // message with a very high term.
                random[0] = 0xC0;
                return random;
            default:
                // The beginning of a frame whose rest is never sent.
                BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(kind == Preamble.Peer ? 0 : 1), 1000);
                return head;
        }
    }

    /// <summary>Sends a handshake very slowly, byte by byte.</summary>
    private static async Task DripAsync(Socket socket, CancellationToken end)
    {
        try
        {
            for (var hello = new byte[] { 0x16, 3, 1, 2, 0, 1 }; ; hello = [0])
            {
                await socket.SendAsync(hello, end);
                await Task.Delay(50, end);
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The connection was closed because it was too slow, or the test is over.
        }
    }

    private static async Task AppendAsync(DotNextLogCluster cluster, int count, CancellationToken cancellationToken)
    {
        while (count > 0)
        {
            var leader = await cluster.LeaderAsync(cancellationToken);
            count -=
                (await cluster[leader].AppendAsync(LogVersion.Any, Bytes("goes on"), cancellationToken)).Status
                == AppendStatus.Committed
                    ? 1
                    : 0;
        }
    }

    private static int Descriptors() => Directory.EnumerateFileSystemEntries("/proc/self/fd").Count();

    private static async Task<Socket> ConnectAsync(IPEndPoint endPoint, CancellationToken cancellationToken)
    {
        var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(endPoint, cancellationToken);
        return client;
    }
}
