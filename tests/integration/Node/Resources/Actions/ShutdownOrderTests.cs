using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Resources.Actions;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>What systemd is told, so that it stops services only after drcm when the host shuts down.</summary>
public sealed class ShutdownOrderTests : IDisposable
{
    private static readonly string Packaged = Path.Combine(RepositoryScripts.Directory, "service.sh");

    private readonly TemporaryDirectory _directory = new();
    private readonly List<string> _commands = [];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Follow_ServicesOfThisNodeWithAFittingScript_StopAfterTheDaemon()
    {
        var site = _directory.Write("site.sh", "#!/bin/sh\nsystemctl $2 $1\n", isProgram: true);
        var order = Order(ShutdownOrder.PackagedUnit);
        var both = Definition(
            $"web, nginx, {Packaged}\ndb, postgresql@15-main, {Packaged}\nown, exim4, {site}\nodd, a b, {Packaged}",
            "web, db, own, odd"
        );

        await order.FollowAsync(both);
        await order.FollowAsync(both);
        await order.FollowAsync(Definition($"web, nginx.target, {Packaged}\ndb, postgresql, {Packaged}", "web"));
        await order.FollowAsync(Definition($"db, postgresql, {Packaged}", ""));

        Assert.Equal(["", "nginx.service postgresql@15-main.service", "", "nginx.target", ""], _commands);
    }

    /// <summary>A daemon that a test or the demonstration has started must not change anything on the host.</summary>
    [Fact]
    public async Task Follow_DaemonRunsInAnotherUnit_NothingIsChanged()
    {
        await Order("user@1000.service").FollowAsync(Definition($"web, nginx, {Packaged}", "web"));
        Assert.Empty(_commands);
    }

    /// <summary>Notes the services of each new order; empty: the earlier order is taken back.</summary>
    private ShutdownOrder Order(string ownUnit) => new(new NodeId("a"), ownUnit, command =>
        {
            const string after = "--property=After=";
            Assert.Equal(
                command is ["systemctl", "stop", ..],
                !command.Any(c => c.StartsWith(after, StringComparison.Ordinal))
            );
            _commands.Add(
                string.Join(
                    ' ',
                    command.Where(c => c.StartsWith(after, StringComparison.Ordinal)).Select(c => c[after.Length..])
                )
            );
            return Task.CompletedTask;
        });

    private static ClusterDefinition Definition(string services, string onThisNode)
    {
        var rest = string.Join(
            ", ",
            services.Split('\n').Select(s => s.Split(',')[0]).Where(s => !onThisNode.Split(", ").Contains(s))
        );
        var text = $"""
            [CM_SERVER]
            [CM_SERVICES]
            {services}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            {(onThisNode.Length > 0 ? $"node_services = {onThisNode}" : "")}
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            {(rest.Length > 0 ? $"node_services = {rest}" : "")}
            """;
        return CmConfigReader.Read(text).Definition ?? throw new InvalidOperationException(text);
    }
}
