using System.Net.Sockets;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Service.Alerts;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Nodes;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Checks;

/// <summary>What each kind of check finds on a host.</summary>
public sealed class ProbeTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task File_MadeAndRemoved_IsGoodInBetween()
    {
        using var probe = new FileProbe(_directory["ready"]);
        Assert.Equal($"there is no {_directory["ready"]}", (await probe.CheckAsync(Test)).Why);
        _directory.Write("ready", "");
        Assert.Equal(CheckResult.Good, await probe.CheckAsync(Test));
    }

    [Fact]
    public async Task File_LinkWithoutItsTarget_IsBad()
    {
        File.CreateSymbolicLink(_directory["link"], _directory["ready"]);
        using var probe = new FileProbe(_directory["link"]);
        Assert.NotEqual(CheckResult.Good, await probe.CheckAsync(Test));
        Directory.CreateDirectory(_directory["ready"]);
        Assert.Equal(CheckResult.Good, await probe.CheckAsync(Test));
    }

    [Theory]
    [InlineData(ReplicaRole.Standby, 4900L, "")]
    [InlineData(ReplicaRole.Standby, 5100L, "postgres:shop is more than 5 s behind")]
    [InlineData(ReplicaRole.Standby, null, "it is not known how old the data of postgres:shop are")]
    [InlineData(ReplicaRole.Primary, null, "postgres:shop is the primary here")]
    [InlineData(ReplicaRole.Down, null, "postgres:shop does not run here")]
    public async Task Standby_IsGoodIfItsDataAreNewEnough(ReplicaRole role, long? delay, string expected)
    {
        using var probe = new ReplicaProbe("shop 5", _ => new ReplicaReport("shop", "n1.1", role, default)
        {
            DelayMs = delay,
        });
        Assert.Equal(expected, (await probe.CheckAsync(Test)).Why ?? "");
    }

    [Fact]
    public async Task Tcp_PortClosed_IsBad()
    {
        // The kernel gives the ports of FreePort to nobody else.
        using var listener = new TcpListener(IPAddress.Loopback, FreePort.Next());
        listener.Start();
        var endpoint = $"{listener.LocalEndpoint}";
        using var probe = new TcpProbe(endpoint);
        Assert.Equal(CheckResult.Good, await probe.CheckAsync(Test));
        // A program that another test starts holds a copy of this socket until it runs: the port would stay open.
        listener.Server.Shutdown(SocketShutdown.Both);
        listener.Stop();
        Assert.StartsWith($"{endpoint}: ", (await probe.CheckAsync(Test)).Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("200 OK", null)]
    [InlineData("302 Found", null)]
    [InlineData("503 Service Unavailable", "answers 503")]
    public async Task Http_Status_DecidesBelow400(string status, string? why)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var answering = AnswerAsync(
            listener,
            $"HTTP/1.1 {status}\r\nLocation: http://192.0.2.1/\r\nContent-Length: 0\r\n\r\n"
        );
        using var probe = new HttpProbe(new Uri($"http://{listener.LocalEndpoint}/ready"));
        var look = await probe.CheckAsync(Test);
        await answering;
        if (why is null)
            Assert.Null(look.Why);
        else
            Assert.EndsWith(why, look.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Content-Length: 9", false)]
    [InlineData("Transfer-Encoding: chunked", false)]
    [InlineData("Content-Length: 9\r\nContent-Type: text/event-stream", true)]
    public async Task Http_StatusWithoutItsPage_IsGoodOnlyForAStream(string header, bool isGood)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var answering = AnswerAsync(listener, $"HTTP/1.1 200 OK\r\n{header}\r\n\r\n");
        using var probe = new HttpProbe(new Uri($"http://{listener.LocalEndpoint}/ready"));

        var look = await probe.CheckAsync(Test);

        await answering;
        Assert.Equal(isGood, look.Why is null);
    }

    [Fact]
    public async Task Http_UrlWithAnAccount_SendsItAndDoesNotShowIt()
    {
        using var server = new HttpCatcher();
        var caught = server.CatchAsync(401);
        using var probe = new HttpProbe(new Uri(server.Url.Replace("://", "://ann:p%40ss@", StringComparison.Ordinal)));

        var look = await probe.CheckAsync(Test);

        Assert.Equal($"Basic {Convert.ToBase64String("ann:p@ss"u8)}", (await caught).Headers["Authorization"]);
        Assert.StartsWith("http://ann:***@127.0.0.1:", look.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Http_NobodyListens_SaysWhy()
    {
        using var probe = new HttpProbe(new Uri($"http://127.0.0.1:{FreePort.Next()}/"));
        Assert.Contains("refused", (await probe.CheckAsync(Test)).Why, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Interface_Loopback_HasACarrierAndOthersAreNamed()
    {
        using var loopback = new InterfaceProbe("lo");
        Assert.Equal(CheckResult.Good, await loopback.CheckAsync(Test));
        using var missing = new InterfaceProbe("eth99");
        Assert.Equal("there is no interface eth99", (await missing.CheckAsync(Test)).Why);
    }

    [Fact]
    public async Task Program_ExitCode_DecidesAndItsLastLineIsTheReason()
    {
        var script = _directory.Write("room-left", "#!/bin/sh\necho \"$1 GB left\"\nexit $2\n", isProgram: true);
        using var good = Program($"{script} 40 0");
        Assert.Equal(CheckResult.Good, await good.CheckAsync(Test));
        using var bad = Program($"{script} '4 of 500' 1");
        Assert.EndsWith(": 4 of 500 GB left", (await bad.CheckAsync(Test)).Why, StringComparison.Ordinal);
    }

    [Calm]
    [Fact]
    public async Task Ocf_Dummy_IsGoodWhileItRuns()
    {
        const string agent = "/usr/lib/ocf/resource.d/heartbeat/Dummy";
        Assert.SkipUnless(File.Exists(agent), "needs the package resource-agents");
        var state = _directory["dummy.state"];
        using var probe = ProgramProbe.OfAgent(
            new NodeId("n1"),
            Row($"ocf:heartbeat:Dummy state={state}"),
            new ScriptRunner()
        );
        Assert.StartsWith("not running", (await probe.CheckAsync(Test)).Why, StringComparison.Ordinal);
        await File.WriteAllTextAsync(state, "", Test);
        Assert.Equal(CheckResult.Good, await probe.CheckAsync(Test));
    }

    [Fact]
    public async Task Process_Killed_TellsAtOnceThatItHasEnded()
    {
        var name = $"{Environment.ProcessId}-größenprüfer";
        File.CreateSymbolicLink(_directory[name], "/bin/sleep");
        using var probe = new ProcessProbe(name);
        Assert.Equal(new CheckResult($"no process {name} runs"), await probe.CheckAsync(Test));
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        probe.Changed = () => ended.TrySetResult();
        using var process = System.Diagnostics.Process.Start(_directory[name], "infinity");
        try
        {
            // The kernel gives a process its new name a moment after the start has succeeded.
            await Wait.UntilAsync(async () => await probe.CheckAsync(Test) == CheckResult.Good, Test);
            Assert.True(probe.TellsChanges);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(Test);
        }
        await ended.Task.WaitAsync(Test);
        Assert.Equal(new CheckResult($"no process {name} runs", IsEnd: true), await probe.CheckAsync(Test));
        Assert.False(probe.TellsChanges);
    }

    [Fact]
    public async Task Process_AnotherOneOfThatNameGoesOn_StaysGood()
    {
        var name = $"updated-{Environment.ProcessId}";
        File.CreateSymbolicLink(_directory[name], "/bin/sleep");
        using var probe = new ProcessProbe(name);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        probe.Changed = () => ended.TrySetResult();
        using var old = System.Diagnostics.Process.Start(_directory[name], "infinity");
        using var next = System.Diagnostics.Process.Start(_directory[name], "infinity");
        try
        {
            await Wait.UntilAsync(
                () =>
                    new[] { old, next }.All(p =>
                        File.ReadAllText($"/proc/{p.Id}/comm").StartsWith("updated-", StringComparison.Ordinal)
                    ),
                Test
            );
            Assert.Equal(CheckResult.Good, await probe.CheckAsync(Test));

            old.Kill();
            await ended.Task.WaitAsync(Test);

            Assert.Equal(CheckResult.Good, await probe.CheckAsync(Test));
        }
        finally
        {
            old.Kill();
            next.Kill();
        }
    }

    /// <summary>su, timeout and setsid take their program out of the process group.</summary>
    [Fact]
    public async Task Program_IsGivenUp_EndsWithAllThatItHasStarted()
    {
        var script = _directory.Write(
            "look",
            $"#!/bin/sh\nsetsid sh -c 'echo $$ >{_directory["child"]}; exec sleep infinity' &\nwait\n",
            isProgram: true
        );
        using var probe = Program(script);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Test);
        var look = probe.CheckAsync(limit.Token).AsTask();
        var child = 0;
        await Wait.UntilAsync(
            () => File.Exists(_directory["child"]) && int.TryParse(File.ReadAllText(_directory["child"]), out child),
            Test
        );

        await limit.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => look);
        await Wait.UntilAsync(() => ProcessStat.Of(child) is not { IsAlive: true }, Test);
    }

    public void Dispose() => _directory.Dispose();

    private static Probe Program(string command) =>
        ProgramProbe.OfProgram(new NodeId("n1"), Row(command), new ScriptRunner());

    private static CheckDefinition Row(string target) =>
        new()
        {
            Nickname = "room",
            Target = target,
            Interval = TimeSpan.FromSeconds(10),
        };

    private static async Task AnswerAsync(TcpListener listener, string answer)
    {
        using var client = await listener.AcceptTcpClientAsync(Test);
        var stream = client.GetStream();
        _ = await stream.ReadAsync(new byte[4096], Test);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer), Test);
    }
}
