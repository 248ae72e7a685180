namespace Drcm.StateMachine.Events;

/// <summary>Why an owner has to stop a slot, for programs; stored beside the sentence that is generated from
/// it.</summary>
/// <param name="Owner">The node that stops the slot.</param>
/// <param name="Target">The node that starts the slot afterwards; null: that is decided when the slot is
/// stopped.</param>
/// <param name="Of">The slot that failed or fails back, if others move with it; or the file system that is used; or the
/// interface. Empty: the slot itself.</param>
/// <param name="Amount">Number of failures, milliseconds that a delayed failback waited, or the fault of a link. For a
/// resource that is used: 1 if the owner does not run it, 0 if it is about to leave the owner.</param>
public sealed record Cause(CauseCode Code, NodeId Owner, NodeId? Target = null, string Of = "", long Amount = 0);

/// <summary>Stored as a number: members are added at the end, never reused.</summary>
public enum CauseCode
{
    /// <summary>An operator wants the slot on another node.</summary>
    Operator,

    /// <summary>The slot failed on its owner as often as its threshold allows.</summary>
    Failures,

    /// <summary>An operator put the owner on standby.</summary>
    Standby,

    /// <summary>The owner cannot write its disk.</summary>
    Trouble,

    /// <summary>The owner is shutting down.</summary>
    Shutdown,

    /// <summary>The slot's home node can take it again.</summary>
    Failback,

    /// <summary>The slot's home node has been up for the delay of the failback.</summary>
    DelayedFailback,

    /// <summary>The slot has left the configuration.</summary>
    Retired,

    /// <summary>The configuration now describes another resource under the slot's name.</summary>
    Redefined,

    /// <summary>The configuration no longer lists the owner for the slot.</summary>
    Unlisted,

    /// <summary>The configuration makes the owner inactive.</summary>
    Inactive,

    /// <summary>The configuration makes the owner a witness.</summary>
    Witness,

    /// <summary>The DataReel Cluster Manager starts the slot on <see cref="Cause.Target"/>.</summary>
    Original,

    /// <summary>A resource that the slot uses leaves the owner or does not run there, a file system for
    /// example.</summary>
    FileSystem,

    /// <summary>The members of the group that start before the slot run on <see cref="Cause.Target"/>.</summary>
    Group,

    /// <summary>A resource that the slot needs (<c>needs</c>) is about to be stopped.</summary>
    Needs,

    /// <summary>An operator wants the slot stopped, or a resource that it starts after.</summary>
    Stop,

    /// <summary>An operator wants the slot restarted, or a resource that it starts after.</summary>
    Restart,

    /// <summary>Clients cannot reach the slot on its owner: <see cref="Cause.Of"/> is the interface,
    /// <see cref="Cause.Amount"/> the <see cref="LinkFault"/>.</summary>
    Link,

    /// <summary>More checks of the slot are good on <see cref="Cause.Target"/>: <see cref="Cause.Of"/> has those that
    /// are bad on the owner.</summary>
    Check,

    /// <summary>The primary of a replicated database, <see cref="Cause.Of"/>, has moved to
    /// <see cref="Cause.Target"/>.</summary>
    Primary,

    /// <summary>A takeover has promoted a node in maintenance, which takes no slots. Only a reason for a handover:
    /// never stored.</summary>
    Maintenance,

    /// <summary>The owner has lost the role <see cref="Cause.Of"/>, which <see cref="Cause.Target"/> has now, or no
    /// single node.</summary>
    Role,

    /// <summary>The primary is on a node that lacks the newest files of its group. Only a reason for a handover: never
    /// stored.</summary>
    OldCopy,
}
