using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Finds settings that differ between a replica and its primary. An administrator may want that, so it is no
/// fault. <c>drcm postgres status</c> lists them, because clients would get these values after a failover.</summary>
internal static class DifferingSettings
{
    /// <summary>Settings that are not compared: they differ by nature, or drcm sets them by the role of the
    /// server.</summary>
    private static readonly ImmutableArray<string> Ignored =
    [
        "cluster_name",
        "listen_addresses",
        "transaction_read_only",
        "transaction_isolation",
        "transaction_deferrable",
        "ident_file",
        "external_pid_file",
        "archive_command",
        "archive_library",
        "synchronized_standby_slots",
        "sync_replication_slots",
        "max_slot_wal_keep_size",
        .. OverridingSettings.Names,
    ];

    /// <summary>Reads the settings. Strings are hashed, because they may have a password and the status can be read
    /// without a login. TCP settings are left out, because a local session does not show them.</summary>
    private const string Values = """
        select name, case when vartype = 'string' then md5(setting) else current_setting(name) end, vartype = 'string'
        from pg_settings where context <> 'internal' and source not in ('client', 'session', 'override')
          and not starts_with(name, 'tcp_')
        order by 1
        """;

    /// <returns>Each as <c>work_mem (8MB, not 4MB)</c>, or as its name alone.</returns>
    /// <exception cref="DatabaseException">A server does not answer.</exception>
    public static async Task<string[]> FindAsync(
        DatabaseSession own,
        DatabaseSession primary,
        CancellationToken cancellationToken
    ) =>
        [
            .. from here in await own.AskAsync(Values, cancellationToken)
            join there in await primary.AskAsync(Values, cancellationToken) on here[0] equals there[0]
            where here[1] != there[1] && !Ignored.Contains(here[0]!)
            select here[2] == "t" ? here[0]! : $"{here[0]} ({here[1]}, not {there[1]})",
        ];
}
