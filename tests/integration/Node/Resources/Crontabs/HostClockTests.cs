using Drcm.Node.Host.Clock;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>Changes the time zone of this process, so no other test runs beside it.</summary>
[Collection(Alone.Name)]
public sealed class HostClockTests : IDisposable
{
    private const string Variable = "TZ";

    private static readonly DateTimeOffset Winter = new(2026, 1, 15, 12, 0, 0, TimeSpan.Zero);

    private readonly string? _former = Environment.GetEnvironmentVariable(Variable);
    private readonly string _zone = Path.GetTempFileName();

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, _former);
        File.Delete(_zone);
        TimeZoneInfo.ClearCachedData();
    }

    /// <summary><c>timedatectl set-timezone</c> replaces the file that describes the zone.</summary>
    [Calm]
    [Fact]
    public void LocalTimeZone_ChangedWhileTheDaemonRuns_IsTheNewOne()
    {
        var clock = new HostClock();
        Environment.SetEnvironmentVariable(Variable, _zone);
        int[] hours = [.. ((string[])["Europe/Berlin", "UTC", "Asia/Tokyo"]).Select(HoursIn)];
        Assert.Equal([1, 0, 9], hours);

        int HoursIn(string zone)
        {
            var file = $"/usr/share/zoneinfo/{zone}";
            Assert.SkipUnless(File.Exists(file), $"{file} is missing: install tzdata");
            File.Copy(file, _zone, overwrite: true);
            return clock.LocalTimeZone.GetUtcOffset(Winter).Hours;
        }
    }

    [Fact]
    public void LocalTimeZone_RuleInsteadOfAFile_StaysInForce()
    {
        Environment.SetEnvironmentVariable(Variable, "CET-1CEST");
        var clock = new HostClock();
        int[] hours = [clock.LocalTimeZone.GetUtcOffset(Winter).Hours, clock.LocalTimeZone.GetUtcOffset(Winter).Hours];
        Assert.Equal([1, 1], hours);
    }
}
