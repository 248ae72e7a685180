using System.Collections.Concurrent;
using System.Net.Sockets;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>A row that the server has acknowledged.</summary>
/// <param name="At">Time of the network when the acknowledgement arrived.</param>
/// <param name="Host">The host on which the server runs.</param>
internal sealed record WrittenRow(int Number, TimeSpan At, string Host);

/// <summary>A client that commits one numbered row after the other over the floating address, and reconnects when the
/// connection breaks. A row with an unknown outcome is not sent again.</summary>
internal sealed class RowWriter : IAsyncDisposable
{
    public const string Table = "ledger";

    /// <summary>Limit for a connection. If no host has the address, the kernel would search for it for
    /// seconds.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly TestNetwork _network;
    private readonly IPAddress _address;
    private readonly int _first;
    private readonly int _step;
    private readonly TimeSpan? _timeout;
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentQueue<WrittenRow> _written = new();
    private readonly Task _writing;
    private volatile WrittenRow? _newest;

    /// <param name="first">Its first number.</param>
    /// <param name="step">From one number to the next; several clients share a table.</param>
    /// <param name="timeout">Limit for a connection and for an answer; null: the short ones of the tests.</param>
    public RowWriter(TestNetwork network, IPAddress address, int first = 1, int step = 1, TimeSpan? timeout = null)
    {
        (_first, _step, _timeout) = (first, step, timeout);
        _network = network;
        _address = address;
        _writing = Task.Run(WriteAsync);
    }

    public WrittenRow? Newest => _newest;

    /// <summary>In the order of their numbers.</summary>
    public IReadOnlyCollection<WrittenRow> Written => _written;

    /// <summary>Reads all rows of the table through the floating address.</summary>
    /// <exception cref="IOException">The server is unreachable.</exception>
    public async Task<HashSet<int>> ReadAsync(CancellationToken cancellationToken)
    {
        using var connection = await ConnectAsync(cancellationToken);
        return [.. (await connection.AskAsync($"SELECT number FROM {Table}", cancellationToken)).Select(int.Parse)];
    }

    /// <summary>Stops writing.</summary>
    public async Task EndAsync()
    {
        await _end.CancelAsync();
        await _writing;
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _end.Dispose();
    }

    private Task<PostgresConnection> ConnectAsync(CancellationToken cancellationToken) =>
        PostgresConnection.OpenAsync(
            _network.Client.OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp),
            _address,
            cancellationToken
        );

    private async Task WriteAsync()
    {
        PostgresConnection? connection = null;
        for (var number = _first; !_end.IsCancellationRequested; number += _step)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
            timeout.CancelAfter(_timeout ?? (connection is null ? ConnectTimeout : AnswerTimeout));
            try
            {
                connection ??= await ConnectAsync(timeout.Token);
                var host = await connection.AskAsync(
                    $"INSERT INTO {Table} VALUES ({number}) RETURNING current_setting('cluster_name')",
                    timeout.Token
                );
                _newest = new WrittenRow(number, _network.Now, host.Single());
                _written.Enqueue(_newest);
            }
            catch (Exception e) when (e is IOException or OperationCanceledException)
            {
                connection?.Dispose();
                connection = null;
                await Task.Delay(Pause, CancellationToken.None);
            }
        }
        connection?.Dispose();
    }
}
