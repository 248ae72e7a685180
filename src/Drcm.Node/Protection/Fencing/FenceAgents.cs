using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.Node.Protection.Fencing;

/// <summary>Runs fence agents by their convention (ClusterLabs' FenceAgentAPI): options and action as lines on stdin,
/// exit 0 for success. For the action <c>status</c>, exit 0 means on and 2 means off.</summary>
internal sealed class FenceAgents(NodeId self, ScriptRunner runner)
{
    private const int StatusOff = 2;

    private readonly AgentMetadataCache _metadata = new(self, runner);
    private volatile ClusterDefinition? _definition;

    public FencedDisks Disks { get; init; } = new(root: "");

    /// <summary>Asks the agents of a new configuration for their metadata, so that it is there when a node has to be
    /// fenced. Returns at once.</summary>
    public void Follow(ClusterDefinition definition)
    {
        _definition = definition;
        _ = Task.Run(() => Means(definition));
    }

    /// <summary>How this host would fence the others, as far as their agents have answered.</summary>
    public ImmutableArray<FenceMeans> Means(ClusterDefinition definition) =>
        [
            .. from node in definition.Nodes
            where node.Id != self && node.Fence is not null
            let answer = _metadata.Known(node.Fence!.Agent)
            where answer is not null
            select new FenceMeans(node.Id, node.Fence!, answer),
        ];

    /// <summary>Switches a node off, reboots it, or cuts it off its storage if that releases something. Does not throw
    /// if the agent fails or cannot be used.</summary>
    public async Task<FenceOutcome> FenceAsync(FenceStep step, CancellationToken cancellationToken)
    {
        var metadata = await _metadata.AskAsync(step.Agent.Agent, isNeeded: true);
        if (metadata.Facts is not { } facts)
            return NotReached($"the agent {step.Agent.Agent} {metadata.Problem} on {self}");
        if (facts.Reach == FenceReach.Nothing)
            return NotReached($"{step.Agent.Agent} stops nothing that runs on {step.Node}");
        if (facts.Reach == FenceReach.Storage && step.OnStorage.IsEmpty)
            return NotReached(
                $"{step.Agent.Agent} only cuts {step.Node} off its storage, which releases none of these resources: "
                    + "its host still runs"
            );
        var uncut =
            facts.Reach == FenceReach.Storage && _definition is { } definition
                ? Disks.Uncut(definition, self, step.Agent)
                : null;
        if (uncut is not null && step.OnStorage.All(slot => uncut.Contains(slot.Resource)))
            return NotReached(
                $"devices= of {step.Agent.Agent} lacks the disk of {step.OnStorage[0].Resource}; "
                    + $"add it to the fence line of {step.Node}"
            );
        step = step with { Agent = AsyncOptions.LeftOut(step.Agent, facts) };
        var action = step.Agent.Reboots ? "reboot" : "off";
        if (!facts.Knows(action))
            return NotReached($"{step.Agent.Agent} has no action {action}");
        var done = await RunAsync(step, action, facts.ActionLimit(step.Agent), cancellationToken);
        if (!done.Succeeded)
            return new FenceOutcome(
                await IsReachedAsync(step, facts, cancellationToken) ? FenceEnd.Failed : FenceEnd.NotReached,
                step.Agent.WithoutSecrets(done.Summary)
            );
        if (!step.Agent.Reboots && !facts.VerifiesItself && facts.Knows("status"))
        {
            // Not every device knows its state, but "on" contradicts the success.
            var status = await RunAsync(step, "status", facts.LookLimit(step.Agent), cancellationToken);
            if (status.Succeeded)
                return new FenceOutcome(
                    FenceEnd.Failed,
                    $"the agent reports success, but its status is on, not off (exit {StatusOff})"
                );
        }
        return facts.Reach == FenceReach.Storage ? FenceOutcome.StorageCut with { Uncut = uncut } : FenceOutcome.Ended;
    }

    /// <summary>Call after a failure. Its exit code is the same whether the device refused or never answered, so this
    /// asks the agent once more.</summary>
    private async Task<bool> IsReachedAsync(FenceStep step, AgentFacts facts, CancellationToken cancellationToken) =>
        (
            await RunAsync(
                step,
                facts.Knows("status") ? "status" : "monitor",
                facts.LookLimit(step.Agent),
                cancellationToken
            )
        )
            is { Killed: false, ExitCode: 0 or StatusOff };

    private static FenceOutcome NotReached(string why) => new(FenceEnd.NotReached, why);

    private Task<ScriptResult> RunAsync(
        FenceStep step,
        string action,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Stop,
                Context = new ScriptContext(self, LogIndex.None, step.Reason),
                Words = [step.Agent.Agent],
                Timeout = timeout,
                Input = Input(step, action),
            },
            cancellationToken
        );

    private static string Input(FenceStep step, string action)
    {
        ImmutableArray<string> named = step.Agent.Options.Any(o => o.StartsWith("nodename=", StringComparison.Ordinal))
            ? []
            : [$"nodename={step.Node}"];
        return string.Concat(step.Agent.Options.Concat(named).Append($"action={action}").Select(line => line + "\n"));
    }
}
