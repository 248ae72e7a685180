using System.Net.Sockets;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Polls the running server for reports, and notices when it hangs: it answers no query or no new session,
/// writes no WAL, or has crashed and does not end. Any other error counts as an answer.</summary>
internal sealed class ServerWatch(ReplicaContext context) : IAsyncDisposable
{
    /// <summary>Time without an answer after which a server counts as late; that is unusual even for a busy one. One
    /// poll counts for this time at most, so at least two polls must go unanswered.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(2);

    /// <summary>How long a server still counts as late after its answer, so that the status does not flap.</summary>
    public static readonly TimeSpan LateFor = TimeSpan.FromSeconds(5);

    /// <summary>The longest time that a report waits for the server. The query continues afterwards.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Interval between connection probes. With <c>log_connections</c>, the server logs each.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    /// <summary>A client's request for TLS. A new server process answers it, and no login follows.</summary>
    private static readonly byte[] TlsRequest = [0, 0, 0, 8, 4, 210, 22, 47];

    private readonly LocalSession _session = new(context.Files);
    private readonly CancellationTokenSource _disposal = new();
    private readonly RemainingWal _remainingWal = new(context.Files);
    private Task<ServerAnswer?>? _query;

    /// <summary>The error of the last query; null: it has succeeded.</summary>
    private DatabaseException? _refusal;

    /// <summary>The server has been ending since its last answer. It then removes its socket itself.</summary>
    private bool _isEnding;
    private Task _connectProbe = Task.CompletedTask;
    private (ServerFacts Facts, long At)? _lastAnswer;
    private Postmaster? _server;
    private long _probedAt;
    private long _polledAt;
    private TimeSpan _unansweredFor;
    private long? _lateAt;
    private StalledReplicas _stalledReplicas = new();
    private long _replicasCheckedAt;
    private StalledWal _stalledWal = new(context.Time);
    private SyncList _syncList = SyncList.Nobody;

    /// <summary>The postmaster that was last seen as a replica. If it is a primary now, this daemon has watched it
    /// since its promotion.</summary>
    private int? _replicaPid;

    /// <summary>The server has hung for <c>hang_timeout</c>. The leader then does not promote it, and replaces it as
    /// the primary if a replica can take over.</summary>
    public bool IsHung => _unansweredFor >= context.HungAfter();

    /// <summary>The server has recently been slow to answer.</summary>
    public bool IsLate => _lateAt is { } at && context.Time.GetElapsedTime(at) < LateFor;

    /// <inheritdoc cref="RemainingWal.Bytes"/>
    public long RecoveryLeft => _remainingWal.Bytes;

    /// <summary>The last poll has got no answer yet. The next poll then follows soon, and the missing answer does not
    /// count as the loss of a replica's stream.</summary>
    public bool IsQueryPending => _query is { IsCompleted: false };

    /// <summary>On a primary, the replicas that confirm WAL late. No decision of the leader uses them.</summary>
    public ImmutableArray<string> Late { get; private set; } = [];

    /// <summary>On a primary, the replicas that confirm no WAL. The leader removes them from the synchronous
    /// replicas.</summary>
    public ImmutableArray<string> Stalled { get; private set; } = [];

