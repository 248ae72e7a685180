using System.Net.Sockets;
using System.Text.Json;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Service.Control;

/// <summary>Answers <c>drcm</c> on the control socket: docs/internals/control-protocol.md. One request per
/// connection.</summary>
internal sealed partial class ControlServer(ControlOptions options, ControlRoutes routes, ILogger<ControlServer> logger)
    : BackgroundService
{
    private readonly SemaphoreSlim _places = new(options.ConnectionsMax, options.ConnectionsMax);
    private readonly uint? _group = Accounts.TryFindGroup(options.Group, out var group) ? group : null;
    private Socket? _listener;
    private long _refused;

    /// <summary>Connections refused since the start: from users without permission, and above the limit.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Opens the socket, so that a failure stops the start.</summary>
    /// <exception cref="StartupException">The socket cannot be opened.</exception>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (_group is null)
            LogNoGroup(options.Group, options.SocketPath);
        _listener = ControlSocket.Open(options.SocketPath, _group);
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        _listener?.Dispose();
        _places.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var listener = _listener ?? throw new InvalidOperationException("not started");
        var open = new HashSet<Task>(options.ConnectionsMax);
        try
        {
            while (true)
            {
                var connection = await AcceptAsync(listener, stoppingToken);
                open.RemoveWhere(task => task.IsCompleted);
                if (connection is not null && TakePlace(connection))
                    open.Add(ServeAsync(connection, stoppingToken));
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            await Task.WhenAll(open);
        }
        finally
        {
            File.Delete(options.SocketPath);
        }
    }

    /// <returns>Null: the connection was gone at once, or no descriptor was free for it; neither may end the
    /// daemon.</returns>
    private async Task<Socket?> AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        try
        {
            return await listener.AcceptAsync(cancellationToken);
        }
        catch (SocketException e)
        {
            LogBroken(e.Message);
            await Task.Delay(options.AcceptPause, cancellationToken);
            return null;
        }
    }

    private bool TakePlace(Socket connection)
    {
        if (!PeerCredentials.Of(connection).MayControl(_group))
        {
            Refuse(connection, "you may not use this daemon", $"become root or a member of the group {options.Group}");
            return false;
        }
        if (_places.Wait(0, CancellationToken.None))
            return true;
        Refuse(
            connection,
            $"{options.ConnectionsMax} control connections are open already",
            "try again, or end a drcm events tail -f"
        );
        return false;
    }

    /// <summary>Sends the reason without waiting. One short line fits into the socket's buffer; otherwise it is
    /// lost.</summary>
    private void Refuse(Socket connection, string error, string remedy)
    {
        Interlocked.Increment(ref _refused);
        using (connection)
        {
            try
            {
                connection.Blocking = false;
                connection.Send(ControlConnection.Encode(ControlAnswer.Refused(error, remedy, code: 1)));
            }
            catch (SocketException e)
            {
                LogBroken(e.Message);
            }
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken stoppingToken)
    {
        try
        {
            using var connection = new ControlConnection(socket, options, PeerCredentials.Of(socket).UserId);
            await connection.ServeAsync(routes, stoppingToken);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or JsonException)
        {
            LogBroken(e.Message);
        }
#pragma warning disable CA1031 // Nobody awaits this task, and one request must not end the daemon.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogFailed(e);
        }
        finally
        {
            _places.Release();
        }
    }

    [LoggerMessage(2100, LogLevel.Debug, "control connection ended early: {Reason}")]
    private partial void LogBroken(string reason);

    [LoggerMessage(
        2101,
        LogLevel.Warning,
        "there is no group {Group}: only root and drcmd's own user may use {Path}; "
            + "set cluster_group to an existing group"
    )]
    private partial void LogNoGroup(string group, string path);

    [LoggerMessage(2193, LogLevel.Error, "a request has failed unexpectedly")]
    private partial void LogFailed(Exception exception);
}
