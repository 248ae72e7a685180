using Drcm.Cli.Changing.Drills;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Drills;

/// <summary>When a drill is refused. Its only resource runs at home on n1, and would move to n2.</summary>
public sealed class DrillPlanTests
{
    private const string Web = "ip:web@n1";

    private static readonly ClusterStatus Healthy = FakeDaemon.Status with
    {
        Nodes = [.. FakeDaemon.Status.Nodes.Select(n => n with { Status = NodeStatus.Up })],
        Slots = [FakeDaemon.Status.Slots[0] with { Owner = "n1", Failures = [] }],
        Protection = [],
    };

    private static readonly ForecastAnswer Moves = new(
        [],
        [],
        [],
        [],
        [new ForecastOwnerLine(Web, "n1", "n2")],
        HasQuorum: true,
        IsSettled: true,
        0
    );

    [Fact]
    public async Task Plan_HealthyCluster_NeedsNoForce() =>
        Assert.Empty((await PlanAsync(Healthy, Moves)).Refusals(isForced: false));

    [Fact]
    public async Task Plan_NodeIsDown_IsRefusedUnlessForced()
    {
        var plan = await PlanAsync(Healthy with { Nodes = FakeDaemon.Status.Nodes }, Moves);

        Assert.StartsWith("1 node down: n3", plan.Refusals(isForced: false)[0], StringComparison.Ordinal);
        Assert.Empty(plan.Refusals(isForced: true));
    }

    [Fact]
    public async Task Plan_RefusedBesideANote_DoesNotListTheNote()
    {
        UnfitLine note = new("n1", "push:wiki", "no space", DateTimeOffset.UnixEpoch, []);
        var status = Healthy with { Nodes = FakeDaemon.Status.Nodes, Unfit = [note] };

        var plan = await PlanAsync(status, Moves);

        Assert.Contains(Health.Of(status).Findings, f => f.Severity == HealthLevel.Good && IsTheNote(f.Text));
        Assert.DoesNotContain(plan.Refusals(isForced: false), IsTheNote);

        static bool IsTheNote(string text) => text.Contains("wiki", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plan_Site_NeedsAMoveToAnotherSite()
    {
        var nodes = Healthy.Nodes.Select(n => n with { Site = n.Name == "n3" ? "bergen" : "oslo" });
        var status = Healthy with { Nodes = [.. nodes] };

        var within = await PlanAsync(status, Moves, "site:oslo");
        var away = await PlanAsync(status, Moves with { Owners = [new(Web, "n1", "n3")] }, "site:oslo");

        Assert.StartsWith("No resource of site:oslo", Assert.Single(within.Obstacles), StringComparison.Ordinal);
        Assert.Empty(away.Obstacles);
    }

    [Theory]
    [InlineData("No quorum")]
    [InlineData("n1 is on standby already")]
    [InlineData("n1 runs no resource")]
    [InlineData("Maintenance is on")]
    [InlineData("No resource of n1 would move")]
    [InlineData("The drill's standby is refused, also with --force: older nodes")]
    [InlineData("The moves and --hold would take")]
    public async Task Plan_NothingCouldBeRehearsed_IsRefusedEvenIfForced(string why)
    {
        var (status, forecast) = why switch
        {
            "No quorum" => (Healthy with { Cluster = Healthy.Cluster with { HasQuorum = false } }, Moves),
            "n1 is on standby already" => (
                Healthy with
                {
                    Nodes = [.. Healthy.Nodes.Select(n => n with { Standby = StandbyKind.Operator })],
                },
                Moves
            ),
            "n1 runs no resource" => (Healthy with { Slots = FakeDaemon.Status.Slots }, Moves),
            "Maintenance is on" => (Healthy with { Cluster = Healthy.Cluster with { InMaintenance = true } }, Moves),
            "No resource of n1 would move" => (
                Healthy,
                Moves with
                {
                    Owners = [new ForecastOwnerLine(Web, "n1", "n1")],
                }
            ),
            "The moves and --hold would take" => (Healthy, Moves with { LastsMs = 3_600_000 }),
            _ => (Healthy, Moves with { Refused = ["older nodes"] }),
        };

        var plan = await PlanAsync(status, forecast);

        Assert.StartsWith(why, Assert.Single(plan.Refusals(isForced: true)), StringComparison.Ordinal);
    }

    private static Task<DrillPlan> PlanAsync(ClusterStatus status, ForecastAnswer forecast, string name = "n1")
    {
        var options = new DrillOptions(
            name,
            [],
            TimeSpan.Zero,
            TimeSpan.Zero,
            TimeSpan.FromMinutes(10),
            IsForced: false
        );
        return DrillPlan.MakeAsync(status, options, _ => Task.FromResult(forecast));
    }
}
