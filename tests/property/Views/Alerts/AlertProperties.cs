using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>Each incident is alerted exactly once, also when the leader changes.</summary>
public sealed class AlertProperties
{
    /// <summary>The leader changes, and proposals, messages and reports are lost. n3 dies and returns.</summary>
    [Property(MaxTest = 40)]
    public void OncePerIncident_AcrossLeaderChanges(byte[] steps) =>
        Assert.Null(Objection(Run(steps, AlertMistake.None)));

    /// <summary>Senders are restarted at any time. A recipient may get an alert twice, but none is lost.</summary>
    [Property(MaxTest = 40)]
    public void NothingIsLost_WhenSendersRestart(byte[] steps) =>
        Assert.Null(Missed(RunWithRestarts(steps, AlertMistake.None)));

    /// <summary>If n3 goes down again after the first incident is over, the alerts of the new incident are numbered
    /// from 1 again.</summary>
    [Fact]
    public void NothingIsLost_DownAgainAfterItWasOver() =>
        Assert.Null(Missed(RunWithRestarts([9, 0, 162, 6, 14, 6], AlertMistake.None)));

    [Theory]
    [InlineData(nameof(AlertMistake.TellsBeforeTheLogHasIt))]
    [InlineData(nameof(AlertMistake.ForgetsWithTheLeader))]
    public void OncePerIncident_BrokenVariant_IsCaught(string mistake) =>
        Assert.Contains(Scripts(), s => Objection(Run(s, Enum.Parse<AlertMistake>(mistake))) is not null);

    [Fact]
    public void NothingIsLost_BrokenVariant_IsCaught() =>
        Assert.Contains(Scripts(), s => Missed(RunWithRestarts(s, AlertMistake.TakesRaisedForTold)) is not null);

    private static AlertWorld Run(byte[] steps, AlertMistake mistake)
    {
        var world = new AlertWorld(mistake);
        foreach (var step in steps)
        {
            Turn(world, step);
            for (var i = 0; i <= step % 32; i++)
                world.Second((step & 8) != 0, (step & 16) != 0, (step & 32) != 0);
        }
        world.Seconds(60);
        return world;
    }

    private static AlertWorld RunWithRestarts(byte[] steps, AlertMistake mistake)
    {
        var world = new AlertWorld(mistake);
        foreach (var step in steps)
        {
            Turn(world, step);
            for (var i = 0; i <= step % 16; i++)
                world.Second((step & 8) != 0, (step & 16) != 0, (step & 32) != 0);
            if ((step & 64) != 0)
                world.Restart(world.Leader);
        }
        world.Die(AlertWorld.N3);
        world.Seconds(60);
        return world;
    }

    private static void Turn(AlertWorld world, byte step)
    {
        switch (step & 7)
        {
            case 0 or 1:
                world.Die(AlertWorld.N3);
                break;
            case 2 or 3:
                world.Return(AlertWorld.N3);
                break;
            case 4:
                world.Lead(new NodeId("n1"));
                break;
            case 5:
                world.Lead(new NodeId("n2"));
                break;
        }
    }

    /// <summary>Finds an alert that was sent twice. An incident that began at another time is a different
    /// one.</summary>
    private static string? Objection(AlertWorld world)
    {
        var twice = world.Told.GroupBy(t => t).FirstOrDefault(t => t.Count() > 1);
        return twice is null
            ? null
            : $"{twice.Key.Row} was told {twice.Count()} times that {twice.Key.Key}, since {twice.Key.Since:T}, "
                + $"is {twice.Key.Step}";
    }

    /// <summary>At the end n3 is down, so that must be the last alert of each recipient.</summary>
    private static string? Missed(AlertWorld world)
    {
        var last = world.Told.LastOrDefault(t => t.Key == "node-down:n3");
        if (last.Key is null || last.Step == AlertStep.Recovered)
            return "nobody was told that n3 is down";
        var owed = AlertState.Of(world.State).Incidents.FirstOrDefault(i => !i.Value.Owed.IsEmpty);
        return owed.Key is null ? null : $"{owed.Key} is still owed";
    }

    private static IEnumerable<byte[]> Scripts()
    {
        var random = new SplitMix64(7);
        for (var i = 0; i < 60; i++)
            yield return [.. Enumerable.Range(0, 12).Select(_ => (byte)random.Below(256))];
    }
}
