using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Settings in cm.cfg that only this node reads: directories, logging, accounts. They are not in the
/// configuration digest. <see cref="LocalKeys"/> has the defaults.</summary>
public sealed record LocalSettings
{
    public string RunDir { get; init; } = "";

    public string LogDir { get; init; } = "";

    public string SpoolDir { get; init; } = "";

    public string ClusterUser { get; init; } = "";

    public string ClusterGroup { get; init; } = "";

    /// <summary>True: listen on the keep-alive addresses only. False: listen on all addresses.</summary>
    public bool BindToKeepAliveIp { get; init; }

    public string LogFileName { get; init; } = "";

    public int NumLogsToKeep { get; init; }

    /// <summary>Bytes.</summary>
    public long MaxLogSize { get; init; }

    /// <summary>Days that events stay in audit.db (<c>audit_days_to_keep</c>).</summary>
    public int AuditDaysToKeep { get; init; }

    /// <summary>Size of audit.db in bytes above which its oldest events are deleted (<c>max_audit_size</c>).</summary>
    public long MaxAuditSize { get; init; }

    public bool EnableLogging { get; init; }

    public bool ClearLog { get; init; }

    /// <summary>0 to 5.</summary>
    public int LogLevel { get; init; }

    public bool Debug { get; init; }

    public int DebugLevel { get; init; }

    public bool Verbose { get; init; }

    public int VerboseLevel { get; init; }

    /// <summary>Installed crontab lines check the lease before they run (<c>cron_guard</c>, O21).</summary>
    public bool GuardsCrontabs { get; init; }

    /// <summary>Time between two announcements of a floating address that stays on this node. Zero: it is announced
    /// only when it arrives.</summary>
    public TimeSpan AnnounceInterval { get; init; }

    /// <summary>The watchdog device for <c>self_fence = watchdog</c> (<c>watchdog</c>).</summary>
    public string WatchdogDevice { get; init; } = "";

    /// <summary>Port for HTTP; 0 disables it.</summary>
    public int HttpPort { get; init; }

    /// <summary>Address for HTTP; empty for the keep-alive address of the node.</summary>
    public string HttpBind { get; init; } = "";

    /// <summary>URL of an OTLP collector that receives metrics; empty if there is none.</summary>
    public string OtlpEndpoint { get; init; } = "";
}
