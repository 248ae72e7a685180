using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Shell.Forecasts;

/// <summary>What the loss of each node would do, each on its own.</summary>
internal static class Losses
{
    /// <summary>Nodes times resources for which <c>drcm config check</c> looks at each loss. Far more would take
    /// seconds.</summary>
    private const int SizeMax = 20_000;

    public static ImmutableArray<(NodeId Node, ForecastAnswer Answer)> Of(Imagined cluster) =>
        [
            .. cluster
                .State.Nodes.Values.Where(n => n.Status == NodeStatus.Up)
                .Select(n =>
                    (
                        n.Id,
                        ForecastAnswer.Of(
                            new Forecast(
                                cluster.State,
                                PredictedView.Of(cluster.State, cluster.At),
                                cluster.Times
                            ).After(new WhatIf.NodeLost(n.Id))
                        )
                    )
                ),
        ];

    /// <summary>The node that a cluster misses most when everything runs at home, and what its loss does; empty: no
    /// loss stops anything, or the cluster is too large to look at each. A forecast assumes an arbitrator that answers,
    /// so it is empty also for a pair whose host has none.</summary>
    public static string Worst(ClusterDefinition definition, IHostFacts host)
    {
        if (Arbitrators.AreMissing(definition, host))
            return "";
        if ((long)definition.Nodes.Length * definition.Resources.Length > SizeMax)
            return "";
        var (node, answer) = Of(
                new Imagined(PredictedView.AfterStart(definition), RunTimes.None, DateTimeOffset.UtcNow)
            )
            .OrderBy(l => l.Answer.Outages.Count(o => o.LastsMs is null))
            .ThenBy(l => l.Answer.Outages.Length)
            .LastOrDefault();
        return answer is null or { Outages.IsEmpty: true } ? "" : $"{node}: {ForecastPage.Summary(answer)}";
    }
}
