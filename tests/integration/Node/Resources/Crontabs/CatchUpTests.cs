using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State.Rules;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>Crontab lines that missed runs, on the next owner: what its daemon does between the installation, the event
/// in the log and the end of the ownership.</summary>
public sealed class CatchUpTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private static readonly DateTimeOffset Installed = new(2026, 11, 24, 7, 0, 2, TimeSpan.Zero);

    private readonly CronHost _host = new();
    private readonly ResourceLogs _logs;

    public CatchUpTests() =>
        _logs = new ResourceLogs(ResourceLogsTests.Settings(Path.GetDirectoryName(_host.RunDir)!), TimeProvider.System);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Ran => _host["ran"];

    public void Dispose()
    {
        _logs.Dispose();
        _host.Dispose();
    }

    /// <summary>The former owner released the crontab ten minutes before a full hour. The new owner installed it in the
    /// first minute of that hour.</summary>
    [Fact]
    public async Task Missed_EachLineRunsOnceAsCronWouldHaveRunIt()
    {
        var crontab = Miss(
            $"A = one\n* * * * * {Me.User} echo \"minutely $A $DRCM_ACTION $DRCM_TOKEN\" >> {Ran}\nA=two\nPATH=/bin\n"
                + $"0 * * * * {Me.User} (echo \"hourly $A $PATH $LOGNAME $PWD\"; cat) >> {Ran}; echo said; "
                + $"exit 3 %from \\% stdin%too\n30 * * * * {Me.User} echo never >> {Ran}\n"
        );
        _host.Own(Long);

        var result = await Runner().RunAsync(crontab, CronHost.Token, Test);

        Assert.Equal(2, result!.Lines);
        Assert.StartsWith("line 2: exit 0", result.Detail, StringComparison.Ordinal);
        Assert.Contains("line 5: exit 3", result.Detail, StringComparison.Ordinal);
        var ran = await File.ReadAllLinesAsync(Ran, Test);
        var directory = Directory.Exists(Me.Home) ? Me.Home : "/";
        Assert.Equal(
            ["from % stdin", $"hourly two /bin {Me.User} {directory}", "minutely one cron 7", "too"],
            ran.Order(StringComparer.Ordinal)
        );
        Assert.Contains(
            "said",
            await File.ReadAllTextAsync(
                Path.Combine(Path.GetDirectoryName(_host.RunDir)!, "crontab_resource.log"),
                Test
            ),
            StringComparison.Ordinal
        );
    }

    [Calm]
    [Fact]
    public async Task Missed_LineOfAnotherUser_RunsAsThatUser()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can run it as somebody else");
        File.SetUnixFileMode(Path.GetDirectoryName(_host.RunDir)!, (UnixFileMode)0x1ed);
        var crontab = Miss("* * * * * nobody id -un; id -gn\n");
        _host.Own(Long);

        Assert.Contains(
            "line 1: exit 0",
            (await Runner().RunAsync(crontab, CronHost.Token, Test))!.Detail,
            StringComparison.Ordinal
        );

        var log = await File.ReadAllTextAsync(
            Path.Combine(Path.GetDirectoryName(_host.RunDir)!, "crontab_resource.log"),
            Test
        );
        Assert.Contains("    nobody\n    nogroup\n", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ToldAgain_ByADaemonThatWasStartedAgain_DoesNotRunAgain()
    {
        var crontab = Miss($"* * * * * {Me.User} echo x >> {Ran}\n");
        _host.Own(Long);

        Assert.NotNull(await Runner().RunAsync(crontab, CronHost.Token, Test));
        // A repeated start under the same token reports the missed runs again, until the state contains the event.
        Observe(crontab);
        Assert.Null(await Runner().RunAsync(crontab, CronHost.Token, Test));

        Assert.Equal("x\n", await File.ReadAllTextAsync(Ran, Test));
    }

    /// <summary>Simulates a bug: a daemon that keeps no record of the runs that it began repeats them, and the test
    /// above would notice.</summary>
    [Fact]
    public async Task ToldAgain_WithoutTheRecord_RunsAgain()
    {
        var crontab = Miss($"* * * * * {Me.User} echo x >> {Ran}\n");
        _host.Own(Long);

        for (var life = 0; life < 2; life++)
        {
            await Runner().RunAsync(crontab, CronHost.Token, Test);
            File.Delete(Path.Combine(_host.RunDir, "cron", "apps.begun"));
        }

        Assert.Equal("x\nx\n", await File.ReadAllTextAsync(Ran, Test));
    }

    [Theory]
    [InlineData("no lease", "this node has no lease")]
    [InlineData("lease over", "the lease of this node is over")]
    [InlineData("moving", "it does not run on this node")]
    [InlineData("other template", "the template has changed since the runs were missed")]
    public async Task Missed_WithoutTheRightToRun_DoesNotRun(string what, string whyNot)
    {
        var crontab = Miss($"* * * * * {Me.User} echo x >> {Ran}\n");
        _host.Own(
            what switch
            {
                "no lease" => null,
                "lease over" => TimeSpan.FromMilliseconds(-1),
                _ => Long,
            },
            isSettled: what != "moving"
        );
        if (what == "other template")
            await File.AppendAllTextAsync(crontab.TemplateFile, "# more\n", Test);

        var result = await Runner().RunAsync(crontab, CronHost.Token, Test);

        Assert.Equal(0, result!.Lines);
        Assert.EndsWith(whyNot, result.Detail, StringComparison.Ordinal);
        Assert.Null(await Runner().RunAsync(crontab, new LogIndex(6), Test));
        Assert.False(File.Exists(Ran));
    }

    [Fact]
    public async Task Run_WhoseCrontabIsStopped_IsKilled()
    {
        var crontab = Miss($"* * * * * {Me.User} echo x >> {Ran}; read -r forever < {_host["never"]}\n");
        Assert.Equal((0, ""), await CronHost.ShellAsync($"mkfifo {_host["never"]}"));
        _host.Own(Long);
        var groups = new StartedGroups(_host.RunDir, isSameBoot: false);
        var run = Runner(groups).RunAsync(crontab, CronHost.Token, Test);
        await Wait.UntilAsync(() => File.Exists(Ran), Test);

        // Like the reconciler when a lease ends: it writes the run table, then stops the crontab at once.
        _host.Own(TimeSpan.FromMilliseconds(-1), isSettled: false);
        var stopped = await Executor(groups).RunAsync(Request(ActionKind.Stop, crontab) with { Limit = Long }, Test);

        Assert.Equal(ActionOutcome.Succeeded, stopped.Outcome);
        Assert.Contains("line 1: exit 137", (await run)!.Detail, StringComparison.Ordinal);
    }

    /// <summary>Installs a crontab and reports its missed runs, as after a takeover.</summary>
    private CrontabDefinition Miss(string template)
    {
        var crontab = _host.Crontab(template) with { CatchUp = CatchUp.Once };
        Assert.Equal(WorkStep.Done, _host.Place(clock: new At(Installed)).Start(crontab, CronHost.Token));
        Observe(crontab);
        return crontab;
    }

    private void Observe(CrontabDefinition crontab) =>
        Assert.NotNull(
            new CrontabObserver(_host.RunDir, isGuarded: true, new At(Installed)).After(
                Request(ActionKind.Start, crontab),
                new ActionResult(1, ActionOutcome.Succeeded, ""),
                new CrontabRecord(Installed.AddMinutes(-10), LogIndex.None, LogIndex.None)
            )
        );

    private static ActionRequest Request(ActionKind kind, CrontabDefinition crontab) =>
        new(1, kind, crontab, new SlotId(crontab.Id, new NodeId("n1")), CronHost.Token, "");

    private CatchUpRunner Runner(StartedGroups? groups = null) =>
        new(
            _host.RunDir,
            IdentityReader.ReadBootId(),
            new NodeId("n1"),
            new ScriptRunner(),
            groups ?? new StartedGroups(_host.RunDir, isSameBoot: false),
            _logs
        );

    private ActionExecutor Executor(StartedGroups groups) =>
        new(
            new NodeId("n1"),
            new ScriptRunner(),
            Sample.Works(_host.Place(), groups),
            groups,
            _logs,
            NullLogger<ActionExecutor>.Instance
        );

    private sealed class At(DateTimeOffset now) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

        public override DateTimeOffset GetUtcNow() => now;
    }
}
