using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>Runs the actions of several daemons, one after the other, on the same run directory.</summary>
internal sealed class ActionBench : IDisposable
{
    private static readonly ScriptRunnerOptions Quick = new() { Grace = TimeSpan.FromMilliseconds(200) };

    private long _last;

    public ActionBench()
    {
        Groups = new StartedGroups(Directory.Root, isSameBoot: false);
        Actions = Executor(null);
    }

    public TemporaryDirectory Directory { get; } = new();

    public StartedGroups Groups { get; private set; }

    public ActionExecutor Actions { get; private set; }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Simulates a kill and a restart of the daemon: its scripts continue, and no process waits for
    /// them.</summary>
    public void RestartDaemon()
    {
        Groups = new StartedGroups(Directory.Root, isSameBoot: true);
        Actions = Executor(null);
    }

    public ActionExecutor Executor(TimeSpan? turn)
    {
        var runner = new ScriptRunner(Quick);
        return new ActionExecutor(
            new NodeId("n1"),
            runner,
            Sample.Works(Directory.Root, Groups),
            Groups,
            new ResourceLogs(ResourceLogsTests.Settings(Directory.Root), TimeProvider.System),
            NullLogger<ActionExecutor>.Instance,
            turn
        );
    }

    public Task<ActionResult> RunAsync(ResourceDefinition resource, ActionKind kind) =>
        Actions.RunAsync(Request(resource, kind), Test);

    public ActionRequest Request(ResourceDefinition resource, ActionKind kind) =>
        new(++_last, kind, resource, new SlotId(resource.Id, new NodeId("n1")), new LogIndex(1), "the test wants it");

    /// <summary>A service whose script runs <paramref name="start"/> for <c>start</c>, and so on.</summary>
    public ServiceDefinition Service(
        string start,
        string stop,
        string watch = "exit 0",
        string status = "exit 2",
        string name = "web"
    )
    {
        var script = Directory.Write(
            $"{name}.sh",
            $"#!/bin/sh\ncase $2 in\nstart) {start} ;;\nstop) {stop} ;;\nwatch) {watch} ;;\n"
                + $"status) {status} ;;\nesac\n",
            isProgram: true
        );
        return Sample.Service(name, script) with { Id = new ResourceId(ResourceKind.Service, name) };
    }

    public static ApplicationDefinition Application(string start, string stop, string ensure = "") =>
        Sample.Application(Environment.UserName, "", start, stop, ensure);

    public async Task UntilThereAsync(string name)
    {
        await Wait.UntilAsync(() => File.Exists(Directory[name]), Test);
    }

    public void Dispose() => Directory.Dispose();
}
