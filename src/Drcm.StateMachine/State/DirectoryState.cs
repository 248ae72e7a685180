namespace Drcm.StateMachine.State;

/// <summary>What the log knows about the copies of one row or list.</summary>
/// <param name="Name">As in <see cref="ReplicatedFiles"/>.</param>
/// <param name="Place">Its resource and its path. With another one, nothing is known.</param>
/// <param name="KnownAt">Index from which it is recorded.</param>
/// <param name="Writer">The node that has run the resource last.</param>
/// <param name="Token">The token under which it has run it.</param>
public sealed record DirectoryState(string Name, string Place, LogIndex KnownAt, NodeId Writer, LogIndex Token)
{
    public ImmutableSortedDictionary<NodeId, DirectoryCopy> Copies { get; init; } =
        ImmutableSortedDictionary<NodeId, DirectoryCopy>.Empty;

    /// <summary>The nodes of a list; null: it is a row.</summary>
    public NodePair? Pair { get; init; }

    /// <summary>A former writer whose last changes the present one lacks, until it gets a complete push.</summary>
    public NodeId? Unsent { get; init; }

    public DirectoryCopy On(NodeId node) => Copies.GetValueOrDefault(node) ?? DirectoryCopy.None;

    /// <summary>Whether the node has every change that any node has made.</summary>
    public bool IsCompleteOn(NodeId node) => On(node) is { HasAll: true } copy && copy.Token == Token;

    internal DirectoryState With(NodeId node, DirectoryCopy copy) =>
        On(node) == copy ? this : this with { Copies = Copies.SetItem(node, copy) };
}

/// <summary>One node's copy of a directory.</summary>
/// <param name="Token">The newest token under which it was written or has had a complete push; none: never.</param>
/// <param name="HasAll">It has all changes of that token: as the owner, or by the last push.</param>
public sealed record DirectoryCopy(LogIndex Token, bool HasAll)
{
    public static DirectoryCopy None { get; } = new(LogIndex.None, HasAll: false);

    /// <summary>Index since which it misses pushes, because its node was down or one has failed; none: it gets them.
    /// </summary>
    public LogIndex BehindAt { get; init; }

    /// <summary>The wall clock at <see cref="BehindAt"/>, for people only.</summary>
    public DateTimeOffset BehindSince { get; init; }

    /// <summary>Its host has booted or its daemon was off, and no owner has shown itself since.</summary>
    public bool HasBooted { get; init; }

    /// <summary>The last push of the newest stop has failed.</summary>
    public bool HasMissedLastPush { get; init; }

    /// <summary>How many last pushes to it have failed in a row.</summary>
    public int FailedHandovers { get; init; }

    /// <summary>Each failback to it would interrupt the resource in vain, as with a tree that is too large for
    /// <c>handover</c>.</summary>
    public bool IsFailbackFutile => FailedHandovers >= 2;

    /// <summary>An operator wants the resource on it, although it may be old.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>It fell behind just before the owner became unfit, probably by the same fault. It then lacks little
    /// more than after a crash, and takes over like a current copy.</summary>
    public bool SharesFault { get; init; }

    public CopyClaim Claim { get; init; }

    public bool IsBehind => Token == LogIndex.None || BehindAt != LogIndex.None;

    /// <summary>A start on it would lose more than a crash of the owner does.</summary>
    public bool IsOld => IsBehind && !SharesFault;

    private (LogIndex Token, bool HasAll, long Until) Stamp =>
        (Token, HasAll, HasAll || !IsBehind ? long.MaxValue : BehindAt.Value);

    internal bool IsNewerThan(DirectoryCopy other) => Stamp.CompareTo(other.Stamp) > 0;
}

/// <summary>What pushes do about changes that a copy has and the owner lacks. The numbers are stored.</summary>
public enum CopyClaim
{
    /// <summary>The log knows of none, or only of those since the last push, which are set aside.</summary>
    None = 0,

    /// <summary>The resource has started on an older copy. No push touches this one until an operator decides.
    /// </summary>
    Held = 1,

    /// <summary>An operator has chosen another copy. The next push sets the changes aside.</summary>
    Overruled = 2,
}
