using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Native;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The systemd units, checked against the rules of systemd.exec(5).</summary>
public sealed class UnitTests
{
    /// <summary>A unit with one of these settings does not start if the host refuses the privilege, as in most
    /// containers. So drcmd requests these privileges itself.</summary>
    private static readonly string[] FatalWhenRefused =
    [
        "CPUSchedulingPolicy",
        "CPUSchedulingPriority",
        "CPUAffinity",
        "NUMAPolicy",
        "IOSchedulingClass",
        "IOSchedulingPriority",
        "Nice",
        "AmbientCapabilities",
        "SecureBits",
    ];

    public static TheoryData<string> Units =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(RepositoryScripts.Root, "packaging/systemd"))
                .Select(f => Path.GetFileName(f)),
        ];

    [Theory]
    [InlineData("drcm.service")]
    [InlineData("drcm-witness@.service")]
    public void Unit_OfADaemon_AsksForItsPriority(string name) =>
        Assert.Contains(
            $"Environment={DaemonPriority.Variable}=realtime",
            File.ReadLines(Path.Combine(RepositoryScripts.Root, "packaging/systemd", name))
        );

    /// <summary>systemd-time-wait-sync holds that target back without a limit.</summary>
    [Theory]
    [InlineData("drcm.service")]
    [InlineData("drcm-witness@.service")]
    public void Unit_OfADaemon_MayLockItselfAndDoesNotWaitForATimeServer(string name)
    {
        var lines = File.ReadAllLines(Path.Combine(RepositoryScripts.Root, "packaging/systemd", name));
        var after = lines.Where(l => l.StartsWith("After=", StringComparison.Ordinal)).SelectMany(l => l.Split(' '));
        Assert.Equal(["time-set.target"], after.Where(unit => unit.Contains("time-", StringComparison.Ordinal)));
        Assert.Contains("LimitMEMLOCK=infinity", lines);
    }

    [Theory]
    [MemberData(nameof(Units))]
    public void Unit_NeedsNoPrivilegeToStart(string name)
    {
        var settings = File.ReadLines(Path.Combine(RepositoryScripts.Root, "packaging/systemd", name))
            .Where(l => l.Contains('=', StringComparison.Ordinal) && l[0] != '#')
            .Select(l => l.Split('=')[0])
            .ToList();
        Assert.Contains("ExecStart", settings);
        Assert.DoesNotContain(settings, FatalWhenRefused.Contains);
    }
}
