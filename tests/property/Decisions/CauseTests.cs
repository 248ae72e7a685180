using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.Property.Tests.Events;
using Drcm.StateMachine;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

/// <summary>Causes and the sentences that explain them.</summary>
public sealed class CauseTests
{
    private static readonly SlotId Slot = new(new ResourceId(ResourceKind.Service, "web"), new NodeId("n1"));

    /// <summary>Causes that earlier releases stored only as a sentence. Later causes have always been stored with their
    /// code.</summary>
    public static TheoryData<CauseCode> Codes() =>
        [.. Enum.GetValues<CauseCode>().Where(c => c <= CauseCode.FileSystem)];

    [Theory]
    [MemberData(nameof(Codes))]
    public void CodeOf_SentenceOfAnEarlierRelease_IsTheSame(CauseCode code)
    {
        // With an amount, the sentence about a file system is younger than the stored codes.
        var amount = code == CauseCode.FileSystem ? 0 : 3;
        var cause = new Cause(code, new NodeId("n2"), new NodeId("n1"), "filesystem:data", amount);

        Assert.All((bool[])[false, true], areMany =>
            Assert.Equal(
                code,
                CauseText.CodeOf(
                    new ReasonedEvent(
                        new SlotRevoked(Slot, default),
                        CauseText.Of(ClusterState.Empty, cause, $"{Slot}", areMany)
                    )
                )
            )
        );
    }

    [Fact]
    public void Revoke_BelowItsFeatureLevel_LeavesTheCauseOut()
    {
        var run = new StoryRun();
        foreach (var line in (string[])["config three", "boot n1 n2 n3", "quietly run"])
            Verbs.Run(run, line);
        var state = run.Cluster.State;
        var cause = new Cause(CauseCode.Operator, new NodeId("n1"), new NodeId("n2"));

        var (older, newer) = (
            new Plan(state with { Level = FeatureLevel.First }),
            new Plan(state with { Level = FeatureLevel.Second })
        );
        foreach (var plan in (Plan[])[older, newer])
            plan.Revoke(state.Slots[Slot], cause);

        Assert.Null(Assert.Single(older.ToDecision().Events).Cause);
        Assert.Equal(cause, Assert.Single(newer.ToDecision().Events).Cause);
    }

    [Fact]
    public void Decode_Cause_ComesBackAndIsStoredForEver()
    {
        var cause = new Cause(CauseCode.Failures, new NodeId("n1"), null, "service:web@n1", 3);
        var batch = EventSamples.Batch(new SlotRevoked(Slot, new LogIndex(7)));
        var stored = EventCodec.Encode(batch with { Events = [batch.Events[0] with { Cause = cause }] });

        Assert.Equal(cause, EventCodec.Decode(stored).Events.Single().Cause);
        Assert.EndsWith(
            "9501a26e31c0ae736572766963653a776562406e3103",
            Convert.ToHexStringLower(stored),
            StringComparison.Ordinal
        );
    }
}
