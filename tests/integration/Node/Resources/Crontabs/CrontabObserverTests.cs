using System.Diagnostics;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Crontabs;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

public sealed class CrontabObserverTests : IDisposable
{
    private static readonly DateTimeOffset Installed = new(2026, 11, 24, 7, 0, 2, TimeSpan.Zero);

    private readonly CronHost _host = new();

    public void Dispose() => _host.Dispose();

    [Fact]
    public void After_StartBehindAFullHour_TellsWhatWasDueMeanwhile()
    {
        var crontab = _host.Crontab("# jobs\n0 * * * * root a\n30 * * * * root b\n");
        Assert.Equal(WorkStep.Done, _host.Place(clock: new At(Installed)).Start(crontab, CronHost.Token));

        var report = Observer().After(Request(ActionKind.Start, crontab), Done, Released(Installed.AddSeconds(-3)));

        Assert.Equal((CrontabNews.Missed, 1, "line 2 of apps"), (report!.News, report.Count, report.Detail));
        Assert.Equal(Installed.AddSeconds(-2).ToUnixTimeSeconds(), report.UntilSeconds);
        Assert.Null(Observer().After(Request(ActionKind.Start, crontab), Done, null));
        Assert.Null(Observer().After(Request(ActionKind.Start, crontab), Done, Released(Installed.AddSeconds(-1))));
        Assert.Null(
            Observer(isGuarded: false)
                .After(Request(ActionKind.Start, crontab), Done, Released(Installed.AddSeconds(-3)))
        );
    }

    /// <summary>A catch-up would repeat the jobs of a whole week.</summary>
    [Fact]
    public void After_ReleasedByAClockThatWasNotSet_TellsNothing()
    {
        var crontab = _host.Crontab("0 3 * * * root a\n");
        Assert.Equal(WorkStep.Done, _host.Place(clock: new At(Installed)).Start(crontab, CronHost.Token));

        Assert.Null(Observer().After(Request(ActionKind.Start, crontab), Done, Released(DateTimeOffset.UnixEpoch)));
    }

    [Fact]
    public void After_InstalledAgainLaterUnderTheSameToken_TellsTheSame()
    {
        var crontab = _host.Crontab("0 * * * * root a\n");
        foreach (var later in new[] { 0, 7200 })
            Assert.Equal(
                WorkStep.Done,
                _host.Place(clock: new At(Installed.AddSeconds(later))).Start(crontab, CronHost.Token)
            );

        Assert.Equal(
            1,
            Observer().After(Request(ActionKind.Start, crontab), Done, Released(Installed.AddSeconds(-3)))!.Count
        );
    }

    /// <summary>The stop is two seconds after seven o'clock.</summary>
    [Theory]
    [InlineData("0 7 * * *", -3600, -3600, true)]
    [InlineData("0 7 * * *", -3600, -1, false)]
    [InlineData("0 7 * * *", -1, -3600, false)]
    [InlineData("1 7 * * *", -3600, -3600, false)]
    public void After_StopWhenAJobIsDue_LeavesTheMinuteUnlessItHasBegunOrWasTheFirst(
        string time,
        int installed,
        int begun,
        bool isLeft
    )
    {
        var crontab = _host.Crontab($"{time} root a\n") with { Id = new ResourceId(ResourceKind.Cron, "due") };
        Assert.Equal(
            WorkStep.Done,
            _host.Place(clock: new At(Installed.AddSeconds(installed))).Start(crontab, CronHost.Token)
        );
        File.SetLastWriteTimeUtc(
            Path.Combine(_host.RunDir, "cron", "due.mark"),
            Installed.AddSeconds(begun).UtcDateTime
        );

        var report = Observer().After(Request(ActionKind.Stop, crontab), Done, null);

        Assert.Equal(isLeft ? Installed.AddSeconds(-2).ToUnixTimeSeconds() : null, report?.FromSeconds);
    }

    [Fact]
    public async Task After_StopWhileAJobRuns_NamesIt()
    {
        var crontab = _host.Crontab("* * * * * root a\n") with
        {
            Id = new ResourceId(ResourceKind.Cron, $"apps-{Environment.ProcessId}"),
        };
        var start = new ProcessStartInfo("/bin/sh", ["-c", "echo begun; read -r end"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["DRCM_ACTION"] = "cron";
        start.Environment["DRCM_RESOURCE"] = crontab.Id.ToString();
        using var job = Process.Start(start)!;
        Assert.Equal("begun", await job.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));

        var report = Observer().After(Request(ActionKind.Stop, crontab), Done, null);

        Assert.Equal((CrontabNews.Interrupted, 1), (report!.News, report.Count));
        Assert.Contains($"(process {job.Id})", report.Detail, StringComparison.Ordinal);
        job.StandardInput.Close();
        await job.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Null(Observer().After(Request(ActionKind.Stop, crontab), Done, null));
    }

    private static ActionResult Done => new(1, ActionOutcome.Succeeded, "");

    private static CrontabRecord Released(DateTimeOffset at) => new(at, LogIndex.None, LogIndex.None);

    private static ActionRequest Request(ActionKind kind, CrontabDefinition crontab) =>
        new(1, kind, crontab, new SlotId(crontab.Id, new NodeId("n1")), CronHost.Token, "");

    private CrontabObserver Observer(bool isGuarded = true) => new(_host.RunDir, isGuarded, new At(Installed));

    private sealed class At(DateTimeOffset now) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

        public override DateTimeOffset GetUtcNow() => now;
    }
}
