using System.Diagnostics;
using System.Runtime.CompilerServices;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;
using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Membership;

/// <summary>The log of one node in either role. A voter stores the log (<see cref="DotNextLog"/>), a learner copies it
/// from a voter (<see cref="FollowedLog"/>). Readers continue while the node changes its role. Start it once, dispose
/// it once.</summary>
/// <remarks>A node with a stored log is a voter, and uses the stored member list. A node with an empty spool is a
/// learner until it starts a new cluster with others, or a leader asks it to join.</remarks>
public sealed partial class ClusterLog : IReplicatedLog
{
    private readonly ILogger _logger;
    private readonly ILogTransport _transport;
    private readonly GenerationRequests _requests;
    private readonly LeadershipState _leadership = new();
    private readonly ChangeSignal _switched = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _switching = new(1, 1);
    private readonly Lock _peersSync = new();
    private volatile ClusterLogOptions _options;
    private IReadOnlyDictionary<string, IPEndPoint> _nodes;
    private IReadOnlyDictionary<string, IPEndPoint> _members = new Dictionary<string, IPEndPoint>();
    private IReplicatedLog _log;
    private CancellationTokenSource _watchEnd = new();
    private Task _watching = Task.CompletedTask;
    private Task _minding = Task.CompletedTask;
    private volatile string? _damage;
    private bool _isStarted;
    private int _isDisposed;

    /// <exception cref="ArgumentException">The options contradict each other; the message names every
    /// problem.</exception>
    public ClusterLog(ClusterLogOptions options, ILogger logger)
    {
        (_options, _logger, _nodes, _generation) = (options, logger, options.Nodes, options.Generation);
        _timeout = new(options.Clock);
        if (!options.Nodes.ContainsKey(options.Self))
        {
            throw new ArgumentException($"'{options.Self}' is not among the nodes", nameof(options));
        }

        var voter = options.OfVoter(options.Members, null);
        voter.Validate();
        RefusedPeers.Reported = (address, reason) => LogRefused(_logger, address, reason);
        _transport = options.Transport?.Invoke(voter) ?? new TcpTransport(voter, RefusedPeers, Counters);
        _transport.Generation = options.Generation.Name;
        _requests = new(_transport.Requests, () => Generation);
        _transport.SetPeers(_nodes);
        _log = NewLearner();
    }

    public IPeerChannel Peers => _transport.Peers;

    public IPeerRequests Requests => _transport.Requests;

    /// <inheritdoc cref="TransportOptions.Door"/>
    public RequestDoor Door => _options.Door;

    public TransportCounters Counters { get; } = new();

    /// <summary>Peers that were refused because they use another key or another protocol.</summary>
    public RefusedPeers RefusedPeers { get; } = new();

    /// <summary>Why this node does not take part now: its disk refuses writes. Null if there is no problem.</summary>
    public string? Trouble => (Current as DotNextLog)?.Trouble;

    /// <summary>The reason given to <see cref="StayOut"/>; null: this node takes part.</summary>
    public string? Damage => _damage;

    /// <summary>Positions in this member's log; all 0 on a learner.</summary>
    public LogFigures Figures => (Current as DotNextLog)?.Figures ?? default;

    /// <summary>What a node with an empty spool waits for; null if it does not wait.</summary>
    public string? Waiting => Volatile.Read(ref _waiting);

    /// <summary>Called on any thread when <see cref="Trouble"/>, <see cref="Waiting"/> or <see cref="Role"/> changes;
    /// must not block.</summary>
    public Action? HealthChanged { get; set; }

    public Leadership Leadership => _leadership.Current;

    public LogRole Role => Current.Role;

    public IReadOnlyList<LogMember> Members => Current.Members;

    /// <summary>The members of which a leader needs a majority: the newest list, committed or not.</summary>
    public IReadOnlyList<LogMember> NewestMembers => Current is DotNextLog voter ? voter.NewestList.Members : Members;

    private IReplicatedLog Current => Volatile.Read(ref _log);

    /// <summary>Replaces the list of nodes. Members of the log can be reached even if they are not in the
    /// list.</summary>
    public void SetPeers(IReadOnlyDictionary<string, IPEndPoint> nodes)
    {
        lock (_peersSync)
        {
            _nodes = nodes;
            ConnectPeers();
        }
    }

