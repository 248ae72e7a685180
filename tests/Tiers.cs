using Xunit.v3;

namespace Drcm.Tests;

/// <summary>Says where a test runs. A test without a tier is part of <c>dotnet test</c>: it needs no root and no tool,
/// and no speed.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public abstract class TierAttribute(string tier) : Attribute, ITraitAttribute
{
    public const string Trait = "tier";
    public const string Calm = "calm";
    public const string Timed = "timed";
    public const string Full = "full";

    public static ImmutableArray<string> All { get; } = [Calm, Timed, Full];

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, tier)];
}

/// <summary>Needs root, a tool or many processes, and waits for no timeout. <c>.ci/run</c> runs several of these at
/// once.</summary>
public sealed class CalmAttribute() : TierAttribute(Calm);

/// <summary>A real timer decides: a lease, an election, a death. <c>.ci/run</c> runs these when everything else has
/// ended. It overrides the <see cref="CalmAttribute"/> of a class.</summary>
public sealed class TimedAttribute() : TierAttribute(Timed);

/// <summary>Runs in <c>.ci/full</c> only. Not for a test that the table of rules names.</summary>
public sealed class FullAttribute() : TierAttribute(Full);
