using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>An address that was removed and is back when its monitor runs.</summary>
public sealed class AddressMonitorTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Monitor_RemovedAndBackOfABuiltInScript_FailsOnceAndNamesTheInterface()
    {
        var actions = Actions(_directory.Make("run"));

        var first = await MonitorAsync(actions, _directory.Write("ip.sh", "#!/bin/sh\n# drcm-builtin: ip\n"));
        var second = await MonitorAsync(actions, _directory["ip.sh"]);

        Assert.Equal(
            (ActionOutcome.Removed, "127.0.0.1 was removed from lo, not by drcm"),
            (first.Outcome, first.Detail)
        );
        Assert.Equal(ActionOutcome.Succeeded, second.Outcome);
    }

    /// <summary>A custom script may remove its address and add it again. The monitor fails only if the address is
    /// missing.</summary>
    [Fact]
    public async Task Monitor_RemovedAndBackOfACustomScript_Succeeds()
    {
        var result = await MonitorAsync(Actions(_directory.Make("run")), _directory.Write("own.sh", "#!/bin/sh\n"));

        Assert.Equal(ActionOutcome.Succeeded, result.Outcome);
    }

    private static Task<ActionResult> MonitorAsync(ActionExecutor actions, string script)
    {
        var ip = Sample.Ip("127.0.0.1", "8", "lo", script);
        return actions.RunAsync(
            new ActionRequest(
                1,
                ActionKind.Monitor,
                ip,
                new SlotId(ip.Id, new NodeId("n1")),
                new LogIndex(1),
                "the test wants it"
            ),
            Test
        );
    }

    private static ActionExecutor Actions(string runDir)
    {
        var runner = new ScriptRunner();
        var groups = new StartedGroups(runDir, isSameBoot: false);
        var removals = new Queue<string>(["lo"]);
        return new ActionExecutor(
            new NodeId("n1"),
            runner,
            Sample.Works(runDir, groups, _ => removals.TryDequeue(out var device) ? device : null),
            groups,
            new ResourceLogs(ResourceLogsTests.Settings(runDir), TimeProvider.System),
            NullLogger<ActionExecutor>.Instance
        );
    }
}
