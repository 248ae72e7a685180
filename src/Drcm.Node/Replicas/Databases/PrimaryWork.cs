using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Databases;

/// <summary>The primary role of a database as a cluster resource. The cluster log promotes and ends a primary
/// (docs/internals/postgres.md); the resource only mirrors that, so that its group runs where the primary is.</summary>
/// <param name="replicas">Null: this program drives no databases.</param>
internal sealed class PrimaryWork(DatabaseDefinition row, LocalReplicas? replicas) : ResourceWork(row)
{
    /// <summary>The fraction of <c>stop_timeout</c> spent waiting for the server. The rest is for reporting the
    /// result.</summary>
    private const double StopShare = 0.8;

    public override ProbeResult Probe() =>
        replicas?.Of(row.Id) is { IsResourceStarted: true } and ({ IsPrimary: true } or { IsSwitchingOver: true })
            ? new ProbeResult(ProbeState.Active, "")
            : new ProbeResult(ProbeState.Absent, WhyAbsent);

    private string WhyAbsent =>
        replicas?.Of(row.Id) is { IsResourceStarted: true, IsPassedOver: false, Report: { } report }
        && report.Role is ReplicaRole.Down or ReplicaRole.Standby
            ? report.Stopped("the primary")
            : $"{row.Id} is not the primary here";

    public override async Task<ProbeResult> ProbeAsync()
    {
        if (replicas?.Of(row.Id) is { Report: null } replica)
            await replica.NextPoll;
        return Probe();
    }

    /// <summary>Starts or stops the resource. A start waits for the promotion. The start fails if the server has a
    /// lasting problem, or if another node is promoted. A stop waits for the server only if an operator stops the
    /// database. That is safe: an old primary acknowledges no commit that the next one lacks.</summary>
    public override async Task<WorkStep> ActAsync(
        ScriptAction action,
        LogIndex token,
        CancellationToken cancellationToken
    )
    {
        if (replicas?.Of(row.Id) is not { } replica)
            return action == ScriptAction.Stop ? WorkStep.Done : new WorkStep($"this node has no copy of {row.Id}");
        replica.IsResourceStarted = action == ScriptAction.Start;
        if (action == ScriptAction.Stop)
            await AwaitServerStopAsync(replica, cancellationToken);
        // Without a grace period, a start right after a repair would count the old problem as a new failure.
        var (began, grace) = (
            replica.Time.GetTimestamp(),
            replica.IsProblemOld ? LastingProblem.Timeout : TimeSpan.Zero
        );
        while (replica is { IsResourceStarted: true, IsPrimary: false })
        {
            if (replica.Problem is { } problem && replica.Time.GetElapsedTime(began) >= grace)
                return new WorkStep(problem);
            // Fail early, or the group would follow the primary only after this start has timed out.
            if (replica.IsPassedOver)
                return new WorkStep($"another node has become the primary of {row.Id}");
            try
            {
                await replica.NextPoll.WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                return new WorkStep($"{row.Id} is not the primary yet");
            }
        }
        return WorkStep.Done;
    }

    /// <summary>Waits for the primary to stop. A timeout is no failure: the shutdown checkpoint may be long, and the
    /// server goes on stopping by itself.</summary>
    private async Task AwaitServerStopAsync(LocalReplica replica, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(row.StopTimeout.Time * StopShare, replica.Time);
        using var timeLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        await replica.UntilPrimaryStoppedAsync(timeLimit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
