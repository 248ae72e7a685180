using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <summary>What a node does itself for a resource, besides running its script. Services and applications use this class as it is; other kinds override what they need.</summary>
internal class ResourceWork(ResourceDefinition resource)
{
    /// <summary>Checks whether the resource is on this node. Changes nothing, and takes well below 5 ms.</summary>
    public virtual ProbeResult Probe() =>
        new(ProbeState.Unknown, $"{resource.Id} cannot be seen from outside; its script's watch looks after it");

    /// <summary>The same check, for kinds that have to wait for its result.</summary>
    public virtual Task<ProbeResult> ProbeAsync() => Task.FromResult(Probe());

    /// <summary>Why the resource may not start; empty: it may.</summary>
    public virtual string WhyNotStart() => "";

    /// <summary>The resource starts here soon. Begins what its start would have to wait for, and changes nothing.</summary>
    public virtual void Prepare()
    {
    }

    /// <summary>Before the first start: why the resource counts as started already, so that a start would do harm. Empty: it has to be started.</summary>
    public virtual string WhyStarted() => "";

    /// <summary>Starts or stops the resource in place of its script, or prepares it for the script.</summary>
    public virtual Task<WorkStep> ActAsync(ScriptAction action, LogIndex token, CancellationToken cancellationToken) => Task.FromResult(WorkStep.ByScript(resource));

    /// <summary>Called after a start and before a stop. Notes what will show whether the stop is complete.</summary>
    public virtual void Remember()
    {
    }

    /// <summary>Runs after a start, in parallel with the next actions.</summary>
    /// <returns>A warning; empty: none.</returns>
    public virtual Task<string> AnnounceAsync(CancellationToken cancellationToken) => Task.FromResult("");

    /// <summary>If another program has removed what drcm had added here: which program, and how to prevent that. Empty: the result of the monitor decides.</summary>
    public virtual string WhyRemoved(ProbeResult seen) => "";

    /// <summary>After a stop, when the resource is not visible any more: what still uses it. Empty: nothing.</summary>
    public virtual Task<string> WhyNotGoneAsync(CancellationToken cancellationToken) => Task.FromResult("");
}

/// <param name="Problem">Why the step failed, with the remedy; empty: it did not fail.</param>
/// <param name="Script">The resource whose script still has to be called; null: none.</param>
internal readonly record struct WorkStep(ShownText Problem, ResourceDefinition? Script = null)
{
    public static WorkStep Done => new("");

    /// <summary>Another host uses the address, so it was not added.</summary>
    public bool IsConflict { get; init; }

    public ActionOutcome Outcome => Problem.Length == 0 ? ActionOutcome.Succeeded : IsConflict ? ActionOutcome.Conflicted : ActionOutcome.Failed;

    public static WorkStep ByScript(ResourceDefinition resource) => new("", resource);
}
