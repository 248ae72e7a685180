using Drcm.Integration.Tests.Scripts;
using Drcm.Node.Checks;
using Drcm.Node.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.KeepAlive;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Checks;

/// <summary>What a host lacks for the resources that it may have to take over.</summary>
public sealed class HostReadinessTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    [Fact]
    public async Task LookAsync_ScriptIsMissing_NamesWhatThisNodeCouldNotStart()
    {
        var there = _directory.Write("there.sh", "#!/bin/sh\n", isProgram: true);
        var missing = _directory["missing.sh"];
        var file = _directory.Write("cm.cfg", $"""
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
            """);
        var host = new HostReadiness(new NodeId("n2"), TestPrograms.Cli, file, _directory["run"], new ScriptRunner());

        var unready = await host.LookAsync(TestContext.Current.CancellationToken);

        Assert.Equal([new UnfitReport("service:web", $"the script {missing} of service:web is missing or cannot be read")],
            unready!.Value.Where(u => !u.What.StartsWith("room:", StringComparison.Ordinal)));
    }

    public void Dispose() => _directory.Dispose();
}
