using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Commands;

/// <summary>A command whose effect lasts until somebody ends it.</summary>
public abstract record WishCommand : Command
{
    private protected WishCommand() { }

    /// <summary>Null: it lasts until an operator ends it.</summary>
    public WishEnd? End { get; init; }

    /// <summary>The same command, as the leader decides it.</summary>
    internal virtual WishCommand By(ClusterState state, ImmutableSortedDictionary<NodeId, HeardReport> reports) =>
        End is { } end ? this with { End = end with { Now = ClusterClock.Of(state, reports) } } : this;
}

/// <summary>When a wish ends by itself.</summary>
/// <param name="At">By the clock of the host on which the operator typed the command.</param>
/// <param name="Lasts">The duration, if the operator gave one: then it counts, and the clock of that host does
/// not matter.</param>
public sealed record WishEnd(DateTimeOffset At, TimeSpan? Lasts = null)
{
    /// <summary>The time by the clocks of the nodes; null: the leader does not know most of them yet.</summary>
    public DateTimeOffset? Now { get; init; }

    /// <summary>The end, as the log gets it.</summary>
    public DateTimeOffset Until => Now is { } now && Lasts is { } lasts ? now + lasts : At;

    /// <summary>Why the command is refused; null: it is not.</summary>
    public Refusal? Refused(ClusterState state)
    {
        if (state.Level < FeatureLevel.Third)
        {
            return new(
                RefusalCode.NeedsUpgrade,
                "an end needs a newer release on every node; 'drcm status' shows the release of each"
            );
        }
        return Until > Now || Now is not { } now
            ? null
            : new(RefusalCode.Invalid, $"{TimeOf(Until)} has passed: by the clocks of the nodes, it is {TimeOf(now)}");
    }

    /// <summary><c> until 2026-12-24 18:00:00 UTC</c>, for the middle of a sentence; empty if there is no
    /// end.</summary>
    internal static string Clause(DateTimeOffset? until) => until is { } end ? $" until {TimeOf(end)}" : "";

    internal static string TimeOf(DateTimeOffset at) => $"{at.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC";
}
