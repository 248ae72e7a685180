using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Property.Tests.Views.Audit;

/// <summary>Which moves are failovers, and how many.</summary>
public sealed class FailoverCounterTests
{
    private const string Plain = "config three|boot n1 n2 n3|run|";
    private const string Begin = "|copy shop on n1 n2 n3|command begin shop on n1|run|";
    private const string Database = $"upgrade n1 n2 n3|config three-postgres{Begin}";
    private const string Death = "die n1|expire n1 by n2 n3|leader n2|run|boot n1|run|";

    [Theory]
    [InlineData($"{Plain}{Death}", "n1: 1 death")]
    [InlineData($"{Plain}{Death}{Death}", "n1: 2 death")]
    [InlineData($"{Plain}trouble n1 disk full|run", "n1: 1 trouble")]
    [InlineData($"{Plain}fail service:web@n2 on n2 3|run", "n2: 1 failures")]
    [InlineData($"{Plain}command standby n1|run|command activate n1|run", "")]
    [InlineData($"{Plain}leave n1|run", "")]
    [InlineData($"{Database}{Death}die n2|expire n2 by n1 n3|leader n1|run", "n1: 1 death, n2: 1 death")]
    [InlineData($"{Database}hang shop on n1|run", "n1: 1 primary")]
    [InlineData($"{Database}command standby n1|run", "")]
    [InlineData($"upgrade n1 n2 n3|config three-postgres-home{Begin}{Death}", "n1: 1 death")]
    public void Add_MovesOfAStory_CountsEachFaultOnce(string story, string expected)
    {
        var (counter, moves) = Play(story);

        Assert.NotEmpty(moves);
        var counted = counter.Newest.Select(f => $"{f.Key}: {f.Value.Number} {f.Value.Cause.Word()}");
        Assert.Equal(expected, string.Join(", ", counted));
    }

    [Fact]
    public void Add_DeadHostWithSeveralSlots_LastsAsLongAsTheSlowestMove()
    {
        var (counter, moves) = Play(Plain + Death);

        var durations = moves.Where(move => move.Cause == AuditCause.Death).Select(move => move.Duration).ToArray();
        Assert.True(durations.Length > 1);
        Assert.Equal(durations.Max(), Assert.Single(counter.Newest).Value.Duration);
    }

    [Fact]
    public void Add_DeadNodeIsStillHeard_IncludesTheTimeOfItsExpiry() =>
        Assert.Equal(Duration(Plain + Death), Duration(Plain + Death, heardAgo: 0));

    [Fact]
    public void Add_PrimaryHung_IncludesTheHang()
    {
        const string Story = $"{Database}hang shop on n1|run";

        Assert.Equal(TimeSpan.FromSeconds(5), Duration(Story, hungFor: 6) - Duration(Story, hungFor: 1));
    }

    private static TimeSpan Duration(string story, double heardAgo = 1.5, int hungFor = 0) =>
        Assert.Single(Play(story, heardAgo, hungFor).Counter.Newest).Value.Duration;

    private static (FailoverCounter Counter, List<Move> Moves) Play(
        string story,
        double heardAgo = 1.5,
        int hungFor = 0
    )
    {
        var run = new StoryRun();
        foreach (var line in story.Split('|', StringSplitOptions.RemoveEmptyEntries))
            Verbs.Run(run, line);
        var (timer, counter, moves) = (new TakeoverTimer(), new FailoverCounter(), new List<Move>());
        var state = ClusterState.Empty;
        foreach (var (index, batch, _) in run.Cluster.Log)
        {
            var (applied, now) = (Transition.Apply(state, index, batch), TimeSpan.FromSeconds(index.Value));
            state = applied.State;
            var events = applied.Events.Select(e =>
                e.Event.Event is DatabaseTakeoverBegun begun
                    ? e with
                    {
                        Event = e.Event with { Event = begun with { Delay = TimeSpan.FromSeconds(hungFor) } },
                    }
                    : e
            );
            foreach (var move in timer.Applied(now, state, [.. events], _ => TimeSpan.FromSeconds(heardAgo)))
            {
                counter.Add(now, move);
                moves.Add(move);
            }
        }
        return (counter, moves);
    }
}
