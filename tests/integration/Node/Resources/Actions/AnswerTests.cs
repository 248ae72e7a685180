using System.Collections.Concurrent;
using System.Net.Sockets;
using Drcm.Integration.Tests.Node.Service.Alerts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>Starts, monitors and stops of a service with the option <c>answers</c>.</summary>
public sealed class AnswerTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    private readonly ActionBench _bench = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Monitor_OneAnswerIsBad_Succeeds()
    {
        using var server = new HttpCatcher();
        var web = _bench.Service("true", "true") with { Answers = server.Url, MonitorTimeout = Long };

        var monitor = _bench.RunAsync(web, ActionKind.Monitor);
        await server.CatchAsync(500);
        await server.CatchAsync(302);

        Assert.Equal(ActionOutcome.Succeeded, (await monitor).Outcome);
    }

    [Fact]
    public async Task Monitor_ConnectionsAreOnlyAccepted_FailsWithoutThePassword()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var web = _bench.Service("true", "true") with
        {
            Answers = $"http://ann:hush@{listener.LocalEndpoint}/",
            MonitorTimeout = TimeSpan.FromSeconds(10),
        };

        var result = await _bench.RunAsync(web, ActionKind.Monitor);

        Assert.Equal((ActionOutcome.Failed, true), (result.Outcome, result.IsUnanswered));
        Assert.Equal($"http://ann:***@{listener.LocalEndpoint}/ does not answer within 1 s", result.Detail);
    }

    [Fact]
    public async Task Start_ListensLaterThanAMonitorWaits_Succeeds()
    {
        var port = FreePort.Next();
        using var listener = new TcpListener(IPAddress.Loopback, port);
        var web = Slow(watch: $"touch {_bench.Directory["watched"]}") with { Answers = $"{port}" };

        var start = _bench.RunAsync(web, ActionKind.Start);
        await _bench.UntilThereAsync("watched");
        Assert.False(start.IsCompleted);
        listener.Start();

        Assert.Equal(ActionOutcome.Succeeded, (await start).Outcome);
    }

    /// <summary>The server gives that answer until the monitor has run, and then a good one.</summary>
    [Theory]
    [InlineData(502, true, "", ActionOutcome.Failed)]
    [InlineData(503, true, "", ActionOutcome.Succeeded)]
    [InlineData(502, false, "", ActionOutcome.Succeeded)]
    [InlineData(502, true, ", start_timeout=61", ActionOutcome.Succeeded)]
    public async Task Start_AnswersWithErrors_FailsEarlyOnlyIfItMayGoBack(
        int status,
        bool mayGoBack,
        string option,
        ActionOutcome expected
    )
    {
        using var server = new HttpCatcher();
        var watched = _bench.Directory["watched"];
        var file = CmConfigReader.Read(
            $"[CM_SERVER]\n[CM_SERVICES]\nweb, nginx, nodes=a\n[CM_OPTIONS]\nservice:web, answers=80{option}\n"
                + "[CM_NODE]\nnodename = a\nhostname = a\nkeep_alive_ip = 127.0.0.1\n"
        );
        var timeout = file.Definition!.Resources[0].StartTimeout;
        var web = Slow(watch: $"touch {watched}") with { Answers = server.Url, StartTimeout = timeout };
        var request = _bench.Request(web, ActionKind.Start) with { MayGoBack = mayGoBack };

        var start = _bench.Actions.RunAsync(request, Test);
        while (await Task.WhenAny(start, server.CatchAsync(File.Exists(watched) ? 200 : status)) != start) { }

        Assert.Equal(expected, (await start).Outcome);
    }

    [Fact]
    public async Task Ask_OptionIsCorrectedMeanwhile_UsesTheNewOne()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var (web, monitor) = (
            Slow(watch: "true") with
            {
                Answers = $"{FreePort.Next()}",
                MonitorTimeout = Long,
            },
            new AnswerMonitor()
        );
        var asked = monitor.CheckAsync(web, Test);

        monitor.Follow(
            CmConfigReader
                .Read("[CM_SERVER]\n[CM_NODE]\nnodename = a\nhostname = a\nkeep_alive_ip = 127.0.0.1\n")
                .Definition! with
            {
                Resources = [web with { Answers = $"{listener.LocalEndpoint}" }],
            }
        );

        Assert.Null((await asked).Why);
        monitor.Forget(web.Id);
    }

    [Fact]
    public async Task Start_CrashesBeforeItAnswers_FailsBeforeItsTimeout()
    {
        var web = Slow(watch: "echo crashed; exit 1") with { Answers = $"{FreePort.Next()}" };

        Assert.EndsWith("crashed", (await _bench.RunAsync(web, ActionKind.Start)).Detail, StringComparison.Ordinal);
    }

    [Calm]
    [Fact]
    public async Task Stop_HungProcessIgnoresItsScript_IsKilled()
    {
        var pid = _bench.Directory["pid"];
        var web = _bench.Service(
            $"(trap '' TERM; exec sleep infinity) >/dev/null 2>&1 & echo $! >{pid}",
            $"kill $(cat {pid}); while grep -qs '^State:.[^Z]' /proc/$(cat {pid})/status; do sleep 0.1; done"
        ) with
        {
            MonitorTimeout = TimeSpan.FromSeconds(10),
            StopTimeout = TimeSpan.FromSeconds(3),
        };
        await _bench.RunAsync(web, ActionKind.Start);
        var monitor = await _bench.RunAsync(web with { Answers = $"{FreePort.Next()}" }, ActionKind.Monitor);

        var stop = await _bench.RunAsync(web, ActionKind.Stop);

        Assert.Equal((true, ActionOutcome.Succeeded), (monitor.IsUnanswered, stop.Outcome));
    }

    [Fact]
    public async Task Lookup_NameServerIsSilent_TakesOneThreadAndNoneOfThePool()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var isBack = new TaskCompletionSource();
        var onPool = new ConcurrentQueue<bool>();
        var names = new NameLookup
        {
            KeepsAddresses = true,
            Resolve = _ =>
            {
                onPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
#pragma warning disable VSTHRD002 // As a lookup does while the name server is silent.
                if (onPool.Count > 1)
                    isBack.Task.Wait(Test);
#pragma warning restore VSTHRD002
                return [IPAddress.Loopback];
            },
        };
        using var probe = new TcpProbe($"web.invalid:{((IPEndPoint)listener.LocalEndpoint).Port}", names);

        for (var i = 0; i < 4; i++)
            Assert.Null((await probe.CheckAsync(Test)).Why);

        await Wait.UntilAsync(() => onPool.Count > 1, Test);
        Assert.Equal([false, false], onPool);
        isBack.SetResult();
    }

    private ServiceDefinition Slow(string watch) =>
        _bench.Service("true", "true", watch) with
        {
            StartTimeout = Long,
            MonitorTimeout = TimeSpan.FromSeconds(10),
        };
}
