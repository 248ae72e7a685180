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

    [Fact]
    public async Task Remove_NoReplicaMayTakeOver_IsRefusedAndThePrimaryServesOn()
    {
        await using var shop = await StartAsync();
        await ShopCluster.RunAsync(shop[2], "drcm node standby node2; drcm node standby node3");

        var refusal = await ShopCluster.RunAsync(shop[2], "! drcm node remove node1 --yes 2>&1");

        Assert.Contains("no node can take postgres:shop over now", refusal, StringComparison.Ordinal);
        await shop.UntilRowAsync();
        Assert.Empty(await shop.EventsAsync("resource.stopped"));
    }

    [Fact]
    public async Task Remove_ClusterIsStopped_IsRefusedAndTheStartBringsTheDatabaseBack()
    {
        await using var shop = await StartAsync();
        await ShopCluster.RunAsync(shop[2], "drcm cluster stop");

        var refusal = await ShopCluster.RunAsync(shop[2], "! drcm node remove node1 --yes 2>&1");
        await ShopCluster.RunAsync(shop[2], "drcm cluster start --wait=false");

        Assert.Contains("node1 may have data that no other node has", refusal, StringComparison.Ordinal);
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task Edit_DropsANodeAndTheClusterStopsWhileTheQuestionIsOpen_AsksAgain()
    {
        await using var shop = await StartAsync();

        var said = await ShopCluster.RunAsync(
            shop[2],
            """
            export -f drcm
            export NO_COLOR=1 EDITOR="sed -i '/^nodename *= *node3/a node_is_active = 0'"
            mkfifo /run/answer
            SHELL=/bin/bash script -qfc 'drcm config edit' /dev/null <>/run/answer | while read -r line; do
                echo "$line"
                case $line in
                +*node_is_active*) drcm cluster stop </dev/null; echo yes >/run/answer ;;
                *'may have data'*) echo no >/run/answer ;;
                esac
            done
            """
        );

        Assert.Contains("node3 may have data that no other node has", said, StringComparison.Ordinal);
        Assert.DoesNotContain("is in force", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Remove_ClusterStopsWhileTheQuestionIsOpen_IsRefused()
    {
        await using var shop = await StartAsync();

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