    /// <returns>Null: drcm's server does not run, or is about to start or to stop.</returns>
    public async Task<ServerAnswer?> AskServerAsync(
        Postmaster? server,
        OrderProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (server != _server)
        {
            // Observations of the previous postmaster do not apply to this one.
            (_server, _lastAnswer, _unansweredFor) = (server, null, TimeSpan.Zero);
            (_connectProbe, _stalledReplicas, Stalled) = (Task.CompletedTask, new(), []);
            (_lateAt, Late, _stalledWal, _isEnding) = (null, [], new(context.Time), false);
        }
        _remainingWal.See(
            server is { IsPrimary: false } && _lastAnswer?.Facts.IsStreaming != true,
            _lastAnswer?.Facts.Replayed ?? 0
        );
        if (server is null)
            return null;
        if (!server.IsPrimary)
            _replicaPid = server.Id;
        if (_connectProbe.IsCompleted && context.Time.GetElapsedTime(_probedAt) >= ProbeInterval)
            (_connectProbe, _probedAt) = (ProbeAsync(server), context.Time.GetTimestamp());
        // A query left from an earlier poll may predate a change of role or primary, so its answer proves no streaming.
        var isFreshQuery = _query is null or { IsCompleted: true };
        if (isFreshQuery)
            _query = QueryServerAsync(progress);
        await ((Task)_query!.WaitAsync(PollTimeout, context.Time, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        cancellationToken.ThrowIfCancellationRequested();
        var isConnectOverdue = !_connectProbe.IsCompleted && context.Time.GetElapsedTime(_probedAt) > PollTimeout;
        // A server that has crashed says "ready" until its last process has ended, which one on a bad disk never does.
        var isDying = server.IsReady && _refusal is { IsOfEndingServer: true };
        _isEnding = isDying || (_isEnding && _refusal is { IsOfLiveServer: false });
        CountSilence(isSilent: !_query.IsCompleted || isDying || _stalledWal.IsStuck || isConnectOverdue);
        if (_unansweredFor > LateAfter)
            _lateAt = context.Time.GetTimestamp();
        if (_query.IsCompleted && await _query is { } answer)
        {
            _lastAnswer = (answer.Facts, context.Time.GetTimestamp());
            return isFreshQuery ? answer : new ServerAnswer(answer.Facts with { IsStreaming = false }, []);
        }
        // A busy server may refuse a session, or answer late, and still serves clients. So may one without a socket.
        var isStale =
            !_query.IsCompleted
            || _isEnding
            || !(_refusal is { IsOfLiveServer: true } || server.LacksSocket(context.Files));
        if (_lastAnswer is { } last && context.Time.GetElapsedTime(last.At) < context.LostAfter)
            return new ServerAnswer(last.Facts, []) { IsStale = isStale };
        var facts = new ServerFacts(server.IsPrimary, _lastAnswer?.Facts.End ?? default, default, false, 0, null);
        return server.IsReady ? new ServerAnswer(facts, []) { IsStale = isStale } : null;
    }

    public async ValueTask DisposeAsync()
    {
        await _disposal.CancelAsync();
        if (_query is { } open)
            _ = await open;
        await _session.DisposeAsync();
        _disposal.Dispose();
    }

    /// <summary>The elapsed time, capped so that a pause of the whole host does not count as a hung server.</summary>
    private TimeSpan CappedTimeSince(long since) =>
        context.Time.GetElapsedTime(since) is var passed && passed < 2 * PollTimeout ? passed : 2 * PollTimeout;

    private void CountSilence(bool isSilent) =>
        (_unansweredFor, _polledAt) = (
            isSilent ? _unansweredFor + CappedTimeSince(_polledAt) : TimeSpan.Zero,
            context.Time.GetTimestamp()
        );

    /// <returns>Null: the answer is an error.</returns>
    private async Task<ServerAnswer?> QueryServerAsync(OrderProgress progress)
    {
        var cancellationToken = _disposal.Token;
        try
        {
            var session = await OpenAsync(cancellationToken);
            var facts = await ServerQueries.TakeAsync(
                session,
                progress.FollowedPrimary as PrimaryAddress,
                context.Receiver,
                cancellationToken
            );
            _refusal = null;
            await _stalledWal.CheckAsync(session, facts, cancellationToken);
            // Commits still wait for the last list during a switchover.
            if (progress.InForceSince is not null || !facts.IsPrimary)
                _syncList = progress.List;
            if (!facts.IsPrimary)
                return new ServerAnswer(facts, []);
            // Right after a promotion, healthy replicas are not awaited yet, because they still change their timeline.
            var isPastUnknown = _stalledReplicas.IsNew && _server?.Id != _replicaPid;
            var reports = isPastUnknown ? await context.ReplicaReports().WaitAsync(cancellationToken) : [];
            var walSenders = await ServerQueries.ReplicasAsync(session, cancellationToken);
            var flushed = walSenders
                .GroupBy(sender => sender.Copy, sender => sender.Flushed)
                .ToDictionary(sender => sender.Key, sender => sender.Max());
            if (isPastUnknown)
            {
                _stalledReplicas.Doubt(
                    flushed.ExceptBy(
                        walSenders.Where(sender => sender.IsAwaited).Select(sender => sender.Copy),
                        sender => sender.Key
                    )
                );
                // A replica that reports streaming but has no WAL sender counts as stalled: the server drops the
                // connection of a hung replica before the replica notices.
                var streaming = reports.Where(r => r.Receipt == StreamState.Streaming).Select(r => r.Copy);
                _stalledReplicas.Doubt(streaming.Except(flushed.Keys).Select(copy => KeyValuePair.Create(copy, 0L)));
            }
            (Stalled, _replicasCheckedAt) = (
                _stalledReplicas.After(
                    CappedTimeSince(_replicasCheckedAt),
                    context.HungAfter(),
                    _syncList,
                    facts.End.Position,
                    flushed
                ),
                context.Time.GetTimestamp()
            );
            Late = _stalledReplicas.Late;
            return new ServerAnswer(
                facts,
                [
                    .. progress.List.Copies.Where(copy =>
                        walSenders.Any(sender =>
                            sender.Copy == copy && sender.IsStreaming && sender.Flushed >= progress.InForceSince
                        )
                    ),
                ]
            );
        }
        catch (Exception e) when (e is DatabaseException or OperationCanceledException)
        {
            (_stalledWal, _refusal) = (new(context.Time), e as DatabaseException);
            return null;
        }
    }

    private async Task<DatabaseSession> OpenAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await _session.GetAsync(cancellationToken);
            }
            catch (DatabaseException e) when (e.IsTimeout)
            {
                // A timeout is no answer, so the poll stays open.
            }
        }
    }

    /// <summary>Completes when the postmaster answers a new connection. Open sessions work while it hangs.</summary>
    private async Task ProbeAsync(Postmaster server)
    {
        var cancellationToken = _disposal.Token;
        try
        {
            EndPoint endPoint =
                server.Address.Length > 0 && server.LacksSocket(context.Files)
                    ? new IPEndPoint(
                        IPAddress.TryParse(server.Address, out var address) ? address : IPAddress.Loopback,
                        server.Port
                    )
                    : new UnixDomainSocketEndPoint(server.SocketFile);
            using var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(endPoint, cancellationToken);
            _ = await socket.SendAsync(TlsRequest, cancellationToken);
            _ = await socket.ReceiveAsync(new byte[1], cancellationToken);
        }
        catch (Exception e)
            when (e is SocketException or IOException or ArgumentException or OperationCanceledException)
        {
            // An error is an answer.
        }
    }
}
