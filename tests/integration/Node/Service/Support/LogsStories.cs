using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

[Calm]
public sealed class LogsStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Logs_ResourceRunsOnAnotherNode_ShowsItsOutput()
    {
        var text = _cluster.Text([1, 2, 3]).Replace(", touch ", ", echo hello; touch ", StringComparison.Ordinal);
        text += "[CM_CHECKS]\nproxy, process haproxy\n";
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        await _cluster.UntilAsync(1, "it has the level", s => s.Cluster.FeatureLevel >= FeatureLevel.Fifth, Test);
        var log = Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(2))!, "log", "application_resource.log");
        await Wait.UntilAsync(
            () => File.Exists(log) && File.ReadAllText(log).Contains("app2 start", StringComparison.Ordinal),
            Test
        );

        var shown = await _cluster.RunAsync(1, ["logs", "app2", "--since", "1h"], Test);
        var unknown = await _cluster.RunAsync(1, ["logs", "nothing"], Test);
        var check = await _cluster.RunAsync(1, ["logs", "haproxy"], Test);

        Assert.Contains("  n2      hello", shown.Output + shown.Errors, StringComparison.Ordinal);
        Assert.Equal((0, 2, 0), (shown.Exit, unknown.Exit, check.Exit));
    }
}
