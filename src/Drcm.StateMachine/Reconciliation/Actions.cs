namespace Drcm.StateMachine.Reconciliation;

/// <summary>Actions that the reconciler may request for a resource on this node.</summary>
public enum ActionKind
{
    Start,

    /// <summary>Stops the resource: kills the processes of its start, runs the script's stop, and checks that the
    /// resource is gone.</summary>
    Stop,

    /// <summary>Runs <c>watch</c>, <c>ensure_script</c> or the built-in probe. The first two may start the resource, so
    /// they count as acquiring actions.</summary>
    Monitor,

    /// <summary>A probe: checks whether the resource is on this node, and never acquires anything. Requested after the
    /// daemon's start, and when somebody may have started the resource without drcm.</summary>
    Look,
}

/// <summary>One action to run.</summary>
/// <param name="Id">Unique within the incarnation. The result contains it as well.</param>
/// <param name="Slot">The slot for which the action runs; the first one if a resource serves several slots.</param>
/// <param name="Token">The assignment's fencing token (<c>DRCM_TOKEN</c>); 0 when a resource of an earlier run is
/// stopped or checked.</param>
/// <param name="Reason">For logs and <c>DRCM_REASON</c>.</param>
public sealed record ActionRequest(
    long Id,
    ActionKind Kind,
    ResourceDefinition Resource,
    SlotId Slot,
    LogIndex Token,
    string Reason
)
{
    /// <summary>Time limit of the script, without any grace after it; null: the resource's own timeout
    /// applies.</summary>
    public TimeSpan? Limit { get; init; }

    /// <summary>One node at a time may run the resource, so its stop has to end all of its processes
    /// (<c>DRCM_EXCLUSIVE</c>). False for a check whether it runs without drcm: processes that somebody else's stop has
    /// left do not keep other nodes from a start.</summary>
    public bool IsAlone { get; init; }

    /// <summary>For a start: no start or monitor has failed before it. A file system that is already mounted is then
    /// accepted as it is.</summary>
    public bool IsFirstTry { get; init; }

    /// <summary>For a monitor: a process of the resource has ended, so somebody may just have started it again.
    /// </summary>
    public bool IsAfterEnd { get; init; }

    /// <summary>For a start: an operator moves the resource, and it goes back if this fails.</summary>
    public bool MayGoBack { get; init; }

    /// <summary>For a stop: all resources that this node is giving up, and that may still be here.</summary>
    public ImmutableArray<ResourceId> Leaving { get; init; } = [];

    /// <summary>For a stop: the node keeps the resource, and starts it again.</summary>
    public bool IsRestart => Limit is null && !Leaving.Contains(Resource.Id);
}

public enum ActionOutcome
{
    /// <summary>Start: the resource runs. Stop: it has stopped completely. Monitor: it works. Look: it is on this
    /// node.</summary>
    Succeeded,

    /// <summary>Start, stop, monitor: the script reported a failure. Look: the resource is not on this node.</summary>
    Failed,

    /// <summary>Start: a host outside the cluster uses the address; nothing was done.</summary>
    Conflicted,

    /// <summary>Monitor: another program has taken the address away.</summary>
    Removed,

    /// <summary>The action took longer than its timeout, and its processes were killed.</summary>
    TimedOut,

    /// <summary>The reconciler ended the action.</summary>
    Killed,
}

/// <param name="Detail">One line for people; on success mostly empty.</param>
public sealed record ActionResult(long Id, ActionOutcome Outcome, string Detail)
{
    /// <summary>False: the action changed nothing. A resource that was not here before is not here now.</summary>
    public bool HasBegun { get; init; } = true;

    /// <summary>When the resource had stopped, if a last push of its directories followed.</summary>
    public DateTimeOffset? StoppedAt { get; init; }

    /// <summary>For a stop: resources whose stops the last push of its directories still waits for. The node keeps the
    /// slot until they have ended, because only an owner may push.</summary>
    public ImmutableArray<ResourceId> Awaited { get; init; } = [];

    /// <summary>For <see cref="ActionKind.Look"/>: sockets, timers and paths that would start the service again,
    /// separated by blanks.</summary>
    public string Triggers { get; init; } = "";

    /// <summary>For <see cref="ActionKind.Look"/>: false if nothing can show whether the resource is here.</summary>
    public bool IsKnown { get; init; } = true;

    /// <summary>Another attempt on this node will fail too, unless the node or the row changes. If that is true of a
    /// start and of the stop after it, nothing runs here.</summary>
    public bool IsFinal { get; init; }

    /// <summary>For a failed monitor of an application without <c>ensure_script</c>: whether its program has ended with
    /// an error. Null: nobody knows.</summary>
    public bool? IsFault { get; init; }

    /// <summary>For a monitor that has succeeded: somebody has edited the template, so a start has to install it
    /// again.</summary>
    public bool IsEdited { get; init; }

    /// <summary>For a monitor that has succeeded: the service had crashed, and systemd has restarted it.</summary>
    public bool HasCrashed { get; init; }

    /// <summary>For a monitor that has succeeded: how long the resource did not run, until systemd or a script started
    /// it again; null: it has run all the time.</summary>
    public TimeSpan? WasDownFor { get; init; }

    /// <summary>For a start or monitor that has failed: the resource runs, but has failed several questions of its
    /// option <c>answers</c>.</summary>
    public bool IsUnanswered { get; init; }

    /// <summary>For a start or monitor that has succeeded: why the resource is degraded, or empty if its agent gives no
    /// reason. Null: it is not degraded.</summary>
    public string? Degraded { get; init; }
}

/// <summary>Receives the reconciler's requests in the order in which they must take effect: a run table is on disk
/// before the next action begins.</summary>
public interface IReconcilerEffects
{
    void SaveRunTable(RunTable table);

    void Run(ActionRequest request);

    /// <summary>Prepares the start of a resource that waits for others: does whatever takes time and changes nothing.
    /// The start may never come.</summary>
    void Prepare(ResourceDefinition resource) { }

    /// <summary>Ends a running action at once; its result still comes.</summary>
    void Kill(long actionId);

    /// <summary>A sentence for the log.</summary>
    void Note(string text);
}
