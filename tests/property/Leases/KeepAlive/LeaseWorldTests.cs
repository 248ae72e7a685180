using Drcm.Property.Tests.Leases.KeepAlive.World;
using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>Random schedules over real lease cores. Every tick is checked for safety. Then all faults end, and the
/// resource must run again.</summary>
public sealed class LeaseWorldTests(ITestOutputHelper output)
{
    private const int FaultyTicks = 500;

    /// <summary>Four times D for expiries and readmissions, and the same again for what was in progress.</summary>
    private const int CalmTicks = 200;

    /// <summary><c>DRCM_SEEDS</c> sets a greater number for a long search.</summary>
    private static readonly ulong SeedsPerRun = ulong.TryParse(
        Environment.GetEnvironmentVariable("DRCM_SEEDS"),
        out var seeds
    )
        ? seeds
        : 60;

    private const int SeedsPerVariant = 400;

    /// <summary>A broken protocol and the first seed to try. If a violation is rare, this seed is known to cause it, to
    /// save time.</summary>
    public static TheoryData<string, ulong> Variants =>
        new()
        {
            { "lease longer than D", 74 },
            { "one voter declares death", 318 },
            { "reports of other tokens and runs count", 100 },
            { "stopped is not final", 624 },
            { "stopped is said while a start action is alive", 133 },
            { "a start action outlives the lease", 1947 },
            { "acts before its node.started", 96 },
            { "lease by one voter", 22 },
            { "lease from the acknowledgement's arrival", 738 },
            { "voter acknowledges what it has expired", 169 },
            { "returns without knowing of its death, epoch not echoed", 1202 },
            { "lagging node expired at once", 47 },
            { "a pause stops the host's clock", 34 },
        };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AtMostOneHostRunsIt_AnyFaults_AndItRunsAgainWhenTheyEnd(bool secondPath)
    {
        var first = secondPath ? 1_000_000UL : 1;
        for (var seed = first; seed < first + SeedsPerRun; seed++)
        {
            var world = Run(seed, WorldRules.All with { SecondPath = secondPath });
            Assert.True(world.Violation is null, Tell(seed, world));
            world.Heal();
            for (var i = 0; i < CalmTicks && !world.HasCalmState; i++)
                world.Step();
            Assert.True(world.Violation is null && world.HasCalmState, Tell(seed, world));
        }
    }

    [Theory]
    [MemberData(nameof(Variants))]
    public void TwoHostsRunIt_RuleSwitchedOff_IsFound(string variant, ulong first)
    {
        for (var seed = first; seed < first + SeedsPerVariant; seed++)
        {
            if (Run(seed, RulesOf(variant)).Violation is not { } violation)
                continue;
            output.WriteLine($"{variant}: found with seed {seed}: {violation}");
            return;
        }
        Assert.Fail($"{variant}: not found with seeds {first} to {first + SeedsPerVariant - 1}");
    }

    /// <summary>O6. Voter n2 loses n3, the owner, and reports it. Then the daemon of n2 or n3 restarts, n2 receives
    /// messages of n3 again, and the leader n1 receives none of n2. When n1 loses n3 as well, it counts n2's promise,
    /// whether n2 has kept it or not.</summary>
    [Theory]
    [InlineData("n2", true, false)]
    [InlineData("n2", false, true)]
    [InlineData("n3", true, false)]
    [InlineData("n3", false, true)]
    public void TwoHostsRunIt_RestartAfterAReport_OnlyIfTheVoterForgetsItsPromise(
        string restarts,
        bool rule,
        bool twice
    )
    {
        var core =
            restarts == "n2"
                ? ProtocolRules.All with
                {
                    PromiseKept = rule,
                }
                : ProtocolRules.All with
                {
                    PromisePerNode = rule,
                };
        var world = new LeaseWorld(1, WorldRules.All with { Core = core }, isCalm: true);
        Pass(world, 60);
        world.MoveTo(Cluster3.N3);
        Pass(world, 60);
        Assert.NotNull(world.Nodes[2].Running);

        world.Cut(Cluster3.N3, Cluster3.N2);
        Pass(world, 30);
        world.Cut(Cluster3.N2, Cluster3.N1);
        world.Kill(new NodeId(restarts), 2);
        world.Mend(Cluster3.N3, Cluster3.N2);
        Pass(world, 20);
        world.Cut(Cluster3.N3, Cluster3.N1);
        world.CutLog(Cluster3.N3);
        for (var i = 0; i < 60 && world.StatusOf(Cluster3.N3) == NodeStatus.Up; i++)
            world.Step();
        Assert.Equal(NodeStatus.Down, world.StatusOf(Cluster3.N3));
        world.Cut(Cluster3.N2, Cluster3.N3);
        world.Mend(Cluster3.N2, Cluster3.N1);
        Pass(world, 60);
        Assert.True(twice == world.Violation is not null, Tell(1, world));
    }

    private static void Pass(LeaseWorld world, int ticks)
    {
        for (var i = 0; i < ticks; i++)
            world.Step();
    }

    private static LeaseWorld Run(ulong seed, WorldRules rules)
    {
        var world = new LeaseWorld(seed, rules);
        while (world.Tick < FaultyTicks && world.Violation is null)
            world.Step();
        return world;
    }

    private static WorldRules RulesOf(string variant)
    {
        var (all, core) = (WorldRules.All, ProtocolRules.All);
        return variant switch
        {
            "lease longer than D" => all with { LeaseFits = false },
            "one voter declares death" => all with { MajorityDeclares = false },
            "reports of other tokens and runs count" => all with { ReportsAreExact = false },
            "stopped is not final" => all with { StoppedIsFinal = false },
            "stopped is said while a start action is alive" => all with { StoppedMeansGone = false },
            "a start action outlives the lease" => all with { StartsDieWithTheLease = false },
            "acts before its node.started" => all with { IntroducesItself = false },
            "lease by one voter" => all with { Core = core with { MajorityLease = false } },
            "lease from the acknowledgement's arrival" => all with { Core = core with { LeaseFromSendTime = false } },
            "voter acknowledges what it has expired" => all with { Core = core with { ExpiryWithholds = false } },
            "returns without knowing of its death, epoch not echoed" => all with
            {
                ReturnsInformed = false,
                Core = core with { EpochEchoed = false },
            },
            "lagging node expired at once" => all with { Core = core with { LagSafe = false } },
            "a pause stops the host's clock" => all with { ClocksRun = false },
            _ => throw new ArgumentException(variant),
        };
    }

    private static string Tell(ulong seed, LeaseWorld world) =>
        $"seed {seed}: {world.Violation ?? "it does not run again"}\n{string.Join('\n', world.Story.TakeLast(60))}";
}
