using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Where a PostgreSQL cluster has its files on this node.</summary>
/// <param name="Data">Its data directory.</param>
/// <param name="Settings">The administrator's <c>postgresql.conf</c>, which drcm never changes.</param>
/// <param name="Programs">Directory of <c>postgres</c>, <c>pg_ctl</c> and the others.</param>
/// <param name="Version">Major version, 13 or newer.</param>
/// <param name="Owner">Account that owns the data and runs the server.</param>
/// <param name="Log">Receives the server's messages.</param>
internal sealed record DatabaseFiles(
    string Data,
    string Settings,
    string Programs,
    int Version,
    Account Owner,
    string Log
)
{
    /// <summary>Suffix of the folder beside the data that has the administrator's files during a replacement.</summary>
    public const string SavedEnding = "drcm-settings";

    /// <summary>The subfolder with those files.</summary>
    public const string SavedName = "saved";

    public string Programs
    {
        get => Choice?.Folder ?? field;
        init;
    } = Programs;

    /// <summary>Overrides <see cref="Programs"/> as cm.cfg changes; null: the folder is fixed.</summary>
    public ProgramChoice? Choice { get; init; }

    /// <summary>drcm's settings file, which PostgreSQL reads as its <c>config_file</c>.</summary>
    public string OwnSettings => Path.Combine(Data, "drcm.conf");

    /// <summary>The file with the PostgreSQL settings from cm.cfg.</summary>
    public string SharedSettings => Path.Combine(Data, "drcm_cluster.conf");

    /// <summary>The file that, on a primary, names the replication slots for which logical consumers wait.</summary>
    public string SlotSettings => Path.Combine(Data, "drcm_slots.conf");

    /// <summary>The administrator's <c>pg_hba.conf</c>, which drcm never changes.</summary>
    public string Access { get; init; } = "";

    /// <summary>The clock for all waits and timeouts of the work on this cluster.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public int Port { get; init; }

    /// <summary>drcm's client authentication file, which PostgreSQL reads as its <c>hba_file</c>.</summary>
    public string OwnAccess => Path.Combine(Data, "drcm_hba.conf");

    /// <summary>The file with the password with which a replica logs in at the primary.</summary>
    public string OwnPassword => Path.Combine(Data, "drcm.pass");

    /// <summary>The file that makes PostgreSQL start as a replica.</summary>
    public string StandbySignal => Path.Combine(Data, "standby.signal");

    /// <summary>The file that marks data as complete only after WAL from the primary. The first start removes
    /// it.</summary>
    public string BackupLabel => Path.Combine(Data, "backup_label");

    /// <summary>The file that marks a cluster which drcm has created, and nobody has configured. A base backup also
    /// replaces the settings in such a data directory, instead of keeping them.</summary>
    public string Untouched => Path.Combine(Data, "drcm.untouched");

    public string Wal => Path.Combine(Data, "pg_wal");
}
