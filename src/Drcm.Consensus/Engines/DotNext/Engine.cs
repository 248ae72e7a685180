using System.Diagnostics;
using DotNext.Diagnostics;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Transport;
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

    public static Engine Create(
        DotNextLogOptions options,
        EngineLog log,
        EngineMembers members,
        ILogTransport transport,
        ILogger logger
    )
    {
        var lowerMs = (int)options.Times.Lower.TotalMilliseconds;
        var configuration = new CustomTransportConfiguration(
            options.Members[options.Self],
            transport.Incoming,
            transport.Outgoing
        )
        {
            ConfigurationStorage = members,
            ColdStart = false,
            LowerElectionTimeout = lowerMs,
            UpperElectionTimeout =
                lowerMs + (int)(options.TurnLength(members.InForce.List) * ScatteredPart).TotalMilliseconds,
            HeartbeatThreshold = options.Times.Heartbeat.TotalMilliseconds / lowerMs,
            RequestTimeout = options.Times.Request,
            ConnectTimeout = options.Times.Connect + options.Times.Request,
            MaxReplicationLag = ReplicationLagMax,
            LoggerFactory = new EngineLoggerFactory(logger),
        };
        return new(configuration) { AuditTrail = log };
    }

    /// <summary>Whether this node is a voting member.</summary>
    public bool IsMember => Members.Any(m => !m.IsRemote);

    /// <summary>Cancels the background work of the engine.</summary>
    public CancellationToken OwnToken => LifecycleToken;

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
