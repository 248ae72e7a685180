using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>The text of an alert, for a reader who has just been woken.</summary>
public sealed class AlertTextTests
{
    private static readonly DateTimeOffset Since = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly AlertText Text = new(new NodeId("n2"), TimeSpan.FromHours(1));

    private static readonly AlertItem Down = new(
        IncidentKind.NodeDown,
        "n1",
        AlertStep.Opened,
        AlertSeverity.Warning,
        Since,
        Since.AddSeconds(10),
        "n1 is down",
        "n1 is dead: n2 and n3, a majority of 3 voters, have heard nothing of it for 1.5 s. By now ip:web runs on n2.",
        1
    );

    [Fact]
    public void SubjectAndShort_ClusterHasAName_ShowIt()
    {
        var named = new AlertText(new NodeId("n2"), TimeSpan.Zero) { Cluster = "shop" };

        Assert.Equal("[drcm] [shop] warning: n1 is down", named.Subject([Down]));
        Assert.Equal("drcm [shop] warning: n1 is down", named.Short([Down]));
    }

    [Fact]
    public void Body_OneIncident_SaysWhatSinceWhyAndWhatToDo() =>
        Assert.Equal(
            """
            warning: n1 is down

              since   2026-01-02 04:04:05 +01:00 (10 s ago)
              why     n1 is dead: n2 and n3, a majority of 3 voters, have heard nothing
                      of it for 1.5 s. By now ip:web runs on n2.
              do      Is the host on, and its network up? Start it, or drcmd on it
                      (systemctl status drcm): n1 rejoins by itself and takes its
                      resources back.
              type    drcm why n1
                      drcm events tail --node n1 --since 1h


            -- 
            drcm on n2, 2026-01-02 04:04:15 +01:00. Sent again every 4 hours while it lasts, and once
            when it is over. To silence it: drcm alerts silence n1 8h

            """,
            Text.Body([Down], Since.AddSeconds(10), 4096)
        );

    [Fact]
    public void Body_Over_SaysHowLong() =>
        Assert.Equal(
            """
            over: n1 is up again

              was     2026-01-02 04:04:05 +01:00 until 2026-01-02 05:04:05 +01:00
              why     It was: n1 is down.


            -- 
            drcm on n2, 2026-01-02 05:04:10 +01:00. 

            """,
            Text.Body(
                [
                    Down with
                    {
                        Step = AlertStep.Recovered,
                        What = "n1 is up again",
                        Why = "It was: n1 is down.",
                        At = Since.AddHours(1),
                    },
                ],
                Since.AddSeconds(3605),
                4096
            )
        );

    [Fact]
    public void Subject_Digest_CountsTheOthers()
    {
        var web = Down with
        {
            Kind = IncidentKind.NotRunning,
            Subject = "ip:web@n1",
            Severity = AlertSeverity.Critical,
            What = "ip:web runs nowhere",
        };

        Assert.Equal("[drcm] critical: ip:web runs nowhere (and 1 more)", Text.Subject([web, Down]));
        Assert.Equal("drcm critical: ip:web runs nowhere +1 more", Text.Short([web, Down]));
    }

    [Theory]
    [InlineData(2600)]
    [InlineData(64 * 1024)]
    public void Body_Flood_StaysWithinItsBoundAndLeavesNothingOutInSilence(int bytes)
    {
        ImmutableArray<AlertItem> flood =
        [
            .. Enumerable.Range(0, 200).Select(i => Down with { Subject = $"n{i}", What = $"n{i} is down" }),
        ];

        var body = Text.Body(flood, Since, bytes);

        Assert.InRange(System.Text.Encoding.UTF8.GetByteCount(body), 1, bytes);
        var named = body.Split('\n').Count(l => l.StartsWith("warning: ", StringComparison.Ordinal));
        Assert.Contains($"and {200 - named} more: drcm alerts list\n", body, StringComparison.Ordinal);
    }

    [Fact]
    public void Short_LongName_FitsAPhone() =>
        Assert.InRange(
            Text.Short([Down with { What = new string('x', 400) }, Down]).Length,
            1,
            AlertText.ShortCharsMax
        );

    [Fact]
    public void EveryKind_HasHelpAndAWord()
    {
        foreach (var kind in Enum.GetValues<IncidentKind>())
        {
            Assert.NotEmpty(AlertHelp.Of(kind, "n1", ClusterState.Empty).Do);
            Assert.NotEmpty(AlertHelp.Of(kind, "n1", ClusterState.Empty).Type);
            Assert.Equal(kind, IncidentKinds.Split($"{kind.Word()}:n1").Kind);
        }
    }
}
