using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Databases;

/// <summary>The role of the primary as a resource. The log promotes and ends a primary (docs/internals/postgres.md);
/// the resource only follows, so that its group is where the primary is.</summary>
/// <param name="copies">Null: this program drives no databases.</param>
internal sealed class PrimaryWork(DatabaseDefinition row, LocalReplicas? copies) : ResourceWork(row)
{
    /// <summary>The part of <c>stop_timeout</c> for the server. The rest is for the answer.</summary>
    private const double StopShare = 0.8;

    public override ProbeResult Probe() =>
        copies?.Of(row.Id) is { HasRole: true } and ({ IsPrimary: true } or { IsSwitchingOver: true })
            ? new ProbeResult(ProbeState.Active, "")
            : new ProbeResult(ProbeState.Absent, $"{row.Id} is not the primary here");

    public override async Task<ProbeResult> ProbeAsync()
    {
        if (copies?.Of(row.Id) is { Report: null } copy)
            await copy.NextLook;
        return Probe();
    }

    /// <summary>A start waits for the promotion. A stop waits only for a server that an operator stops: an old primary
    /// acknowledges nothing that the next one lacks.</summary>
    public override async Task<WorkStep> ActAsync(
        ScriptAction action,
        LogIndex token,
        CancellationToken cancellationToken
    )
    {
        if (copies?.Of(row.Id) is not { } copy)
            return action == ScriptAction.Stop ? WorkStep.Done : new WorkStep($"this node has no copy of {row.Id}");
        copy.HasRole = action == ScriptAction.Start;
        if (action == ScriptAction.Stop)
            await AwaitEndAsync(copy, cancellationToken);
        // Otherwise a start right after a repair would count the old problem as a new failure.
        var (began, grace) = (copy.Time.GetTimestamp(), copy.IsProblemOld ? LastingProblem.Timeout : TimeSpan.Zero);
        while (copy is { HasRole: true, IsPrimary: false })
        {
            if (copy.Problem is { } problem && copy.Time.GetElapsedTime(began) >= grace)
                return new WorkStep(problem);
            // Otherwise the group would follow the primary only after the time limit of this start.
            if (copy.IsPassedOver)
                return new WorkStep($"another node has become the primary of {row.Id}");
            try
            {
                await copy.NextLook.WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                return new WorkStep($"{row.Id} is not the primary yet");
            }
        }
        return WorkStep.Done;
    }

    /// <summary>A long last checkpoint is no failed stop. The server goes on stopping by itself.</summary>
    private async Task AwaitEndAsync(LocalReplica copy, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(row.StopTimeout.Time * StopShare, copy.Time);
        using var timeLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        await copy.UntilPrimaryStoppedAsync(timeLimit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
