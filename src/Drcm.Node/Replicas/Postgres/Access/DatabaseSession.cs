using System.Data;
using System.Net.Sockets;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine.Events.Databases;
using Npgsql;
using Npgsql.Replication;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>A session on a PostgreSQL server. One statement at a time.</summary>
internal sealed class DatabaseSession : ISqlSession
{
    public const string Name = "drcm";

    private const string Database = "postgres";

    /// <summary>How many repeated statements stay prepared. PostgreSQL takes several times longer to plan a query on
    /// its statistics views than to run it, and each step of a takeover polls them.</summary>
    private const int PreparedMax = 64;

    /// <summary>Options for drcm's sessions. They override the administrator's defaults for clients, which must not
    /// affect drcm's statements.</summary>
    public const string Settings =
        "-c role=none -c search_path=pg_catalog -c synchronous_commit=on "
        + "-c default_transaction_isolation=read\\ committed -c default_transaction_read_only=off "
        + "-c statement_timeout=0 -c lock_timeout=0 -c idle_in_transaction_session_timeout=0";

    private Task _statement = Task.CompletedTask;
    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnection _connection;

    private DatabaseSession(NpgsqlDataSource source, NpgsqlConnection connection) =>
        (_source, _connection, ProcessId) = (source, connection, connection.ProcessID);

    /// <summary>The server process of this session, also after the connection is lost.</summary>
    public int ProcessId { get; }

    /// <summary>The role with which the session has logged in.</summary>
    public string User => _connection.UserName!;

    /// <summary>Whether the session is usable: it is connected, and no abandoned statement still runs.</summary>
    public bool IsOpen => _statement.IsCompleted && _connection.State == ConnectionState.Open;

    /// <summary>Opens a session on another node's server, with the same login that PostgreSQL's own programs use
    /// there.</summary>
    /// <exception cref="DatabaseException">The server does not accept the session.</exception>
    /// <exception cref="OperationCanceledException">Cancelled. The attempt ends by itself.</exception>
    public static Task<DatabaseSession> OpenAsync(
        PrimaryAddress address,
        Account owner,
        CancellationToken cancellationToken
    ) => OpenAsync(address.Login, Database, owner, address.Tls, cancellationToken);

    /// <summary>Opens a session as the superuser of the local server.</summary>
    /// <exception cref="DatabaseException">The server does not accept the session.</exception>
    /// <exception cref="OperationCanceledException">Cancelled. The attempt ends by itself.</exception>
    public static Task<DatabaseSession> OpenAsync(
        Postmaster server,
        Account owner,
        CancellationToken cancellationToken,
        string database = Database
    ) => OpenAsync(() => LocalLogin(server, owner), database, owner, tls: null, cancellationToken);

