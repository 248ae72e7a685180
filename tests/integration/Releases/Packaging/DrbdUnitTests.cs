using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>When a host shuts down, DRBD stops after drcm. At boot, drcm does not wait for DRBD.</summary>
public sealed class DrbdUnitTests
{
    private const string Daemon = "drcm.service";
    private const string Order = "drcm-drbd.service";

    private static readonly string Folder = Path.Combine(RepositoryScripts.Root, "packaging");

    /// <summary>An order between two units applies to their starts as well.</summary>
    [Fact]
    public void Units_DrbdWaitsForItsPeerAtBoot_TheDaemonIsNotOrderedAfterIt()
    {
        Assert.Contains(Order, Named(Daemon, "Wants"));
        Assert.Contains("drbd.service", Named(Order, "After"));
        Assert.Contains("remote-fs.target", Named(Order, "After"));
        Assert.Equal([Order], Named("drbd@.service.d/drcm.conf", "Before"));
        Assert.Empty(Named(Order, "Before"));
        Assert.DoesNotContain(Named(Daemon, "After"), unit => unit.Contains("drbd", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("stopping", $"stop {Daemon}\n")]
    [InlineData("running", "")]
    public async Task Stop_OnlyAtAShutdown_WaitsForTheDaemon(string state, string asked)
    {
        using var programs = new TemporaryDirectory();
        programs.Write(
            "systemctl",
            $"#!/bin/sh\nif [ \"$1\" = is-system-running ]; then echo {state}; else echo \"$*\"; fi\n",
            isProgram: true
        );

        var result = await RunProgram.ToEndAsync(
            "/usr/bin/env",
            [$"PATH={programs.Root}", Path.Combine(Folder, "stop-before-drbd")],
            TestContext.Current.CancellationToken
        );

        Assert.Equal((0, asked, ""), (result.Exit, result.Output, result.Errors));
    }

    private static string[] Named(string unit, string setting) =>
        [
            .. File.ReadLines(Path.Combine(Folder, "systemd", unit))
                .Where(l => l.StartsWith($"{setting}=", StringComparison.Ordinal))
                .SelectMany(l => l.Split('=')[1].Split(' ')),
        ];
}
