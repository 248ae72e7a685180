using System.Diagnostics;
using System.Net.Sockets;
using Drcm.Chaos.Databases;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>Commits numbered rows through one connection to a pooler, and ends at its first error.</summary>
internal sealed class PooledClient : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly Task _writing;
    private volatile bool _isToEnd;
    private volatile int _rows;

    /// <param name="first">Its first number.</param>
    public PooledClient(TestNetwork network, IPEndPoint pooler, int first) =>
        _writing = Task.Run(() => WriteAsync(network, pooler, first));

    /// <summary>How many rows are acknowledged.</summary>
    public int Rows => _rows;

    /// <summary>The longest time from the beginning of a transaction to its end.</summary>
    public TimeSpan LongestWait { get; private set; }

    /// <summary>Returns when a transaction that began after this call is committed.</summary>
    /// <exception cref="IOException">The client has had an error.</exception>
    public async Task UntilRowAsync(CancellationToken cancellationToken)
    {
        var wanted = _rows + 2;
        await Wait.UntilAsync(
            "a row through the pooler",
            () => _rows >= wanted || _writing.IsCompleted,
            cancellationToken
        );
        if (_writing.IsCompleted)
            await _writing;
    }

    /// <summary>Ends after the present transaction.</summary>
    /// <exception cref="IOException">The client has had an error.</exception>
    public Task EndAsync(CancellationToken cancellationToken)
    {
        _isToEnd = true;
        return _writing.WaitAsync(Wait.Limit, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private async Task WriteAsync(TestNetwork network, IPEndPoint pooler, int first)
    {
        var socket = network.Client.OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var connection = await PostgresConnection.OpenAsync(socket, pooler.Address, _end.Token, pooler.Port);
        while (!_isToEnd)
        {
            var begun = Stopwatch.GetTimestamp();
            await connection.AskAsync($"BEGIN; INSERT INTO {RowWriter.Table} VALUES ({first + _rows})", _end.Token);
            await connection.AskAsync("COMMIT", _end.Token);
            if (Stopwatch.GetElapsedTime(begun) is var waited && waited > LongestWait)
                LongestWait = waited;
            _rows++;
        }
    }
}
