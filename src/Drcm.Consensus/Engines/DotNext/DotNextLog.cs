using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;
using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>The replicated log, based on the Raft implementation of DotNext.Net.Cluster. Start it once, dispose it
/// once. <see cref="Peers"/> can be used from the start of the log to its disposal; set its
/// <see cref="IPeerChannel.Received"/> before the start.</summary>
public sealed partial class DotNextLog : IReplicatedLog
{
    private readonly DotNextLogOptions _options;
    private readonly ILogger _logger;
    private readonly ILogTransport _transport;
    private readonly GenerationRequests _requests;
    private readonly LeadershipState _leadership = new();
    private readonly CancellationTokenSource _stop = new();
    private CommittedEntries _committed = new("");
    private EntryStore? _store;
    private EngineLog? _log;
    private Engine? _engine;
    private Task _leading = Task.CompletedTask;
    private Task _standing = Task.CompletedTask;
    private Task _warming = Task.CompletedTask;
    private Task _resigning = Task.CompletedTask;
    private bool _isStarted;
    private int _isDisposed;

    /// <exception cref="ArgumentException">The options contradict each other; the message names every
    /// problem.</exception>
    public DotNextLog(DotNextLogOptions options, ILogger logger)
    {
        options.Validate();
        _options = options;
        _logger = logger;
        RefusedPeers.Reported = (address, reason) => LogRefused(_logger, address, reason);
        _transport = options.Transport?.Invoke(options) ?? new TcpTransport(options, RefusedPeers, Counters);
        _disks = new(options.Times.Request, options.DiskWaitMax, Tell);
        _transport.ReceivedInternal = OnFrame;
        _transport.Closed = OnClosed;
        _requests = new(_transport.Requests, () => options.Generation);
    }

    /// <summary>Sends small frames to other members over the same port.</summary>
    public IPeerChannel Peers => _transport.Peers;

    /// <summary>Sends requests to other nodes over the same port.</summary>
    public IPeerRequests Requests => _transport.Requests;

    public TransportCounters Counters { get; } = new();

    /// <summary>Peers that were refused because they use another key or another protocol.</summary>
    public RefusedPeers RefusedPeers { get; } = new();

    /// <summary>Called on any thread when the member list in the log has changed, committed or not; must not
    /// block.</summary>
    internal Action? MembersChanged { get; set; }

    public Leadership Leadership => _leadership.Current;

    public IAsyncEnumerable<Leadership> WatchLeadershipAsync(CancellationToken cancellationToken) =>
        _leadership.WatchAsync(cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="TransportUnavailableException">The port cannot be opened.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_isStarted)
        {
            throw new InvalidOperationException("the log has been started already");
        }

