using Drcm.Node.Loop;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>What follows from measured pauses, in a cluster with D = 1.5 s and L = 1 s.</summary>
public sealed class TimingAdviceTests
{
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 0, 30, 0, TimeSpan.Zero);
    private static readonly string Text = new NewNode("n1", "h1", "10.0.0.1", IsWitness: false).FirstFile();

    private static readonly ClusterState Cluster = Cluster3.Apply(
        ClusterState.Empty,
        new ClusterConfigured(CanonicalText.Render(CmConfigReader.Read(Text).Definition!))
    );

    [Theory]
    [InlineData(0, 0, 0, false, 1500)]
    [InlineData(335, 10, 0, false, 1500)]
    [InlineData(336, 10, 0, false, 300)]
    [InlineData(336, 10, 0, true, 1500)]
    [InlineData(336, 10, 40, false, 900)]
    [InlineData(336, 350, 0, false, 1500)]
    [InlineData(1, 351, 0, true, 3000)]
    [InlineData(1, 9000, 0, false, 0)]
    public void Of_Pauses_AdvisesTheShortestWithAMargin(int hours, int length, int trip, bool lacks, double advised)
    {
        var pauses = Enumerable.Range(0, hours).Select(hour => Ago(hour, length));

        var advice = TimingAdvice.Of(Cluster, pauses, new(TimeSpan.FromMilliseconds(trip)), lacks ? ["n2"] : []);

        Assert.Equal(advised, advice.Settings.SingleOrDefault(s => s.IsAdvised)?.DeadAfterMs ?? 0);
    }

    [Fact]
    public void Of_LongerLease_CountsFromADeadTimeOfOneSecond()
    {
        var advice = TimingAdvice.Of(Cluster, [], new(TimeSpan.Zero), [], isLonger: true);

        Assert.Equal([140, 273, 510, 1033, 2366], advice.Settings.Take(5).Select(s => s.ToleratedMs));
    }

    [Fact]
    public void Of_SeveralPausesInAnHour_CountsTheLongest()
    {
        Pause[] pauses = [Ago(0, 700), Ago(1, 800), Ago(2, 900), Ago(2, 1300)];

        var advice = TimingAdvice.Of(Cluster, pauses, new(TimeSpan.Zero), []);

        Assert.Equal([1300, 800, 700], advice.Pauses.Select(p => p.LengthMs));
        Assert.Equal([3, 3, 3, 2, 0, 0, 0], advice.Settings.Select(s => s.LostLeases));
        Assert.Equal([3, 3, 1, 1, 0, 0, 0], advice.Settings.Select(s => s.FalseDeaths));
    }

    [Theory]
    [InlineData(0, 350, false)]
    [InlineData(23, 351, true)]
    [InlineData(24, 351, false)]
    public void NearMiss_OverHalfOfTheTolerance_LastsADay(int hours, int length, bool isNoted) =>
        Assert.Equal(isNoted, NearMiss.Of([Ago(hours, length)], Cluster, null, Now) is { ToleratedMs: 700 });

    [Fact]
    public void History_FullAndDamaged_KeepsTheLongestOfTheNewestHours()
    {
        var spool = Directory.CreateTempSubdirectory();
        var lines = Enumerable.Range(-840, 840).Select(hour => $"{Now.AddHours(hour).ToUnixTimeSeconds()} n1 1 later");
        File.WriteAllLines(Path.Combine(spool.FullName, "pauses"), [.. lines, "99999999999999 n1 5", "1 n1 -5", "x"]);
        var history = new PauseHistory(spool.FullName, "n2");

        history.Add(Ago(0, 20));
        history.Add(Ago(0, 50));
        history.Add(Ago(0, 30));
        var read = new PauseHistory(spool.FullName, "n2").All;
        spool.Delete(recursive: true);

        Assert.Equal((840, Ago(839, 1), Ago(0, 50)), (read.Length, read[0], read[^1]));
    }

    [Fact]
    public void ElectionTimes_OlderNodesOrAnEditedFile_Stay()
    {
        var upgraded = Cluster3.Apply(Cluster, new FeaturesEnabled(FeatureLevel.Fifth));

        Assert.Null(ElectionTiming.Wanted(Cluster, null));
        Assert.Null(ElectionTiming.Wanted(upgraded, upgraded.ConfiguredAt));
        Assert.Equal(TimeSpan.FromMilliseconds(600), ElectionTiming.Wanted(upgraded, null)?.Lower);
        Assert.NotNull(ElectionTiming.Wanted(upgraded, LogIndex.None));
    }

    private static Pause Ago(int hours, int length) => new(Now.AddHours(-hours), "n1", length, "n2");
}
