using Drcm.Chaos.Databases;
using Drcm.StateMachine;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>The resource that stands for its kind. In its row and its scripts, <c>$1</c> is 1, or 2 for the changed
/// row.</summary>
/// <param name="Name">Its nickname, and its column in <see cref="ContractTable"/>.</param>
/// <param name="List">The key in [CM_NODE], without <c>node_</c>.</param>
/// <param name="Row">The values after the nickname.</param>
/// <param name="Look">Shell text that asks the host, not drcm. If the resource runs, it prints a word that changes with
/// each start.</param>
/// <param name="StopByHand">Shell text.</param>
internal sealed record Subject(
    string Name,
    ResourceKind Kind,
    string Section,
    string List,
    string Row,
    string Look,
    string StopByHand
)
{
    /// <summary>Runs a program of PostgreSQL, whose name follows without a blank.</summary>
    public static string Postgres { get; } =
        $"setpriv --reuid={PostgresProgram.Account} --regid={PostgresProgram.Account} --init-groups "
        + $"{PostgresProgram.Directory}/";

    /// <summary>Runs the SQL that follows, on the server of the host.</summary>
    public static string Psql { get; } = $"{Postgres}psql -h /var/copied -XAtqc";

    public static ImmutableArray<Subject> All { get; } =
    [
        new(
            "ip",
            ResourceKind.Ip,
            "CM_IPADDRS",
            "floating_ip_addrs",
            "10.88.0.10$1, 24, eth0, /etc/drcm/resources/ipv4addr.sh",
            Look: "[ -z \"$(ip -o address show to 10.88.0.10$1)\" ] || grep -c \"^Deleted.* 10.88.0.10$1/\" "
                + "/run/address-changes",
            StopByHand: "ip address del 10.88.0.10$1/24 dev eth0"
        ),
        new(
            "filesystem",
            ResourceKind.Filesystem,
            "CM_FILESYSTEMS",
            "filesystems",
            "tmpfs, /var/data$1, /etc/drcm/resources/nfs.sh --type tmpfs",
            Look: "mountpoint -q /var/data$1 && stat -c %.9Y /var/data$1",
            StopByHand: "umount /var/data$1"
        ),
        new(
            "drbd",
            ResourceKind.Filesystem,
            "CM_FILESYSTEMS",
            "filesystems",
            "drbd:r0, /var/disk$1, /etc/drcm/resources/nfs.sh --type tmpfs",
            Look: "mountpoint -q /var/disk$1 && grep -qs Primary /usr/local/sbin/$HOSTNAME/role && stat "
                + "-c %.9Y /var/disk$1",
            StopByHand: "umount /var/disk$1 && /usr/local/sbin/drbdadm secondary r0"
        )
        {
            Hosts = 2,
            Remnant = "grep -qs Primary /usr/local/sbin/$HOSTNAME/role",
        },
        new(
            "service",
            ResourceKind.Service,
            "CM_SERVICES",
            "services",
            "web$1, /etc/drcm/resources/init.sh",
            Look: "pgrep -f ^web$1",
            StopByHand: "/etc/drcm/resources/init.sh web$1 stop"
        ),
        new(
            "cron",
            ResourceKind.Cron,
            "CM_CRONTABS",
            "crontabs",
            "/etc/drcm/crontabs/jobs$1, /etc/cron.d, /etc/drcm/resources/crontab.sh",
            Look: "grep -ls \"jobs of node$1\" /etc/cron.d/* | xargs -r stat -c %.9Z",
            StopByHand: "rm /etc/cron.d/*"
        ),
        new(
            "application",
            ResourceKind.Application,
            "CM_APPLICATIONS",
            "applications",
            "nobody:nogroup, (exec -a worker$1 sleep infinity) >/dev/null 2>&1 & until pgrep -f ^worker$1 >/dev/null; "
                + "do sleep 0.01; done, pkill -u nobody -f ^worker$1 || true, pgrep -f ^worker$1",
            Look: "pgrep -f ^worker$1",
            StopByHand: "kill $(pgrep -f ^worker$1)"
        ),
        // A primary that lacks one of the $rows that were acknowledged does not count as running.
        new(
            "postgres",
            ResourceKind.Postgres,
            "CM_POSTGRES",
            "postgres",
            "/var/copied/data$1",
            Look: $"[ -e /var/copied/data$1/postmaster.pid ] && {Psql} \"select extract(epoch from "
                + "pg_postmaster_start_time()) from rows having count(*) = $rows and not pg_is_in_recovery()\"",
            StopByHand: $"{Postgres}pg_ctl stop -D /var/copied/data$1"
        )
        {
            Remnant = "pgrep -x postgres",
            Options = "failback=auto",
        },
    ];

    public string Id => new ResourceId(Kind, Name).ToString();

    /// <summary>How many hosts can run it.</summary>
    public int Hosts { get; init; } = 3;

    /// <summary>Shell text that succeeds if a part of it is on a host where it does not run.</summary>
    public string Remnant { get; init; } = "false";

    /// <summary>Its values in [CM_OPTIONS].</summary>
    public string Options { get; init; } = "";
}
