using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

[Calm]
public sealed class PusherTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Run_KeyIsNotThere_RefusedWithTheRemedyBeforeAnybodyIsAsked()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/rsync") && File.Exists("/usr/bin/ssh"), "needs rsync and ssh");
        _directory.Write("file", "");
        var definition = CmConfigReader
            .Read(
                $"""
                [CM_SERVER]
                [CM_IPADDRS]
                web, 192.0.2.9, 24, eth0, /etc/drcm/resources/ipv4addr.sh
                [CM_REPLICATION]
                www, ip:web, {_directory.Root}, mirror, key={_directory["id"]}, user=backup
                [CM_NODE]
                nodename = a
                hostname = a
                keep_alive_ip = 192.0.2.1
                node_floating_ip_addrs = web
                [CM_NODE]
                nodename = b
                hostname = b
                keep_alive_ip = 192.0.2.2
                node_backup_floating_ip_addrs = a:web
                """
            )
            .Definition!;
        var pusher = new Pusher(
            new NodeId("a"),
            new CopyHistory(_directory.Root),
            null!,
            new ScriptRunner(),
            new StartedGroups(_directory.Root, isSameBoot: false),
            new ResourceLogs(ResourceLogsTests.Settings(_directory.Root), TimeProvider.System),
            TimeProvider.System
        );

        var result = await pusher.RunAsync(
            definition.Replications.Single(),
            definition.Nodes[1],
            new LogIndex(1),
            PushOptions.Scheduled,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(PushOutcome.Refused, result.Outcome);
        Assert.Equal(
            $"the key {_directory["id"]} does not exist; create it with ssh-keygen, and add its public key to "
                + "authorized_keys of backup on the other nodes",
            result.Detail
        );
    }
}
