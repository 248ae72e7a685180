using Drcm.Node.History.Audit;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>Removal of old history when the wall clock jumps.</summary>
public sealed class HistoryAgeTests : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan TenYears = TimeSpan.FromDays(3650);

    private readonly AuditFile _file = new();
    private readonly RealisticLog _log = new RealisticLog(2, 7).Grow(300, TimeSpan.FromMinutes(30));
    private readonly AuditDatabase _database;
    private readonly AuditOptions _options;

    public HistoryAgeTests()
    {
        _file.Project(_log.Entries);
        _database = AuditDatabase.Open(_file.Path);
        _options = new AuditOptions(_file.Path, TimeSpan.FromDays(400), long.MaxValue);
    }

    public void Dispose()
    {
        _database.Dispose();
        _file.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Prune_ClockTenYearsAheadForADay_NothingGoes(bool wasSeenBefore)
    {
        if (wasSeenBefore)
            Assert.Equal(0, Look(_log.At, TimeSpan.Zero));

        var pruned = Enumerable
            .Range(0, 24)
            .Sum(h => Look(_log.At + TenYears + (h * Hour), h == 0 && !wasSeenBefore ? TimeSpan.Zero : Hour));

        Assert.Equal(0, pruned);
        Assert.Equal(0, Look(_log.At + TimeSpan.FromDays(1), Hour));
    }

    [Fact]
    public void Prune_AYearAndMoreOfService_OldEventsGo()
    {
        var day = TimeSpan.FromDays(1);

        var pruned = Enumerable.Range(0, 402).Sum(d => Look(_log.At + (d * day), day));

        Assert.Equal(_log.Events, pruned);
    }

    [Fact]
    public void Prune_AfterYearsWithoutTheDaemon_TheClockCatchesUp()
    {
        var day = TimeSpan.FromDays(1);

        Assert.Equal(0, Look(_log.At + TenYears, TimeSpan.Zero));
        var pruned = Enumerable.Range(1, 202).Sum(d => Look(_log.At + TenYears + (d * day), day));

        Assert.Equal(_log.Events, pruned);
    }

    /// <summary>The clocks of the first hosts were not set when the cluster was created.</summary>
    [Fact]
    public void Prune_FirstEventsOf1970_AreAsOldAsTheirNeighbours()
    {
        _file.Change($"update event_rows set at_ms = 1000 where id / 2048 <= {_log.Entries[50].Index}");

        Assert.Equal(0, AuditRetention.Prune(_database, _options, _log.At));
        Assert.Equal(_log.Events, AuditRetention.Prune(_database, _options, _log.At + TimeSpan.FromDays(402)));
    }

    /// <summary>The clock of a former leader was ahead.</summary>
    [Fact]
    public void Prune_OneStampInTheFuture_KeepsNobodyElse()
    {
        _file.Change(
            $"update event_rows set at_ms = at_ms + {(long)TenYears.TotalMilliseconds} where id / 2048 = "
                + $"{_log.Entries[50].Index}"
        );

        Assert.Equal(_log.Events, AuditRetention.Prune(_database, _options, _log.At + TimeSpan.FromDays(402)));
    }

    [Fact]
    public void Advance_ClockOf1970_StandsStill()
    {
        var known = HistoryClock.Advance(_database, _log.At, TimeSpan.Zero);

        Assert.Equal(known, HistoryClock.Advance(_database, DateTimeOffset.UnixEpoch + Hour, Hour));
    }

    private int Look(DateTimeOffset wall, TimeSpan elapsed) =>
        AuditRetention.Prune(_database, _options, HistoryClock.Advance(_database, wall, elapsed));
}
