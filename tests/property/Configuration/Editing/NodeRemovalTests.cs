using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Editing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Editing;

public sealed class NodeRemovalTests
{
    private static readonly string Nodes = string.Concat(Enumerable.Range(1, 4).Select(n => Sample.Node($"n{n}", n)));

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public void Text_FileWithListsAndComments_OnlyTheLinesOfTheNodeChange(string lineEnd)
    {
        const string before = """
            [CM_SERVER]
            [CM_SERVICES]
            web, nginx   # n1 is fastest
            mail, postfix
            cache, redis
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d
            [CM_GROUPS]
            night, cron:jobs
            [CM_ALERTS]
            mail, only=n1 n3, to=ops@example.com # both

            # In the old rack.
            [CM_NODE]
            nodename = n1
            hostname = n1
            # Its first address.
            keep_alive_ip = 10.0.0.1
            node_services = web, cache
            node_backup_services = n2:mail
            node_groups = night

            # In the new rack.
            [CM_NODE]
              nodename = n2
              hostname = n2
              keep_alive_ip = 10.0.0.2
              node_services = mail, cache  # ours
              node_backup_services = n1:web, n1:cache
              node_backup_groups = n1:night  # at night

            [CM_NODE]
            nodename = n3
            hostname = n3
            keep_alive_ip = 10.0.0.3
            Node_Backup_Services= "n1:web, n2:mail"

            """;
        const string after = """
            [CM_SERVER]
            [CM_SERVICES]
            web, nginx   # n1 is fastest
            mail, postfix
            cache, redis
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d
            [CM_GROUPS]
            night, cron:jobs
            [CM_ALERTS]
            mail, only=n3, to=ops@example.com # both

            # In the new rack.
            [CM_NODE]
              nodename = n2
              hostname = n2
              keep_alive_ip = 10.0.0.2
              node_services = mail, cache, web  # ours
              node_groups = night  # at night

            [CM_NODE]
            nodename = n3
            hostname = n3
            keep_alive_ip = 10.0.0.3
            Node_Backup_Services= n2:web, n2:mail

            """;

        Assert.Equal(after.ReplaceLineEndings(lineEnd), Remove(before.ReplaceLineEndings(lineEnd), "n1").Text);
    }

    [Theory]
    [InlineData("n1 n2 n3", "n1", null, "", "n2 n3")]
    [InlineData("n1 n2 n3", "n2", null, "", "n1 n3")]
    [InlineData("n1 n2 n3", "n1", "n3", "", "n3 n2")]
    [InlineData("n1 n2 n3", "n1", "n1", "n2", "n3 n2")]
    [InlineData("n1 n4 n3 n2", "n1", null, "", "n4 n3 n2")]
    [InlineData("n1 n4 n3 n2", "n3", null, "", "n1 n4 n2")]
    [InlineData("n1,n4, n3", "n4", null, "", "n1 n3")]
    [InlineData("all", "n1", null, "", "all")]
    [InlineData("all", "n3", null, "", "all")]
    [InlineData("all", "n1", "n4", "", "n4 all")]
    [InlineData("n3 all", "n3", null, "", "all")]
    [InlineData("n3 all", "n1", null, "", "n3 all")]
    public void Text_RowWithNodes_HomeIsWhereItRunsOrTheFirstReadyBackup(
        string nodes,
        string leaving,
        string? owner,
        string down,
        string expected
    )
    {
        var text = $"[CM_SERVER]\n[CM_SERVICES]\nweb, nginx, nodes={nodes} # the site\n{Nodes}";

        var removal = Remove(text, leaving, owner, down);

        Assert.Equal($"web, nginx, nodes={expected} # the site", removal.Text.Split('\n')[2]);
        Assert.Empty(CmConfigReader.Read(removal.Text).Diagnostics);
    }

    [Theory]
    [InlineData("n1", "nodes=n3 n2 n4", "remote=n2,")]
    [InlineData("n2", "nodes=n1 n3 n4", "remote=none,")]
    public void Text_DatabaseWithARemoteCopy_ThatNodeIsNoHome(string leaving, string nodes, string remote)
    {
        var text =
            "[CM_SERVER]\n[CM_POSTGRES]\nshop, 17/main, nodes=n1 n2 n3 n4\n"
            + $"[CM_OPTIONS]\npostgres:shop, remote=n2, sync=available\n{Nodes}";

        var edited = Remove(text, leaving).Text;

        Assert.Contains($"main, {nodes}\n[CM_OPTIONS]\npostgres:shop, {remote} sync", edited, StringComparison.Ordinal);
        Assert.False(CmConfigReader.Read(edited).HasErrors);
    }

    [Theory]
    [InlineData("[CM_SERVICES]\nweb, nginx, nodes=n1", "service:web has no other node that could be its home")]
    [InlineData("[CM_ALERTS]\nmail, to=ops@example.com, only=n1", "this row is only about n1")]
    public void Obstacles_RowThatHasOnlyThatNode_NameItsLine(string rows, string expected)
    {
        var obstacle = Assert.Single(Remove($"[CM_SERVER]\n{rows}\n{Nodes}", "n1").Obstacles);

        Assert.Equal((3, expected), (obstacle.Line, obstacle.What));
    }

    /// <summary>The examples have <c>nodes=</c>, the files of the scenarios have lists.</summary>
    [Theory]
    [InlineData("etc/examples")]
    [InlineData("tests/property/testdata/statemachine/configs")]
    public void Text_EachNodeOfEachFile_EveryResourceKeepsItsOtherNodes(string folder)
    {
        var edits = (
            from path in Directory.GetFiles(Path.Combine(InterfaceList.Root, folder))
            let text = File.ReadAllText(path)
            let file = CmConfigReader.Read(text)
            where !file.HasErrors && file.Definition!.Nodes.Length > 2
            from node in file.Definition!.Nodes
            let removal = Remove(text, node.Id.Value)
            where removal.Obstacles.IsEmpty
            select (Path: path, Former: file.Definition!, Node: node.Id, removal.Text)
        ).ToArray();

        Assert.NotEmpty(edits);
        Assert.All(edits, edit =>
        {
            // Some promises of a database need all its nodes. The check of the new file says so.
            var next = CmConfigReader.Read(edit.Text).Definition!;
            var homes = edit.Former.Nodes.SelectMany(n => n.HomeResources).CountBy(r => r).ToDictionary();
            Assert.Equal(edit.Former.Nodes.Select(n => n.Id).Where(n => n != edit.Node), next.Nodes.Select(n => n.Id));
            Assert.All(homes.Where(h => h.Value == 1), home =>
                Assert.Equal(NodesOf(edit.Former, home.Key).Where(n => n != edit.Node), NodesOf(next, home.Key))
            );
        });

        static IEnumerable<NodeId> NodesOf(ClusterDefinition definition, ResourceId id) =>
            definition.Nodes.Where(n => ReleaseRules.MayRun(n, id)).Select(n => n.Id);
    }

    private static NodeRemoval Remove(string text, string node, string? owner = null, string down = "")
    {
        var definition = Sample.Good(text);
        var owners = Topology
            .Of(definition)
            .InOrder.Where(_ => owner is not null)
            .ToDictionary(slot => slot.Id, _ => new NodeId(owner!));
        var ready = definition.Nodes.Select(n => n.Id).Where(n => n.Value != down).ToHashSet();
        return new NodeRemoval(text, new NodeId(node), owners, ready);
    }
}