        _isStarted = true;
        var directory = LogDirectory.Prepare(_options.Directory, _options.Generation.Directory);
        _transport.Listen();
        await OpenAsync(directory, cancellationToken);
        LogOpened(_logger, _options.Self, directory, _store!.LastIndex, _store.CommitIndex);
        _transport.StartSending();
        await StartEngineAsync(cancellationToken);
    }

    /// <summary>Stops the log in this order: accept no new connections, stop the engine, release its connections, end
    /// the readers, and only then unmap the files.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _options.Keys.Replaced -= RenewConnections;
        await _stop.CancelAsync();
        if (_engine is not null)
        {
            await _engine.StopAsync(CancellationToken.None);
        }

        _disks.Dispose();
        await _transport.DisposeAsync();
        await Task.WhenAll(_leading, _standing, _warming, _renewing, _resigning, _fetching)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_engine is not null)
        {
            await _engine.DisposeAsync();
        }

        if (_log is not null)
        {
            await _log.DisposeAsync();
        }
    }

    private async Task OpenAsync(string directory, CancellationToken cancellationToken)
    {
        try
        {
            _committed = new(directory);
            var members = OpenMembers(directory);
            _store = EntryStore.Open(_options.Storage with { Directory = directory }, _options.Files, _logger);
            _store.HealthChanged = OnHealthChanged;
            if (members.Initial.Count > 0 && _store is { Term: 0, LastIndex: 0 })
            {
                _store.SaveVote(_options.FirstTerm, null);
            }

            _members = new(members, _store, PlaceOf) { Changed = OnMembersChanged, Inviters = Inviters(members) };
            _log = new(directory, _store, _committed, _disks)
            {
                ListsChanged = _members.Refresh,
                RequestTime = _options.Times.Request,
                SnapshotOffered = OnSnapshotOffered,
                Contradicted = OnContradicted,
            };
            _requests.Serve(RequestKinds.Snapshot, OnSnapshotAsync);
            await ((IPersistentState)_log).InitializeAsync(cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FlushFailedException)
        {
            throw new LogDamagedException(
                $"{directory}: the stored log cannot be opened ({e.Message}); make sure that no other drcmd uses it, "
                    + "and check the disk",
                e
            );
        }
    }

    /// <summary>Reads or creates the file with the initial members. It is the first file of a store, so if other files
    /// exist without it, it was lost.</summary>
    private MembersFile OpenMembers(string directory)
    {
        if (MembersFile.Read(_options.Files, directory) is { } members)
        {
            return members;
        }

        if (_options.Files.Exists(Path.Combine(directory, VoteFile.Name)))
        {
            throw new LogDamagedException(
                $"{Path.Combine(directory, MembersFile.Name)}: is missing, so the first members of the log are "
                    + $"unknown; {Remedies.CopyFromOthers}"
            );
        }

        members = new(
            _options.JoinFloor is null ? MemberList.Of(_options.Members) : MemberList.Empty,
            _options.JoinFloor ?? 0
        );
        members.Write(_options.Files, directory);
        return members;
    }

    private async Task StartEngineAsync(CancellationToken cancellationToken)
    {
        ConnectPeers();
        if (IsOnlyMember)
        {
            // The engine lets the only member of a log lead without an election, in term 0. A new term for each start
            // keeps terms distinguishable.
            var self = ClusterMemberId.FromEndPoint(_options.Members[_options.Self]);
            await ((IPersistentState)_log!).IncrementTermAsync(self, _stop.Token);
            await _log.OwnVoteStoredAsync(_stop.Token);
        }

        _engine = Engine.Create(_options, _log!, _members!, new(_transport, _disks, _members!), _logger);
        _log!.MoreToSend = _engine.ForceReplicationSoon;
        _log.BeforeVoting = _engine.ExtendVoting;
        _log.CommitMoved = TellCommitSoon;
        _log.BeforeStanding(TakeTurnAsync, _engine.OwnToken);
        _engine.LeaderChanged += (_, leader) => OnLeaderChanged(leader);
        _engine.ReplicationCompleted += (_, _) => PublishLeadership();
        await _engine.StartAsync(cancellationToken);
        _committed.Faulted = PublishLeadership;
        PublishLeadership();
        if (NewestList.Count > 1 && _store!.LastIndex == 0)
        {
            TakeFirstTurn();
        }

        _leading = LeadUntilStoppedAsync();
        _standing = KeepStandingAsWantedAsync();
        _options.Keys.Replaced += RenewConnections;
    }

    [LoggerMessage(2001, LogLevel.Information, "log: {Node} leads in term {Term}")]
    private static partial void LogLeads(ILogger logger, string node, long term);

    [LoggerMessage(2002, LogLevel.Information, "log: {Leader} leads in term {Term}")]
    private static partial void LogFollows(ILogger logger, string leader, long term);

    [LoggerMessage(2003, LogLevel.Information, "log: no leader known in term {Term}")]
    private static partial void LogNoLeader(ILogger logger, long term);

    [LoggerMessage(
        2004,
        LogLevel.Information,
        "log: {Node} opened {Directory}, {Entries} entries, {Committed} of them committed"
    )]
    private static partial void LogOpened(ILogger logger, string node, string directory, long entries, long committed);

    [LoggerMessage(2006, LogLevel.Information, "log: by entry {Index} the members are {Members}")]
    private static partial void LogMembers(ILogger logger, long index, string members);

    [LoggerMessage(2005, LogLevel.Warning, "log: no connection with {Address}: {Reason}")]
    private static partial void LogRefused(ILogger logger, IPAddress address, string reason);
}
