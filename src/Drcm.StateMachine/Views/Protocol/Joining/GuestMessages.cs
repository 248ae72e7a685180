using Drcm.StateMachine.Configuration.Describing;

namespace Drcm.StateMachine.Views.Protocol.Joining;

/// <summary>What a new host asks of the node that has invited it. Each step has a connection of its own, and may be
/// repeated.</summary>
public enum GuestStep
{
    /// <summary>Asks for key and files. The configuration does not change.</summary>
    Fetch,

    /// <summary>Its daemon runs: the cluster is to add the node.</summary>
    Add,
}

/// <param name="Secret">That of the token.</param>
/// <param name="Level">The newest feature level that the new host knows.</param>
public sealed record GuestRequest(GuestStep Step, byte[] Secret, NewNode Node, int Level)
{
    /// <summary>How long the cluster waits for the keep-alives of a node that it has added. They take a second, unless
    /// a firewall drops them.</summary>
    public static TimeSpan ArrivalTimeout { get; } = TimeSpan.FromSeconds(30);
}

/// <param name="Refusal">The reason with its remedy; null: the step is done.</param>
/// <param name="Offer">The answer to <see cref="GuestStep.Fetch"/>.</param>
public sealed record GuestAnswer(string? Refusal = null, JoinOffer? Offer = null);

/// <summary>All that a new host needs to start its daemon.</summary>
/// <param name="Node">Its nodename.</param>
/// <param name="File">The cm.cfg that names it.</param>
/// <param name="FileMode">The mode of cm.cfg on the inviting node.</param>
/// <param name="LeftOut">Files that cannot travel.</param>
/// <param name="Applied">The inviting node's log index. The new node is not up there.</param>
/// <param name="RemainingMs">Until the invitation ends.</param>
/// <param name="IsListed">The cluster had a section for this host before the join.</param>
public sealed record JoinOffer(
    string Node,
    string File,
    UnixFileMode FileMode,
    byte[] Key,
    ImmutableArray<TravellingFile> Files,
    ImmutableArray<FileCopy> LeftOut,
    long Applied,
    double RemainingMs,
    bool IsListed = false
);
