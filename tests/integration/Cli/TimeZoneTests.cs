using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Times are printed as <c>date</c> prints them.</summary>
[Calm]
[Collection(Alone.Name)]
public sealed class TimeZoneTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("CET-1CEST")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3")]
    [InlineData("<+0530>-5:30")]
    [InlineData("PST8PDT,M3.2.0,M11.1.0")]
    [InlineData("UTC0")]
    [InlineData("Nowhere")]
    public async Task Events_ZoneInPosixForm_IsThatOfDate(string zone)
    {
        DateTimeOffset[] times =
        [
            new(2026, 1, 15, 12, 0, 0, TimeSpan.Zero),
            new(2026, 3, 20, 12, 0, 0, TimeSpan.Zero),
            new(2026, 7, 15, 12, 0, 0, TimeSpan.Zero),
            new(2026, 10, 28, 12, 0, 0, TimeSpan.Zero),
        ];
        await using var served = await ServedSocket.StartAsync();
        served.Source.Past([.. times.Select((at, i) => FakeDaemon.Event(i + 1, "node.up", "n1") with { At = at })]);

        var printed = await RunProgram.ToEndAsync(
            RunProgram.Drcm,
            ["events", "tail", "-n", "9", "--socket", served.Path],
            Token,
            ("TZ", zone)
        );

        var expected = new List<string>();
        foreach (var at in times)
            expected.Add(
                (
                    await RunProgram.ToEndAsync(
                        "date",
                        ["-d", $"@{at.ToUnixTimeSeconds()}", "+%F %T"],
                        Token,
                        ("TZ", zone)
                    )
                ).Output.Trim()
            );
        Assert.Equal(expected, printed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l[8..27]));
    }
}
