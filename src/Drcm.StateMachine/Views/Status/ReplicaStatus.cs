using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>One way to keep data on several nodes, as status, alerts and metrics show it.</summary>
public abstract class ReplicaStatus
{
    /// <summary>In the order in which their findings are shown.</summary>
    public static ImmutableArray<ReplicaStatus> All { get; } =
    [new DatabaseStatus(), new DiskStatus(), new DirectoryStatus()];

    /// <summary>The series of all kinds.</summary>
    public static IEnumerable<ReplicaReading> AllReadings(ClusterStatus status, NodeSnapshot seen) =>
        All.SelectMany(kind => kind.Readings(status, seen.State, seen.View));

    /// <summary>The rows of docs/metrics.md.</summary>
    public abstract ImmutableArray<ReplicaGauge> Gauges { get; }

    /// <summary>The series of all its gauges. They promise no more than the status of the same moment.</summary>
    public abstract IEnumerable<ReplicaReading> Readings(ClusterStatus status, ClusterState state, LeaderView view);

    /// <summary>Adds its lines to a status.</summary>
    public abstract ClusterStatus WithLines(ClusterStatus status, ClusterState state, LeaderView view);

    /// <summary>Its findings, with the alerts that they raise.</summary>
    internal abstract IEnumerable<Finding> Findings(ClusterStatus status);

    /// <summary>Whether one of its findings says more about what the node cannot serve.</summary>
    internal virtual bool Explains(ClusterStatus status, UnfitLine unfit) => false;

    /// <summary>Whether one of its findings has the only way to free the slot.</summary>
    internal virtual bool HasWayOut(ClusterStatus status, string slot) => false;

    /// <summary>The data on which a file system is; null: it is on none of its kind.</summary>
    internal virtual MountedReplica? Under(ClusterStatus status, MountLine mount) => null;
}

/// <param name="Unit">As OpenTelemetry writes it; empty: none.</param>
public sealed record ReplicaGauge(string Name, string Unit, string Help);

/// <summary>One series of a gauge.</summary>
public sealed record ReplicaReading(ReplicaGauge Gauge, double Value, ImmutableArray<(string Name, string Word)> Labels)
{
    internal ReplicaReading(ReplicaGauge gauge, bool isSo, ImmutableArray<(string Name, string Word)> labels)
        : this(gauge, isSo ? 1 : 0, labels) { }
}

/// <param name="Primaries">The nodes that can write to it.</param>
/// <param name="Demotion">The command that a host needs after an unmount, because it stays primary.</param>
internal sealed record MountedReplica(string Name, ImmutableArray<string> Primaries, string Demotion);
