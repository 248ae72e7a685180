namespace Drcm.StateMachine.Commands;

/// <summary>How an attempt to fence a node ended.</summary>
public enum FenceEnd
{
    /// <summary>The agent reports that the host is off, or was reset.</summary>
    Ended,

    /// <summary>The agent reports that the node is cut off its shared storage. Its host runs on.</summary>
    StorageCut,

    /// <summary>The device was reached, and refused or failed.</summary>
    Failed,

    /// <summary>The device was not asked to do anything: the agent is missing or broken, would release nothing, or
    /// cannot connect.</summary>
    NotReached,
}

/// <param name="Why">A clause for people, without secrets; empty after a success.</param>
public readonly record struct FenceOutcome(FenceEnd End, string Why)
{
    public static FenceOutcome Ended { get; } = new(FenceEnd.Ended, "");

    public static FenceOutcome StorageCut { get; } = new(FenceEnd.StorageCut, "");

    /// <summary>Resources that a storage cut does not release, because they are on other disks; null: none.</summary>
    public ImmutableSortedSet<ResourceId>? Uncut { get; init; }
}

/// <summary>A node to be fenced now, by the node that leads.</summary>
/// <param name="Reason">The sentence for people.</param>
public sealed record FenceStep(NodeId Node, FenceDefinition Agent, string Reason)
{
    /// <summary>Slots that can be freed by cutting the node off its shared storage while its host still runs. Empty: a
    /// storage agent would not help, so it is not run.</summary>
    public ImmutableArray<SlotId> OnStorage { get; init; } = [];
}

/// <summary>What this leader knows about its attempts to fence a node.</summary>
/// <param name="Failed">Number of failures in a row.</param>
/// <param name="SinceLast">Time since the last attempt ended.</param>
public sealed record FenceTries(bool IsRunning, int Failed, TimeSpan SinceLast)
{
    public static FenceTries None { get; } = new(false, 0, TimeSpan.Zero);

    /// <summary>Time since the first of the <see cref="Failed"/> attempts ended.</summary>
    public TimeSpan SinceFirst { get; init; }

    /// <summary>Why the last attempt failed, in the agent's words; without secrets.</summary>
    public string Why { get; init; } = "";
}
