using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Real daemons with real rsync and sshd, without timeouts: node1 is the home of an address, node2 its backup,
/// and node3 a witness.</summary>
internal sealed class SyncCluster(ClusterOfHosts cluster) : IAsyncDisposable
{
    public const string Script = "/etc/drcm/file_system_sync/sync_testfs.sh";

    public ClusterOfHosts Hosts => cluster;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <param name="row">A row of <c>[CM_REPLICATION]</c> without its key; empty: none.</param>
    /// <param name="one">Shell text that node1 runs before its daemon starts.</param>
    /// <param name="two">The same for node2.</param>
    /// <param name="program">The drcmd of all hosts; null: that of this release.</param>
    /// <param name="three">Shell text for node3, which is then a second backup; null: it is a witness.</param>
    /// <param name="more">Further sections, with a group that places the address.</param>
    /// <param name="timing">Null: no node is ever declared down.</param>
    public static async Task<SyncCluster> StartAsync(
        string row,
        string one,
        string two,
        string? program = null,
        string? three = null,
        string more = "",
        ClusterTiming? timing = null
    )
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        timing ??= ClusterTiming.Calm;
        var configuration = $"""
            [CM_SERVER]
            http_port = 0
            {timing.Lines}
            initdead = 600
            failback = manual
            logfile = drcm.log
            [CM_IPADDRS]
            front, 10.88.0.101, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {(row.Length == 0 ? "" : $"[CM_REPLICATION]\n{row}, every=3600, key={SyncHost.Key}")}
            {more}
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = 10.88.0.11
            {(more.Length == 0 ? "node_floating_ip_addrs = front" : "")}
            [CM_NODE]
            nodename = node2
            hostname = node2
            keep_alive_ip = 10.88.0.12
            {(more.Length == 0 ? "node_backup_floating_ip_addrs = node1:front" : "")}
            [CM_NODE]
            nodename = node3
            hostname = node3
            keep_alive_ip = 10.88.0.13
            {(three is null ? "witness = 1" : "node_backup_floating_ip_addrs = node1:front")}
            """;
        var hosts = await ClusterOfHosts.CreateAsync(timing, configuration, 3, Test);
        var made = new SyncCluster(hosts);
        await hosts.ReadyAsync(async () =>
        {
            await SyncHost.MakeKeysAsync(hosts.Network.Hosts[0], Test);
            await made.PrepareAsync(1, one);
            await made.PrepareAsync(2, two);
            if (three is not null)
                await made.PrepareAsync(3, three);
            foreach (var daemon in hosts.Daemons)
            {
                daemon.Program = program ?? daemon.Program;
                await daemon.StartAsync(Test);
            }
            await made.UntilOwnerAsync(1);
        });
        return made;
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    /// <summary>Runs shell text that has to succeed, with the command <c>drcm</c>.</summary>
    public async Task<string> OnAsync(int node, string text) =>
        (
            await SyncHost.ShellAsync(
                cluster.Network.Hosts[node - 1],
                $"export DOTNET_ROOT={HostDaemon.DotnetRoot}; drcm() {{ {TestPrograms.Cli} \"$@\"; }}\n{text}",
                Test
            )
        ).TrimEnd();

    /// <summary>Each file that is set aside beside a directory, as <c>NAME=CONTENT</c>.</summary>
    public Task<string> AsideAsync(int node, string directory) =>
        OnAsync(
            node,
            $"shopt -s nullglob; for d in {directory}.drcm-aside-*/*; do (cd $d; grep -rH '' *); done"
                + " | tr : = | sort | xargs"
        );

    public async Task MoveAsync(int node)
    {
        await OnAsync(node, $"drcm resource move ip:front node{node}");
        await UntilOwnerAsync(node);
    }

    /// <summary>A daemon that has just started refuses pushes until it has read the log and has a lease.</summary>
    public Task UntilPushedAsync(int node) =>
        cluster.UntilAsync(
            $"a complete push of node{node}",
            async _ => await OnAsync(node, "drcm sync run www >/dev/null 2>&1 && echo done || :") == "done",
            Test
        );

    public Task UntilEventAsync(string name, string said) =>
        cluster.UntilEventAsync(
            cluster.Daemons[2],
            $"{name}: {said}",
            e => e.Event == name && e.Reason.Contains(said, StringComparison.Ordinal),
            Test
        );

    public async Task UntilOwnerAsync(int node) =>
        await cluster.UntilAllAsync(
            $"front is on node{node}",
            s =>
                s.Nodes.All(n => n.Status == NodeStatus.Up)
                && s.Slots.Any(slot => slot.Phase == SlotPhase.Started && slot.Owner == $"node{node}"),
            Test
        );

    private async Task PrepareAsync(int node, string site)
    {
        var host = cluster.Network.Hosts[node - 1];
        await SyncHost.ReadyAsync(host, cluster.Network.Hosts[0], Test);
        await SyncHost.InstallScriptsAsync(host, Test);
        await OnAsync(
            node,
            $"""
            mkdir -p /etc/drcm/my_cluster_conf
            cat >/etc/drcm/my_cluster_conf/my_cluster_info.sh <<END
            PRIMARY_FILESYSTEMS_IP=10.88.0.11 BACKUP_FILESYSTEMS_IP=10.88.0.12 BACKUP_USER=root
            DRCM={TestPrograms.Cli}
            export DOTNET_ROOT={HostDaemon.DotnetRoot}
            END
            {site}
            """
        );
    }
}
