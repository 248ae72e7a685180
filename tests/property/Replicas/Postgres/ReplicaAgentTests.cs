using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class ReplicaAgentTests
{
    private static readonly ReplicaPaths Paths = new("data", "memory", "rules");

    private static readonly Follow Order = new(new LogIndex(9), new NodeId("n1"))
    {
        History = [new Promotion(new LogIndex(9), new NodeId("n1"), "n1_a", new WalEnd(2, 100))],
    };

    /// <summary>The replica has replayed up to 300 on timeline 3, but has had no checkpoint there yet.</summary>
    [Theory]
    [InlineData(200, false)]
    [InlineData(300, true)]
    public void Detach_OnANewerTimelineThanStored_KeepsItsNameOnlyWithAllWal(long position, bool isKept)
    {
        var agent = new ReplicaAgent(new WorkState(() => { }), new MaintenanceHold(), Paths);
        var memory = new StoredReplica("n2_a", LogIndex.None, new WalEnd(2, 300));
        var server = new RunningServer(7, IsPrimary: false) { IsOwn = true, IsReady = true };
        var facts = new ReplicaFacts(TimeSpan.Zero, memory, server) { HasStandbySignal = true };
        var order = new DetachReplica(new LogIndex(12)) { History = Order.History };

        for (var step = agent.Begin(order, facts); step is not null; step = agent.Next(facts))
        {
            (step as Step.Detach)?.Answer = new WalEnd(3, position);
            (step as Step.ReadHistory)?.Answer = new TimelineHistory(3, [new WalEnd(1, 50), new WalEnd(2, 100)]);
            if (step is Step.Remember remember)
                facts = facts with { Memory = remember.Change(facts.Memory) };
        }

        Assert.Equal(isKept, facts.Memory.Name == "n2_a");
    }

    /// <summary>The exchange may fail, or the power. The next attempt would then rewind these data.</summary>
    [Fact]
    public void Follow_DataHaveRunByHand_RemembersThatUntilTheyAreExchanged()
    {
        var work = new WorkState(() => { });
        work.RequestReinit(_ => { });
        var agent = new ReplicaAgent(work, new MaintenanceHold(), Paths);
        var facts = new ReplicaFacts(
            TimeSpan.Zero,
            StoredReplica.Blank with
            {
                Name = "n2_a",
                HasRunByHand = true,
            },
            null
        );

        var step = agent.Begin(Order, facts);
        for (; step is not (null or Step.Exchange); step = agent.Next(facts))
        {
            if (step is Step.Remember remember)
                facts = facts with { Memory = remember.Change(facts.Memory) };
        }

        Assert.Equal(DataFate.SetAside, Assert.IsType<Step.Exchange>(step).Former.Fate);
        Assert.NotEqual("n2_a", facts.Memory.Name);
        Assert.True(facts.Memory.HasRunByHand);
    }
}
