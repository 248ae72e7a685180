using System.Runtime.CompilerServices;
using DotNext.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Two private fields of the engine, which has no other way to hear that its leader has ended, or that votes
/// take long. Raft is safe with any timeouts, so a wrong value costs at most an election.</summary>
internal static class EngineTimers<TMember>
    where TMember : class, IRaftClusterMember, IDisposable
{
    /// <summary>When the leader was last heard. The member grants no vote for a timeout after that.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lastUpdated")]
    public static extern ref Timestamp HeardAt(RaftCluster<TMember> engine);

    /// <summary>The election timeout in milliseconds. A follower or candidate reads it before each wait.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "electionTimeout")]
    public static extern ref int Timeout(RaftCluster<TMember> engine);
}
