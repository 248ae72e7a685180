using Drcm.TestHosts;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestPipelineStartup(typeof(Drcm.Tests.TestPipeline))]

namespace Drcm.Tests;

/// <summary>Each test program is one <see cref="TestRun"/> from its first test to its last.</summary>
public sealed class TestPipeline : ITestPipelineStartup
{
    private TestRun? _run;

    public async ValueTask StartAsync(IMessageSink diagnosticMessageSink) =>
        _run = await TestRun.BeginAsync(CancellationToken.None);

    public async ValueTask StopAsync()
    {
        if (_run is not null)
            await _run.DisposeAsync();
    }
}
