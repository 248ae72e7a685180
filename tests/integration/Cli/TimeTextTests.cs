using Drcm.StateMachine.Views.Text;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Times as people type them, and as programs print them.</summary>
public sealed class TimeTextTests
{
    /// <summary>A Sunday, at 10:00 wherever the tests run.</summary>
    private static readonly DateTimeOffset Now = new(new DateTime(2026, 11, 22, 10, 0, 0, DateTimeKind.Local));

    [Theory]
    [InlineData("24h", 24)]
    [InlineData("7d", 168)]
    [InlineData("90m", 1.5)]
    [InlineData("1.5h", 1.5)]
    [InlineData("30m ago", 0.5)]
    [InlineData("30 minutes ago", 0.5)]
    [InlineData("1h30m", 1.5)]
    [InlineData("2 Weeks", 336)]
    [InlineData("now", 0)]
    public void Read_Span_IsThatLongAgo(string text, double hours)
    {
        Assert.Null(TimeReader.Read(text, Now, TimeRange.Past, out var at));
        Assert.Equal(Now.AddHours(-hours), at);
    }

    [Theory]
    [InlineData("2026-11-21T09:30", "2026-11-21 09:30:00")]
    [InlineData("2026-11-21 09:30", "2026-11-21 09:30:00")]
    [InlineData("2026-11-21", "2026-11-21 00:00:00")]
    [InlineData("2026/11/21 9:30", "2026-11-21 09:30:00")]
    [InlineData("20261121T0930", "2026-11-21 09:30:00")]
    [InlineData("21.11.2026 09:30", "2026-11-21 09:30:00")]
    [InlineData("11/21/2026 09:30", "2026-11-21 09:30:00")]
    [InlineData("21/11/2026", "2026-11-21 00:00:00")]
    [InlineData("11/11/2026", "2026-11-11 00:00:00")]
    [InlineData("Nov 21 09:30:05", "2026-11-21 09:30:05")]
    [InlineData("Dec 24 18:00", "2025-12-24 18:00:00")]
    [InlineData("Sat 21 Nov 2026, 9:30 PM", "2026-11-21 21:30:00")]
    [InlineData("9:30", "2026-11-22 09:30:00")]
    [InlineData("22:10", "2026-11-21 22:10:00")]
    [InlineData("12:05am", "2026-11-22 00:05:00")]
    [InlineData("yesterday", "2026-11-21 00:00:00")]
    [InlineData("yesterday 22:10", "2026-11-21 22:10:00")]
    [InlineData("today at 08:00", "2026-11-22 08:00:00")]
    public void Read_TimeWithoutZone_IsLocal(string text, string expected)
    {
        Assert.Null(TimeReader.Read(text, Now, TimeRange.Past, out var at));
        Assert.Equal(expected, at.LocalDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData("2026-11-20T09:30:05Z")]
    [InlineData("2026-11-20T09:30:05.000+00:00")]
    [InlineData("2026-11-20 10:30:05+01:00")]
    [InlineData("2026-11-20 04:30:05 -0500")]
    [InlineData("Fri Nov 20 09:30:05 UTC 2026")]
    [InlineData("Fri, 20 Nov 2026 09:30:05 GMT")]
    [InlineData("@1795167005")]
    public void Read_TimeWithZone_IsThatMoment(string text)
    {
        Assert.Null(TimeReader.Read(text, Now, TimeRange.Past, out var at));
        Assert.Equal(new DateTimeOffset(2026, 11, 20, 9, 30, 5, TimeSpan.Zero), at);
    }

    [Theory]
    [InlineData("2h", "2026-11-22 12:00")]
    [InlineData("22:10", "2026-11-22 22:10")]
    [InlineData("08:00", "2026-11-23 08:00")]
    [InlineData("tomorrow", "2026-11-23 00:00")]
    public void Read_TimeToCome_IsTheNextOne(string text, string expected)
    {
        Assert.Null(TimeReader.Read(text, Now, TimeRange.ToCome, out var at));
        Assert.Equal(expected, at.LocalDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData("05/06/2026", "may be one of two days; write 2026-06-05 or 2026-05-06")]
    [InlineData("2030-01-01", "is still to come; name a time that has passed")]
    [InlineData("2026-13-01", "is not a time; write 30m, 24h, 7d, 22:10, yesterday, or 2026-11-22 10:00")]
    public void Read_WhatCannotBeMeant_IsRefusedWithARemedy(string text, string expected)
    {
        var fault = TimeReader.Read(text, Now, TimeRange.Past, out _);
        Assert.Equal(expected, $"{fault?.What}; {fault?.Remedy}");
    }

    [Fact]
    public void Read_NoTimeToCome_IsRefusedWithTimesToCome() =>
        Assert.Equal(
            "write 18:00, 2h, or 2026-12-24 08:00",
            TimeReader.Read("25:00", Now, TimeRange.ToCome, out _)?.Remedy
        );

    [Theory]
    [InlineData("")]
    [InlineData("h")]
    [InlineData("-3h")]
    [InlineData("24")]
    [InlineData("soon")]
    [InlineData("Sunday")]
    [InlineData("2026-02-30")]
    [InlineData("25:00")]
    [InlineData("99999999d")]
    [InlineData("99999999999999999999999d")]
    [InlineData("@99999999999999999")]
    [InlineData("13:00 pm")]
    [InlineData("10:00 11:00")]
    public void Read_Senseless_IsNoTime(string text) =>
        Assert.Equal("is not a time", TimeReader.Read(text, Now, TimeRange.Past, out _)?.What);
}
