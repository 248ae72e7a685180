using System.Net.Sockets;
using System.Security.Authentication;

namespace Drcm.Consensus.Transport;

/// <summary>Opens connections between members, on both sides. After the TLS handshake, the two sides exchange their
/// names and supported protocol versions.</summary>
internal sealed class PeerHandshake(string self, TransportKeys keys, RefusedPeers refused, TransportCounters counters)
{
    private volatile string _generation = "";

    /// <summary>Generation of the engine's connections; empty for the first one.</summary>
    public string Generation
    {
        get => _generation;
        set => _generation = value;
    }

    /// <summary>Further addresses of the members.</summary>
    public PeerPaths Paths { get; init; } = new();

    /// <summary>Connects to a member from <paramref name="localAddress"/>. If that is null, the system chooses the
    /// local address.</summary>
    /// <exception cref="SocketException">The member is unreachable, or the connection was refused.</exception>
    public async ValueTask<PeerStream> ConnectAsync(
        IPEndPoint remote,
        IPAddress? localAddress,
        byte kind,
        TimeSpan connectTimeout,
        TimeSpan handshakeTimeout,
        CancellationToken cancellationToken
    )
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(connectTimeout);
        var socket = await Paths.ConnectAsync(remote, localAddress, connectTimeout, deadline.Token);
        var stream = new PeerStream(socket, keys);
        try
        {
            deadline.CancelAfter(handshakeTimeout);
            await stream.ProveAsClientAsync(deadline.Token);
            await stream.WriteAsync(
                Preamble.Of(kind, self, kind == Preamble.Raft ? Generation : "").ToBytes(),
                deadline.Token
            );
            var answer = await Preamble.ReadAsync(stream, deadline.Token);
            if (answer is not { Kind: not 0 })
            {
                refused.Note(
                    remote.Address,
                    answer is null ? "it does not speak this protocol"
                        : answer.CommonVersion is not null
                            ? $"its name is {answer.Name}, and it does not live in generation "
                                + $"{new LogGeneration(Generation, "")} of the log, as this node does"
                        : $"its name is {answer.Name}, it speaks protocol {answer.Oldest} to {answer.Newest}, "
                            + $"this node {Preamble.OldestVersion} to {Preamble.NewestVersion}; update the older one",
                    answer?.Name
                );
                throw new SocketException((int)SocketError.ProtocolNotSupported);
            }

            stream.PeerName = answer.Name;
            NoteAccepted(kind, answer.Name);
            return stream;
        }
        catch (AuthenticationException)
        {
            refused.Note(remote.Address, RefusedPeers.OtherKey);
            await stream.DisposeAsync();
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
        catch (IOException)
        {
            // In TLS 1.3 a client learns only at its first read that its certificate was refused.
            await stream.DisposeAsync();
            throw new SocketException((int)SocketError.ConnectionReset);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <param name="isServed">Whether connections of this kind are accepted now. Other connections are closed without
    /// an answer.</param>
    /// <returns>Null if the other side was refused. Its connection was then counted and closed.</returns>
    public async ValueTask<(PeerStream Stream, Preamble Preamble)?> AcceptAsync(
        Socket socket,
        Func<byte, bool> isServed,
        CancellationToken cancellationToken
    )
    {
        var stream = new PeerStream(socket, keys);
        try
        {
            SocketSetup.Apply(socket, Paths.UserTimeout);
            await stream.ProveAsServerAsync(cancellationToken);
            if (await Preamble.ReadAsync(stream, cancellationToken) is { } preamble && isServed(preamble.Kind))
            {
                var isOfOurs = preamble.Kind != Preamble.Raft || preamble.Generation == Generation;
                var isWelcome =
                    preamble.CommonVersion is not null
                    && isOfOurs
                    && preamble.Kind is Preamble.Raft or Preamble.Peer or Preamble.Request;
                await stream.WriteAsync(
                    Preamble.Of(isWelcome ? preamble.CommonVersion!.Value : (byte)0, self).ToBytes(),
                    cancellationToken
                );
                if (isWelcome)
                {
                    NoteAccepted(preamble.Kind, preamble.Name);
                    return (stream, preamble);
                }

                Note(
                    socket,
                    !isOfOurs && preamble.CommonVersion is not null
                        ? $"its name is {preamble.Name}, it lives in generation "
                            + $"{new LogGeneration(preamble.Generation, "")} of the log, this node in "
                            + $"{new LogGeneration(Generation, "")}"
                        : $"its name is {preamble.Name}, it speaks protocol {preamble.Oldest} to {preamble.Newest}, "
                            + $"this node {Preamble.OldestVersion} to {Preamble.NewestVersion}; update the older one",
                    preamble.Name
                );
            }
        }
        catch (AuthenticationException)
        {
            Note(socket, RefusedPeers.OtherKey);
        }
        catch (Exception e)
            when (e is OperationCanceledException or IOException or SocketException or ObjectDisposedException)
        {
            // The other side is gone, does not answer, or does not use TLS.
        }

        counters.CountRejected();
        await stream.DisposeAsync();
        return null;
    }

    /// <summary>Only the engine's connections count: the other kinds also work between generations.</summary>
    private void NoteAccepted(byte kind, string name)
    {
        if (kind == Preamble.Raft)
        {
            refused.Accepted(name);
        }
    }

    private void Note(Socket socket, string reason, string? name = null)
    {
        if (socket.RemoteEndPoint is IPEndPoint remote)
        {
            refused.Note(remote.Address, reason, name);
        }
    }
}
