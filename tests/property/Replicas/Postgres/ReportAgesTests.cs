using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>With the default <c>hang_timeout</c> of 7 s.</summary>
public sealed class ReportAgesTests
{
    private static readonly ReplicaReport Report = new("shop", "n1.1", ReplicaRole.Primary, default);

    private readonly ReportAges _ages = new();
    private TimeSpan _now;

    [Theory]
    [InlineData(2, 0, false, false)]
    [InlineData(3, 3, true, false)]
    [InlineData(6, 6, true, false)]
    [InlineData(7, 7, true, true)]
    public void Of_NoPollEnds_IsLateAndThenHung(int seconds, int age, bool isLate, bool isHung)
    {
        _ages.Renew(_now, "shop");

        var aged = After(seconds);

        Assert.Equal((age, isLate, isHung, isHung), (aged.Age.Seconds, aged.IsLate, aged.IsHung, aged.IsUnable));
    }

    [Fact]
    public void Of_ReportHasNoAge_StaysAsItIs() => Assert.Equal(Report, After(60));

    [Fact]
    public void Of_OnlyAnotherDatabaseIsPolled_IsHung()
    {
        _ages.Renew(_now, "shop");
        _ = After(6);
        _ages.Renew(_now, "wiki");

        Assert.True(After(1).IsHung);
    }

    [Fact]
    public void Of_PollsEndWhileAWriteWaits_IsHung()
    {
        _ages.Renew(_now, "shop");

        Assert.True(After(1, Report with { Age = TimeSpan.FromSeconds(7) }).IsHung);
    }

    [Fact]
    public void Of_PollEndsAfterAHang_StaysLateForAWhile()
    {
        _ages.Renew(_now, "shop");
        _ = After(30);

        bool[] isLate =
        [
            .. Enumerable
                .Range(0, 6)
                .Select(_ =>
                {
                    _ages.Renew(_now, "shop");
                    var aged = After(1);
                    Assert.False(aged.IsHung);
                    return aged.IsLate;
                }),
        ];

        Assert.Equal([true, true, true, true, false, false], isLate);
    }

    [Fact]
    public void Of_WholeHostHasPaused_StaysAsItIs()
    {
        _ages.Renew(_now, "shop");
        _now += TimeSpan.FromMinutes(1);

        Assert.Equal(Report, After(1));
    }

    [Fact]
    public void Of_ClusterIsBeingUpgraded_OnlyAHangCounts()
    {
        _ages.Renew(_now, "shop");

        Assert.False(After(6, level: FeatureLevel.Fifth).IsLate);
        Assert.True(After(1, level: FeatureLevel.Fifth).IsHung);
    }

    private ReplicaReport After(int seconds, ReplicaReport? report = null, int level = FeatureLevel.Newest)
    {
        ReplicaReport aged = Report;
        for (var second = 0; second < seconds; second++)
            aged = _ages.Of(_now += TimeSpan.FromSeconds(1), [report ?? Report], null, level)[0];
        return aged;
    }
}
