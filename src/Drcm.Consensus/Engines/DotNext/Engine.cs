using System.Diagnostics;
using DotNext.Diagnostics;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Engines.DotNext.Waiting;
using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>The Raft engine, configured with our members, times and transport.</summary>
internal sealed class Engine(RaftCluster.NodeConfiguration configuration) : RaftCluster(configuration)
{
    /// <summary>Number of replication rounds that may be pending for one slow member before it counts as
    /// unavailable.</summary>
    private const int ReplicationLagMax = 16;

    /// <summary>Random part of the members' timeouts, as a fraction of a turn. It separates two members that became
    /// candidates at the same time.</summary>
    private const double ScatteredPart = 0.25;

    private readonly int _lowerMs = configuration.LowerElectionTimeout;
    private readonly int _requestMs = (int)configuration.RequestTimeout.TotalMilliseconds;

    /// <summary>The election timeout in milliseconds that <see cref="ExtendVoting"/> has replaced; 0: none.</summary>
    private int _usualTimeout;

    public static Engine Create(
        DotNextLogOptions options,
        EngineLog log,
        EngineMembers members,
        AnswerLimits connections,
        ILogger logger
    )
    {
        var lowerMs = (int)options.Times.Lower.TotalMilliseconds;
        var configuration = new CustomTransportConfiguration(options.Members[options.Self], connections, connections)
        {
            ConfigurationStorage = members,
            ColdStart = false,
            LowerElectionTimeout = lowerMs,
            UpperElectionTimeout =
                lowerMs + (int)(options.TurnLength(members.InForce.List) * ScatteredPart).TotalMilliseconds,
            HeartbeatThreshold = options.Times.Heartbeat.TotalMilliseconds / lowerMs,
            // Only the upper bound: the connections apply the usual limit.
            RequestTimeout = options.Times.Request + options.DiskWaitMax,
            ConnectTimeout = options.Times.Request,
            MaxReplicationLag = ReplicationLagMax,
            LoggerFactory = new EngineLoggerFactory(logger),
        };
        return new(configuration) { AuditTrail = log };
    }

    /// <summary>Whether this node is a voting member.</summary>
    public bool IsMember => Members.Any(m => !m.IsRemote);

    /// <summary>Cancels the background work of the engine.</summary>
    public CancellationToken OwnToken => LifecycleToken;

    /// <summary>Whether a leader's request has arrived within the election timeout.</summary>
    public bool HasJustHeardLeader =>
        Timestamp.VolatileRead(in EngineTimers<RaftClusterMember>.HeardAt(this)).Elapsed < ElectionTimeout;

    /// <summary>The engine fetches its logger directly after a new candidate has read the election timeout, and still
    /// under its lock. So this is the moment to undo <see cref="ExtendVoting"/>.</summary>
    protected override ILogger Logger
    {
        get
        {
            if (
                Volatile.Read(ref _usualTimeout) != 0
                && Interlocked.Exchange(ref _usualTimeout, 0) is > 0 and var usual
            )
                Volatile.Write(ref EngineTimers<RaftClusterMember>.Timeout(this), usual);
            return base.Logger;
        }
    }

    /// <summary>Why the engine has failed for good; null while it works.</summary>
    public Exception? Failure
    {
        get
        {
            try
            {
                _ = ConsensusToken;
                return null;
            }
            catch (UnreachableException e)
            {
                return e;
            }
        }
    }

    /// <summary>Exchanges one request with another member, so that connecting and compiling do not count against an
    /// election's time.</summary>
    /// <returns>False: it has not answered.</returns>
    public static async Task<bool> WarmAsync(RaftClusterMember member, CancellationToken cancellationToken)
    {
        try
        {
            await member.GetMetadataAsync(refresh: true, cancellationToken);
            return true;
        }
        catch (Exception e)
            when (e is MemberUnavailableException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Acts as if the leader had been silent for a whole election timeout. This holds for one
    /// election.</summary>
    /// <param name="mayStand">False: this member only votes.</param>
    public async Task GiveUpLeaderAsync(bool mayStand, CancellationToken cancellationToken)
    {
        Timestamp.VolatileWrite(ref EngineTimers<RaftClusterMember>.HeardAt(this), default);
        // The timer of a follower starts again when it leaves the standby mode.
        if (!mayStand || !await EnableStandbyModeAsync(cancellationToken))
            return;
        var usual = Interlocked.Exchange(ref EngineTimers<RaftClusterMember>.Timeout(this), 1);
        try
        {
            await RevertToNormalModeAsync(cancellationToken);
        }
        finally
        {
            Interlocked.CompareExchange(ref EngineTimers<RaftClusterMember>.Timeout(this), usual, 1);
        }
    }

    /// <summary>A candidate gives up after one election timeout, even if it still waits for votes. This makes the next
    /// one wait until each of its requests has ended.</summary>
    public void ExtendVoting()
    {
        var extended = _lowerMs + _requestMs;
        var usual = Interlocked.Exchange(ref EngineTimers<RaftClusterMember>.Timeout(this), extended);
        // GiveUpLeaderAsync may have shortened it for a moment.
        Volatile.Write(ref _usualTimeout, Math.Max(usual, _lowerMs));
    }

    /// <summary>Starts another replication round soon. Has no effect if this member does not lead.</summary>
    public void ForceReplicationSoon() => _ = HurryAsync(LifecycleToken);

    /// <summary>Starts another replication round and waits for its end.</summary>
    public async Task HurryAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ForceReplicationAsync(cancellationToken);
        }
        catch (Exception e) when (e is NotLeaderException or OperationCanceledException or ObjectDisposedException)
        {
            // This member no longer leads, so no round is needed.
        }
    }
}