    /// <inheritdoc/>
    /// <exception cref="TransportUnavailableException">The port cannot be opened.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_isStarted)
        {
            throw new InvalidOperationException("the log has been started already");
        }

        OpenPort();
        if (HasStoredLog)
        {
            await SwitchFromAsync<FollowedLog>(() => NewVoter(_options.Members, null), cancellationToken);
        }
        else
        {
            Watch(_log);
        }

        // Requests are served only after this node knows whether it has a log. Otherwise a node that has lost its spool
        // would start a new cluster with another node that seems to have no log.
        Serve();
        _minding = MindAsync();
    }

    /// <summary>Keeps this node out of the log for good. Call it instead of <see cref="StartAsync"/>, or after that has
    /// failed. The node then votes for nobody, acknowledges nothing, and its readers get no entry. Its files stay as
    /// they are. Frames and the caller's own requests still work.</summary>
    /// <param name="damage">Why the stored log cannot be used.</param>
    /// <exception cref="TransportUnavailableException">The port cannot be opened.</exception>
    public void StayOut(string damage)
    {
        _damage = damage;
        if (!_isStarted)
        {
            OpenPort();
        }
    }

    public IAsyncEnumerable<Leadership> WatchLeadershipAsync(CancellationToken cancellationToken) =>
        _leadership.WatchAsync(cancellationToken);

    public async ValueTask<AppendOutcome> AppendAsync(
        long expectedVersion,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken
    )
    {
        var began = Stopwatch.GetTimestamp();
        var outcome = await Current.AppendAsync(expectedVersion, payload, cancellationToken);
        if (outcome.Status == AppendStatus.Committed)
        {
            LogMeter.Appended(began);
        }

        return outcome;
    }

    public ValueTask<AppendOutcome> AddMemberAsync(LogMember member, CancellationToken cancellationToken) =>
        Current.AddMemberAsync(member, cancellationToken);

    public ValueTask<AppendOutcome> RemoveMemberAsync(string name, CancellationToken cancellationToken) =>
        Current.RemoveMemberAsync(name, cancellationToken);

    public ValueTask CompactAsync(long index, ReadOnlyMemory<byte> state, CancellationToken cancellationToken) =>
        Current.CompactAsync(index, state, cancellationToken);

    public ValueTask ResignAsync(CancellationToken cancellationToken) => Current.ResignAsync(cancellationToken);

    public void StandLast(bool isLast) => Current.StandLast(isLast);

    /// <inheritdoc/>
    public async IAsyncEnumerable<CommittedEntry> ReadCommittedAsync(
        long afterIndex,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegative(afterIndex);
        var cursor = afterIndex;
        while (true)
        {
            var (switched, log) = (_switched.Next, Current);
            await using var reader = log.ReadCommittedAsync(cursor, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            while (await MovesOnAsync(reader))
            {
                cursor = reader.Current.Index;
                yield return reader.Current;
            }

            await switched.WaitAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<long> ReadBarrierAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var (switched, log) = (_switched.Next, Current);
            try
            {
                return await log.ReadBarrierAsync(cancellationToken);
            }
            // A log that is replaced while it waits for an answer may throw either exception.
            catch (Exception e)
                when (e is ObjectDisposedException or OperationCanceledException
                    && !_stop.IsCancellationRequested
                    && !cancellationToken.IsCancellationRequested
                )
            {
                await switched.WaitAsync(cancellationToken);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stop.CancelAsync();
        await _minding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _switching.WaitAsync(CancellationToken.None);
        await Current.DisposeAsync();
        _switched.Raise();
        await _watching;
        _watchEnd.Dispose();
        await _transport.DisposeAsync();
    }

    /// <returns>False while the log is being replaced: the former one has ended, or the next one has not
    /// started.</returns>
    private async ValueTask<bool> MovesOnAsync(IAsyncEnumerator<CommittedEntry> reader)
    {
        try
        {
            return await reader.MoveNextAsync();
        }
        catch (InvalidOperationException) when (!_stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private void OpenPort()
    {
        _isStarted = true;
        _transport.Listen();
        _transport.StartSending();
    }

    private void ConnectPeers()
    {
        Dictionary<string, IPEndPoint> all = new(_nodes, StringComparer.Ordinal);
        foreach (var (name, endPoint) in _members)
        {
            all[name] = endPoint;
        }

        _transport.SetPeers(all);
    }
}
