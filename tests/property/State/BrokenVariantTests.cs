using Drcm.Property.Tests.Decisions;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.State;

/// <summary>A check that never fails proves nothing: each broken variant is caught by the checks of
/// <see cref="SafetyProperties"/> within a bounded number of seeds, by the property that names its rule.</summary>
public sealed class BrokenVariantTests(ITestOutputHelper output)
{
    private const int SeedsMax = 400;
    private const int Steps = 120;

    /// <summary>Where a violation is rare, a seed that is known to cause it is tried first, to save time.</summary>
    private static readonly Dictionary<string, int> KnownSeeds = new(StringComparer.Ordinal)
    {
        ["assigns to the dead"] = 18,
        ["counts by the definition"] = 110,
        ["ends a release at once"] = 44,
        ["forgets parts in maintenance"] = 41,
        ["forgets physical identity"] = 60,
        ["node.down frees unknown slots"] = 11,
        ["takes everybody for a reader of the last change"] = 15,
        ["ties neighbours together"] = 27,
    };

    public static TheoryData<string> ApplyVariants() => [.. BrokenVariants.OfApply.Keys];

    public static TheoryData<string> DecideVariants() => [.. BrokenVariants.OfDecide.Keys];

    [Theory]
    [MemberData(nameof(ApplyVariants))]
    public void Apply_WithOneRuleBroken_IsCaught(string variant) =>
        Assert.StartsWith(
            BrokenVariants.CaughtBy[variant],
            FirstViolation(variant, BrokenVariants.OfApply[variant], Decider.Decide)
        );

    [Theory]
    [MemberData(nameof(DecideVariants))]
    public void Decide_WithOneRuleBroken_IsCaught(string variant) =>
        Assert.StartsWith(
            BrokenVariants.CaughtBy[variant],
            FirstViolation(variant, Transition.Apply, BrokenVariants.OfDecide[variant])
        );

    [Fact]
    public void ApplyAndDecide_Unbroken_AreNotCaughtOnTheSameSeeds()
    {
        for (var seed = 0; seed < 60; seed++)
            Assert.Null(new History(seed).Play(Script(seed)).Heal(seed).Violation);
    }

    private string? FirstViolation(string variant, ApplyRule apply, DecideRule decide)
    {
        foreach (var seed in Enumerable.Range(0, SeedsMax).Prepend(KnownSeeds.GetValueOrDefault(variant)).Distinct())
        {
            if (new History(seed, apply, decide).Play(Script(seed)).Heal(seed).Violation is not { } violation)
                continue;
            output.WriteLine($"{variant}: found with seed {seed}");
            return violation;
        }
        return null;
    }

    private static byte[] Script(int seed)
    {
        var random = new SplitMix64((ulong)seed + 7);
        var script = new byte[3 * Steps];
        for (var i = 0; i < script.Length; i++)
            script[i] = (byte)random.Below(256);
        return script;
    }
}
