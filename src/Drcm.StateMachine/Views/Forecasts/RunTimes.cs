namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>How long starts and stops of resources take, from the history of the cluster.</summary>
public sealed record RunTimes(
    ImmutableSortedDictionary<ResourceId, TimeSpan> Starts,
    ImmutableSortedDictionary<ResourceId, TimeSpan> Stops
)
{
    /// <summary>Assumed for a start or stop without a history, so that the order of the steps is right.</summary>
    public static readonly TimeSpan Assumed = TimeSpan.FromSeconds(0.1);

    /// <summary>There is no history.</summary>
    public static RunTimes None { get; } =
        new(
            ImmutableSortedDictionary<ResourceId, TimeSpan>.Empty,
            ImmutableSortedDictionary<ResourceId, TimeSpan>.Empty
        );

    /// <summary>The resources whose time in <see cref="Stops"/> is the limit of the stop.</summary>
    public ImmutableSortedSet<ResourceId> AtLimit { get; private init; } = [];

    public RunTimes WithStopLimit(ResourceId resource, TimeSpan limit) =>
        this with
        {
            Stops = Stops.SetItem(resource, limit),
            AtLimit = AtLimit.Add(resource),
        };

    /// <summary>The time of a step; null: not known.</summary>
    public TimeSpan? Of(ResourceId resource, StepKind kind) =>
        (kind == StepKind.Start ? Starts : Stops).TryGetValue(resource, out var time) ? time : null;
}