    /// <summary>Asks the local server for the end of its flushed WAL (<c>IDENTIFY_SYSTEM</c>). On a replica, it may
    /// leave out received WAL: see <see cref="ReplicaDetach"/>.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<WalEnd> ReadWalEndAsync(
        Postmaster server,
        Account owner,
        CancellationToken cancellationToken
    )
    {
        var login = LocalLogin(server, owner);
        await using var connection = new PhysicalReplicationConnection(login.ConnectionString);
        return await TranslateErrorsAsync(async () =>
        {
            await await AccountThread.RunAsync(owner, () => connection.Open(cancellationToken));
            var system = await connection.IdentifySystem(cancellationToken);
            return new WalEnd((int)system.Timeline, (long)(ulong)system.XLogPos);
        });
    }

    /// <returns>The columns of each row as text.</returns>
    /// <param name="values">For <c>$1</c> and so on: texts.</param>
    /// <exception cref="DatabaseException">The server refused the statement, or the session is lost.</exception>
    /// <exception cref="OperationCanceledException">The statement goes on. Cancelling it would wait for a server that
    /// may hang.</exception>
    public async Task<List<string?[]>> AskAsync(
        string statement,
        CancellationToken cancellationToken,
        params string[] values
    )
    {
        await _statement.WaitAsync(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        var rows = TranslateErrorsAsync(() => RowsAsync(statement, values));
        _statement = rows.ContinueWith(
            r => r.Exception,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
        try
        {
            return await rows.WaitAsync(cancellationToken);
        }
        finally
        {
            if (rows.IsCompleted)
                _statement = Task.CompletedTask;
        }
    }

    /// <summary>Closes the session. If an abandoned statement still runs, it closes later, in the background.</summary>
    public async ValueTask DisposeAsync()
    {
        var isIdle = _statement.IsCompleted;
        var closing = CloseAsync();
        if (isIdle)
            await closing;
    }

    private async Task CloseAsync()
    {
        await _statement;
        await _connection.DisposeAsync();
        await _source.DisposeAsync();
    }

    private async Task<List<string?[]>> RowsAsync(string statement, string[] values)
    {
        await using var command = new NpgsqlCommand(statement, _connection) { AllResultTypesAreUnknown = true };
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = value });
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string?[]>();
        while (await reader.ReadAsync())
        {
            var fields = Enumerable.Range(0, reader.FieldCount);
            rows.Add([.. fields.Select(f => reader.IsDBNull(f) ? null : reader.GetString(f))]);
        }
        return rows;
    }

    private static async Task<DatabaseSession> OpenAsync(
        Func<NpgsqlConnectionStringBuilder> login,
        string database,
        Account owner,
        TlsRequirement? tls,
        CancellationToken cancellationToken
    )
    {
        var opening = AccountThread.RunAsync(owner, () => Open(login(), database, tls));
        try
        {
            return await opening.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _ = opening.ContinueWith(
                o => o.Result.DisposeAsync().AsTask(),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion,
                TaskScheduler.Default
            );
            throw;
        }
    }

    /// <summary>Connects on this thread, so that peer authentication sees the thread's user: the owner of the
    /// data.</summary>
    private static DatabaseSession Open(NpgsqlConnectionStringBuilder login, string database, TlsRequirement? tls)
    {
        login.Database = database;
        login.Options = Settings;
        login.ApplicationName = Name;
        login.Pooling = false;
        login.CommandTimeout = 0;
        login.MaxAutoPrepare = PreparedMax;
        if (tls is not null)
            (login.SslMode, login.GssEncryptionMode) = (SslMode.Require, GssEncryptionMode.Disable);
        var builder = new NpgsqlSlimDataSourceBuilder(login.ConnectionString).ConfigureTypeLoading(types =>
            types.EnableTypeLoading(false)
        );
        string? refusal = null;
        if (tls?.Handshake(why => refusal = why) is { } handshake)
            builder.EnableTransportSecurity().UseSslClientAuthenticationOptionsCallback(handshake);
        var source = builder.Build();
        try
        {
            return new DatabaseSession(source, source.OpenConnection());
        }
        catch (Exception e) when (IsServerError(e))
        {
            source.Dispose();
            throw new DatabaseException(refusal ?? TextOf(e), e);
        }
    }

    private static NpgsqlConnectionStringBuilder LocalLogin(Postmaster server, Account owner) =>
        new()
        {
            Host =
                server.Socket.Length > 0
                    ? server.Socket
                    : throw new DatabaseException(
                        "PostgreSQL has no local socket; set unix_socket_directories and restart it"
                    ),
            Port = server.Port,
            Username = owner.Name,
        };

    private static async Task<T> TranslateErrorsAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception e) when (IsServerError(e))
        {
            throw new DatabaseException(TextOf(e), e);
        }
    }

    /// <summary>The error's message in one line, without Npgsql's additions.</summary>
    private static string TextOf(Exception e) =>
        (e is PostgresException refusal ? $"{refusal.SqlState}: {refusal.MessageText}" : e.Message).ReplaceLineEndings(
            " "
        );

    private static bool IsServerError(Exception e) =>
        e is NpgsqlException or SocketException or IOException or TimeoutException or InvalidOperationException;
}
