using System.Buffers.Binary;
using System.Net.Sockets;

namespace Drcm.Chaos.Databases;

/// <summary>The part of PostgreSQL's protocol that a client without a password needs.</summary>
internal sealed class PostgresConnection : IDisposable
{
    public const int Port = 5432;

    private const int ProtocolVersion = 196608;
    private const int HeaderBytes = 5;

    /// <summary>A longer message is an error, because a row has one short column.</summary>
    private const int MessageBytesMax = 64 * 1024;

    private readonly Socket _socket;
    private readonly NetworkStream _stream;
    private readonly BufferedStream _input;

    private PostgresConnection(Socket socket)
    {
        _socket = socket;
        _stream = new NetworkStream(socket);
        _input = new BufferedStream(_stream);
    }

    /// <param name="socket">Not connected yet; belongs to the connection, also when this fails.</param>
    /// <exception cref="IOException">The server is unreachable, or refused the connection.</exception>
    /// <exception cref="OperationCanceledException">The server did not answer in time.</exception>
    public static async Task<PostgresConnection> OpenAsync(
        Socket socket,
        IPAddress address,
        CancellationToken cancellationToken,
        int port = Port
    )
    {
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(new IPEndPoint(address, port), cancellationToken);
            var connection = new PostgresConnection(socket);
            byte[] hello = [0, 0, 0, 0, 0, 0, 0, 0, .. "user\0postgres\0database\0postgres\0\0"u8];
            BinaryPrimitives.WriteInt32BigEndian(hello, hello.Length);
            BinaryPrimitives.WriteInt32BigEndian(hello.AsSpan(sizeof(int)), ProtocolVersion);
            await connection._stream.WriteAsync(hello, cancellationToken);
            await connection.AnswerAsync(cancellationToken);
            return connection;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException(e.Message, e);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <returns>The first column of each row.</returns>
    /// <exception cref="IOException">The server refused the statement, or the connection is lost. In the second case
    /// the outcome is unknown.</exception>
    public async Task<List<string>> AskAsync(string statement, CancellationToken cancellationToken)
    {
        byte[] query = [(byte)'Q', 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(statement), 0];
        BinaryPrimitives.WriteInt32BigEndian(query.AsSpan(1), query.Length - 1);
        await _stream.WriteAsync(query, cancellationToken);
        return await AnswerAsync(cancellationToken);
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Reads until the server is ready for the next statement.</summary>
    private async Task<List<string>> AnswerAsync(CancellationToken cancellationToken)
    {
        var rows = new List<string>();
        var header = new byte[HeaderBytes];
        while (true)
        {
            await _input.ReadExactlyAsync(header, cancellationToken);
            var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1)) - sizeof(int);
            if (length is < 0 or > MessageBytesMax)
                throw new IOException($"a message of {length} bytes");
            var body = new byte[length];
            await _input.ReadExactlyAsync(body, cancellationToken);
            switch ((char)header[0])
            {
                case 'D':
                    rows.Add(Encoding.UTF8.GetString(body, 6, BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(2))));
                    break;
                case 'E':
                    throw new IOException(Encoding.UTF8.GetString(body).Replace('\0', ' '));
                case 'Z':
                    return rows;
            }
        }
    }
}
