using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Finds the crontab runs to report to the log: those that were due between two owners, and those still
/// running when an ownership ends. Works only with the guard, because otherwise it is unknown what cron has
/// run.</summary>
internal sealed class CrontabObserver(string runDir, bool isGuarded, TimeProvider wallClock)
{
    private const long SecondsPerMinute = 60;

    /// <summary>How long a stop may take to reach the log, with an election.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(15);

    /// <summary>Call after an action on a crontab, on any thread.</summary>
    /// <param name="record">What the log has recorded about the crontab of this slot; null: nothing.</param>
    /// <returns>Null: nothing to report.</returns>
    public CrontabReport? After(ActionRequest request, ActionResult result, CrontabRecord? record)
    {
        if (
            !isGuarded
            || result.Outcome != ActionOutcome.Succeeded
            || request.Resource is not CrontabDefinition crontab
        )
            return null;
        // If the template or the run directory has disappeared in the meantime, the monitor reports that.
        return BestEffort.Read(
            () =>
                request.Kind switch
                {
                    ActionKind.Start when record is not null => Missed(request, crontab, record),
                    ActionKind.Stop => Stopped(request, crontab),
                    _ => null,
                },
            null
        );
    }

    private CrontabReport? Missed(ActionRequest request, CrontabDefinition definition, CrontabRecord record)
    {
        // A leader whose clock was not set yet does not know since when runs are missed.
        if (record.ReleasedAt < HostClock.Earliest || record.MissedAt >= request.Token)
            return null;
        if (FirstMinute.Read(runDir, request.Resource.Id) is not { } first || first.Token != request.Token)
            return null;
        var text = TextOf(definition);
        var last = DateTimeOffset.FromUnixTimeSeconds(first.Minute * SecondsPerMinute);
        var missed = RunsOf(definition, text, record.ReleasedAt, last);
        if (missed.Count == 0)
            return null;
        // Written before the report, because the event in the log permits these lines to run.
        if (definition.CatchUp == CatchUp.Once)
            CatchUpRecord.Owe(runDir, definition.Id, request.Token, missed.Lines, text);
        return new CrontabReport(
            request.Slot,
            request.Token,
            CrontabNews.Missed,
            record.ReleasedAt.ToUnixTimeSeconds(),
            last.ToUnixTimeSeconds(),
            missed.Count,
            $"{(missed.Lines.Length == 1 ? "line" : "lines")} {string.Join(", ", missed.Lines)} of "
                + $"{Path.GetFileName(definition.TemplateFile)}"
        );
    }

    private CrontabReport? Stopped(ActionRequest request, CrontabDefinition definition)
    {
        // No token: this removes what the previous boot left, so nothing is running.
        if (request.Token == LogIndex.None)
            return null;
        var (count, detail) = RunningJobs.Of(request.Resource.Id);
        var left = BestEffort.Read(() => FirstMinuteLeft(request, definition), null);
        return count == 0 && left is null
            ? null
            : new CrontabReport(request.Slot, request.Token, CrontabNews.Interrupted, left ?? 0, 0, count, detail);
    }

    /// <summary>Cron starts jobs a second after the minute has begun, and the log learns of a stop a moment later. So
    /// the time of the stop in the log does not say whether the jobs of its minute have run.</summary>
    /// <returns>Unix time of the first minute whose jobs this node has not run; null: no job is due around the
    /// stop.</returns>
    private long? FirstMinuteLeft(ActionRequest request, CrontabDefinition definition)
    {
        if (FirstMinute.Read(runDir, definition.Id) is not { } first || first.Token != request.Token)
            return null;
        if (JobMark.Minute(runDir, definition.Id) is not { } marked)
            return null;
        var now = wallClock.GetUtcNow();
        var minute = FirstMinute.Of(now);
        var left = (minute == marked || minute == first.Minute ? minute + 1 : minute) * SecondsPerMinute;
        return
            RunsOf(definition, TextOf(definition), DateTimeOffset.FromUnixTimeSeconds(left), now + ReportTime).Count > 0
            ? left
            : null;
    }

    private static string TextOf(CrontabDefinition definition) =>
        CrontabText.Normal(File.ReadAllText(definition.TemplateFile, Encoding.Latin1));

    private MissedRuns RunsOf(CrontabDefinition definition, string text, DateTimeOffset from, DateTimeOffset last) =>
        MissedRuns.Of(Crontab.Read(text, definition.Form), from, last, wallClock.LocalTimeZone.GetUtcOffset);
}
