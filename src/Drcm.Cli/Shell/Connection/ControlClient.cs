using System.Runtime.CompilerServices;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;

namespace Drcm.Cli.Shell.Connection;

/// <summary>The requests that drcm sends to a daemon.</summary>
internal sealed class ControlClient(string socketPath)
{
    private readonly DaemonSocket _socket = new(socketPath, cause => Unreachable.At(socketPath, cause));

    public string SocketPath => socketPath;

    /// <exception cref="ControlException">The daemon is unreachable, or refused the request.</exception>
    public Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.Status), a => a.Status, cancellationToken);

    public Task<PingAnswer> PingAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.Ping), a => a.Ping, cancellationToken);

    public Task<VersionAnswer> VersionAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.VersionCommand), a => a.Version, cancellationToken);

    /// <summary>The consequences of a recovery. The daemon asks the other nodes how far their logs reach.</summary>
    public Task<RecoveryPlan> RecoveryAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.ClusterRecovery), a => a.Recovery, cancellationToken);

    /// <summary>Has a node do its part in <c>drcm drbd init</c>.</summary>
    public Task<DiskHost> InitDiskAsync(string node, DiskOrder order, CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.DiskInit) with { Node = node, Disk = order }, a => a.Disk, cancellationToken);

    /// <summary>What would end if the file were applied; nothing if the daemon is of a release that does not know the question.</summary>
    public async Task<ConfigPreview> PreviewAsync(string file, CancellationToken cancellationToken)
    {
        // The daemon would refuse it with the same code as an unknown question.
        if (RequestSize.WhyTooLarge(file) is { } why)
            throw ControlException.Invalid($"{why}; nothing was changed", RequestSize.Remedy);
        try
        {
            var request = Request(ControlProtocol.ConfigPreview) with { File = file };
            return await OneAsync(request, a => a.Preview, cancellationToken);
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            return new ConfigPreview([], []) { Level = 0 };
        }
    }

    /// <summary>The state of the cluster, without secrets.</summary>
    public Task<StateFile> StateAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.State), a => a.State, cancellationToken);

    /// <summary>What a command would do. Nothing changes, whatever the release of the daemon.</summary>
    public Task<ForecastAnswer> ForecastAsync(ControlRequest request, CancellationToken cancellationToken) => OneAsync(
        request with { Command = ControlProtocol.Forecast, Type = request.Command },
        a => a.Forecast,
        cancellationToken);

    /// <summary>Sends a command that changes something. Waits as long as the daemon tries.</summary>
    public Task<CommandAnswer> CommandAsync(ControlRequest request, CancellationToken cancellationToken) =>
        OneAsync(request, a => a.Command, cancellationToken);

    public Task<CommandAnswer> TestAlertsAsync(string? row, CancellationToken cancellationToken) =>
        CommandAsync(Request(ControlProtocol.AlertsTest, row), cancellationToken);

    /// <summary>Starts a rotation of the auth key, or reports the progress of the present one.</summary>
    public Task<KeyProgress> RotateKeyAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.RotateKey), a => a.Key, cancellationToken);

    public Task<KeyProgress> KeyProgressAsync(CancellationToken cancellationToken) =>
        OneAsync(Request(ControlProtocol.KeyProgressCommand), a => a.Key, cancellationToken);

    /// <summary>Sends a request about replicated directories.</summary>
    public IAsyncEnumerable<ControlAnswer> SyncAsync(
        string command, SyncRequest request, CancellationToken cancellationToken) =>
        _socket.AskAsync(Request(command) with { Sync = request }, cancellationToken);

    /// <summary>Sends a request whose answer has several lines.</summary>
    public IAsyncEnumerable<ControlAnswer> AllAsync(ControlRequest request, CancellationToken cancellationToken) =>
        _socket.AskAsync(request, cancellationToken);

    /// <summary>Has the daemon do a job on a database, and waits for its end.</summary>
    /// <param name="progress">Receives each sentence about it.</param>
    public async Task<CommandAnswer> JobAsync(
        ControlRequest request, Action<string> progress, CancellationToken cancellationToken)
    {
        await foreach (var answer in _socket.AskAsync(request, cancellationToken))
        {
            if (answer.Command is { } result) return result;
            progress(answer.Text ?? throw _socket.Unreadable());
        }
        throw _socket.Unreadable();
    }

    public async IAsyncEnumerable<EventLine> EventsAsync(
        ControlRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var answer in _socket.AskAsync(request, cancellationToken))
            yield return answer.Event ?? throw _socket.Unreadable();
    }

    /// <summary>Why a resource or node is, or was, in its state. A nickname may match several resources.</summary>
    public async IAsyncEnumerable<Explanation> WhyAsync(
        string name, DateTimeOffset? at, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = Request(ControlProtocol.Why, name) with { At = at };
        await foreach (var answer in _socket.AskAsync(request, cancellationToken))
            yield return answer.Why ?? throw _socket.Unreadable();
    }

    public static ControlRequest Request(string command, string? name = null) =>
        new(ControlProtocol.Version, command, Name: name);

    /// <summary>Sends a request whose answer is one line, and takes a part of that.</summary>
    public Task<T> OneAsync<T>(
        ControlRequest request, Func<ControlAnswer, T?> part, CancellationToken cancellationToken)
        where T : class => _socket.OneAsync(request, part, cancellationToken);
}
