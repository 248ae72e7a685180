using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Membership;

/// <content>Switches between the roles of voter and learner.</content>
public sealed partial class ClusterLog
{
    /// <summary>Directory for the log of a removed member. Only the newest such log is kept.</summary>
    private const string AsideDirectory = "raft.removed";
    private MetMembers? _met;

    private string RaftDirectory => LogDirectory.PathIn(_options.Directory, Generation.Directory);

    private bool HasStoredLog =>
        _options.Files.Exists(Path.Combine(RaftDirectory, MembersFile.Name))
        || _options.Files.Exists(Path.Combine(RaftDirectory, VoteFile.Name));

    private FollowedLog NewLearner() =>
        new(_options.Self, _requests, () => Damage is null ? [.. _options.Members.Keys.Union(_formerMembers)] : []);

    /// <param name="firstTerm">First term of a log that does not exist yet; null: the Unix time.</param>
    private DotNextLog NewVoter(
        IReadOnlyDictionary<string, IPEndPoint> members,
        long? joinFloor,
        long? firstTerm = null
    )
    {
        // A node that joins again begins with a new log. Any other stored log is opened.
        if (joinFloor is not null)
        {
            DropFormerLog();
        }

        _hasFormerLog = false;
        LogDirectory.Prepare(_options.Directory, Generation.Directory);
        _met = new(_options.Files, RaftDirectory);
        var options = _options.OfVoter(members, joinFloor) with
        {
            FirstTerm = firstTerm ?? _options.Clock.GetUtcNow().ToUnixTimeSeconds(),
            Generation = Generation,
            PlaceOf = _options.KnowsPlaces ? name => Volatile.Read(ref _nodes).GetValueOrDefault(name) : null,
            Transport = _ => new BorrowedTransport(_transport, m =>
            {
                lock (_peersSync)
                {
                    _members = m;
                    ConnectPeers();
                }
            }),
        };
        DotNextLog voter = new(options, _logger) { HealthChanged = () => HealthChanged?.Invoke() };
        voter.MembersChanged = () => _looking.Raise();
        _transport.Met = _met.Note;
        return voter;
    }

    /// <summary>Replaces the present log with another one, unless this was already done. The former log is closed
    /// before the next one starts, because they share a port and a directory.</summary>
    /// <typeparam name="TLog">The kind of log to replace.</typeparam>
    private async Task SwitchFromAsync<TLog>(Func<IReplicatedLog> make, CancellationToken cancellationToken)
        where TLog : IReplicatedLog
    {
        await _switching.WaitAsync(cancellationToken);
        try
        {
            if (Current is TLog)
            {
                await SwitchLockedAsync(make, cancellationToken);
            }
        }
        finally
        {
            _switching.Release();
        }
    }

    private async Task SwitchLockedAsync(Func<IReplicatedLog> make, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        var former = Current;
        await former.DisposeAsync();
        await _watchEnd.CancelAsync();
        await _watching;
        var next = make();
        Volatile.Write(ref _log, next);
        try
        {
            await next.StartAsync(cancellationToken);
        }
        catch
        {
            await next.DisposeAsync();
            Volatile.Write(ref _log, next = NewLearner());
            throw;
        }
        finally
        {
            Watch(next);
            _switched.Raise();
        }

        LogRole(_logger, _options.Self, next is DotNextLog ? "keeps the log" : "follows the log");
        HealthChanged?.Invoke();
    }

    private FollowedLog NewLearnerInPlaceOfVoter()
    {
        SetLogAside();
        return NewLearnerWithoutMembers();
    }

    /// <summary>Puts the log of the former voter aside. It is no longer used, but the newest such log is kept for
    /// people.</summary>
    private void SetLogAside()
    {
        var aside = Path.Combine(Path.GetFullPath(_options.Directory), AsideDirectory);
        if (Directory.Exists(aside))
        {
#pragma warning disable RS0030 // A log of this node in its spool.
            Directory.Delete(aside, recursive: true);
#pragma warning restore RS0030
        }

        Directory.Move(RaftDirectory, aside);
        _hasFormerLog = false;
    }

    private FollowedLog NewLearnerWithoutMembers()
    {
        lock (_peersSync)
        {
            _members = new Dictionary<string, IPEndPoint>();
            ConnectPeers();
        }

        return NewLearner();
    }

    private void Watch(IReplicatedLog log)
    {
        _watchEnd.Dispose();
        _watchEnd = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        _watching = WatchAsync(log, _watchEnd.Token);
    }

    private async Task WatchAsync(IReplicatedLog log, CancellationToken end)
    {
        try
        {
            await foreach (var leadership in log.WatchLeadershipAsync(end))
            {
                var hadLeader = _leadership.Current.Leader is not null;
                _leadership.Publish(leadership);
                if (hadLeader && leadership.Leader is null && log is DotNextLog)
                {
                    Volatile.Write(ref _leaderLostAt, _options.Clock.GetTimestamp());
                    _looking.Raise();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Another log has replaced this one, or the node is being stopped.
        }
    }

    [LoggerMessage(2009, LogLevel.Information, "log: {Node} continues in generation {Generation}")]
    private static partial void LogGenerationEntered(ILogger logger, string node, LogGeneration generation);

    [LoggerMessage(2007, LogLevel.Information, "log: {Node} {Does}")]
    private static partial void LogRole(ILogger logger, string node, string does);

    [LoggerMessage(2008, LogLevel.Information, "log: {Node} cannot take part yet: {Waiting}")]
    private static partial void LogWaiting(ILogger logger, string node, string waiting);

    [LoggerMessage(2005, LogLevel.Warning, "log: no connection with {Address}: {Reason}")]
    private static partial void LogRefused(ILogger logger, IPAddress address, string reason);

    [LoggerMessage(2039, LogLevel.Information, "log: {Node} now elects after {Milliseconds} ms without a leader")]
    private static partial void LogTimes(ILogger logger, string node, double milliseconds);
}
