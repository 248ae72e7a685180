using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Editing;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary><c>drcm node remove</c> for the home node of a database, while a client writes.</summary>
[Calm]
public sealed class RemovedNodeStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Remove_NodeOfThePrimary_ItIsHandedOverAndItsServerStops()
    {
        await using var shop = await StartAsync();

        await RemoveAsync(shop);

        await shop.UntilRowAsync(notBy: shop[1]);
        await shop.NoRowIsLostAsync();
        await ShopCluster.RunAsync(shop[1], "! owner pg_ctl status");
    }

    [Fact]
    public async Task Remove_PrimaryIsOnAnotherNode_ItStaysThereWithoutAPause()
    {
        await using var shop = await StartAsync();
        await shop.MoveAsync(shop[3]);
        await shop.UntilAsync("node3 runs the group", s => s.Slots.All(l => l is { IsRunning: true, Owner: "node3" }));
        await shop.UntilWholeAsync();
        var before = await TraceAsync();

        await RemoveAsync(shop);

        await shop.UntilRowAsync();
        Assert.Equal(before, await TraceAsync());
        await shop.NoRowIsLostAsync();

        async Task<(string Server, int Stops)> TraceAsync() =>
            (await ShopCluster.RunAsync(shop[3], "server"), (await shop.EventsAsync("resource.stopped")).Length);
    }

    [Fact]
    public async Task Apply_ReplicasRebootBeforeTheRemovedNodeHandsOver_TheyFollowItAndTakeOver()
    {
        await using var shop = await StartAsync();
        var without = new NodeRemoval(
            FileOf(shop[2]),
            new NodeId("node1"),
            new Dictionary<SlotId, NodeId>(),
            new HashSet<NodeId> { new("node2"), new("node3") }
        ).Text;
        await ShopCluster.RunAsync(shop[2], "drcm maintenance on");
        await ShopCluster.CommandAsync(shop[2], new ConfigApplyRequest(without));
        HostDaemon[] replicas = [shop[2], shop[3]];
        await shop.Hosts.UntilAsync("both have stored the file", () => replicas.All(r => FileOf(r) == without), Test);
        // Together: a daemon that has acknowledged the other's former boot would withhold its lease for D (O9).
        foreach (var replica in replicas)
            await replica.PowerOffAsync(Test);
        foreach (var replica in replicas)
            await ShopCluster.BootAsync(replica);
        await shop.UntilAsync("the log has a leader", s => s.Cluster.Leader is not null);

        await ShopCluster.RunAsync(shop[2], "drcm maintenance off");

        await shop.UntilRowAsync(notBy: shop[1]);
        await shop.NoRowIsLostAsync();

        static string FileOf(HostDaemon node) =>
            File.ReadAllText(Path.Combine(node.Host.ConfigurationDirectory, "cm.cfg"));
    }

    /// <summary>A refusal changes nothing, so one cluster serves for all of them.</summary>
    [Fact]
    public async Task Remove_NoReplicaMayTakeOverOrTheClusterStops_IsRefusedAndNoRowIsLost()
    {
        await using var shop = await StartAsync();

        await RemoveWithoutASuccessorAsync(shop);
        await ShopCluster.RunAsync(shop[2], "drcm node activate node2; drcm node activate node3");
        await shop.UntilWholeAsync();

        await StopWhileRemoveAsksAsync(shop);
        await RemoveWhileStoppedAsync(shop);
        await ShopCluster.RunAsync(shop[2], "drcm cluster start --wait=false");
        await shop.UntilWholeAsync();
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();

        await StopWhileEditAsksAsync(shop);
    }

    private static async Task RemoveWithoutASuccessorAsync(ShopCluster shop)
    {
        await ShopCluster.RunAsync(shop[2], "drcm node standby node2; drcm node standby node3");

        var refusal = await ShopCluster.RunAsync(shop[2], "! drcm node remove node1 --yes 2>&1");

        Assert.Contains("no node can take postgres:shop over now", refusal, StringComparison.Ordinal);
        await shop.UntilRowAsync();
        Assert.Empty(await shop.EventsAsync("resource.stopped"));
    }

    private static async Task StopWhileRemoveAsksAsync(ShopCluster shop)
    {
        var said = await ShopCluster.RunAsync(
            shop[2],
            """
            export -f drcm
            mkfifo /run/answer
            SHELL=/bin/bash script -qfc 'drcm node remove node1' /dev/null <>/run/answer | while read -r line; do
                echo "$line"
                case $line in *'leaves the cluster'*) drcm cluster stop </dev/null; echo yes >/run/answer ;; esac
            done
            """
        );

        Assert.Contains("an operator stops the cluster", said, StringComparison.Ordinal);
        Assert.Contains("node1 may have data that no other node has", said, StringComparison.Ordinal);
    }

    private static async Task RemoveWhileStoppedAsync(ShopCluster shop)
    {
        var refusal = await ShopCluster.RunAsync(shop[2], "! drcm node remove node1 --yes 2>&1");

        Assert.Contains("node1 may have data that no other node has", refusal, StringComparison.Ordinal);
    }

    private static async Task StopWhileEditAsksAsync(ShopCluster shop)
    {
        var said = await ShopCluster.RunAsync(
            shop[2],
            """
            export -f drcm
            export NO_COLOR=1 EDITOR="sed -i '/^nodename *= *node3/a node_is_active = 0'"
            mkfifo /run/reply
            SHELL=/bin/bash script -qfc 'drcm config edit' /dev/null <>/run/reply | while read -r line; do
                echo "$line"
                case $line in
                +*node_is_active*) drcm cluster stop </dev/null; echo yes >/run/reply ;;
                *'may have data'*) echo no >/run/reply ;;
                esac
            done
            """
        );

        Assert.Contains("node3 may have data that no other node has", said, StringComparison.Ordinal);
        Assert.DoesNotContain("is in force", said, StringComparison.Ordinal);
    }

    private static async Task<ShopCluster> StartAsync()
    {
        var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.Hosts.ReadyAsync(shop.BeginAsync);
        await shop.Hosts.ReadyAsync(() => shop.UntilRowAsync());
        return shop;
    }

    private static async Task RemoveAsync(ShopCluster shop)
    {
        shop[1].ExpectEnd();
        await ShopCluster.RunAsync(shop[2], "drcm node remove node1 --yes");
        await shop.Hosts.UntilAsync("its daemon ends", () => !shop[1].IsRunning, Test);
    }
}
