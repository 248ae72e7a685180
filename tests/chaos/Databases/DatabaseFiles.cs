using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>cm.cfg and scripts for a database, its disk and its address.</summary>
/// <param name="directory">Shared by the hosts. Contains the disk and the plugs of fence agents.</param>
/// <param name="mount">How long the disk takes to be mounted.</param>
internal sealed class DatabaseFiles(string directory, TimeSpan mount)
{
    public const string Slot = "service:db@node1";

    public const string MountPoint = "/var/db";

    private const string LockName = "db";
    private const string Data = MountPoint + "/data";
    private const string AsOwner =
        $"setpriv --reuid={PostgresProgram.Account} --regid={PostgresProgram.Account} --init-groups";

    /// <summary>A fence agent for the simulated power switch. It fails if the plug is not off within half a
    /// minute.</summary>
    private const string Agent = """
        #!/bin/sh
        while read -r line; do
            case $line in
                action=*) action=${line#action=} ;;
                board=*) board=${line#board=} ;;
                plug=*) plug=${line#plug=} ;;
            esac
        done
        case $action in
            off) touch "$board/$plug.wanted"
                for _ in $(seq 300); do test -e "$board/$plug.off" && exit 0; sleep 0.1; done
                exit 1 ;;
            status) test ! -e "$board/$plug.off" || exit 2 ;;
        esac

        """;

    public static IPAddress Address { get; } = TestNetwork.FloatingAddress(1);

    /// <summary>The server runs as long as any of its processes does, because all of them inherit its lock.</summary>
    public static Sight Server { get; } = Sight.Program(LockName, "database");

    public static Sight Disk { get; } = Sight.MountOn(MountPoint, "disk");

    public static MountNeed ServerNeedsDisk { get; } = new(Server, Disk);

    /// <summary>A file with an ext4 file system. It is mounted through a loop device, which disappears with the mount,
    /// even if the host dies.</summary>
    public string Image { get; } = Path.Combine(directory, "disk");

    /// <summary>Run on each host before its daemon starts; the first one makes the disk and the database.</summary>
    public string Site =>
        $$"""
            [ "$1" = 1 ] || exit 0
            cd /
            truncate -s 400M {{Image}}
            mkfs.ext4 -q {{Image}}
            mkdir {{MountPoint}}
            mount -o loop {{Image}} {{MountPoint}}
            install -d -o {{PostgresProgram.Account}} -m 700 {{Data}}
            {{AsOwner}} {{PostgresProgram.Directory}}/initdb --no-sync --auth=trust --locale=C \
                --encoding=UTF8 --username=postgres {{Data}}
            echo 'host all all 10.88.0.0/24 trust' >>{{Data}}/pg_hba.conf
            cat >>{{Data}}/postgresql.conf <<'.'
            listen_addresses = '*'
            port = {{PostgresConnection.Port}}
            unix_socket_directories = ''
            shared_buffers = 16MB
            max_connections = 20
            dynamic_shared_memory_type = mmap
            log_line_prefix = '%m [%p] '
            .
            echo 'CREATE TABLE {{RowWriter.Table}} (number integer PRIMARY KEY)' |
                {{AsOwner}} {{PostgresProgram.Directory}}/postgres --single -D {{Data}} postgres
            umount {{MountPoint}}
            """;

    public static string LogOf(TestHost host) => Path.Combine(host.SharedDirectory, "postgres.log");

    public void Prepare(TestHost host)
    {
        File.WriteAllText(Path.Combine(host.SharedDirectory, LockName), "");
        ProgramFile.Write(Path.Combine(host.ConfigurationDirectory, "fence_plug"), Agent);
        HostFiles.WriteScript(
            host,
            "slow-disk.sh",
            FormattableString.Invariant(
                $$"""
                #!/bin/bash
                # usage: slow-disk.sh IMAGE TARGET mount|unmount|watch|status
                set -u
                case $3 in
                    mount)
                        ! mountpoint -q "$2" || exit 0
                        sleep {{mount.TotalSeconds}}
                        mkdir -p "$2" && mount -t ext4 -o loop "$1" "$2" || exit 1
                        # It was just mounted, so no server runs on it: the file names a process of a host
                        # that is gone, and here somebody else may have that number.
                        rm -f {{Data}}/postmaster.pid
                        ;;
                    unmount) ! mountpoint -q "$2" || umount "$2" ;;
                    watch | status) mountpoint -q "$2" || exit 3 ;;
                esac

                """
            )
        );
        HostFiles.WriteScript(
            host,
            "postgres.sh",
            $$"""
            #!/bin/bash
            # usage: postgres.sh NAME start|stop|watch|status
            set -u
            cd /
            pidfile=/run/$1.pid
            alive() { [ -s "$pidfile" ] && kill -0 "$(<"$pidfile")" 2>/dev/null; }
            ready() { {{PostgresProgram.Directory}}/pg_isready -q -h 127.0.0.1 -U postgres -d postgres; }
            case $2 in
                start)
                    if ! alive; then
                        exec 9>>{{Path.Combine(host.SharedDirectory, LockName)}}
                        flock --nonblock 9 || { echo "another server of this host still runs" >&2; exit 1; }
                        setsid {{AsOwner}} {{PostgresProgram.Directory}}/postgres -D {{Data}} \
                            -c cluster_name="$(uname -n)" </dev/null >>{{LogOf(host)}} 2>&1 &
                        echo $! >"$pidfile"
                    fi
                    until ready; do alive || exit 1; sleep 0.05; done
                    ;;
                stop)
                    ! alive || kill -INT "$(<"$pidfile")"
                    while alive; do sleep 0.05; done
                    rm -f "$pidfile"
                    ;;
                watch) alive && ready || exit 1 ;;
                status) alive || exit 3 ;;
            esac

            """
        );
    }

    public string Text(ClusterTiming timing, int hosts) =>
        FormattableString.Invariant(
            $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            initdead = 60
            failback = manual
            logfile = drcm.log
            [CM_IPADDRS]
            front, {Address}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_SERVICES]
            db, db, /etc/drcm/resources/postgres.sh
            [CM_FILESYSTEMS]
            disk, {Image}, {MountPoint}, /etc/drcm/resources/slow-disk.sh
            [CM_GROUPS]
            pg, filesystem:disk, ip:front, service:db
            [CM_OPTIONS]
            filesystem:disk, exclusive=yes, start_timeout={mount.TotalSeconds + 60:0}
            service:db, exclusive=yes

            """
        ) + string.Concat(Enumerable.Range(1, hosts).Select(Node));

    private string Node(int node)
    {
        var (prefix, home) = node == 1 ? ("node_", "") : ("node_backup_", "node1:");
        return $"""
            [CM_NODE]
            nodename = node{node}
            hostname = node{node}
            keep_alive_ip = 10.88.0.{10 + node}
            fence = /etc/drcm/fence_plug, board={directory}, plug=node{node}
            services_check = 2
            filesystems_check = 2
            {prefix}groups = {home}pg

            """;
    }
}
