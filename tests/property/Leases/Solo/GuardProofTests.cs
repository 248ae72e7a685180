using Drcm.Property.Tests.Leases.KeepAlive;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Xunit;

namespace Drcm.Property.Tests.Leases.Solo;

/// <summary>T4: which message of a guard proves that a daemon has stopped.</summary>
public sealed class GuardProofTests
{
    private static readonly Incarnation Own = new(5);
    private static readonly Incarnation Newest = new(3);

    private static AnswerMessage Word => new(Cluster3.N2, Newest, Cluster3.N1, Own, 1, 0, AnswerKind.Released, []);

    [Fact]
    public void Counts_OfTheNewestRunToThisOne_Yes() => Assert.True(Counts(Word));

    /// <summary>A late message about an earlier daemon does not count while a new one runs.</summary>
    [Fact]
    public void Counts_OfAnEarlierRun_No() => Assert.False(Counts(Word with { FromIncarnation = new Incarnation(2) }));

    [Fact]
    public void Counts_OfAnotherNodeOrHistoryOrToAnotherRun_No()
    {
        Assert.False(Counts(Word with { From = Cluster3.N3 }));
        Assert.False(Counts(Word with { To = Cluster3.N3 }));
        Assert.False(Counts(Word with { ToIncarnation = new Incarnation(4) }));
        Assert.False(Counts(Word with { Generation = new Generation(1, Cluster3.N2, Newest) }));
        Assert.False(Counts(Word with { Kind = AnswerKind.Follows }));
    }

    private static bool Counts(AnswerMessage word) =>
        GuardProof.Counts(word, Cluster3.N1, Own, Cluster3.N2, Newest, default);
}
