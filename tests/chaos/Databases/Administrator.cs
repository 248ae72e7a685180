using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>Works by hand on the servers of <see cref="CopiedDatabase"/>, as their owner.</summary>
internal static class Administrator
{
    /// <summary>Ends a script that waits for a server that hangs.</summary>
    private const int TimeoutSeconds = 60;

    /// <summary>On a busy machine, the primary may have changed since the server was chosen.</summary>
    private const string OnlyOnStandby = """
        [ "$(sql 'select pg_is_in_recovery()')" = t ] || { echo 'it is no replica'; exit 1; }
        """;

    /// <summary>By pg_basebackup, or as a snapshot of the disk has it.</summary>
    private const string Backup = """
        trap 'rm -rf "$PGDATA.part"; signal CONT' EXIT
        if [ "$1" = snapshot ]; then
            signal STOP
            cp -a "$PGDATA" "$PGDATA.part"
            signal CONT
        else
            pg_basebackup -D "$PGDATA.part" -c fast -X fetch --no-sync
        fi
        rm -rf "$PGDATA.bak"
        mv "$PGDATA.part" "$PGDATA.bak"
        """;

    /// <summary>drcm would keep former data for a week or longer, and the disk is small.</summary>
    private const string MakeRoom = $$"""
        find "${PGDATA%/*}" -maxdepth 1 \( -path "$PGDATA.replaced-*" -o -path "$PGDATA.diverged-*" \) \
            ! -name '*{{SiteFolders.Date}}' -exec rm -rf {} +
        """;

    /// <summary>What each script begins with. drcm may start the next server before pg_ctl does, or before it has seen
    /// the end of the former one.</summary>
    private static string Tools =>
        $$"""
            cd /
            export PATH={{PostgresProgram.Directory}}:$PATH LC_ALL=C PGDATA={{CopiedDatabase.Data}}
            export PGHOST={{Path.GetDirectoryName(CopiedDatabase.Data)}}
            export PGPORT={{PostgresConnection.Port}}
            server() { head -n 1 "$PGDATA/postmaster.pid" 2>/dev/null; }
            sql() { psql -XAtc "$1" postgres; }
            signal() {
                main=$(server); kill "-$1" "$main"
                for child in $(pgrep -P "$main"); do kill "-$1" "$child" || :; done
            }
            start() { pg_ctl start -t 10 -l "$PGDATA.log" || server; }
            end() { former=$(server); pg_ctl "$@" -t 10 -l "$PGDATA.log" || [ "$(server)" != "$former" ]; }
            """;

    /// <returns>Why the mistake was not made; null: it was.</returns>
    public static Task<string?> MakeAsync(
        Mistake mistake,
        string way,
        TestHost host,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            host,
            mistake.IsOnStandby ? $"{OnlyOnStandby}\n{mistake.Script}" : mistake.Script,
            way,
            cancellationToken
        );

    /// <summary>Replaces the backup of the host.</summary>
    /// <returns>Why the former one stays; null: it is replaced.</returns>
    public static Task<string?> BackUpAsync(TestHost host, bool isSnapshot, CancellationToken cancellationToken) =>
        RunAsync(host, Backup, isSnapshot ? "snapshot" : "base", cancellationToken);

    public static Task MakeRoomAsync(TestHost host, CancellationToken cancellationToken) =>
        RunAsync(host, MakeRoom, "", cancellationToken);

    /// <summary>To be called repeatedly.</summary>
    /// <returns>Whether each daemon that runs has the maintenance as wanted.</returns>
    public static async Task<bool> SwitchMaintenanceAsync(
        ClusterOfHosts cluster,
        bool isOn,
        CancellationToken cancellationToken
    )
    {
        foreach (var daemon in cluster.Daemons.Where(d => d.Host.IsOn))
        {
            if ((await ClusterOfHosts.TryStatusAsync(daemon, cancellationToken))?.Cluster.InMaintenance == isOn)
                continue;
            await TryAsync(daemon, isOn ? new MaintenanceOnRequest() : new MaintenanceOffRequest(), cancellationToken);
            return false;
        }
        return true;
    }

    /// <summary>To be called repeatedly.</summary>
    /// <returns>Whether the node has the primary.</returns>
    public static async Task<bool> MoveAsync(string slot, HostDaemon target, CancellationToken cancellationToken)
    {
        if (await ClusterOfHosts.TryStatusAsync(target, cancellationToken) is not { Databases: [var line] })
            return false;
        if (line.Successors.Contains(target.Name))
        {
            // Planned moves avoid a node whose primary has failed.
            await TryAsync(target, new ResourceClearRequest(slot), cancellationToken);
            await TryAsync(target, new ResourceMoveRequest(slot, target.Name), cancellationToken);
        }
        return line.Primary == target.Name;
    }

    private static async Task TryAsync(HostDaemon daemon, ControlRequest request, CancellationToken cancellationToken)
    {
        try
        {
            _ = await daemon.Control.CommandAsync(request, cancellationToken);
        }
        catch (ControlException)
        {
            // The next call repeats it.
        }
    }

    private static async Task<string?> RunAsync(
        TestHost host,
        string script,
        string way,
        CancellationToken cancellationToken
    )
    {
        var ran = await host.RunAsync(
            [
                "timeout",
                "--foreground",
                $"{TimeoutSeconds}",
                .. CopiedDatabase.AsOwner.Split(' '),
                "bash",
                "-euc",
                $"{Tools}\n{script}",
                "by-hand",
                way,
            ],
            cancellationToken
        );
        return ran.ExitCode == 0 ? null : $"exit {ran.ExitCode}: {ran.Output.Trim().ReplaceLineEndings("; ")}";
    }
}
