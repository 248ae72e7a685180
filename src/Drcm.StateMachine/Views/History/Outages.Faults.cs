using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Dates faults, for the rows of the history and for the metrics.</summary>
public sealed partial class Outages
{
    /// <summary>How long before its event a fault began.</summary>
    /// <param name="heardAgo">Time since the newest keep-alive of a node; null if none arrived. An expiry takes D, also
    /// if keep-alives still arrive here, as over a one-way link.</param>
    internal static TimeSpan AgeOf(
        ClusterEvent fault,
        ClusterState before,
        ClusterState after,
        Func<NodeId, TimeSpan?> heardAgo
    ) =>
        fault switch
        {
            NodeDown { Delay.Ticks: 0 } e
                when heardAgo(e.Node) is { } silence && silence > after.Definition!.Timing.DeadAfter => silence,
            NodeDown e => after.Definition!.Timing.DeadAfter + e.Delay,
            _ => DelayOf(fault, before, after),
        };

    /// <summary>How long an event has waited, for example for a quorum. The D before a death is not included.</summary>
    internal static TimeSpan DelayOf(ClusterEvent fault, ClusterState before, ClusterState after) =>
        fault switch
        {
            NodeDown e => e.Delay,
            NodeStarted e => e.Delay,
            ResourceStopped e => e.Delay,
            SlotRevoked e => HungFor(after, before.Slots.GetValueOrDefault(e.Slot)),
            ResourceFailed e => HungFor(after, before.Slots.GetValueOrDefault(e.Slot)),
            _ => TimeSpan.Zero,
        };

    /// <summary>How long a primary had hung, or had stopped for a switchover, when its slot failed or was revoked. The
    /// slot counts as running meanwhile.</summary>
    /// <param name="running">The slot before that.</param>
    private static TimeSpan HungFor(ClusterState state, SlotState? running) =>
        running is { Id.Resource: var id }
        && id.Kind.IsDatabase()
        && state.Databases.GetValueOrDefault(id.Nickname) is { IsStopped: false } database
        && (database.AwaitsPrimary || database.Last.Node != running.Owner)
            ? database.HungFor + SinceHandover(state, running, database.HandedOverAt)
            : TimeSpan.Zero;

    private static TimeSpan SinceHandover(ClusterState state, SlotState running, DateTimeOffset? at) =>
        running.Since < at && state.Slots.GetValueOrDefault(running.Id)?.Since - at is { Ticks: > 0 } time
            ? time
            : TimeSpan.Zero;
}
