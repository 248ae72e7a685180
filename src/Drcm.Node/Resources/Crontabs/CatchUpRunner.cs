using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.Node.Resources.Crontabs;

/// <summary><c>catch_up = once</c>: runs each line that missed runs once, after the log has reported them. Every run
/// checks the lease, as cron's own runs do. The stop of the crontab and the guard know its process group before it
/// begins, so it ends with the ownership, unlike cron's own runs.</summary>
internal sealed class CatchUpRunner(
    string runDir,
    string bootId,
    NodeId self,
    ScriptRunner runner,
    StartedGroups groups,
    ResourceLogs logs
)
{
    /// <summary>Most runs at the same time. After a long outage, the runs of a whole day must not start at
    /// once.</summary>
    private const int AtOnceMax = 4;

    private const string Reason = "it was due while no node owned the crontab";

    private readonly Lock _lock = new();

    /// <summary>Call when the log contains the missed runs of this token. That permits one attempt to run
    /// them.</summary>
    /// <returns>Null: there was nothing to run, or it was begun before.</returns>
    public async Task<CatchUpResult?> RunAsync(
        CrontabDefinition crontab,
        LogIndex token,
        CancellationToken cancellationToken
    )
    {
        if (Begin(crontab, token, out var whyNot) is not { } jobs)
            return whyNot is null ? null : new CatchUpResult(0, whyNot);
        var ends = new string[jobs.Length];
        await Parallel.ForEachAsync(
            Enumerable.Range(0, jobs.Length),
            new ParallelOptions { MaxDegreeOfParallelism = AtOnceMax },
            async (i, _) =>
                ends[i] = $"line {jobs[i].Line}: {await RunAsync(crontab, jobs[i], token, cancellationToken)}"
        );
        return new CatchUpResult(jobs.Length, string.Join("; ", ends));
    }

    /// <summary>The lines to run. Null: none; the last argument then has the reason, if there is one to
    /// report.</summary>
    private ImmutableArray<CronJob>? Begin(CrontabDefinition crontab, LogIndex token, out string? whyNot)
    {
        whyNot = null;
        try
        {
            // Checked first: a catch-up that an earlier run of the daemon began is not reported again.
            if (!CatchUpRecord.IsOwed(runDir, crontab.Id, token))
                return null;
            if (WhyNot(crontab, token) is { } reason)
            {
                whyNot = reason;
                return null;
            }
            var template = CrontabText.Normal(File.ReadAllText(crontab.TemplateFile, Encoding.Latin1));
            lock (_lock)
            {
                if (!CatchUpRecord.TryBegin(runDir, crontab.Id, token, template, out var lines, out whyNot))
                    return null;
                return [.. Crontab.Read(template, crontab.Form).Jobs.Where(j => lines.Contains(j.Line))];
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            whyNot = $"{e.Message}; check for a full or read-only file system";
            return null;
        }
    }

    private async Task<string> RunAsync(
        CrontabDefinition crontab,
        CronJob job,
        LogIndex token,
        CancellationToken cancellationToken
    )
    {
        // Checked again, because a run may have waited for a free place.
        if (WhyNot(crontab, token) is { } whyNot)
            return $"did not run: {whyNot}";
        var call = CatchUpCall.Of(crontab, job, runDir, new ScriptContext(self, token, Reason)) with
        {
            OnStarted = group => groups.Remember(crontab.Id, group),
        };
        var result = await runner.RunAsync(call, cancellationToken);
        logs.Append(call, result);
        groups.Tidy(crontab.Id);
        return result is { HasStarted: true, ExitCode: CronExec.MayNotRun }
            ? result.Summary
            : (result.HasStarted ? result with { Output = "" } : result).Summary;
    }

    /// <summary>Null: this node owns the crontab under this token now.</summary>
    private string? WhyNot(CrontabDefinition crontab, LogIndex token)
    {
        if (
            CronPass.Ask(runDir, crontab.Id, bootId, MonotonicClock.Now, FirstMinute.Never, out var whyNot)
            is not { } pass
        )
            return whyNot;
        return pass.Token == token ? null : $"it is owned under token {pass.Token} by now";
    }
}

/// <summary>Result of the catch-up.</summary>
/// <param name="Lines">Number of lines that were run, once each; 0: none.</param>
/// <param name="Detail">How each run ended, or why there was none.</param>
internal sealed record CatchUpResult(int Lines, string Detail);
