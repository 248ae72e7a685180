using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Dates the outage of a database whose primary hung, or has stopped for a switchover. Its slot counts as
/// running meanwhile.</summary>
internal static class HungPrimary
{
    /// <summary>How long the primary had not served when its slot failed or was revoked; zero: it had.</summary>
    /// <param name="running">The slot before that.</param>
    public static TimeSpan TimeOf(ClusterState state, SlotState? running) =>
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
