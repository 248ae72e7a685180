using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request that the daemon does a job of several steps on a database.</summary>
/// <param name="Database"><c>kind:nickname</c>.</param>
/// <param name="Job">One of <see cref="DatabaseJobs"/>.</param>
public abstract record DatabaseJobRequest(string? Database, string? Job) : ControlRequest(ControlProtocol.DatabaseJob)
{
    /// <summary>Whether the daemon only names the steps, and changes nothing.</summary>
    public bool IsDryRun { get; init; }

    public override string Command => IsDryRun ? ControlProtocol.DatabaseJobPlan : base.Command;
}

/// <summary>A request to make a replica the primary, without losing a row.</summary>
/// <param name="Target">The node of that replica; null: the first one that can take over.</param>
public sealed record SwitchoverRequest(string? Database, string? Target)
    : DatabaseJobRequest(Database, DatabaseJobs.Switchover);

/// <summary>A request to reload or restart all servers, or to reinitialise the replica of one node.</summary>
/// <remarks>A job that this release does not know is also read as this, and refused by its plan.</remarks>
public sealed record ServerJobRequest(string? Database, string? Job, string? Node = null)
    : DatabaseJobRequest(Database, Job);

/// <summary>A request to restore a database beside its data, to use the restored data, or to discard them.</summary>
/// <param name="Time">The time to restore to.</param>
/// <param name="Folder">A data directory that is restored already.</param>
public sealed record RestoreRequest(string? Database, string? Job, DateTimeOffset? Time, string? Folder)
    : DatabaseJobRequest(Database, Job);

/// <summary>A request to upgrade a database, or to check whether that would work.</summary>
public sealed record UpgradeRequest(string? Database, string? Job, string? MajorVersion)
    : DatabaseJobRequest(Database, Job);

/// <summary>A job's request to the leader to stop the slot of its database for some time.</summary>
public sealed record JobStopRequest(string? Slot, JobMark Job, RequestEnd End)
    : ControlRequest(ControlProtocol.JobStop);

/// <summary>A job's request to the leader to end its own stop.</summary>
public sealed record JobStartRequest(string? Slot, JobMark Job) : ControlRequest(ControlProtocol.JobStart);

/// <summary>A job's request to the leader to use the data that a node has restored.</summary>
/// <param name="Source">What was restored, for the sentence in the log.</param>
public sealed record DatabaseRestoredRequest(
    string Nickname,
    string Node,
    string ReplicaName,
    WalEnd WalEnd,
    string Source
) : ControlRequest(ControlProtocol.DatabaseRestored);

/// <summary>A job's request to the leader to use the data that a node has upgraded.</summary>
/// <param name="PromotedAt">Log index of the promotion under which the primary has served.</param>
/// <param name="ConfigText">A cm.cfg with the row of the new version.</param>
public sealed record DatabaseUpgradedRequest(
    string Nickname,
    string Node,
    string ReplicaName,
    long WalPosition,
    long PromotedAt,
    string? ConfigText
) : ControlRequest(ControlProtocol.DatabaseUpgraded);
