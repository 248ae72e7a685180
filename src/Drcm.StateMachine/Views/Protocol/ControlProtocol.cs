using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>Numbers and words of the control protocol: docs/internals/control-protocol.md.</summary>
public static partial class ControlProtocol
{
    /// <summary>The protocol's version. It changes when an old client could misread an answer, not for added
    /// fields.</summary>
    public const int Version = 1;

    public const string SocketName = "drcm.sock";

    public const string Status = "status";

    public const string Events = "events";

    public const string Logs = "logs";

    public const string Why = "why";

    public const string AuditVerify = "audit_verify";

    public const string AuditReport = "audit_report";

    public const string AuditRebuild = "audit_rebuild";

    public const string Ping = "ping";

    public const string Networks = "networks";

    public const string TargetCheck = "target_check";

    public const string Timing = "timing";

    public const string VersionCommand = "version";

    public const string RotateKey = "rotate_key";

    public const string KeyProgressCommand = "key_progress";

    public const string ConfigApply = "config_apply";

    /// <summary>Reports what <see cref="ConfigApply"/> would end, and changes nothing.</summary>
    public const string ConfigPreview = "config_preview";

    /// <summary>Copies the scripts and templates that a file names to the other nodes.</summary>
    public const string ConfigFiles = "config_files";

    /// <summary>Reports what <see cref="ConfigFiles"/> would do, and changes nothing.</summary>
    public const string ConfigFilesPreview = "config_files_preview";

    /// <summary>Opens an invitation for a new host, on the node that is asked.</summary>
    public const string NodeInvite = "node_invite";

    /// <summary>Between nodes only: a node reports to the leader what happens to its invitations.</summary>
    public const string JoinReport = "join_report";

    /// <summary>Between nodes: data that a node keeps or destroys.</summary>
    public const string DataReport = "data_report";

    /// <summary>Deletes data that a node has set aside. The path is in <c>file</c>.</summary>
    public const string AsideRemove = "aside_remove";

    public const string ConfirmDown = "node_confirm_down";

    /// <summary>Reports what <see cref="ClusterRecover"/> would do, and changes nothing.</summary>
    public const string ClusterRecovery = "cluster_recovery";

    public const string ClusterRecover = "cluster_recover";

    /// <summary>Ends the daemon of a node that was removed from the cluster.</summary>
    public const string NodeDismiss = "node_dismiss";

    public const string NodeStandby = "node_standby";

    public const string NodeActivate = "node_activate";

    public const string ResourceMove = "resource_move";

    public const string ResourceClear = "resource_clear";

    public const string ResourceStop = "resource_stop";

    public const string ResourceStart = "resource_start";

    public const string ResourceRestart = "resource_restart";

    /// <summary>An operator confirms that a resource is stopped, after its stop has failed.</summary>
    public const string ResourceStopped = "resource_stopped";

    /// <summary>Tries a failed stop again, with the new row of the resource.</summary>
    public const string ResourceStopByNewRow = "resource_stop_by_new_row";

    public const string ClusterStop = "cluster_stop";

    public const string ClusterStart = "cluster_start";

    public const string MaintenanceOn = "maintenance_on";

    public const string MaintenanceOff = "maintenance_off";

    /// <summary>Maintenance of parts of the cluster. Commands of their own: an older daemon would put the whole cluster
    /// into maintenance.</summary>
    public const string PartMaintenanceOn = "maintenance_part_on";

    public const string PartMaintenanceOff = "maintenance_part_off";

    /// <summary>As <see cref="NodeStandby"/> and so on, with an end in <see cref="ExpiringRequest.End"/>. Commands of
    /// their own: an older daemon refuses them, but would ignore the field.</summary>
    public const string NodeStandbyUntil = "node_standby_until";

    public const string ResourceMoveUntil = "resource_move_until";

    public const string ResourceStopUntil = "resource_stop_until";

    public const string MaintenanceOnUntil = "maintenance_on_until";

    public const string PartMaintenanceOnUntil = "maintenance_part_on_until";

    /// <summary>Shows what a command would do, and changes nothing. A command of its own: an older daemon refuses it,
    /// but would ignore a field.</summary>
    public const string Forecast = "forecast";

    /// <summary>The state of the cluster, for <c>drcm simulate</c>.</summary>
    public const string State = "state";

    public const string SyncStatus = "sync_status";

    public const string SyncRun = "sync_run";

    public const string SyncBegin = "sync_begin";

    public const string SyncPush = "sync_push";

    public const string SyncEnd = "sync_end";

    public const string AsideRestore = "aside_restore";

