using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State;

/// <summary>What the log has about a wish of an operator beside the wish itself. From <see cref="FeatureLevel.Third"/>
/// on.</summary>
/// <param name="By">The operator: <c>operator root</c>.</param>
/// <param name="Since">Wall clock, for people only.</param>
public sealed record WishNote(string By, DateTimeOffset Since)
{
    /// <summary>When the leader ends the wish, by the clocks of the nodes; null: it lasts until an operator ends
    /// it.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>Of a stop: the job that has asked for it; null: none has.</summary>
    public JobMark? Job { get; init; }

    /// <summary>Of the stop of a slot: it lasts as long as the stop of the whole cluster.</summary>
    public bool IsOfCluster { get; init; }

    /// <param name="known">The note of the same wish, if only its end changes; null: the wish is new.</param>
    internal static WishNote? Of(
        ClusterState state,
        EventContext context,
        DateTimeOffset? until,
        WishNote? known = null
    ) =>
        state.Level >= FeatureLevel.Third
            ? (known ?? new WishNote(context.Actor.Replace(':', ' '), context.At)) with
            {
                Until = until,
            }
            : null;
}
