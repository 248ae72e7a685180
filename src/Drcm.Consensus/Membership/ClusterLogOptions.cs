using Drcm.Consensus.Engines.DotNext;

namespace Drcm.Consensus.Membership;

/// <summary>Settings of one node's log: those of a voter, and what a node needs to become one. <c>Members</c> are the
/// voters of a new cluster, whether or not this node is one of them.</summary>
public sealed record ClusterLogOptions : DotNextLogOptions
{
    /// <summary>All nodes, including this one.</summary>
    public required IReadOnlyDictionary<string, IPEndPoint> Nodes { get; init; }

    /// <summary>Whether <see cref="Nodes"/>, and later <see cref="ClusterLog.SetPeers"/>, contain the current addresses
    /// of the members. They then override the addresses in the log.</summary>
    public bool KnowsPlaces { get; init; }

    /// <summary>Digest of the data with which a new cluster starts, for instance its definition. Only nodes with equal
    /// digests start a cluster together. At most 255 bytes of UTF-8.</summary>
    public string Digest { get; init; } = "";

    /// <summary>Clock for <see cref="JoinTimeout"/>.</summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <param name="members">The members of a new cluster.</param>
    internal DotNextLogOptions OfVoter(IReadOnlyDictionary<string, IPEndPoint> members, long? joinFloor) =>
        this with
        {
            Members = members.ContainsKey(Self)
                ? members
                : new Dictionary<string, IPEndPoint>(members) { [Self] = Nodes[Self] },
            JoinFloor = joinFloor,
        };
}
