using System.Net.Sockets;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>The result of one poll of a server.</summary>
/// <param name="Flushed">The synchronous replicas that have flushed the WAL up to the position from which commits are
/// proven to wait for the present <c>synchronous_standby_names</c>.</param>
internal sealed record ServerAnswer(ServerFacts Facts, ImmutableArray<string> Flushed);

/// <summary>Polls the running server for reports, and notices when it hangs: it answers no query or no new session, or
/// writes no WAL. A server that returns an error does not count as hung.</summary>
internal sealed class ServerWatch(ReplicaContext context) : IAsyncDisposable
{
    /// <summary>Time without an answer after which a server counts as late; that is unusual even for a busy one. One
    /// poll counts for this time at most, so at least two polls must go unanswered.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(2);

    /// <summary>A server counts as late for this long after its answer, so that the status does not change with each
    /// poll.</summary>
    public static readonly TimeSpan LateFor = TimeSpan.FromSeconds(5);

    /// <summary>The longest time that a report waits for the server. The query continues afterwards.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Interval between connection probes. Each adds a line to the server's log with
    /// <c>log_connections</c>.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    /// <summary>The first message of a client that asks for TLS. A new process answers it, and no login
    /// follows.</summary>
    private static readonly byte[] TlsRequest = [0, 0, 0, 8, 4, 210, 22, 47];

    private readonly LocalSession _session = new(context.Files);
    private readonly CancellationTokenSource _end = new();
    private Task<ServerAnswer?>? _poll;
    private Task _probe = Task.CompletedTask;
    private (ServerFacts Facts, long At)? _last;
    private Postmaster? _server;
    private long _probedAt;
    private long _polledAt;
    private TimeSpan _silence;
    private long? _lateAt;
    private StalledReplicas _replicas = new();
    private long _replicasAt;
    private StalledWal _wal = new(context.Time);
    private SyncList _list = SyncList.Nobody;

    public bool IsHung => _silence >= context.HungAfter();

    public bool IsLate => _lateAt is { } at && context.Time.GetElapsedTime(at) < LateFor;

    /// <summary>The last poll has got no answer yet.</summary>
    public bool IsQueryPending => _poll is { IsCompleted: false };

    /// <summary>A primary: the replicas that confirm late.</summary>
    public ImmutableArray<string> Late { get; private set; } = [];

    /// <summary>A primary: the replicas that confirm nothing.</summary>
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
            (_server, _last, _silence, _probe, _replicas, Stalled) = (
                server,
                null,
                TimeSpan.Zero,
                Task.CompletedTask,
                new(),
                []
            );
            (_lateAt, Late, _wal) = (null, [], new(context.Time));
        }
        if (server is null)
            return null;
        if (_probe.IsCompleted && context.Time.GetElapsedTime(_probedAt) >= ProbeInterval)
            (_probe, _probedAt) = (ProbeAsync(server), context.Time.GetTimestamp());
        // A query left from an earlier poll may predate a change of role or primary, so its answer proves no streaming.
        var isNew = _poll is null or { IsCompleted: true };
        if (isNew)
            _poll = AskAsync(progress);
        await ((Task)_poll!.WaitAsync(PollTimeout, context.Time, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        cancellationToken.ThrowIfCancellationRequested();
        CountSilence(
            isSilent: !_poll.IsCompleted
                || _wal.IsStuck
                || (!_probe.IsCompleted && context.Time.GetElapsedTime(_probedAt) > PollTimeout)
        );
        if (_silence > LateAfter)
            _lateAt = context.Time.GetTimestamp();
        if (_poll.IsCompleted && await _poll is { } answer)
        {
            _last = (answer.Facts, context.Time.GetTimestamp());
            return isNew ? answer : new ServerAnswer(answer.Facts with { IsStreaming = false }, []);
        }
        // A busy server may refuse a session, or answer late, and still serves clients.
        if (_last is { } last && context.Time.GetElapsedTime(last.At) < context.LostAfter)
            return new ServerAnswer(last.Facts, []);
        var facts = new ServerFacts(server.IsPrimary, _last?.Facts.End ?? default, default, false, 0, null);
        return server.IsReady ? new ServerAnswer(facts, []) : null;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        if (_poll is { } open)
            _ = await open;
        await _session.DisposeAsync();
        _end.Dispose();
    }

    /// <summary>The elapsed time, capped so that a pause of the whole host does not count as a hung server.</summary>
    private TimeSpan CappedTimeSince(long since) =>
        context.Time.GetElapsedTime(since) is var passed && passed < 2 * PollTimeout ? passed : 2 * PollTimeout;

    private void CountSilence(bool isSilent) =>
        (_silence, _polledAt) = (
            isSilent ? _silence + CappedTimeSince(_polledAt) : TimeSpan.Zero,
            context.Time.GetTimestamp()
        );

    /// <returns>Null: the answer is an error.</returns>
    private async Task<ServerAnswer?> AskAsync(OrderProgress progress)
    {
        var end = _end.Token;
        try
        {
            var session = await OpenAsync(end);
            var facts = await ServerFacts.TakeAsync(session, progress.Followed, context.Receiver, end);
            await _wal.CheckAsync(session, facts, end);
            // Commits still wait for the last list during a switchover.
            if (progress.InForceSince is not null || !facts.IsPrimary)
                _list = progress.List;
            if (!facts.IsPrimary)
                return new ServerAnswer(facts, []);
            var reports = _replicas.IsNew ? await context.ReplicaReports().WaitAsync(end) : [];
            var replicas = await ServerFacts.ReplicasAsync(session, end);
            var flushed = replicas.GroupBy(s => s.Copy, s => s.Flushed).ToDictionary(s => s.Key, s => s.Max());
            if (_replicas.IsNew)
            {
                _replicas.Doubt(flushed.ExceptBy(replicas.Where(s => s.IsAwaited).Select(s => s.Copy), s => s.Key));
                // A replica that reports streaming but has no WAL sender counts as stalled: the server drops the
                // connection of a hung replica before the replica notices.
                var streaming = reports.Where(r => r.Receipt == StreamState.Streaming).Select(r => r.Copy);
                _replicas.Doubt(streaming.Except(flushed.Keys).Select(copy => KeyValuePair.Create(copy, 0L)));
            }
            (Stalled, _replicasAt) = (
                _replicas.After(CappedTimeSince(_replicasAt), context.HungAfter(), _list, facts.End.Position, flushed),
                context.Time.GetTimestamp()
            );
            Late = _replicas.Late;
            return new ServerAnswer(
                facts,
                [
                    .. progress.List.Copies.Where(copy =>
                        replicas.Any(s => s.Copy == copy && s.IsStreaming && s.Flushed >= progress.InForceSince)
                    ),
                ]
            );
        }
        catch (Exception e) when (e is DatabaseException or OperationCanceledException)
        {
            _wal = new(context.Time);
            return null;
        }
    }

    private async Task<DatabaseSession> OpenAsync(CancellationToken end)
    {
        while (true)
        {
            try
            {
                return await _session.GetAsync(end);
            }
            catch (DatabaseException e) when (e.IsTimeout)
            {
                // A timeout is no answer, so the poll stays open.
            }
        }
    }

    private async Task ProbeAsync(Postmaster server)
    {
        var end = _end.Token;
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
            await socket.ConnectAsync(endPoint, end);
            _ = await socket.SendAsync(TlsRequest, end);
            _ = await socket.ReceiveAsync(new byte[1], end);
        }
        catch (Exception e)
            when (e is SocketException or IOException or ArgumentException or OperationCanceledException)
        {
            // An error is an answer.
        }
    }
}
