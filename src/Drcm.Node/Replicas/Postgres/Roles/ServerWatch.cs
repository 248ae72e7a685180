using System.Net.Sockets;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>What a server shows.</summary>
/// <param name="Flushed">Copies of the list that have all WAL since it is in force.</param>
internal sealed record ServerAnswer(ServerFacts Facts, ImmutableArray<string> Flushed);

/// <summary>Looks at the running server for reports, and notices when it hangs: it answers no query or no new session,
/// or writes no WAL. An error is an answer.</summary>
internal sealed class ServerWatch(ReplicaContext context) : IAsyncDisposable
{
    /// <summary>A longer wait is unusual even for a busy server. One look counts for this time at most, so it takes
    /// two.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(2);

    /// <summary>A server counts as late for this long after its answer, so that the status does not change with each
    /// look.</summary>
    public static readonly TimeSpan LateFor = TimeSpan.FromSeconds(5);

    /// <summary>No report waits longer for the server. The question stays open.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>Each knock is a line in the server's log with <c>log_connections</c>.</summary>
    private static readonly TimeSpan KnockInterval = TimeSpan.FromSeconds(2);

    /// <summary>The first message of a client that asks for TLS. A new process answers it, and no login
    /// follows.</summary>
    private static readonly byte[] Knock = [0, 0, 0, 8, 4, 210, 22, 47];

    private readonly LocalSession _session = new(context.Files);
    private readonly CancellationTokenSource _end = new();
    private Task<ServerAnswer?>? _open;
    private Task _knock = Task.CompletedTask;
    private (ServerFacts Facts, long At)? _last;
    private Postmaster? _server;
    private long _knockedAt;
    private long _lookedAt;
    private TimeSpan _silence;
    private long? _lateAt;
    private StalledReplicas _replicas = new();
    private long _replicasAt;
    private StalledWal _wal = new(context.Time);
    private SyncList _list = SyncList.Nobody;

    public bool IsHung => _silence >= context.HungAfter();

    public bool IsLate => _lateAt is { } at && context.Time.GetElapsedTime(at) < LateFor;

    /// <summary>The last look has got no answer yet.</summary>
    public bool IsAsking => _open is { IsCompleted: false };

    /// <summary>A primary: the copies that confirm late.</summary>
    public ImmutableArray<string> Late { get; private set; } = [];

    /// <summary>A primary: the copies that confirm nothing.</summary>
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
            (_server, _last, _silence, _knock, _replicas, Stalled) = (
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
        if (_knock.IsCompleted && context.Time.GetElapsedTime(_knockedAt) >= KnockInterval)
            (_knock, _knockedAt) = (KnockAsync(server), context.Time.GetTimestamp());
        // An answer that comes late is about an earlier order.
        var isNew = _open is null or { IsCompleted: true };
        if (isNew)
            _open = AskAsync(progress);
        await ((Task)_open!.WaitAsync(Step, context.Time, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        cancellationToken.ThrowIfCancellationRequested();
        Count(
            isSilent: !_open.IsCompleted
                || _wal.IsStuck
                || (!_knock.IsCompleted && context.Time.GetElapsedTime(_knockedAt) > Step)
        );
        if (_silence > LateAfter)
            _lateAt = context.Time.GetTimestamp();
        if (_open.IsCompleted && await _open is { } answer)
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
        if (_open is { } open)
            _ = await open;
        await _session.DisposeAsync();
        _end.Dispose();
    }

    /// <summary>A pause of the whole host is no silence of a server.</summary>
    private TimeSpan Watched(long since) =>
        context.Time.GetElapsedTime(since) is var passed && passed < 2 * Step ? passed : 2 * Step;

    private void Count(bool isSilent) =>
        (_silence, _lookedAt) = (isSilent ? _silence + Watched(_lookedAt) : TimeSpan.Zero, context.Time.GetTimestamp());

    /// <returns>Null: the answer is an error.</returns>
    private async Task<ServerAnswer?> AskAsync(OrderProgress progress)
    {
        var end = _end.Token;
        try
        {
            var session = await OpenAsync(end);
            var look = await ServerFacts.TakeAsync(session, progress.Followed, context.Receiver, end);
            await _wal.CheckAsync(session, look, end);
            // Commits still wait for the last list while the primary hands over.
            if (progress.InForceSince is not null || !look.IsPrimary)
                _list = progress.List;
            if (!look.IsPrimary)
                return new ServerAnswer(look, []);
            var heard = _replicas.IsNew ? await context.ReplicaReports().WaitAsync(end) : [];
            var replicas = await ServerFacts.ReplicasAsync(session, end);
            var flushed = replicas.GroupBy(s => s.Copy, s => s.Flushed).ToDictionary(s => s.Key, s => s.Max());
            if (_replicas.IsNew)
            {
                _replicas.Doubt(flushed.ExceptBy(replicas.Where(s => s.IsAwaited).Select(s => s.Copy), s => s.Key));
                // The server drops the connection of a hung replica before that one notices.
                var streaming = heard.Where(copy => copy.Receipt == StreamState.Streaming).Select(copy => copy.Copy);
                _replicas.Doubt(streaming.Except(flushed.Keys).Select(copy => KeyValuePair.Create(copy, 0L)));
            }
            (Stalled, _replicasAt) = (
                _replicas.After(Watched(_replicasAt), context.HungAfter(), _list, look.End.Position, flushed),
                context.Time.GetTimestamp()
            );
            Late = _replicas.Late;
            return new ServerAnswer(
                look,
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
                // That is no answer.
            }
        }
    }

    private async Task KnockAsync(Postmaster server)
    {
        var end = _end.Token;
        try
        {
            EndPoint door =
                server.Address.Length > 0 && server.LacksSocket(context.Files)
                    ? new IPEndPoint(
                        IPAddress.TryParse(server.Address, out var address) ? address : IPAddress.Loopback,
                        server.Port
                    )
                    : new UnixDomainSocketEndPoint(server.SocketFile);
            using var socket = new Socket(door.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(door, end);
            _ = await socket.SendAsync(Knock, end);
            _ = await socket.ReceiveAsync(new byte[1], end);
        }
        catch (Exception e)
            when (e is SocketException or IOException or ArgumentException or OperationCanceledException)
        {
            // An error is an answer.
        }
    }
}
