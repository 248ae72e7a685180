using Drcm.Property.Tests.Decisions;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

/// <summary>A cluster at rest whose future is asked for.</summary>
internal sealed class ForecastBench
{
    public ForecastBench(string file)
        : this(Read(file)) { }

    public ForecastBench(ClusterDefinition definition)
    {
        foreach (var node in definition.Nodes)
            Cluster.Host(node.Id).Install(FeatureLevel.Newest);
        Cluster.Ask(new Configure(CanonicalText.Render(definition)) { Reports = Cluster.View().Reports });
        Cluster.Settle();
    }

    public ModelCluster Cluster { get; } = new();

    public RunTimes Times { get; init; } = RunTimes.None;

    public Forecast Begin() => new(Cluster.State, Cluster.View(), Times);

    private static ClusterDefinition Read(string file)
    {
        var read = CmConfigReader.Read(file);
        Assert.True(read.Definition is not null, string.Join('\n', read.Diagnostics.Select(d => d.Render("cm.cfg"))));
        return read.Definition;
    }

    /// <summary>The steps in order: <c>stop service:web n1</c>.</summary>
    public static string[] Steps(ForecastResult result) =>
        [
            .. result.Steps.Select(s =>
                $"{(s.Kind == StepKind.Stop ? "stop" : "start")} {s.Slot.Resource} {s.Node}{(s.Fails ? " fails" : "")}"
            ),
        ];
}
