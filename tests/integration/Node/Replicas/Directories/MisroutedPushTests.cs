using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>The owner of a row whose <c>via</c> and <c>exclude</c> an earlier release has accepted.</summary>
public sealed class MisroutedPushTests
{
    private const string Configuration = """
        [CM_SERVER]
        [CM_IPADDRS]
        web, 192.0.2.9, nodes=all
        [CM_REPLICATION]
        www, ip:web, /srv/www, mirror, via=b:192.0.2.9, exclude=local.php, exclude=/cache/
        [CM_NODE]
        nodename = a
        hostname = a
        keep_alive_ip = 192.0.2.1
        [CM_NODE]
        nodename = b
        hostname = b
        keep_alive_ip = 192.0.2.2
        """;

    [Fact]
    public async Task Run_WrongOptions_ViaIsRefusedAndBothAreFindingsAfterTheUpgrade()
    {
        using var directory = new TemporaryDirectory();
        var definition = CmConfigReader.Read(Configuration).Definition!;
        var (owner, slot) = (definition.Nodes[0].Id, new SlotId(definition.Resources[0].Id, definition.Nodes[0].Id));
        var started = new SlotState
        {
            Id = slot,
            Phase = SlotPhase.Started,
            Owner = owner,
            Token = new LogIndex(7),
        };
        var state = new ClusterState
        {
            Definition = definition,
            Nodes = definition.Nodes.ToImmutableSortedDictionary(
                n => n.Id,
                n => new NodeState { Id = n.Id, Status = NodeStatus.Up }
            ),
            Slots = ImmutableSortedDictionary<SlotId, SlotState>.Empty.Add(slot, started),
        };
        using var replicator = LoneReplicator.Of(directory, () => state);

        var answers = await replicator.AnswerAsync(
            ControlProtocol.SyncRun,
            new SyncRequest("www"),
            0,
            TestContext.Current.CancellationToken
        );

        var line = Assert.Single(answers).Sync!;
        Assert.Equal(
            (
                "refused",
                "via gives b the address 192.0.2.9, which moves with ip:web; correct via with drcm config edit"
            ),
            (line.Result, line.Detail)
        );
        Assert.Empty(replicator.Failures(state with { Level = FeatureLevel.Fifth }));
        Assert.Single(replicator.Failures(state with { Level = FeatureLevel.Sixth }));
        Assert.Empty(replicator.WrongExcludes(state with { Level = FeatureLevel.Fifth }, Configuration));
        Assert.Equal(
            [new("exclude:www", "only the last exclude of a row counts")],
            replicator.WrongExcludes(state with { Level = FeatureLevel.Sixth }, Configuration)
        );
    }
}
