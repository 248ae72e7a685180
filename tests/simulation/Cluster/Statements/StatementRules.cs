using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Building;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>How nodes describe the cluster. Only broken variants change what the real code says.</summary>
internal sealed record StatementRules
{
    public static StatementRules All { get; } = new();

    /// <summary>How often a status is checked, on average.</summary>
    public double SamplesPerSecond { get; init; } = 4;

    public Func<ClusterStatus, ClusterStatus> Status { get; init; } = status => status;

    public Func<ClusterStatus, NodeSnapshot, IEnumerable<ReplicaReading>> Metrics { get; init; } =
        ReplicaStatus.AllReadings;

    public Func<ClusterStatus, int> MayFail { get; init; } = status => VoterMargin.Of(status).MayFail;

    public Func<Forecast, ImmutableArray<NodeId>, ForecastResult> Loss { get; init; } =
        (forecast, nodes) => forecast.After(new WhatIf.NodesLost(nodes));

    public Func<Finding, string> Remedy { get; init; } = finding => finding.Remedy;

    public Func<ClusterStatus, ClusterStatus, ClusterStatus> Shared { get; init; } = SharedStatus.Of;

    /// <summary>What <c>drcm why</c> gets to see of a status.</summary>
    public Func<ClusterStatus, ClusterStatus> WhyKnows { get; init; } = status => status;

    public Func<Incident, ClusterState, AlertHelp> Help { get; init; } =
        (incident, state) => AlertHelp.Of(incident.Kind, incident.Subject, state);

    /// <summary>The outages that are reported for a slot or group.</summary>
    public Func<Outages, string, IEnumerable<OutageRow>> Outages { get; init; } = (all, subject) => all.Of(subject);
}
