using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class ReplicaAgentTests
{
    private static readonly Follow Order = new(new LogIndex(9), new NodeId("n1"))
    {
        History = [new Promotion(new LogIndex(9), new NodeId("n1"), "n1_a", new WalEnd(2, 100))],
    };

    /// <summary>The exchange may fail, or the power. The next attempt would then rewind these data.</summary>
    [Fact]
    public void Follow_DataHaveRunByHand_RemembersThatUntilTheyAreExchanged()
    {
        var work = new WorkState(() => { });
        work.RequestReinit(_ => { });
        var agent = new ReplicaAgent(work, new MaintenanceHold(), new ReplicaPaths("data", "memory", "rules"));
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
