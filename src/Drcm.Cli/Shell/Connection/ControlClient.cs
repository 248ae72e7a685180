using System.Runtime.CompilerServices;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;

namespace Drcm.Cli.Shell.Connection;

/// <summary>The requests that drcm sends to a daemon.</summary>
/// <param name="patience">Replaces <see cref="Patience.Factor"/>.</param>
internal sealed class ControlClient(string socketPath, int? patience = null)
{
    private readonly DaemonSocket _socket = new(socketPath, cause => Unreachable.At(socketPath, cause), patience);

    public string SocketPath => socketPath;

    /// <exception cref="ControlException">The daemon is unreachable, or refused the request.</exception>
    public Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken) =>
        OneAsync(new StatusRequest(), a => a.Status, cancellationToken);

    public Task<PingAnswer> PingAsync(CancellationToken cancellationToken) =>
        OneAsync(new PingRequest(), a => a.Ping, cancellationToken);

    public Task<NodeNetworks[]> NetworksAsync(CancellationToken cancellationToken) =>
        OneAsync(new NetworksRequest(), a => a.Networks, cancellationToken);

    public Task<VersionAnswer> VersionAsync(CancellationToken cancellationToken) =>
        OneAsync(new VersionRequest(), a => a.Version, cancellationToken);

    /// <summary>The consequences of a recovery. The daemon asks the other nodes how far their logs reach.</summary>
    public Task<RecoveryPlan> RecoveryAsync(CancellationToken cancellationToken) =>
        OneAsync(new RecoveryPreviewRequest(), a => a.Recovery, cancellationToken);

    /// <summary>Has a node do its part in <c>drcm drbd init</c>.</summary>
    public Task<DiskHost> InitDiskAsync(string node, DiskOrder order, CancellationToken cancellationToken) =>
        OneAsync(new DiskInitRequest(node, order), a => a.Disk, cancellationToken);

    /// <summary>What would stop if the file were applied; empty if the daemon's release does not know this
    /// request.</summary>
    public async Task<ConfigPreview> PreviewAsync(string file, CancellationToken cancellationToken)
    {
        // The daemon would refuse it with the same code as an unknown question.
        if (RequestSize.WhyTooLarge(file) is { } why)
            throw ControlException.Invalid($"{why}; nothing was changed", RequestSize.Remedy);
        try
        {
            var request = new ConfigPreviewRequest(file);
            return await OneAsync(request, a => a.Preview, cancellationToken);
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            return new ConfigPreview([], []) { Level = 0 };
        }
    }

    /// <summary>Has the nodes check which resources they could start, so that a planned move is decided by fresh
    /// findings.</summary>
    public async Task CheckTargetsAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = await OneAsync(new TargetCheckRequest(), a => a.Text, cancellationToken);
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            // The daemon's release does not know this request, and has only its periodic checks.
        }
    }

    /// <summary>The state of the cluster, without secrets.</summary>
    public Task<StateFile> StateAsync(CancellationToken cancellationToken) =>
        OneAsync(new StateRequest(), a => a.State, cancellationToken);

    public Task<TimingAdvice> TimingAsync(DateTimeOffset? since, CancellationToken cancellationToken) =>
        OneAsync(new TimingRequest(since), a => a.Timing, cancellationToken);

    /// <summary>What a command would do. Nothing changes, whatever the release of the daemon.</summary>
    public Task<ForecastAnswer> ForecastAsync(ControlRequest request, CancellationToken cancellationToken) =>
        OneAsync(new ForecastRequest(request), a => a.Forecast, cancellationToken);

    /// <summary>Sends a command that changes something. Waits as long as the daemon tries.</summary>
    public Task<CommandAnswer> CommandAsync(ControlRequest request, CancellationToken cancellationToken) =>
        OneAsync(request, a => a.Command, cancellationToken);

    public Task<CommandAnswer> TestAlertsAsync(string? row, CancellationToken cancellationToken) =>
        CommandAsync(new AlertsTestRequest(row), cancellationToken);

    /// <summary>Starts a rotation of the auth key, or reports the progress of the present one.</summary>
    public Task<KeyProgress> RotateKeyAsync(CancellationToken cancellationToken) =>
        OneAsync(new RotateKeyRequest(), a => a.Key, cancellationToken);

    public Task<KeyProgress> KeyProgressAsync(CancellationToken cancellationToken) =>
        OneAsync(new KeyProgressRequest(), a => a.Key, cancellationToken);

    /// <summary>Sends a request whose answer has several lines.</summary>
    public IAsyncEnumerable<ControlAnswer> AllAsync(ControlRequest request, CancellationToken cancellationToken) =>
        _socket.AskAsync(request, cancellationToken);

    /// <summary>Has the daemon do a job on a database, and waits for its end.</summary>
    /// <param name="progress">Receives each sentence about it.</param>
    public async Task<CommandAnswer> JobAsync(
        DatabaseJobRequest request,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        await foreach (var answer in _socket.AskAsync(request, cancellationToken))
        {
            if (answer.Command is { } result)
                return result;
            progress(answer.Text ?? throw _socket.Unreadable());
        }
        throw _socket.Unreadable();
    }

    public async IAsyncEnumerable<EventLine> EventsAsync(
        EventsRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var answer in _socket.AskAsync(request, cancellationToken))
            yield return answer.Event ?? throw _socket.Unreadable();
    }

    /// <summary>Why a resource or node is, or was, in its state. A nickname may match several resources.</summary>
    public async IAsyncEnumerable<Explanation> WhyAsync(
        string name,
        DateTimeOffset? at,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var request = new WhyRequest(name, at);
        await foreach (var answer in _socket.AskAsync(request, cancellationToken))
            yield return answer.Why ?? throw _socket.Unreadable();
    }

    /// <summary>Sends a request whose answer is one line, and takes a part of that.</summary>
    public Task<T> OneAsync<T>(
        ControlRequest request,
        Func<ControlAnswer, T?> part,
        CancellationToken cancellationToken
    )
        where T : class => _socket.OneAsync(request, part, cancellationToken);
}
