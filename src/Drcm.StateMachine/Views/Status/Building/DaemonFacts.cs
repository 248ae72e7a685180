namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>What a status needs from the daemon, beyond the snapshot of its core.</summary>
/// <param name="Definition">The configuration in force, or the node's own while the log has none.</param>
/// <param name="Leader">The leader of the log; null: none is known.</param>
public sealed record DaemonFacts(NodeId Self, ClusterDefinition Definition, DateTimeOffset Now, string? Leader)
{
    public string Version { get; init; } = "";

    /// <summary>The version as keep-alives carry it.</summary>
    public string ShortVersion { get; init; } = "";

    /// <summary>The timing that the daemon's elections use; null: they have no time limits.</summary>
    public TimingDefinition? LogTiming { get; init; }

    public long Term { get; init; }

    public long LeaderChanges { get; init; }

    public string SpoolDir { get; init; } = "";

    /// <summary>False: a fence agent is known to be missing, or to leave its host running.</summary>
    public bool DoAgentsEndHosts { get; init; } = true;

    /// <inheritdoc cref="PairLine.LacksRouter"/>
    public bool LacksRouter { get; init; }
}
