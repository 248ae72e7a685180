using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;

namespace Drcm.Cli.Shell.Connection;

/// <summary>Sends requests to a daemon on its control socket. Each request has its own connection.</summary>
internal sealed class ControlClient(string socketPath)
{
    /// <summary>A daemon that works answers within milliseconds, even if it is busy.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Longer than the daemon itself waits for a command, because it may then have to find out an unknown result.</summary>
    private static readonly TimeSpan CommandTimeout = ControlProtocol.CommandPatience * 2;

    /// <summary>A little longer than the time limit for sending to one row.</summary>
    private static readonly TimeSpan AlertTimeout = TimeSpan.FromSeconds(40);

    private readonly string _silent = $"the daemon at {socketPath} does not answer";

    public string SocketPath => socketPath;

    /// <exception cref="ControlException">The daemon is unreachable, or refused the request.</exception>
    public async Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken) =>
        (await OneAsync(ControlProtocol.Status, cancellationToken)).Status ?? throw Odd();

    public async Task<PingAnswer> PingAsync(CancellationToken cancellationToken) =>
        (await OneAsync(ControlProtocol.Ping, cancellationToken)).Ping ?? throw Odd();

    public async Task<VersionAnswer> VersionAsync(CancellationToken cancellationToken) =>
        (await OneAsync(ControlProtocol.VersionCommand, cancellationToken)).Version ?? throw Odd();

    /// <summary>The consequences of a recovery. The daemon asks the other nodes how far their logs reach.</summary>
    public async Task<RecoveryPlan> RecoveryAsync(CancellationToken cancellationToken) =>
        (await OneAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.ClusterRecovery), CommandTimeout, cancellationToken)).Recovery ?? throw Odd();

    /// <summary>What <see cref="InitPostgresAsync"/> would do. The daemon asks the other nodes of the database.</summary>
    public async Task<PostgresPlan> PostgresPlanAsync(string name, CancellationToken cancellationToken) =>
        (await OneAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.PostgresPreview, Name: name), CommandTimeout, cancellationToken)).Postgres
        ?? throw Odd();

    /// <summary>Begins a replicated database with the data of the node that is asked.</summary>
    public Task<CommandAnswer> InitPostgresAsync(string name, CancellationToken cancellationToken) =>
        CommandAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.PostgresInit, Name: name), cancellationToken);

    /// <summary>Has a node do its part in <c>drcm drbd init</c>.</summary>
    public async Task<DiskHost> InitDiskAsync(string node, DiskOrder order, CancellationToken cancellationToken) =>
        (await OneAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.DiskInit, Node: node, Disk: order), CommandTimeout, cancellationToken)).Disk ?? throw Odd();

    /// <summary>Restarts the standby of the node that is asked. That has no time limit, because PostgreSQL first writes what it has in memory.</summary>
    public async Task<CommandAnswer> RestartPostgresAsync(string name, CancellationToken cancellationToken) =>
        (await OneAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.PostgresRestart, Name: name), null, cancellationToken)).Command ?? throw Odd();

    /// <summary>What would end if the file were applied; nothing if the daemon is of a release that does not know the question.</summary>
    public async Task<ConfigPreview> PreviewAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            return (await OneAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.ConfigPreview, File: file), AnswerTimeout, cancellationToken)).Preview ?? throw Odd();
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            return new ConfigPreview([], []) { Level = 0 };
        }
    }

    /// <summary>The state of the cluster, without secrets.</summary>
    public async Task<StateFile> StateAsync(CancellationToken cancellationToken) => (await OneAsync(ControlProtocol.State, cancellationToken)).State ?? throw Odd();

    /// <summary>What a command would do. Nothing changes, whatever the release of the daemon.</summary>
    public async Task<ForecastAnswer> ForecastAsync(ControlRequest request, CancellationToken cancellationToken) =>
        (await OneAsync(request with { Command = ControlProtocol.Forecast, Type = request.Command }, CommandTimeout, cancellationToken)).Forecast
        ?? throw Odd();

    /// <summary>Sends a command that changes something. Waits as long as the daemon tries.</summary>
    public async Task<CommandAnswer> CommandAsync(ControlRequest request, CancellationToken cancellationToken) =>
        (await OneAsync(request, CommandTimeout, cancellationToken)).Command ?? throw Odd();

    /// <summary>Waits as long as sending a mail may take.</summary>
    public async Task<CommandAnswer> TestAlertsAsync(string? row, CancellationToken cancellationToken) =>
        (await OneAsync(new ControlRequest(ControlProtocol.Version, ControlProtocol.AlertsTest, Name: row), AlertTimeout, cancellationToken)).Command ?? throw Odd();

    /// <summary>Starts a rotation of the auth key, or reports the progress of the present one.</summary>
    public async Task<KeyProgress> RotateKeyAsync(CancellationToken cancellationToken) =>
        (await OneAsync(ControlProtocol.RotateKey, cancellationToken)).Key ?? throw Odd();

    public async Task<KeyProgress> KeyProgressAsync(CancellationToken cancellationToken) =>
        (await OneAsync(ControlProtocol.KeyProgressCommand, cancellationToken)).Key ?? throw Odd();

    /// <summary>Sends a request about replicated directories. A push has no time limit.</summary>
    public IAsyncEnumerable<ControlAnswer> SyncAsync(string command, SyncRequest request, CancellationToken cancellationToken) => AskAsync(
        new ControlRequest(ControlProtocol.Version, command, Sync: request),
        command switch
        {
            ControlProtocol.SyncRun => null,
            ControlProtocol.SyncStatus => AnswerTimeout,
            _ => CommandTimeout,
        },
        cancellationToken);

    public async IAsyncEnumerable<EventLine> EventsAsync(
        ControlRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var answer in AskAsync(request, request.Follow ? null : AnswerTimeout, cancellationToken)) yield return answer.Event ?? throw Odd();
    }

    /// <summary>Why a resource or node is, or was, in its state. A nickname may match several resources.</summary>
    public async IAsyncEnumerable<Explanation> WhyAsync(
        string name, DateTimeOffset? at, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ControlRequest(ControlProtocol.Version, ControlProtocol.Why, Name: name, At: at);
        await foreach (var answer in AskAsync(request, AnswerTimeout, cancellationToken)) yield return answer.Why ?? throw Odd();
    }

    private Task<ControlAnswer> OneAsync(string command, CancellationToken cancellationToken) =>
        OneAsync(new ControlRequest(ControlProtocol.Version, command), AnswerTimeout, cancellationToken);

    private async Task<ControlAnswer> OneAsync(ControlRequest request, TimeSpan? patience, CancellationToken cancellationToken)
    {
        await foreach (var answer in AskAsync(request, patience, cancellationToken)) return answer;
        throw Odd();
    }

    /// <summary>The lines of the answer, without the last one, which only marks its end.</summary>
    /// <param name="patience">Time limit for each line; null: none.</param>
    private async IAsyncEnumerable<ControlAnswer> AskAsync(
        ControlRequest request, TimeSpan? patience, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Before connecting: the daemon waits only seconds for the request, and a busy host may need them for this.
        var line = ControlLines.Of(request);
        using var socket = await ConnectAsync(cancellationToken);
        await using var stream = new NetworkStream(socket);
        try
        {
            await stream.WriteAsync(line, cancellationToken);
        }
        catch (IOException)
        {
            // The daemon closed the connection before it read the request. The reason can still be read from the socket.
        }
        var reader = PipeReader.Create(stream);
        while (await NextAsync(reader, patience, cancellationToken) is { } answer)
        {
            if (answer.Done == true) yield break;
            if (answer.Error is { } error) throw new ControlException(error, answer.Remedy ?? "", answer.Code ?? ExitCodes.Failed);
            yield return answer;
        }
        throw new ControlException(
            $"the daemon at {socketPath} closed the connection", "check whether it is still running, then try again", ExitCodes.Unavailable);
    }

    private async Task<Socket> ConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancellationToken);
            return socket;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            socket.Dispose();
            throw Unreachable.At(socketPath, e);
        }
    }

    private async Task<ControlAnswer?> NextAsync(PipeReader reader, TimeSpan? patience, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (patience is { } bound) limit.CancelAfter(bound);
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(limit.Token);
                var buffer = read.Buffer;
                if (ControlLines.Take(ref buffer) is { } answer)
                {
                    reader.AdvanceTo(buffer.Start);
                    return answer;
                }
                if (read.IsCompleted) return null;
                reader.AdvanceTo(buffer.Start, buffer.End);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ControlException(_silent, "see its log, drcm.log in log_dir", ExitCodes.Unavailable);
        }
        catch (JsonException)
        {
            throw Odd();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private ControlException Odd() => new(
        $"the daemon at {socketPath} gave an answer that this drcm cannot read", "use drcm and drcmd of the same release", ExitCodes.Failed);
}
