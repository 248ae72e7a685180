using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of a job that interrupt the clients of the primary. Their requests end by themselves: a stop
/// with the daemon of the job, and all after a time.</summary>
/// <param name="slot">The slot of the database.</param>
internal sealed class PrimaryJobSteps(Job job, SlotId slot)
{
    /// <summary>The primary first writes what it has in memory, and serves meanwhile.</summary>
    public static readonly TimeSpan ServingTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Short, because nobody is served until the request ends.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RenewInterval = StopTimeout / 4;

    /// <summary>All servers stop, and the same one becomes the primary again.</summary>
    /// <param name="why">What follows "so that".</param>
    public JobStep StopAndStart(string primary, string why) =>
        new($"All servers stop and start, so that {why}: writes pause, and {primary} stays the primary.", async () =>
        {
            await job.OnAsync(primary, NodeJobStep.Flush);
            job.Cancellation.PassPointOfNoReturn();
            await WhileStoppedAsync(() =>
                job.State.Level >= FeatureLevel.Fifth ? job.OnAsync(primary, NodeJobStep.AwaitStop) : Task.CompletedTask
            );
            await UntilServingAsync();
            if (Record?.Last.Node.Value is { } next && next != primary)
                throw Failed($"{next} has become the primary instead of {primary}, so repeat the command");
            await job.OnAsync(primary, NodeJobStep.CheckSettings);
        });

    /// <summary>Stops all servers and what needs them, does the work, and has them start again.</summary>
    public Task WhileStoppedAsync(Func<Task> work) =>
        WhileRequestedAsync(Stop, new JobStartRequest($"{slot}", job.Mark), async () =>
        {
            await job.UntilAsync(StopTimeout, _ => IsStopped ? null : "the primary has not stopped");
            var running = work();
            // An operator who starts the database meanwhile has the last word.
            while (await Task.WhenAny(running, Task.Delay(RenewInterval, CancellationToken.None)) != running)
                await (IsStopped ? RenewAsync() : Task.CompletedTask);
            await running;
        });

    /// <summary>Waits until there is a primary, and what belongs to it runs there.</summary>
    public Task UntilServingAsync() => job.UntilAsync(ServingTimeout, status => WhyNotServing(status, node: null));

    private bool IsStopped => job.State.Databases.GetValueOrDefault(job.Database.Nickname)?.IsStopped == true;

    private JobStopRequest Stop =>
        new($"{slot}", job.Mark, RequestEnd.After(StopTimeout, TimeProvider.System.GetUtcNow()));

    /// <summary>If there is no leader now, the next attempt may be in time.</summary>
    private async Task RenewAsync() =>
        await job.CommandAsync(Stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>The database in the state of the log.</summary>
    public DatabaseState? Record => job.State.Databases.GetValueOrDefault(job.Database.Nickname);

    public JobException Failed(string what) =>
        new(RefusalCode.CannotRun, $"{what}; drcm events tail --resource {job.Database} says why");

    /// <summary>Gives a command, waits, and gives the command that ends it, also after a failure.</summary>
    public async Task WhileRequestedAsync(ControlRequest request, ControlRequest end, Func<Task> wait)
    {
        try
        {
            await job.CommandAsync(request);
            await wait();
        }
        finally
        {
            await job.CommandAsync(end);
        }
    }

    /// <param name="node">Null: any.</param>
    public string? WhyNotServing(ClusterStatus status, string? node)
    {
        if (job.LineIn(status) is not { Primary: { } primary } || primary != (node ?? primary))
            return job.LineIn(status)?.WhyNoPrimary ?? $"{node ?? "its node"} is not the primary yet";
        var wanted = Together.Where(s => Stops.By(job.State, s.Id) is null);
        return wanted.FirstOrDefault(s => s.Phase != SlotPhase.Started || s.Owner?.Value != primary) is { } missing
            ? $"{missing.Id} does not run on {primary}"
            : null;
    }

    /// <summary>The slots that move with the primary.</summary>
    public IEnumerable<SlotState> Together =>
        job.State is var state && Topology.Of(state.Definition!).Slots.TryGetValue(slot, out var topology)
            ? topology.Unit.Members.Select(m => state.Slots.GetValueOrDefault(m.Id)).OfType<SlotState>()
            : [];
}