    /// <summary>Has the daemon do a job on a database, in several steps. It continues if the client leaves.</summary>
    public const string DatabaseJob = "database_job";

    /// <summary>Names the steps of <see cref="DatabaseJob"/>, and changes nothing.</summary>
    public const string DatabaseJobPlan = "database_job_plan";

    /// <summary>Between nodes only: an owner reports a push to the leader.</summary>
    public const string SyncReport = "sync_report";

    /// <summary>The question of DRBD's <c>fence-peer</c> handler: may this host use a disk without its peer?</summary>
    public const string DiskFence = "disk_fence";

    /// <summary>An operator lets a node use a copy that lacks the newest writes.</summary>
    public const string DiskAcceptLoss = "disk_accept_loss";

    /// <summary>Between nodes only: a node asks the leader to use the data that it has restored.</summary>
    public const string DatabaseRestored = "database_restored";

    /// <summary>Between nodes only: a node reports the result of a rehearsed restore to the leader.</summary>
    public const string DatabaseRehearsed = "database_rehearsed";

    /// <summary>Between nodes only: a node asks the leader to use upgraded data, with a file that names them.</summary>
    public const string DatabaseUpgraded = "database_upgraded";

    /// <summary>Between nodes only: a job stops a slot, as with <see cref="ResourceStopUntil"/>.</summary>
    public const string JobStop = "job_stop";

    /// <summary>Between nodes only: a job ends its own stop.</summary>
    public const string JobStart = "job_start";

    /// <summary>Between nodes only: the owner of a disk reports to the leader what DRBD does.</summary>
    public const string DiskReport = "disk_report";

    /// <summary>The part of one node in <c>drcm drbd init</c>.</summary>
    public const string DiskInit = "disk_init";

    public const string AlertsTest = "alerts_test";

    public const string AlertsSilence = "alerts_silence";

    /// <summary>Between nodes only: results of sending alerts to a row.</summary>
    public const string AlertsDelivered = "alerts_delivered";

    /// <summary>Longest reason of an operator in characters. It becomes part of a sentence.</summary>
    public const int ReasonCharsMax = 160;

    /// <summary>Longest request line in bytes. The longest request carries a cm.cfg.</summary>
    public const int RequestBytesMax = 1024 * 1024;

    /// <summary>How long a daemon tries to commit a command.</summary>
    public static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Longest answer line in bytes: the status of the largest cluster (20,000 slots) stays below
    /// it.</summary>
    public const int AnswerBytesMax = 64 * 1024 * 1024;

    /// <summary>Greatest <see cref="EventsRequest.Last"/>.</summary>
    public const int LastEventsMax = 10_000;

    /// <summary>The suffix of commands whose effect expires.</summary>
    private static readonly string Until = "_until";

    /// <summary>How long a client waits for each line of the answer; null: as long as it takes.</summary>
    public static TimeSpan? TimeoutFor(ControlRequest request) =>
        request.Command switch
        {
            // A push takes as long as its files need, and a database first writes what it has in memory.
            SyncRun
            or SyncPush
            or AsideRestore
            or PostgresRestart
            or PostgresCreate
            or DatabaseJob
            or AuditVerify
            or AuditRebuild
            or AuditReport => null,
            // Even the plan of a job may ask a slow repository. The daemon limits each such question.
            _ when request is DatabaseJobRequest => null,
            Events when request is EventsRequest { Follow: true } => null,
            // A daemon that works answers these within milliseconds, even if it is busy.
            Status
            or Ping
            or VersionCommand
            or State
            or Events
            or Why
            or ConfigPreview
            or SyncStatus
            or RotateKey
            or KeyProgressCommand => TimeSpan.FromSeconds(5),
            // The nodes store one file after the other.
            ConfigFiles or ConfigFilesPreview => TimeSpan.FromMinutes(2),
            // A little longer than the time limit for sending to one row.
            AlertsTest => TimeSpan.FromSeconds(40),
            // After its own timeout, the daemon may still have to find out an unknown result.
            _ => CommandTimeout * 2,
        };

    /// <summary>The variant of a command whose effect expires.</summary>
    public static string WithEnd(string command) => command + Until;

    /// <summary>The inverse of <see cref="WithEnd"/>; null: the command is no such variant.</summary>
    public static string? WithoutEnd(string command) =>
        command
            is NodeStandbyUntil
                or ResourceMoveUntil
                or ResourceStopUntil
                or MaintenanceOnUntil
                or PartMaintenanceOnUntil
            ? command[..^Until.Length]
            : null;
}
