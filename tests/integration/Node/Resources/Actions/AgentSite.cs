using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>A host with one resource for each of many OCF agents, as their administrators write them, and a script that
/// shows what runs there without asking an agent.</summary>
internal static class AgentSite
{
    /// <summary>Programs without which some of the agents have nothing to manage, and the packages that have
    /// them.</summary>
    private static readonly (string Program, string Package)[] Needed =
    [
        ("/usr/lib/ocf/resource.d/heartbeat/Dummy", "resource-agents"),
        ("/usr/sbin/nginx", "nginx"),
        ("/usr/sbin/mariadbd", "mariadb-server"),
        ("/usr/bin/redis-server", "redis-server"),
        ("/usr/bin/rsync", "rsync"),
        ("/usr/sbin/modprobe", "kmod"),
    ];

    /// <summary>The missing packages, for <c>Assert.SkipUnless</c>; empty: everything is there.</summary>
    public static string WhyUnavailable { get; } =
        string.Join(
            ' ',
            Needed
                .Where(n => !File.Exists(n.Program))
                .Select(n => n.Package)
                .Concat(PostgresProgram.Directory is null ? ["postgresql"] : Array.Empty<string>())
                .Prepend("needs the packages")
        )
            is var missing
        && missing.EndsWith("packages", StringComparison.Ordinal)
            ? ""
            : missing;

    /// <summary>Output of <see cref="Look"/> while all resources run.</summary>
    public const string Everything =
        "address cron database-dir dummy dummypy mount route sleep tcp:3306 tcp:5432 tcp:6379 tcp:8081 tcp:8730";

    /// <summary>Shell text that prints which of the resources run on a host.</summary>
    public const string Look = """
        {
            [ -z "$(ip -o addr show to 10.88.0.101)" ] || echo address
            [ -z "$(ip route show 10.99.0.0/24)" ] || echo route
            [ ! -L /etc/cron.d/jobs ] || echo cron
            [ ! -e /run/ocf-dummy ] || echo dummy
            [ ! -e /run/ocf-dummypy ] || echo dummypy
            [ ! -e /var/ocf/disk/here ] || echo database-dir
            ! mountpoint -q /var/ocf/disk || echo mount
            ! pgrep -x ocf-sleep >/dev/null || echo sleep
            ss -Hltn | awk '{ sub(/.*:/, "", $4); print "tcp:" $4 }' | grep -xE 'tcp:(3306|5432|6379|8081|8730)'
        } | sort -u | tr '\n' ' '
        """;

    /// <summary>Shell text that runs on the host before its daemon starts. It creates what an administrator would
    /// already have there.</summary>
    public static string Prepare =>
        $$"""
            mkdir -p /var/ocf/disk /var/ocf/pg /var/ocf/mysql /etc/drcm/crontabs
            cp /bin/sleep /var/ocf/ocf-sleep
            echo '0 3 * * * root true' >/etc/drcm/crontabs/jobs
            cat >/var/ocf/nginx.conf <<'.'
            pid /run/ocf-nginx.pid;
            error_log /var/ocf/nginx.log;
            events {}
            http { access_log off; server { listen 127.0.0.1:8081; } }
            .
            printf 'port = 8730\npid file = /run/ocf-rsyncd.pid\n[files]\npath = /var/ocf\n' >/var/ocf/rsyncd.conf
            printf '%s\n' 'port 6379' 'bind 127.0.0.1' 'daemonize yes' 'dir /var/ocf/redis' \
                'pidfile /run/ocf-redis/redis-server.pid' 'unixsocket /run/ocf-redis/redis.sock' >/var/ocf/redis.conf
            printf '%s\n' '[mysqld]' 'bind-address = 127.0.0.1' 'port = 3306' 'innodb_log_file_size = 4M' \
                'innodb_buffer_pool_size = 16M' >/var/ocf/my.cnf
            install -d -o redis -g redis /var/ocf/redis /run/ocf-redis
            install -d -o mysql -g mysql /var/ocf/mysql /run/mysqld
            install -d -o postgres -g postgres -m 700 /var/ocf/pg /run/postgresql
            cd /
            TMPDIR=/tmp mariadb-install-db --user=mysql --datadir=/var/ocf/mysql --skip-test-db \
                --auth-root-authentication-method=normal >/dev/null
            setpriv --reuid=postgres --regid=postgres --init-groups {{PostgresProgram.Directory}}/initdb \
                --no-sync --auth=trust --locale=C --encoding=UTF8 /var/ocf/pg >/dev/null
            """;

    private const string SleepOptions = "cmdline_options=infinity user=postgres pidfile=/run/postgresql/ocf-sleep.pid";

    private const string NginxOptions = "configfile=/var/ocf/nginx.conf status10url=http://127.0.0.1:8081/";

    private static string PgsqlPrograms =>
        $"pgctl={PostgresProgram.Directory}/pg_ctl psql={PostgresProgram.Directory}/psql";

    public static string Configuration =>
        $"""
            [CM_SERVER]
            http_port = 0
            {ClusterTiming.Calm.Lines}
            [CM_IPADDRS]
            web, 10.88.0.101, 24, eth0, ocf:heartbeat:IPaddr2
            [CM_FILESYSTEMS]
            disk, tmpfs, /var/ocf/disk, ocf:heartbeat:Filesystem fstype=tmpfs options=size=1m
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, ocf:heartbeat:symlink
            [CM_SERVICES]
            dummy, dummy, ocf:heartbeat:Dummy state=/run/ocf-dummy
            dummypy, dummypy, ocf:heartbeat:dummypy state=/run/ocf-dummypy
            delay, delay, ocf:heartbeat:Delay startdelay=1 stopdelay=0 mondelay=0
            sleep, sleep, ocf:heartbeat:anything binfile=/var/ocf/ocf-sleep {SleepOptions}
            route, route, ocf:heartbeat:Route destination=10.99.0.0/24 device=eth0
            nginx, nginx, ocf:heartbeat:nginx httpd=/usr/sbin/nginx {NginxOptions}
            rsyncd, rsyncd, ocf:heartbeat:rsyncd conffile=/var/ocf/rsyncd.conf
            redis, redis, ocf:heartbeat:redis config=/var/ocf/redis.conf rundir=/run/ocf-redis
            mysql, mysql, ocf:heartbeat:mysql config=/var/ocf/my.cnf datadir=/var/ocf/mysql log=/var/ocf/mysql.log
            pgsql, pgsql, ocf:heartbeat:pgsql pgdata=/var/ocf/pg config=/var/ocf/pg/postgresql.conf {PgsqlPrograms}
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = 10.88.0.11
            services_check = 2
            node_floating_ip_addrs = web
            node_filesystems = disk
            node_crontabs = jobs
            node_services = dummy, dummypy, delay, sleep, route, nginx, rsyncd, redis, mysql, pgsql

            """;
}
