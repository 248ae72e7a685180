using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps that cancel the running jobs of a database. Any node may run one, so all are asked.</summary>
internal sealed class CancelPlan(Job job, ClusterStatus status) : IJobPlan
{
    private (string Node, RunningJob Job)[]? _found;

    public ImmutableArray<string> Nodes => [];

    public async IAsyncEnumerable<JobStep> StepsAsync()
    {
        foreach (var (node, other) in _found ??= await FindAsync())
        {
            if (!other.CanBeCancelled)
                throw new JobException(RefusalCode.CannotRun, $"'{other.Title}': {JobCancellation.TooLate}");
            yield return new($"'{other.Title}' is cancelled.", () => job.CancelOtherAsync(node, other.Id));
        }
    }

    public async Task<ImmutableArray<string>> ResultAsync() =>
        job.LineIn(await job.StatusAsync())?.Primary is { } primary
            ? [$"Done. {primary} is the primary of {job.Database}."]
            : ["Done."];

    private async Task<(string Node, RunningJob Job)[]> FindAsync()
    {
        _ = job.SlotIn(status);
        if (job.State.Level < FeatureLevel.Fifth)
            throw new JobException(RefusalCode.NeedsUpgrade, "all nodes need this release of drcm for that");
        string[] nodes = [.. status.Nodes.Where(node => node.IsUp).Select(node => node.Name)];
        var answers = await Task.WhenAll(nodes.Select(node => job.OnAsync(node, NodeJobStep.ListJobs)));
        var found = answers.SelectMany((answer, i) => (answer.Jobs ?? []).Select(other => (nodes[i], other))).ToArray();
        return found.Length > 0
            ? found
            : throw new JobException(
                RefusalCode.Unchanged,
                $"no command for {job.Database} is under way on {string.Join(", ", nodes)}"
            );
    }
}
