using Drcm.Cli.Shell.Forecasts;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

/// <summary>What <c>--dry-run</c> prints.</summary>
public sealed class ForecastPageTests
{
    /// <summary>The slot of the former home ends, and one of the new home begins. That is one resource, which
    /// moves.</summary>
    [Fact]
    public void Of_ResourceWithANewHome_IsOneLine()
    {
        var page = ForecastPage.Of(
            new ForecastAnswer(
                [],
                [],
                [new ForecastStepLine(0, StepKind.Stop, "ip:web@n1", "n1", null, false, "")],
                [],
                [
                    new("ip:web@n1", "n1", null),
                    new("ip:web@n2", null, "n2"),
                    new("service:old@n1", "n1", null),
                    new("service:both@n1", "n1", "n2"),
                    new("service:both@n2", "n2", "n1"),
                    new("service:stays@n1", "n1", "n1"),
                ],
                HasQuorum: true,
                IsSettled: true,
                0
            )
        );

        Assert.Equal(
            [
                "RESOURCE NOW AFTERWARDS",
                "ip:web n1 n2",
                "service:old n1 -",
                "service:both n1 n2",
                "service:both n2 n1",
                "1 other stays where it is.",
            ],
            page.Split('\n')
                .Where(l => l.Length > 0)
                .SkipWhile(l => !l.Contains("AFTERWARDS", StringComparison.Ordinal))
                .Select(l => string.Join(' ', l.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        );
    }

    [Fact]
    public void Of_OneOfSeveralNodesStopsIt_NamesTheNode()
    {
        var answer = new ForecastAnswer(
            [],
            [],
            [],
            [
                new("service:web@n1", 0, 500, true, ""),
                new("service:web@n2", 0, null, true, "n2 is down"),
                new("service:db@n1", 0, 400, true, ""),
            ],
            [new("service:web@n1", "n1", "n1"), new("service:web@n2", "n2", null), new("service:db@n1", "n1", "n1")],
            HasQuorum: true,
            IsSettled: true,
            0
        );
        var page = ForecastPage.Of(answer);

        Assert.Contains(
            "\nservice:web@n2 stays down: n2 is down\nservice:web@n1 is away for 0.5 s\nservice:db is away for 0.4 s\n",
            page,
            StringComparison.Ordinal
        );
        Assert.Equal(
            "service:web@n2 stays down; service:web@n1 is away the longest, for 0.5 s",
            ForecastPage.Summary(answer)
        );
    }

    [Fact]
    public void Of_StopThatFailsAgainAndAgain_IsOneLine()
    {
        ForecastStepLine Stop(double at) => new(at, StepKind.Stop, "service:db@n1", "n1", null, true, "it hangs");
        var page = ForecastPage.Of(
            new ForecastAnswer([], [], [Stop(0), Stop(600), Stop(1200)], [], [], HasQuorum: true, IsSettled: true, 0)
        );

        var line = Assert.Single(page.Split('\n'), l => l.Contains("service:db", StringComparison.Ordinal));
        Assert.Matches("^0.0 s +stop +service:db +n1 +unknown, fails 3 times +it hangs$", line);
    }
}
