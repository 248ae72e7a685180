using Drcm.StateMachine.Replicas.Databases.Agent;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>Which problems of a replica's work the status shows, and for how long.</summary>
public sealed class WorkStateTests
{
    private readonly WorkState _state = new(() => { });

    [Fact]
    public void ProblemsAt_PromotionHasFailed_NameItForTenMinutes()
    {
        _state.NoteFailedPromotion(TimeSpan.Zero, "no room");

        Assert.Equal("no room", _state.ProblemsAt(TimeSpan.FromMinutes(9)).TextFor(ProblemEffects.PromotionAtRisk));
        Assert.Null(_state.ProblemsAt(TimeSpan.FromMinutes(10)).TextFor(ProblemEffects.PromotionAtRisk));
    }

    [Fact]
    public void ProblemsAt_OrderWaitsAfterACheck_ThoseOfTheCheckStillNeedRepair()
    {
        _state.NoteFailedPromotion(TimeSpan.Zero, "full");

        _state.SetCheckResult([new(default, "a"), new(default, "b")]);
        Assert.Equal(("its promotion has failed: full; a; b", "a; b"), Texts());
        _state.LastError = "error";
        Assert.Equal(("error", "a; b"), Texts());
        _state.SetWaitReason("primary");
        Assert.Equal(("primary", "a; b"), Texts());
    }

    private (string?, string?) Texts()
    {
        var problems = _state.ProblemsAt(TimeSpan.Zero);
        return (problems.TextFor(ProblemEffects.HindersOrder), problems.TextFor(ProblemEffects.NeedsRepair));
    }
}
