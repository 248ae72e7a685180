#!/usr/bin/env bash
# make.sh PROGRAMS OUT: what a release stores, as the sample of its stored format. PROGRAMS is the directory of its drcm and drcmd (dpkg-deb -x PACKAGE DIR:
# DIR/usr/lib/drcm), OUT the folder of the sample. Three daemons work for some minutes and are then killed. Needs brotli, and root: they have a network of their own.
set -euo pipefail
[ $# = 2 ] || { sed -n '2,4s/^# //p' "$0"; exit 2; }
[ "${IS_ALONE:-}" ] || IS_ALONE=1 exec unshare --net --pid --fork --mount-proc --kill-child -- "$0" "$@"
ip link set lo up
# The floating addresses need an interface with a carrier, although no script puts them there.
ip link add none0 type veth peer name none1 && ip link set none0 up && ip link set none1 up
programs=$(realpath "$1") out=$(realpath -m "$2")
base=/tmp/drcm-stored       # The stored configuration has the path of the scripts' marks: the same for every sample.
rm -rf "$base" && mkdir -p "$base" "$out"
export DRCM_BOOT_ID=sample
# Since release fc604ebd, the run directory has the kernel's boot ID. Only the processes of this script see the mount.
echo "$DRCM_BOOT_ID" >"$base/boot_id"
mount --bind "$base/boot_id" /proc/sys/kernel/random/boot_id
declare -A daemon

finish() { for pid in "${daemon[@]}"; do kill -KILL "$pid" 2>/dev/null || true; done; }
trap finish EXIT

# Remembers in a file that the resource runs on the node; status looks for it.
script="/bin/sh -c 'for a; do :; done; f=$base/\$DRCM_NODE.\$DRCM_RESOURCE; case \$a in start|mount) touch \$f;; stop|unmount) rm -f \$f;; *) [ -e \$f ] || exit 3;; esac' -"

config() {
    cat <<END
[CM_SERVER]
udpport = 20993
tcpport = 20993
http_port = 0
dead_node_count = 40
initdead = 5
arbitration_ip = none
[CM_IPADDRS]
web, 192.0.2.11, 24, none0, $script
db, 192.0.2.12, 255.255.255.0, none0:1, $script
site, 192.0.2.14, 24, none0, $script
$1
[CM_FILESYSTEMS]
data, nas:/export/data, /srv/data \# 1, $script
[CM_SERVICES]
web, httpd, $script
broken, broken, /bin/false
[CM_CRONTABS]
jobs, /dev/null, /tmp/drcm-stored/cron.d, $script
[CM_APPLICATIONS]
worker, root:root, true, true, true
[CM_OPTIONS]
ip:web, probe=script, failback=delay=1
ip:db, probe=script, failback=manual
ip:site, probe=script
filesystem:data, probe=script, exclusive=yes, stop_timeout=10
cron:jobs, probe=script, catch_up=once
[CM_REPLICATION]
site, ip:site, /tmp/drcm-stored/site, mirror, every=86400, handover=0, mounted=yes
[CM_ALERTS]
exec, program=/bin/true
$group
[CM_NODE]
nodename = n1
hostname = alpha.example.com
keep_alive_ip = 127.93.1.1
node_floating_ip_addrs = web, db
node_filesystems = data
node_services = web$own
node_crontabs = jobs
node_applications = worker
$home
fence = /bin/true, ip=192.0.2.91, passwd=a\#b
[CM_NODE]
nodename = n2
hostname = beta.example.com
keep_alive_ip = 127.93.1.2
node_backup_floating_ip_addrs = n1:web, n1:db, n3:site
node_backup_filesystems = n1:data
node_backup_services = n1:web$others
node_backup_crontabs = n1:jobs
$backup
node_services = broken
fence = /bin/true, ip=192.0.2.92
[CM_NODE]
nodename = n3
hostname = gamma.example.com
keep_alive_ip = 127.93.1.3
node_floating_ip_addrs = site
node_backup_floating_ip_addrs = n1:db
node_backup_applications = n1:worker
fence = /bin/true, ip=192.0.2.93
END
}

start() {
    local node=$1 dir=$base/nodes/$1
    "$programs/drcmd" --config "$dir/cm.cfg" --node "$node" --run-dir "$dir/run" --log-dir "$dir/log" --spool-dir "$dir/spool" >>"$dir/out" 2>&1 &
    daemon[$node]=$!
}

# Rows of the group, and the ends of the lists that name it. Empty for releases that do not know groups.
knows_groups() { "$programs/drcm" resource --help | grep -q '  stop '; }
if knows_groups; then
    group="[CM_GROUPS]
shop, filesystem:shop, service:shop
[CM_FILESYSTEMS]
shop, nas:/export/shop, /srv/shop, $script
[CM_SERVICES]
shop, shopd, $script
mail, maild, $script
[CM_OPTIONS]
filesystem:shop, probe=script, exclusive=yes, stop_timeout=10
service:mail, needs=service:web"
    home="node_groups = shop" backup="node_backup_groups = n1:shop" own=", mail" others=", n1:mail"
else
    group="" home="" backup="" own="" others=""
fi

# A check that is good, one that fails, and a service to stop for a while. The release that brought checks also brought wishes with an end.
knows_checks() { "$programs/drcm" resource stop --help 2>/dev/null | grep -q -- '--for '; }
if knows_checks; then
    group+="
[CM_CHECKS]
present, file /tmp
absent, file /nowhere
[CM_SERVICES]
news, newsd, $script
cache, cached, $script
[CM_OPTIONS]
service:news, with=check:present
service:cache, with=check:absent"
    own+=", news, cache"
fi

ask() { local node=$1; shift; "$programs/drcm" "$@" --socket "$base/nodes/$node/run/drcm.sock"; }

# until_status NODE PATTERN: the status of that node, as JSON on one line, matches.
until_status() {
    local deadline=$((SECONDS + 60))
    until ask "$1" status --json 2>/dev/null | tr -d ' \n' | grep -qE -- "$2"; do
        [ $SECONDS -lt $deadline ] || { echo "make.sh: $1 does not come to: $2" >&2; ask "$1" status >&2; ask "$1" why ip:web >&2; exit 1; }
        sleep 0.2
    done
}

slot() { echo "\"slot\":\"$1\"[^}]*\"owner\":\"$2\",\"phase\":\"started\""; }

# begin CONFIGURATION NODE...: a new cluster.
begin() {
    local file=$1 node
    shift
    rm -rf "$base/nodes"
    for node; do
        mkdir -p "$base/nodes/$node"
        cp "$file" "$base/nodes/$node/cm.cfg"
        [ -d "$base/nodes/$1/.auth" ] || "$programs/drcm" auth init --config "$base/nodes/$1/cm.cfg"
        [ "$node" = "$1" ] || cp -a "$base/nodes/$1/.auth" "$base/nodes/$node/"
        start "$node"
    done
}

# end NAME: keeps the files of the killed daemons, and what the release prints of them. The guards would tidy up when the leases are over; so they are copied before.
end() {
    local node spool printed=$base/printed pack=(tar -C "$base" --owner=0 --group=0 --sort=name)
    rm -rf "$printed" && mkdir "$printed"
    ask n2 status --json >"$printed/status.json"
    kill -KILL "${daemon[@]}"
    "${pack[@]}" --exclude=out --exclude=log --exclude='*.sock' -cf "$base/$1.tar" nodes
    for node in "${!daemon[@]}"; do
        spool=$base/nodes/$node/spool
        "$programs/drcm" log verify --spool "$spool" --json >"$printed/$node-verify.json"
        "$programs/drcm" log inspect --spool "$spool" --from 1 --json >"$printed/$node-inspect.json"
        "$programs/drcm" audit --since 24h --format json --spool "$spool" --run-dir "$base/nowhere" >"$printed/$node-audit.json"
    done
    "${pack[@]}" -rf "$base/$1.tar" printed
    brotli -q 11 -w 24 -f -o "$out/$1.tar.br" "$base/$1.tar"
    daemon=()
}

# What operators want for longer, and what later releases still have to respect.
wishes() {
    knows_groups || return 0
    ask n1 resource move group:shop n2 && until_status n2 "$(slot service:shop@n1 n2)"
    ask n1 resource stop service:mail
    ask n1 alerts silence n2 365d
    knows_checks || return 0
    ask n1 resource stop service:news --for 365d
    ask n1 maintenance on ip:site
}

config "" >"$base/first.cfg"
config "late, 192.0.2.13, 24, none0, $script" | sed 's/^node_floating_ip_addrs = web, db/&, late/; s/^ip:web,.*/&\nip:late, probe=script/' >"$base/second.cfg"

echo "make.sh: three nodes: moves, standby, a new configuration, a new key, a death"
begin "$base/first.cfg" n1 n2 n3
until_status n2 "$(slot ip:web@n1 n1)"
until_status n2 "$(slot filesystem:data@n1 n1)"
ask n1 resource move ip:db n3 && until_status n1 "$(slot ip:db@n1 n3)"
ask n1 node standby n1 && until_status n2 "$(slot ip:web@n1 n2)"
ask n2 node activate n1 && until_status n2 "$(slot ip:web@n1 n1)"
ask n1 config apply "$base/second.cfg" && until_status n3 "$(slot ip:late@n1 n1)"
ask n1 alerts silence n3 1h
ask n2 maintenance on && ask n2 maintenance off
wishes
ask n2 auth rotate
kill -KILL "${daemon[n1]}"
until_status n2 "$(slot ip:web@n1 n2)"
start n1
until_status n2 "$(slot ip:web@n1 n1)"
end three

echo "make.sh: a pair: one continues alone, the other joins its history, which begins with a snapshot"
sed -e '/^nodename = n3/,$d' -e '/^late/d' "$base/first.cfg" | sed -e '$d' -e 's/, n3:site//' -e 's/^node_services = broken/&\nnode_floating_ip_addrs = site/' >"$base/pair.cfg"
begin "$base/pair.cfg" n1 n2
until_status n2 "$(slot ip:web@n1 n1)"
wishes
kill -KILL "${daemon[n1]}"
until_status n2 "$(slot ip:web@n1 n2)"
start n1
until_status n2 "$(slot ip:web@n1 n1)"
ask n1 node standby n1 && until_status n2 "$(slot ip:web@n1 n2)"
end pair
