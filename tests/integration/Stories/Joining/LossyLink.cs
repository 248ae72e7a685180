using System.Net.Sockets;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Joining;

/// <summary>What a connection of a join loses.</summary>
public enum Loss
{
    Nothing,

    /// <summary>It ends at once.</summary>
    Handshake,

    /// <summary>It ends when the new host has verified the node.</summary>
    Request,

    /// <summary>The node does its work, and the new host gets nothing of the answer.</summary>
    Answer,
}

/// <summary>A port on a node's host that passes connections on to its daemon, and breaks some of them.</summary>
internal sealed class LossyLink : IAsyncDisposable
{
    private readonly TestHost _host;
    private readonly Socket _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _passing;

    /// <param name="lossOf">Receives the number of a connection, from 1.</param>
    /// <param name="isRoot">It connects from ports that only root may use.</param>
    public LossyLink(TestHost host, Func<int, Loss> lossOf, bool isRoot = true)
    {
        (_host, _listener) = (host, host.OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        _listener.Bind(new IPEndPoint(host.Address, 0));
        _listener.Listen();
        _passing = PassAsync(lossOf, isRoot);
    }

    /// <summary>The line of an invitation, through this link.</summary>
    public string Line(string line) =>
        line.Replace($"{_host.Address}", $"{_listener.LocalEndPoint}", StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _passing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task PassAsync(Func<int, Loss> lossOf, bool isRoot)
    {
        for (var number = 1; ; number++)
        {
            using var guest = await _listener.AcceptAsync(_stop.Token);
            var loss = lossOf(number);
            if (loss == Loss.Handshake)
                continue;
            using var node = _host.OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            node.Bind(new IPEndPoint(_host.Address, isRoot ? 1024 - number : 0));
            await node.ConnectAsync(new IPEndPoint(_host.Address, ConfigDefaults.Port), _stop.Token);
            // In TLS 1.3, the node sends once, and the next bytes of the new host end the handshake.
            var (hasNodeSent, isVerified) = (false, false);
            await Task.WhenAny(CopyAsync(guest, node, PassesToNode), CopyAsync(node, guest, PassesToGuest));

            bool? PassesToNode()
            {
                isVerified = hasNodeSent;
                return isVerified && loss == Loss.Request ? null : true;
            }

            bool? PassesToGuest()
            {
                hasNodeSent = true;
                return !(isVerified && loss == Loss.Answer);
            }
        }
    }

    /// <param name="passes">Whether the next bytes are passed on; null: the connection ends.</param>
    private async Task CopyAsync(Socket from, Socket to, Func<bool?> passes)
    {
        var buffer = new byte[64 * 1024];
        while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and var count && passes() is { } isPassed)
        {
            if (isPassed)
                await to.SendAsync(buffer.AsMemory(0, count), _stop.Token);
        }
    }
}
