using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>The node loop starts every action. It must not do the work itself, because keep-alives and the lease would
/// have to wait.</summary>
public sealed class CallerTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(ActionKind.Start)]
    [InlineData(ActionKind.Stop)]
    [InlineData(ActionKind.Monitor)]
    [InlineData(ActionKind.Look)]
    public async Task Run_WorkThatNeverEnds_TheCallerGoesOn(ActionKind kind)
    {
        using var goesOn = new ManualResetEventSlim();
        var ip = Sample.Ip("192.0.2.1", "32", "eth0");
        var groups = new StartedGroups(_directory.Make("run"), isSameBoot: false);
        var actions = new ActionExecutor(
            new NodeId("n1"),
            new ScriptRunner(),
            _ => new Endless(ip, goesOn),
            groups,
            new ResourceLogs(ResourceLogsTests.Settings(_directory.Root), TimeProvider.System),
            NullLogger<ActionExecutor>.Instance
        );
        var result = actions.RunAsync(
            new ActionRequest(1, kind, ip, new SlotId(ip.Id, new NodeId("n1")), new LogIndex(1), "the test wants it"),
            TestContext.Current.CancellationToken
        );
        // If the work had no thread of its own, this thread would not get here.
        Assert.False(result.IsCompleted);
        goesOn.Set();
        await result;
    }

    private sealed class Endless(ResourceDefinition resource, ManualResetEventSlim goesOn) : ResourceWork(resource)
    {
        private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

        public override ProbeResult Probe() => Wait();

        public override Task<WorkStep> ActAsync(
            ScriptAction action,
            LogIndex token,
            CancellationToken cancellationToken
        )
        {
            _ = Wait();
            return Task.FromResult(WorkStep.Done);
        }

        private ProbeResult Wait() =>
            goesOn.Wait(Timeout)
                ? new ProbeResult(ProbeState.Absent, "")
                : throw new TimeoutException("the caller waits for this");
    }
}
