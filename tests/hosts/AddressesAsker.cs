using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Drcm.TestHosts;

/// <summary>A client that asks many addresses in turn, and waits for no answer before it asks the next one.</summary>
public sealed class AddressesAsker : IDisposable
{
    /// <summary>With more requests, the results would show the limits of this client.</summary>
    private const int RequestsPerMillisecond = 10;

    private readonly TestNetwork _network;
    private readonly SocketAddress[] _targets;
    private readonly Socket _socket;
    private readonly Thread _sender;
    private readonly Thread _receiver;

    /// <summary>Time of the first answer, in ticks, by host and by address; 0: none.</summary>
    private readonly ConcurrentDictionary<string, long[]> _firstAnswers = new(StringComparer.Ordinal);

    private volatile bool _isStopping;

    internal AddressesAsker(TestNetwork network, TestClient client, IReadOnlyList<IPAddress> addresses)
    {
        _network = network;
        _targets = [.. addresses.Select(a => new IPEndPoint(a, Responder.Port).Serialize())];
        _socket = client.OpenSocket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        _socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        _sender = new Thread(Send) { IsBackground = true, Name = "asker of many" };
        _receiver = new Thread(Receive) { IsBackground = true, Name = "ear of the asker of many" };
        _sender.Start();
        _receiver.Start();
    }

    /// <summary>Time until each address is asked again. The measured times can be late by this much.</summary>
    public TimeSpan Round =>
        TimeSpan.FromMilliseconds(
            Math.Max(AddressAsker.Interval.TotalMilliseconds, (double)_targets.Length / RequestsPerMillisecond)
        );

    /// <summary>Waits until a host has answered for every address.</summary>
    /// <returns>Times of its first answer for each address, sorted, on the clock of the network.</returns>
    public async Task<TimeSpan[]> AllAsync(string host, CancellationToken cancellationToken)
    {
        while (!_firstAnswers.TryGetValue(host, out var answers) || answers.Contains(0))
            await Task.Delay(AddressAsker.Interval, cancellationToken);
        return [.. _firstAnswers[host].Order().Select(TimeSpan.FromTicks)];
    }

    /// <summary>Number of addresses for which a host has answered.</summary>
    public int Answered(string host) =>
        _firstAnswers.TryGetValue(host, out var answers) ? answers.Count(a => a != 0) : 0;

    public void Dispose()
    {
        _isStopping = true;
        _sender.Join();
        _socket.Dispose();
        _receiver.Join();
    }

    private void Send()
    {
        var request = new byte[Responder.RequestBytes];
        var (begun, round) = (_network.Now, Round);
        for (long asked = 0; !_isStopping; )
        {
            var due = (long)((_network.Now - begun) / round * _targets.Length);
            if (asked >= due)
                Thread.Sleep(1);
            // After a pause of this machine, at most one round of the missed requests is sent.
            for (asked = Math.Max(asked, due - _targets.Length); asked < due; asked++)
            {
                var target = (int)(asked % _targets.Length);
                BinaryPrimitives.WriteInt32LittleEndian(request, target);
                try
                {
                    _socket.SendTo(request, SocketFlags.None, _targets[target]);
                }
                catch (SocketException)
                {
                    // No host has the address, or the port is closed there. The missing answer is the result.
                }
            }
        }
    }

    private void Receive()
    {
        var buffer = new byte[64];
        while (!_isStopping)
        {
            try
            {
                var count = _socket.Receive(buffer);
                if (count <= Responder.RequestBytes)
                    continue;
                var host = Encoding.ASCII.GetString(buffer, Responder.RequestBytes, count - Responder.RequestBytes);
                ref var first = ref _firstAnswers.GetOrAdd(host, _ => new long[_targets.Length])[
                    BinaryPrimitives.ReadInt32LittleEndian(buffer)
                ];
                if (first == 0)
                    Volatile.Write(ref first, _network.Now.Ticks);
            }
            catch (SocketException)
            {
                // An ICMP error for an earlier request, or the socket was disposed.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }
}
