namespace Drcm.Chaos.Databases;

/// <summary>Something that an administrator does to a server that drcm runs. The manual promises that no acknowledged
/// row is lost by it.</summary>
/// <param name="Script">Shell text for <see cref="Administrator"/>. It fails if the mistake was not made.</param>
/// <param name="Ways">One of them is <c>$1</c>.</param>
internal sealed record Mistake(string Name, string Script, params ImmutableArray<string> Ways)
{
    /// <summary>A plain start does not read drcm's settings, so that server does not wait for replicas. It listens only
    /// on localhost, where no client writes.</summary>
    private const string Restart = """
        if [ "$1" = restart ]; then end restart; else end stop; start; fi
        """;

    /// <summary>To overwrite a primary would lose rows, so the script looks at what it has stopped.</summary>
    private const string Restore = """
        [ -d "$PGDATA.bak" ]
        end stop
        pg_controldata | grep -q 'shut down in recovery'
        rm -r "$PGDATA"
        cp -a "$PGDATA.bak" "$PGDATA"
        """;

    /// <summary>The target is ahead, because a server does not start with one that it has passed.</summary>
    private const string RecoveryTarget = """
        cat >>"$PGDATA/postgresql.auto.conf" <<.
        recovery_target_time = '$(date -d '2 seconds' '+%F %T%z')'
        recovery_target_action = '$1'
        .
        end restart
        """;

    private const string RestoreCommand = """
        echo "restore_command = 'cp $PGDATA.bak/pg_wal/%f %p'" >>"$PGDATA/postgresql.auto.conf"
        if [ "$1" = reload ]; then pg_ctl reload; else end restart; fi
        """;

    /// <summary>drcm starts the server, because a restart would keep a value that drcm has put on the command
    /// line.</summary>
    private const string MoreConnections = """
        now=$(sql 'show max_connections')
        sql "alter system set max_connections = $((now + 10))"
        end stop
        """;

    private static readonly Mistake[] AtAnyTime =
    [
        new("promoted", "pg_ctl promote -W") { IsOnStandby = true },
        new("no standby.signal", $"rm \"$PGDATA/standby.signal\"\n{Restart}", "restart", "start")
        {
            IsOnStandby = true,
        },
        new("stopped", "end stop -m \"$1\"", "fast", "immediate"),
        new("restarted", Restart, "restart", "start"),
    ];

    public static ImmutableArray<Mistake> All { get; } =
    [
        .. AtAnyTime,
        .. AtAnyTime.Select(m => m with { Name = $"{m.Name} in maintenance", IsInMaintenance = true }),
        new("restored", Restore) { IsOnStandby = true, IsInMaintenance = true },
        new("recovery_target_time", RecoveryTarget, "pause", "promote"),
        new("restore_command", RestoreCommand, "reload", "restart"),
        new("max_connections", MoreConnections) { IsOnStandby = true, BecomesPrimary = true },
        new(
            "hung server",
            "if [ \"$1\" = all ]; then signal STOP; else kill -STOP \"$(server)\"; fi",
            "all",
            "postmaster"
        )
        {
            IsHang = true,
        },
        new("hung WAL receiver", "kill -STOP \"$(sql 'select pid from pg_stat_wal_receiver')\"")
        {
            IsOnStandby = true,
            IsHang = true,
        },
    ];

    /// <summary>False: it is made on any server.</summary>
    public bool IsOnStandby { get; init; }

    public bool IsInMaintenance { get; init; }

    /// <summary>The primary is moved to that server afterwards.</summary>
    public bool BecomesPrimary { get; init; }

    /// <summary>It may last longer than <c>hang_timeout</c>.</summary>
    public bool IsHang { get; init; }
}
