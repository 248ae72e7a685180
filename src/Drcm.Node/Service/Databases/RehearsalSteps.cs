using System.Diagnostics;
using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Databases;

/// <summary>The work of <c>drcm postgres restore --rehearse</c>. Without a target, it restores up to a point that the
/// primary sets now, so it also finds an archive that has a gap or has stopped. The log gets its result.</summary>
internal sealed class RehearsalSteps
{
    /// <summary>How often it checks whether another job has taken this node.</summary>
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(250);

    private readonly Job _job;
    private readonly IRehearsal _rehearsal;
    private readonly RestoreGoal _goal;
    private readonly string? _primary;
    private readonly string _target;

    /// <exception cref="JobException">No rehearsal can be done now.</exception>
    public RehearsalSteps(Job job, IRehearsal rehearsal, RestoreGoal goal, string? primary)
    {
        if (job.State.Level < FeatureLevel.Fifth)
            throw new JobException(RefusalCode.NeedsUpgrade, "all nodes need this release of drcm for that");
        if (goal.Target is null && primary is null)
            throw new JobException(RefusalCode.NotYet, $"{job.Database} has no primary; name a time with --to");
        job.Rehearsal = $"drcm rehearsal {Guid.NewGuid():N}";
        (_job, _rehearsal, _primary, _target) = (job, rehearsal, primary, goal.Target ?? "the present");
        _goal = goal.Target is null ? goal with { Options = goal.Options with { Point = job.Rehearsal } } : goal;
    }

    /// <summary>Sentences, after the step has run.</summary>
    public ImmutableArray<string> Result { get; private set; } = [];

    /// <summary>The one step. It chooses the backup itself, so that a missing backup is a recorded failure.</summary>
    public async Task<JobStep> StepAsync(bool isDryRun)
    {
        var text =
            $"A backup is restored into {_rehearsal.Folder}, and replayed up to {_target}. "
            + "Each database is checked, and the folder is deleted.";
        return new(isDryRun ? $"{text}\n{TextOf(await _rehearsal.ChooseAsync(_goal, _job.Stop))}" : text, RunAsync);
    }

    private static string TextOf(ChosenBackup backup) => $"The backup is {backup.Name} ({Words.Size(backup.Bytes)}).";

    private async Task RunAsync()
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_job.Stop);
        var work = RehearseAsync(end.Token);
        try
        {
            while (await Task.WhenAny(work, Task.Delay(WatchInterval, CancellationToken.None)) != work)
                await _job.OnAsync(_job.Mark.Node.Value, NodeJobStep.Hold);
        }
        catch (JobException e)
        {
            throw new JobException(RefusalCode.NotYet, $"the rehearsal has given way, and has no result; {e.Message}");
        }
        finally
        {
            await end.CancelAsync();
            await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await work;
    }

    private async Task RehearseAsync(CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        int Seconds() => (int)Math.Ceiling(Stopwatch.GetElapsedTime(began).TotalSeconds);
        try
        {
            var backup = await _rehearsal.ChooseAsync(_goal, cancellationToken);
            await _job.SayAsync(TextOf(backup));
            if (_primary is not null)
                await _job.OnAsync(_primary, NodeJobStep.Archive);
            var findings = await _rehearsal.RunAsync(backup, _job.SayAsync, cancellationToken);
            var seconds = Seconds();
            await RecordAsync(hasPassed: true, seconds, $"backup {backup.Name}. {string.Join(' ', findings)}");
            Result = [.. findings, $"Done. The rehearsal has passed after {seconds} s. {_job.Database} is unchanged."];
        }
        catch (Exception e) when (e is ReplicaException or IOException or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await RecordAsync(hasPassed: false, Seconds(), e.Message);
            throw;
        }
    }

    private async Task RecordAsync(bool hasPassed, int seconds, string detail)
    {
        var node = _job.Mark.Node;
        var report = new ReportRehearsal(_job.Database.Nickname, node, hasPassed, seconds, Words.Clip(detail));
        try
        {
            await _job.CommandAsync(new DatabaseRehearsedRequest(report));
        }
        catch (JobException e)
        {
            await _job.SayAsync($"warning: the cluster may not have recorded the result: {e.Message}");
        }
    }
}
