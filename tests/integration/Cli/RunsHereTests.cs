using Drcm.Cli.Watching;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary><c>drcm runs-here</c> says yes only if this node runs the resource, and may run it.</summary>
public sealed class RunsHereTests
{
    /// <summary>Longer than any answer of the fake daemon takes.</summary>
    private const double LongLeaseMs = 600_000;

    private static readonly SlotLine Running = FakeDaemon.Status.Slots[0];

    private static readonly ClusterStatus Status = FakeDaemon.Status with
    {
        Cluster = FakeDaemon.Status.Cluster with { LeaseRemainingMs = LongLeaseMs },
        Slots =
        [
            Slot("ip", "web", "n1") with
            {
                Group = "group:site",
            },
            Slot("service", "nginx", "n1") with
            {
                Group = "group:site",
                IsFailing = true,
            },
            Slot("ip", "mail", "n2"),
            Slot("ip", "late", "n1") with
            {
                Phase = SlotPhase.Assigned,
            },
            Slot("service", "dns", "n2"),
            Slot("service", "dns", "n1"),
            Slot("ip", "shop", "n1") with
            {
                Group = "group:shop",
            },
            Slot("ip", "cart", "n1") with
            {
                Group = "group:shop",
            },
            Slot("service", "cart", "n1") with
            {
                Group = "group:shop",
            },
            Slot("application", "shop", "n2"),
            Slot("ip", "ftp", "n1"),
            Slot("service", "ftp", "n1"),
        ],
    };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("web", 0, "yes: web runs on n1\n")]
    [InlineData("web --quiet", 0, "")]
    [InlineData("dns", 0, "yes: dns runs on n1\n")]
    [InlineData("service:dns@n2", 1, "no: service:dns runs on n2, and this is n1\n")]
    [InlineData("mail", 1, "no: ip:mail runs on n2, and this is n1\n")]
    [InlineData("late", 1, "no: ip:late does not run; see drcm why ip:late\n")]
    [InlineData("site", 1, "no: service:nginx does not run; see drcm why service:nginx\n")]
    [InlineData("shop", 0, "yes: shop runs on n1\n")]
    [InlineData("cart", 0, "yes: cart runs on n1\n")]
    [InlineData("ip:ftp", 0, "yes: ip:ftp runs on n1\n")]
    [InlineData("ftp", 2, "")]
    [InlineData("wbe", 2, "")]
    public async Task RunsHere_WithALease_AnswersWithItsExitCode(string words, int exit, string output)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Status;

        var result = await RunCommand.ToEndAsync(["runs-here", .. words.Split(' '), "--socket", served.Path], Test);

        Assert.Equal((exit, output), (result.Exit, result.Output));
    }

    [Fact]
    public async Task RunsHere_OwnerWhoseLeaseHasEnded_DoesNotSayYes()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Status with { Cluster = Status.Cluster with { LeaseRemainingMs = 0 } };

        var result = await RunCommand.ToEndAsync(["runs-here", "web", "--socket", served.Path], Test);

        Assert.Equal((3, ""), (result.Exit, result.Output));
    }

    [Fact]
    public void Answer_LeaseHasEndedOnTheWay_DoesNotSayYes() =>
        Assert.Equal(
            3,
            Assert
                .Throws<ControlException>(() =>
                    RunsHereCommand.Answer(Status, TimeSpan.FromMilliseconds(LongLeaseMs), "web")
                )
                .Code
        );

    [Fact]
    public void Answer_RemovedNode_IsNo() =>
        Assert.Equal(1, RunsHereCommand.Answer(Status with { IsRemoved = true }, TimeSpan.Zero, "web").Exit);

    [Fact]
    public async Task RunsHere_WithoutADaemon_DoesNotSayYes()
    {
        var result = await RunCommand.ToEndAsync(["runs-here", "web", "--socket", "/nonexistent/drcm.sock"], Test);

        Assert.Equal((3, ""), (result.Exit, result.Output));
    }

    private static SlotLine Slot(string kind, string nickname, string owner) =>
        Running with
        {
            Slot = $"{kind}:{nickname}@{owner}",
            Kind = kind,
            Nickname = nickname,
            Home = owner,
            Owner = owner,
        };
}
