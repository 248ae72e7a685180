using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Shell.Forecasts;

/// <summary>What the loss of each node, and of each site with several nodes, would do, each on its own.</summary>
internal static class Losses
{
    /// <summary>Nodes times resources for which <c>drcm config check</c> looks at each loss. Far more would take
    /// seconds.</summary>
    private const int SizeMax = 20_000;

    /// <returns>First the nodes, then the sites as <c>site:NAME</c>.</returns>
    public static ImmutableArray<(string Name, ForecastAnswer Answer)> Of(Imagined cluster)
    {
        var (state, sites) = (cluster.State, NamedNodes.SitesOf(cluster.State));
        var shared = sites.Names.Where(site => sites.NodesAt(site).Length > 1).Select(site => Sites.Prefix + site);
        return
        [
            .. from name in state.Nodes.Keys.Select(node => node.Value).Concat(shared)
            let up = NamedNodes.Of(state, name).RemoveAll(node => state.Nodes[node].Status != NodeStatus.Up)
            where !up.IsEmpty
            select (name, ForecastAnswer.Of(cluster.Begin().After(new WhatIf.NodesLost(up)))),
        ];
    }

    /// <summary>The node or site that a cluster misses most when everything runs at home, and what its loss does;
    /// empty: no loss stops anything, or the cluster is too large to look at each. A forecast assumes an arbitrator
    /// that answers, so it is empty also for a pair whose host has none.</summary>
    public static string Worst(ClusterDefinition definition, IHostFacts host)
    {
        if (Arbitrators.AreMissing(definition, host))
            return "";
        if ((long)definition.Nodes.Length * definition.Resources.Length > SizeMax)
            return "";
        var (name, answer) = Of(
                new Imagined(PredictedView.AfterStart(definition), RunTimes.None, DateTimeOffset.UtcNow)
            )
            .OrderBy(l => l.Answer.Outages.Count(o => o.LastsMs is null))
            .ThenBy(l => l.Answer.Outages.Length)
            .LastOrDefault();
        return answer is null or { Outages.IsEmpty: true } ? "" : $"{name}: {ForecastPage.Summary(answer)}";
    }
}
