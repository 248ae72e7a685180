using System.Diagnostics;
using System.Threading.Channels;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>The kernel reports the end of a process that a start has left running.</summary>
public sealed class ProcessEndTests : IDisposable
{
    private readonly ActionBench _bench = new();
    private readonly Channel<ResourceId> _ended = Channel.CreateUnbounded<ResourceId>();
    private readonly ExitMonitor<ResourceId> _exits = new();

    public ProcessEndTests()
    {
        _exits.Ended = id => _ended.Writer.TryWrite(id);
        _bench.Actions.Exits = _exits;
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _exits.Dispose();
        _bench.Dispose();
    }

    [Fact]
    public async Task MainProcessKilled_IsTold()
    {
        var web = await StartAsync("web");
        Kill("web");
        Assert.Equal(web.Id, await _ended.Reader.ReadAsync(Test));
        await StopAsync(web);
    }

    /// <summary>The process is found only through its control group.</summary>
    [Calm]
    [Fact]
    public async Task DaemonOfItsOwnSessionKilled_IsTold()
    {
        Assert.SkipUnless(ControlGroups.AreThere, "needs root and cgroup v2");
        var web = await StartAsync("web", "setsid ");
        Kill("web");
        Assert.Equal(web.Id, await _ended.Reader.ReadAsync(Test));
        await StopAsync(web);
    }

    /// <summary>The end of a main process is reported, but not the end of a child such as a database connection, and
    /// not a stop by drcm.</summary>
    [Fact]
    public async Task ChildEndsOrServiceIsStopped_NothingIsTold()
    {
        var (web, stopped, last) = (await StartAsync("web"), await StartAsync("stopped"), await StartAsync("last"));
        Kill("web.child");
        await _bench.UntilThereAsync("web.alone");
        await StopAsync(stopped);
        Kill("last");
        Assert.Equal(last.Id, await _ended.Reader.ReadAsync(Test));
        Kill("web");
        Assert.Equal(web.Id, await _ended.Reader.ReadAsync(Test));
        await StopAsync(last);
        await StopAsync(web);
    }

    /// <summary>If a monitor restarts the service, the end of the new process is reported too.</summary>
    [Fact]
    public async Task MonitorStartsItAgain_TheNextEndIsToldAsWell()
    {
        var web = await StartAsync("web");
        for (var i = 0; i < 2; i++)
        {
            Kill("web");
            Assert.Equal(web.Id, await _ended.Reader.ReadAsync(Test));
            Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(web, ActionKind.Monitor)).Outcome);
        }
        await StopAsync(web);
    }

    [Fact]
    public async Task OneOfTwoProcessesEnds_IsNoRestart()
    {
        var file = _bench.Directory["helper"];
        var web = _bench.Service($"sleep 600 & echo $! >{file}.main; sleep 600 & echo $! >{file}", "exit 0", "exit 0");
        await _bench.RunAsync(web, ActionKind.Start);
        Kill("helper");
        Assert.Equal(web.Id, await _ended.Reader.ReadAsync(Test));

        Assert.Null((await _bench.RunAsync(web, ActionKind.Monitor)).WasDownFor);
        Kill("helper.main");
    }

    /// <summary>The process of the service is not found after the start, but by a later monitor.</summary>
    [Fact]
    public async Task ProcessIsFoundByALaterMonitor_ItsEndIsTold()
    {
        var web = _bench.Service("exit 0", "exit 0", $"sleep 600 & echo $! >{_bench.Directory["web"]}; exit 0");
        await _bench.RunAsync(web, ActionKind.Start);
        await _bench.RunAsync(web, ActionKind.Monitor);
        Kill("web");
        Assert.Equal(web.Id, await _ended.Reader.ReadAsync(Test));
    }

    /// <summary>Starts a service with one child. Both write their process ids to files. The parent creates another file
    /// when its child has ended.</summary>
    private async Task<ServiceDefinition> StartAsync(string name, string prefix = "")
    {
        var file = _bench.Directory[name];
        var program = _bench.Directory.Write(
            $"{name}.program",
            $"#!/bin/sh\nsleep 600 & echo $! >{file}.child\necho $$ >{file}.new; mv {file}.new {file}\n"
                + $"wait; touch {file}.alone; exec sleep 600\n",
            isProgram: true
        );
        var run = $"rm -f {file}; {prefix}{program} & while [ ! -e {file} ]; do sleep 0.01; done; exit 0";
        var service = _bench.Service(run, $"kill $(cat {file} {file}.child); exit 0", run, name: name);
        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(service, ActionKind.Start)).Outcome);
        return service;
    }

    private async Task StopAsync(ServiceDefinition service) => await _bench.RunAsync(service, ActionKind.Stop);

    private void Kill(string name)
    {
        using var process = Process.GetProcessById(
            int.Parse(File.ReadAllText(_bench.Directory[name]), CultureInfo.InvariantCulture)
        );
        process.Kill();
    }
}
