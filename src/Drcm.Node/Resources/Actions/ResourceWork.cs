using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <summary>What a node does itself for a resource, besides running its script. Services and applications use this
/// class as it is; other kinds override what they need.</summary>
internal class ResourceWork(ResourceDefinition resource)
{
    /// <summary>Checks whether the resource is on this node. Changes nothing, and takes well below 5 ms.</summary>
    public virtual ProbeResult Probe() =>
        new(ProbeState.Unknown, $"{resource.Id} cannot be seen from outside; its script's watch looks after it");

    /// <summary>The same check, for kinds that have to wait for its result.</summary>
    public virtual Task<ProbeResult> ProbeAsync() => Task.FromResult(Probe());

    /// <summary>Why the resource may not start; null: it may.</summary>
    public virtual string? WhyNotStart() => null;

    /// <summary>The resource starts here soon. Begins what its start would have to wait for, and changes
    /// nothing.</summary>
    public virtual void Prepare() { }

    /// <summary>Before the first start: why the resource counts as started already, so that a start would do harm.
    /// Null: it has to be started.</summary>
    public virtual string? WhyStarted() => null;

    /// <summary>Starts or stops the resource in place of its script, or prepares it for the script.</summary>
    public virtual Task<WorkStep> ActAsync(ScriptAction action, LogIndex token, CancellationToken cancellationToken) =>
        Task.FromResult(WorkStep.ByScript(resource));

    /// <summary>Called after a start and before a stop. Notes what will show whether the stop is complete.</summary>
    public virtual void Remember() { }

    /// <summary>Runs after a start, in parallel with the next actions.</summary>
    /// <returns>A warning; null: none.</returns>
    public virtual Task<string?> AnnounceAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>If another program has removed what drcm had added here: which program, and how to prevent that. Null:
    /// the result of the monitor decides.</summary>
    public virtual string? WhyRemoved(ProbeResult seen) => null;

    /// <summary>After a stop, when the resource is not visible any more: what still uses it. Null: nothing.</summary>
    public virtual Task<string?> WhyNotGoneAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);
}

/// <param name="Problem">Why the step failed, with the remedy; null: it did not fail.</param>
/// <param name="Script">The resource whose script still has to be called; null: none.</param>
internal readonly record struct WorkStep(ShownText? Problem, ResourceDefinition? Script = null)
{
    public static WorkStep Done => new(Problem: null);

    /// <summary>Another host uses the address, so it was not added.</summary>
    public bool IsConflict { get; init; }

    public ActionOutcome Outcome =>
        Problem is null ? ActionOutcome.Succeeded
        : IsConflict ? ActionOutcome.Conflicted
        : ActionOutcome.Failed;

    public static WorkStep ByScript(ResourceDefinition resource) => new(Problem: null, resource);
}
