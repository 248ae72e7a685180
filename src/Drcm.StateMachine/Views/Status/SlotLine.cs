using System.Text.Json.Serialization;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>One slot in the status: its owner, its phase, and what keeps it from running.</summary>
/// <param name="Slot"><c>kind:nickname@home</c>.</param>
/// <param name="Owner">Null if there is none.</param>
/// <param name="Token">Log index of the newest assignment; 0: never assigned.</param>
/// <param name="Failures">Failures counted against a node for this slot.</param>
/// <param name="LastFailure">Empty if there was none since the last clear.</param>
/// <param name="Backups">Nodes that may take it over, in their order.</param>
/// <param name="Description">What the resource is: address and interface, service name, mount.</param>
public sealed record SlotLine(
    string Slot,
    string Kind,
    string Nickname,
    string Home,
    string? Owner,
    SlotPhase Phase,
    long Token,
    DateTimeOffset? Since,
    string Reason,
    ImmutableArray<FailureLine> Failures,
    string LastFailure,
    bool IsExclusive,
    bool IsRetired,
    string? MoveTarget,
    ImmutableArray<string> Backups,
    string Description
)
{
    /// <summary>A node that is listed for the slot and runs the DataReel Cluster Manager. It may run the slot, so no
    /// other node starts it. Null if there is no such node, or if the slot runs in this cluster.</summary>
    public string? LeftTo { get; init; }

    /// <summary><c>group:nickname</c>; null if the slot is in no group.</summary>
    public string? Group { get; init; }

    /// <summary>Position in the start order of its group, from 1; 0 if the slot is in no group.</summary>
    public int GroupPlace { get; init; }

    /// <summary>True if the slot does not run, because it failed: its owner tries to start it again.</summary>
    public bool IsFailing { get; init; }

    /// <summary>The owner's message about the failure; null if the slot is not failing.</summary>
    public string? WhyFailing { get; init; }

    /// <summary><c>kind:nickname</c>.</summary>
    [JsonIgnore]
    public string Resource => $"{Kind}:{Nickname}";

    /// <summary>The resource that has to run on the owner before this one can start, <c>kind:nickname</c>; null if the
    /// slot waits for none.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>Of a slot without an owner: a resource that has to run before it and does not, <c>kind:nickname</c>;
    /// null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Lacks { get; init; }

    /// <summary>Why the slot is degraded although it runs, or empty if its OCF agent gives no reason; null if it is not
    /// degraded.</summary>
    public string? Degraded { get; init; }

    /// <summary>Why the slot does not run on its owner, although drcm neither stopped it nor starts it again; null if
    /// it runs or is about to.</summary>
    public Halt? Halted { get; init; }

    /// <summary>True if the slot is started in the log, but its owner is silent or does not report it so.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnconfirmed { get; init; }

    /// <summary>True if the slot runs, as far as its owner knows.</summary>
    [JsonIgnore]
    public bool IsRunning => this is { Phase: SlotPhase.Started, IsFailing: false, Halted: null, IsUnconfirmed: false };

    /// <summary>The node, slot or group whose maintenance covers the slot; null if there is none, or only that of the
    /// whole cluster.</summary>
    public string? MaintainedWith { get; init; }

    /// <summary>True if the slot fails back only by hand, so that a backup node is as good as the home node.</summary>
    public bool StaysAway { get; init; }

    /// <summary>The slot that an operator has stopped, <c>kind:nickname@home</c>, and that keeps this one stopped: this
    /// slot itself, or one that it starts after. Null if there is none.</summary>
    public string? StoppedWith { get; init; }

    /// <summary>The resource on the home node that this slot avoids (<c>apart</c>), so that it does not fail back; null
    /// if there is none.</summary>
    public string? ApartFrom { get; init; }

    /// <summary>The node with the primary, if the slot has a <c>standby</c> check; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AvoidedPrimary { get; init; }

    /// <summary>The role that the slot follows; null if it has no check with <c>expect=one</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoleLine? Role { get; init; }

    /// <summary>True on the home node, and on any node for a slot that follows a role.</summary>
    [JsonIgnore]
    public bool IsAtHome => Owner == Home || (Owner is not null && Role is not null);

    /// <summary>True if the configuration wants the slot on a backup node now.</summary>
    [JsonIgnore]
    public bool IsKeptAway => StaysAway || ApartFrom is not null || AvoidedPrimary == Home;
}

/// <param name="Check">As <c>check:primary</c>.</param>
/// <param name="Nodes">The nodes on which it passes.</param>
public sealed record RoleLine(string Check, ImmutableArray<string> Nodes);

public sealed record FailureLine(string Node, int Count)
{
    /// <summary>True if the node has failed the slot so often that it does not get it, until the failures are cleared
    /// or forgotten.</summary>
    public bool IsBarred { get; init; }
}
