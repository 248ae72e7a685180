using System.Diagnostics;
using System.Text.Json;
using Drcm.Cli.Changing.Drills;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Drills;

/// <summary><c>drcm drill</c> with real daemons: however it ends, the cluster is as it was before. The drills are
/// forced, because a cluster of tests may be degraded by what its host lacks.</summary>
[Calm]
public sealed class DrillStories : IDisposable
{
    private static readonly string[] Drill = ["drill", "n1", "--yes", "--force"];

    private readonly DrillSite _site = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _site.Dispose();

    /// <summary>n1 also runs two resources of other nodes: one that an operator wants there, and one that has
    /// stayed.</summary>
    [Fact]
    public async Task Drill_GroupsManualFailbackAndGuests_IsMeasuredAndLeavesNoTrace()
    {
        await _site.StartAsync(", local");
        await _site.MoveAsync("service:mail@n2", "n1", DateTimeOffset.UtcNow.AddHours(5));
        await _site.MoveAsync("service:jobs@n3", "n1");
        await _site.MoveAsync("service:jobs@n3", null);
        var (before, done) = (await _site.PictureAsync(), _site.Done);

        var refused = await _site.RunAsync("drill", "n1", "--yes");
        Assert.Equal(1, refused.Exit);
        Assert.Contains("1 resource moved by an operator: service:mail@n2", refused.Errors, StringComparison.Ordinal);
        Assert.Contains(
            "service:local@n1 would stay on n1: it has no backup node.",
            refused.Errors,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("service:ntp", refused.Errors, StringComparison.Ordinal);
        var unasked = await _site.RunAsync("drill", "n1", "--force");
        Assert.Equal(2, unasked.Exit);
        Assert.Matches("start +service:httpd +n2", unasked.Output);
        Assert.Equal(DrillOutcome.Planned, ReportOf(await _site.RunAsync([.. Drill, "--dry-run", "--json"])).Outcome);
        Assert.Equal(done, _site.Done);

        _site.AwaitProbe();
        var result = await _site.RunAsync([
            .. Drill,
            "--hold",
            "0",
            "--probe",
            _site.Probe,
            "--probe",
            "true",
            "--json",
        ]);

        var report = ReportOf(result);
        Assert.True((result.Exit, report.Outcome) == (0, DrillOutcome.Passed), result.Output);
        Assert.Equal(before, await _site.PictureAsync());
        string[] moved = ["app1 n2", "cache n2", "data n2", "httpd n2", "jobs n3", "mail n2", "sql n2"];
        Assert.Equal(moved, Named(report.Away!, m => m.To));
        Assert.Equal(moved, Named(report.Back!, m => m.From));
        foreach (var leg in (DrillLeg[])[report.Away!, report.Back!])
        {
            Assert.All(leg.Moves, m =>
                Assert.True(m.AwayMs >= m.StopMs && m.AwayMs >= m.StartMs && m.AwayMs > 0, $"{m}")
            );
            Assert.True(
                leg.Probes[0] is { IsGood: true, Failures: > 0, FailedMs: > 0, LastFailure: "exit code 7: refused" },
                result.Output
            );
            Assert.True(leg.Probes[1] is { IsGood: true, Failures: 0, FailedMs: 0, Runs: > 0 }, result.Output);
        }
    }

    [Fact]
    public async Task Drill_ProbeOrResourceFails_StopsAndReturnsEverything()
    {
        await _site.StartAsync();
        var (before, done) = (await _site.PictureAsync(), _site.Done);

        var early = await _site.RunAsync([.. Drill, "--probe", "exit 3"]);
        Assert.Equal(1, early.Exit);
        Assert.Contains("The probe 'exit 3' fails already: exit code 3", early.Errors, StringComparison.Ordinal);
        Assert.Equal(done, _site.Done);

        var atHome = $"test -e {_site.MarkOf(1, "httpd")}";
        var unserved = await _site.RunAsync([
            .. Drill,
            "--hold",
            "1h",
            "--timeout",
            "2h",
            "--grace",
            "0",
            "--probe",
            atHome,
            "--json",
        ]);
        Assert.Equal(1, unserved.Exit);
        Assert.Equal([$"The probe '{atHome}' fails on the backup nodes: exit code 1"], ReportOf(unserved).Problems);
        Assert.Equal(before, await _site.PictureAsync());

        _site.Break("n2", "sql");
        var broken = await _site.RunAsync([.. Drill, "--hold", "1h", "--timeout", "2h"]);
        Assert.Equal(1, broken.Exit);
        Assert.Matches("What went wrong:\n  service:sql@n1 failed on n2: .*no licence here", broken.Output);
        Assert.EndsWith("FAILED. Everything runs where it ran before.\n", broken.Output, StringComparison.Ordinal);
        Assert.Equal(before, await _site.PictureAsync());
    }

    [Fact]
    public async Task Drill_InterruptedOrKilled_NodeDoesNotStayOnStandby()
    {
        await _site.StartAsync();
        var before = await _site.PictureAsync();

        using (var interrupted = await HoldingAsync())
        {
            await RunProgram.ToEndAsync("sh", ["-c", $"kill -INT {interrupted.Id}"], Test);
            var output = await interrupted.StandardOutput.ReadToEndAsync(Test);
            await interrupted.WaitForExitAsync(Test);
            Assert.EndsWith(
                "was interrupted. Everything runs where it ran before.\n",
                output,
                StringComparison.Ordinal
            );
            Assert.Equal(130, interrupted.ExitCode);
            Assert.Equal(before, await _site.PictureAsync());
        }

        using var killed = await HoldingAsync();
        killed.Kill();
        await killed.WaitForExitAsync(Test);
        var wish = Assert.Single((await _site.Cluster.Control(3).StatusAsync(Test)).Wishes);
        Assert.Equal(("n1 on standby", 2), (wish.What, Math.Round((wish.Until - wish.Since)?.TotalHours ?? 0)));
    }

    [Fact]
    public async Task Drill_ResourceLeavesTheFileMeanwhile_DoesNotSayThatEverythingIsBack()
    {
        await _site.StartAsync();
        using var drill = await HoldingAsync();
        var file = await File.ReadAllTextAsync(_site.Cluster.ConfigOf(3), Test);
        var without = file.Replace("web, db\n", "db\n", StringComparison.Ordinal)
            .Replace("n1:web, ", "", StringComparison.Ordinal);
        Assert.Equal(0, (await _site.Cluster.ApplyAsync(3, without, Test)).Exit);
        await _site.Cluster.UntilAsync(3, "it is gone", s => !s.Slots.Any(l => l.Nickname == "httpd"), Test);

        await RunProgram.InterruptAsync(drill, Test);

        var output = await drill.StandardOutput.ReadToEndAsync(Test);
        Assert.Contains("service:httpd@n1 has left cm.cfg during the drill", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Everything runs where it ran before", output, StringComparison.Ordinal);
    }

    private static DrillReport ReportOf(ProgramResult result) =>
        JsonSerializer.Deserialize(
            result.Output.Length > 0 ? result.Output : result.Errors,
            DrillJson.Default.DrillReport
        )!;

    private static IEnumerable<string> Named(DrillLeg leg, Func<DrillMove, string?> node) =>
        leg.Moves.Select(m => $"{m.Slot.Split(':', '@')[1]} {node(m)}").Order(StringComparer.Ordinal);

    /// <summary>A drill whose resources are on their backup nodes, and stay there.</summary>
    private async Task<Process> HoldingAsync()
    {
        var drill = RunProgram.Start(
            "env",
            [
                "--default-signal=INT",
                TestPrograms.Cli,
                .. Drill,
                "--hold",
                "1h",
                "--timeout",
                "2h",
                "--socket",
                _site.Cluster.Control(3).SocketPath,
            ]
        );
        var said = "";
        while (await drill.StandardError.ReadLineAsync(Test) is { } line)
        {
            if (line.StartsWith("They stay there", StringComparison.Ordinal))
                return drill;
            said += $"{line}\n";
        }
        drill.Dispose();
        throw new InvalidOperationException($"the drill has ended: {said}");
    }
}
