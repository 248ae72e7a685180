using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>The state of a cluster in a file, for <c>drcm simulate</c> on any machine. Passwords of fence
/// agents are masked, and rows of [CM_ALERTS] are left out. Rows of resources stay, so that a new file can be compared
/// with them.</summary>
/// <param name="Format">Number of this format; a later one is refused.</param>
/// <param name="Release">Release of the node that wrote it.</param>
/// <param name="State">The state as in a snapshot of the log.</param>
/// <param name="StartsMs">How long resources take to start, by <c>kind:nickname</c>.</param>
/// <param name="StopsMs">How long they take to stop.</param>
public sealed record StateFile(
    int Format,
    string Release,
    DateTimeOffset At,
    ReadOnlyMemory<byte> State,
    ImmutableSortedDictionary<string, double> StartsMs,
    ImmutableSortedDictionary<string, double> StopsMs
)
{
    public const int NewestFormat = 1;

    public static StateFile Of(ClusterState state, RunTimes times, string release, DateTimeOffset at) =>
        new(
            NewestFormat,
            release,
            at,
            StateSnapshot.Encode(WithoutSecrets(state)),
            Milliseconds(times.Starts),
            Milliseconds(times.Stops)
        );

    /// <exception cref="StateSnapshotException">The state cannot be read.</exception>
    public ClusterState ToState() => StateSnapshot.Decode(State);

    /// <summary>False for a damaged file. No start or stop takes longer than <see cref="int.MaxValue"/> ms, 24
    /// days.</summary>
    public bool HasSoundTimes() =>
        StartsMs is not null
        && StopsMs is not null
        && StartsMs.Values.Concat(StopsMs.Values).All(ms => ms is >= 0 and <= int.MaxValue);

    public RunTimes ToTimes() => new(Times(StartsMs), Times(StopsMs));

    private static ClusterState WithoutSecrets(ClusterState state)
    {
        if (state.Definition is not { } definition)
            return state;
        var masked = definition with
        {
            Nodes = [.. definition.Nodes.Select(n => n with { Fence = n.Fence?.WithoutSecrets() })],
            Alerts = [],
            ServerLines = [],
        };
        return state with
        {
            Definition = masked,
            DefinitionText = CanonicalText.Render(masked),
            ConfigurationFile = "",
            Alerts = null,
        };
    }

    private static ImmutableSortedDictionary<string, double> Milliseconds(
        ImmutableSortedDictionary<ResourceId, TimeSpan> times
    ) =>
        times.ToImmutableSortedDictionary(
            t => t.Key.ToString(),
            t => t.Value.TotalMilliseconds,
            StringComparer.Ordinal
        );

    private static ImmutableSortedDictionary<ResourceId, TimeSpan> Times(
        ImmutableSortedDictionary<string, double> milliseconds
    ) =>
        milliseconds
            .Where(m => ResourceId.TryParse(m.Key, out _))
            .ToImmutableSortedDictionary(
                m => ResourceId.TryParse(m.Key, out var id) ? id : default,
                m => TimeSpan.FromMilliseconds(m.Value)
            );
}
