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
    : DatabaseJobRequest(Database, Job)
{
    public RestoreOptions Options { get; init; } = new();

    /// <summary>How many places to end the replay the request names.</summary>
    public int Targets() => Options.Targets + (Time is null ? 0 : 1);

    /// <summary>Why the options are wrong or do not go together; null: they are right.</summary>
    public string? WhyWrong()
    {
        const string all = "--to, --to-lsn, --before-xid, --to-point";
        var isDiscard = Job == DatabaseJobs.DiscardRestored;
        if (Job == DatabaseJobs.Rehearse)
            return Targets() > 1 || Folder is not null
                ? $"--rehearse takes no --from, and at most one of {all}"
                : Options.WhyWrong;
        if (Targets() != (isDiscard || Folder is not null ? 0 : 1))
            return $"restore needs one of {all}, --from, --discard and --rehearse";
        return Targets() == 0 && (Options.Backup ?? Options.Repository) is not null
            ? "--backup and --repo have no effect with --from or --discard; leave them out"
            : Options.WhyWrong;
    }
}

/// <summary>A job's request to the leader to record the result of a rehearsed restore.</summary>
public sealed record DatabaseRehearsedRequest(ReportRehearsal Report)
    : ControlRequest(ControlProtocol.DatabaseRehearsed);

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
