using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class DatabaseReasonsTests
{
    private static readonly UnfitReport Copy = new("postgres:shop", $"correct {new string('x', 200)}; then restart");
    private static readonly UnfitReport Archive = new("archive:shop", "take a new backup");

    [Fact]
    public void ToSend_LongReasons_ReachTheLogWholeAndOneAfterTheOther()
    {
        Assert.Equal([Copy.Why, ""], Sent());
        Assert.Equal(["", Archive.Why], Sent(Copy));
        Assert.Equal(["", ""], Sent(Copy, Archive));
    }

    /// <summary>A leader of an earlier release never stores the changed one.</summary>
    [Fact]
    public void ToSend_ReasonHasChanged_ComesAfterNewFindings()
    {
        Assert.Equal(["", Archive.Why], Sent(Copy with { Why = "former" }));
        Assert.Equal([Copy.Why, ""], Sent(Copy with { Why = "former" }, Archive));
    }

    private static string[] Sent(params UnfitReport[] logged) =>
        [
            .. DatabaseReasons
                .ToSend(
                    [Copy, Archive],
                    new NodeState
                    {
                        Id = new("n1"),
                        Status = NodeStatus.Up,
                        Unfit = Unfitness.None.AddRange(
                            logged.Select(u => KeyValuePair.Create(u.What, new Unfitness(u.Why, default)))
                        ),
                    }
                )
                .Select(u => u.Why),
        ];
}
