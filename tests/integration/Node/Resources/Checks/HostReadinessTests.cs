using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Checks;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Checks;

/// <summary>What a host lacks for the resources that it may have to take over.</summary>
public sealed class HostReadinessTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    [Fact]
    public async Task LookAsync_ScriptIsMissing_NamesWhatThisNodeCouldNotStart()
    {
        var there = _directory.Write("there.sh", "#!/bin/sh\n", isProgram: true);
        var missing = _directory["missing.sh"];
        var file = _directory.Write(
            "cm.cfg",
            $"""
            [CM_SERVER]
            [CM_SERVICES]
            shop, shop, {there}
            web, web, {missing}
            mail, mail, {missing}
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 127.0.0.1
            node_services = shop, web, mail
            [CM_NODE]
            nodename = n2
            hostname = n2
            keep_alive_ip = 127.0.0.2
            node_backup_services = n1:shop, n1:web
            """
        );
        var host = new HostReadiness(new NodeId("n2"), TestPrograms.Cli, file, _directory["run"], new ScriptRunner());

        var unready = await host.CheckAsync(TestContext.Current.CancellationToken);

        Assert.Equal(
            [new UnfitReport("service:web", $"the script {missing} of service:web is missing or cannot be read")],
            unready!.Value.Where(u => !u.What.StartsWith("room:", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("n2", "h2.exmaple.com", "h2.example.com", true)]
    [InlineData("n2", "h2.example.com", "h2.example.com", false)]
    [InlineData("n2", "h2.exmaple.com", null, false)]
    [InlineData("removed", "h2.exmaple.com", "h3.example.com", false)]
    public async Task TryAsync_AnotherHostname_IsFoundIfTheDaemonNeedsIt(
        string node,
        string written,
        string? real,
        bool isFound
    )
    {
        var host = new HostReadiness(
            new NodeId(node),
            TestPrograms.Cli,
            _directory["cm.cfg"],
            _directory.Root,
            new ScriptRunner()
        )
        {
            Hostname = real is null ? null : () => real,
        };

        var found = await host.TryAsync(
            $"[CM_SERVER]\n[CM_NODE]\nnodename = n2\nhostname = {written}\nkeep_alive_ip = 127.0.0.1\n",
            TestContext.Current.CancellationToken
        );

        Assert.Equal(isFound, found!.Value.Any(f => f.What == "hostname"));
    }

    [Theory]
    [InlineData("new/log", false)]
    [InlineData("file/log", true)]
    public async Task TryAsync_AnotherLogDirectory_IsFoundIfItCannotBeMade(string path, bool isFound)
    {
        _directory.Write("file", "");
        var host = new HostReadiness(
            new NodeId("n2"),
            TestPrograms.Cli,
            _directory["cm.cfg"],
            _directory.Root,
            new ScriptRunner()
        );

        var found = await host.TryAsync(
            $"[CM_SERVER]\nlog_dir = {_directory[path]}\n[CM_NODE]\nnodename = n2\nhostname = h2\n"
                + "keep_alive_ip = 127.0.0.1\n",
            TestContext.Current.CancellationToken
        );

        Assert.Equal(isFound, found!.Value.Any(f => f.What == "directory:log_dir"));
        Assert.False(Directory.Exists(_directory["new"]));
    }

    [Theory]
    [InlineData("n1", true)]
    [InlineData("n2", false)]
    public async Task TryAsync_NewAnswersFails_IsFoundWhereTheServiceRuns(string node, bool isFound)
    {
        const string text =
            "[CM_SERVER]\n[CM_SERVICES]\nweb, web, /bin/true\n[CM_NODE]\nnodename = n1\nhostname = h1\n"
            + "keep_alive_ip = 127.0.0.1\nnode_services = web\n[CM_NODE]\nnodename = n2\nhostname = h2\n"
            + "keep_alive_ip = 127.0.0.2\nnode_backup_services = n1:web\n";
        var state = PredictedView.AfterStart(CmConfigReader.Read(text).Definition!);
        var host = new HostReadiness(new(node), TestPrograms.Cli, _directory["cm.cfg"], _directory.Root, new())
        {
            ReadState = () => Task.FromResult(state),
        };

        var found = await host.TryAsync(
            $"{text}[CM_OPTIONS]\nservice:web, answers={FreePort.Next()}, monitor_timeout=10\n",
            TestContext.Current.CancellationToken
        );

        Assert.Equal(isFound, found!.Value.Any(f => f.Why.Contains("its new answers fails", StringComparison.Ordinal)));
    }

    public void Dispose() => _directory.Dispose();
}
