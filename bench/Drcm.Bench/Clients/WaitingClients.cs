using System.Collections.Concurrent;
using System.Net.Sockets;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench.Clients;

/// <summary>Clients that have sent a request over TCP and wait for the answer, without keep-alives. Their server never
/// answers.</summary>
internal sealed class WaitingClients(Contender contender) : IDisposable
{
    public const string ServerVerb = "silent-server";

    public const int ClientsMax = 10_000;

    /// <summary>A client hangs if it still waits this long after the address has answered again.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private const int Port = 7008;
    private const int ConnectTimeoutMs = 10_000;
    private const string Ready = "listening";

    private readonly List<Socket> _sockets = [];
    private readonly ConcurrentQueue<TimeSpan> _ends = new();

    /// <summary>Runs the server, in a process that ends with its host.</summary>
    public static int Serve()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Any, Port));
        listener.Listen();
        Console.WriteLine(Ready);
        var accepted = new List<Socket>();
        while (accepted.Count <= ClientsMax)
            accepted.Add(listener.Accept());
        return 1;
    }

    public async Task ConnectAsync(int count)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "Drcm.Bench");
        var server = await contender.Owner.StartAsync(
            ["env", $"DOTNET_ROOT={HostDaemon.DotnetRoot}", program, ServerVerb],
            CancellationToken.None
        );
        await Wait.UntilAsync(() => server.Output.Contains(Ready, StringComparison.Ordinal), CancellationToken.None);
        _ = contender.Network.Client.Within(() =>
        {
            while (_sockets.Count < count)
                _sockets.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            return count;
        });
        _sockets.ForEach(SendRequest);
    }

    /// <summary>Seconds from the first answer of the new owner until the last client has an error. Negative: the old
    /// owner has told them. Infinite: a client hangs.</summary>
    public async Task<double> ToldAfterAsync(TimeSpan fault, TimeSpan firstAnswer)
    {
        while (_ends.Count < _sockets.Count && contender.Network.Now < firstAnswer + Patience)
            await Task.Delay(20);
        if (_ends.Any(end => end < fault))
            throw new InvalidOperationException("a connection has ended before the fault");
        return _ends.Count < _sockets.Count ? double.PositiveInfinity : (_ends.Max() - firstAnswer).TotalSeconds;
    }

    public int Hanging => _sockets.Count - _ends.Count;

    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());

    private void SendRequest(Socket socket)
    {
        socket.SendTimeout = ConnectTimeoutMs;
        socket.LingerState = new LingerOption(enable: true, seconds: 0);
        socket.Connect(Contender.Address, Port);
        socket.Send("?"u8);
        // A task would throw for each reset, and thousands of exceptions would be part of the measured time.
        var receiving = new SocketAsyncEventArgs();
        receiving.SetBuffer(new byte[1], 0, 1);
        receiving.Completed += (_, _) => End();
        if (!socket.ReceiveAsync(receiving))
            End();

        void End()
        {
            _ends.Enqueue(contender.Network.Now);
            receiving.Dispose();
        }
    }
}
