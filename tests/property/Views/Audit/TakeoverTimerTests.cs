using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Property.Tests.Views.Audit;

/// <summary>Which starts count as takeover or failback, and their durations.</summary>
public sealed class TakeoverTimerTests
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1.5);

    [Theory]
    [InlineData("die n1|expire n1 by n2 n3|run", "takeover death")]
    [InlineData("command standby n1|run", "takeover standby")]
    [InlineData("leave n1|run", "takeover shutdown")]
    [InlineData("trouble n1 disk full|run", "takeover trouble")]
    [InlineData("command move ip:web1@n1 n2|run", "takeover operator")]
    [InlineData("config three-keep|run|leave n1|run|command move service:web@n1 n2|run", "takeover operator")]
    [InlineData("fail service:web@n2 on n2 3|run", "takeover failures")]
    [InlineData("command standby n1|run|command activate n1|run", "failback failback")]
    public void Move_HasItsCause(string story, string expected)
    {
        var moves = Play(story);

        Assert.NotEmpty(moves);
        Assert.Equal(expected, $"{(moves[^1].IsFailback ? "failback" : "takeover")} {moves[^1].Cause.Word()}");
    }

    [Fact]
    public void FirstStarts_AreNoTakeovers() => Assert.Empty(Play("run"));

    [Fact]
    public void Death_CountsFromTheNewestKeepAlive()
    {
        var moves = Play("die n1|expire n1 by n2 n3|run");

        Assert.All(moves, m => Assert.True(m.Duration >= Silence + Pace, $"{m}"));
    }

    [Fact]
    public void OrderlyMove_CountsFromTheRevocation()
    {
        var move = Play("command move ip:web1@n1 n2|run")[^1];

        // Revoked, stopped, assigned, started: each may have a log entry of its own or share one.
        Assert.InRange(move.Duration, Pace, Pace * 4);
    }

    [Fact]
    public void History_IsSkipped()
    {
        var run = new StoryRun();
        Run(run, "die n1|expire n1 by n2 n3|run");
        var timer = new TakeoverTimer();
        var state = ClusterState.Empty;
        foreach (var (index, batch, _) in run.Cluster.Log)
        {
            state = Transition.Apply(state, index, batch).State;
            timer.Skip(state);
        }

        Assert.Empty(timer.Applied(Pace, state, [], _ => null));
    }

    private static List<Move> Play(string story)
    {
        var run = new StoryRun();
        Run(run, story);
        var (timer, moves, state, now) = (new TakeoverTimer(), new List<Move>(), ClusterState.Empty, TimeSpan.Zero);
        foreach (var (index, batch, _) in run.Cluster.Log)
        {
            var applied = Transition.Apply(state, index, batch);
            state = applied.State;
            now += Pace;
            moves.AddRange(timer.Applied(now, state, applied.Events, _ => Silence));
        }
        return moves;
    }

    private static void Run(StoryRun run, string story)
    {
        foreach (var line in (string[])["config three", "boot n1 n2 n3", "quietly run", .. story.Split('|')])
            Verbs.Run(run, line);
    }
}
