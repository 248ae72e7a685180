# shellcheck shell=bash
# What the transcripts beside this file call. They run on a host that has drcm and its files, and is none of the nodes.
set -o pipefail

# check FILE: the findings for alpha, except those that depend on the disks of this machine.
check() { drcm config check --node alpha --config "$1" | sed '/^$/,$d; /^  /d; /this host has no disk/d'; }

# same FILE: what config show prints means the same as the file. Prints differences.
same() {
    drcm config show --config "$1" >/run/shown.cfg
    diff <(drcm config show --json --config "$1" | grep -v '"file"') <(drcm config show --json --config /run/shown.cfg | grep -v '"file"') && echo the same
}

# keepalived NODE=FILE...: the rows, then the remarks.
keepalived() { drcm import keepalived --hosts import/hosts "$@" 2>/run/remarks | sed '1,/^dead_node_count/d'; cat /run/remarks; }

heartbeat() { drcm import heartbeat --dir "$1" --hosts import/hosts 2>/run/remarks | sed '1,/^dead_node_count/d'; cat /run/remarks; }

# replicas MANAGER FILE...: the same for a manager of PostgreSQL.
replicas() { drcm import "$1" --hosts import/hosts "${@:2}" 2>/run/remarks | sed '1,/^\[CM_SERVER/d'; cat /run/remarks; }

# original FILE: what of a tree of the DataReel Cluster Manager is no longer needed, and which scripts are the site's.
original() { mkdir -p /run/site && cp "$1" /run/site/cm.cfg && drcm import drcm --dir /run/site | grep -E 'no longer needed|scripts of your own'; }

# with_cron PROGRAM COMMAND...: on a host with that cron.
with_cron() { rm -f /usr/sbin/cron /usr/sbin/crond; touch "/usr/sbin/$1"; "${@:2}"; rm "/usr/sbin/$1"; }

# without_address COMMAND...
without_address() { ip address del 192.0.2.11/24 dev eth0; "$@"; ip address add 192.0.2.11/24 dev eth0; }

# with_program FILE COMMAND...: FILE is also in /usr/local/bin.
with_program() { mount -t tmpfs none /usr/local/bin && cp "$1" /usr/local/bin; "${@:2}"; umount /usr/local/bin; }

# instances_after SECONDS NAME: how often the program runs then. The child of a shell script has the script's name until it becomes another program, and does not count.
instances_after() {
    sleep "$1"
    ps -C "$2" -o pid=,ppid= | awk '{ parent[$1] = $2 } END { for (p in parent) count += !(parent[p] in parent); print count + 0 }'
}

# services N: a file with that many services, named s1 and so on.
services() {
    local names
    names=$(seq -f s%g -s ', ' "$1")
    printf '[CM_SERVER]\n[CM_SERVICES]\n'
    seq "$1" | sed 's,.*,s&\, s&\, /etc/drcm/resources/service.sh,'
    printf '[CM_NODE]\nnodename = alpha\nhostname = alpha\nkeep_alive_ip = 192.0.2.11\nnode_services = %s\n' "$names"
}

# with_systemctl FILE COMMAND...: the host runs systemd, and FILE is its systemctl.
with_systemctl() {
    rm -f /run/asked
    mkdir -p /run/systemd/system
    install "$1" /usr/sbin/systemctl
    "${@:2}"
    rm -r /usr/sbin/systemctl /run/systemd
}

# with_database COMMAND...: the host has what db-on-disk.cfg lists: a disk with one file, which takes 8 s to mount, and a service.
with_database() {
    mount -t tmpfs none /srv && mkdir -p /srv/disk /var/lib/postgresql && touch /srv/disk/data
    install resources/mount.slow /usr/sbin && install resources/postgresql@15-main /etc/init.d
    "$@"
    rm /usr/sbin/mount.slow /etc/init.d/postgresql@15-main
    umount /srv
}

# with_daemon FILE COMMAND...: the daemon runs what FILE lists for alpha, which is the only node.
# A daemon that stands still for longer than its lease is killed, and nothing here starts it again as systemd does. With the default lease of a second, a busy
# machine is enough for that.
with_daemon() {
    local daemon
    rm -rf /var/spool/drcm/*
    awk '/^\[CM_NODE\]/ && nodes++ { exit } 1; /^\[CM_SERVER\]/ { print "dead_node_count = 600" }' "$1" >/run/alone.cfg
    drcmd --config /run/alone.cfg --node alpha >/run/drcmd.log 2>&1 &
    daemon=$!
    timeout 60 bash -c 'until drcm status --check; do sleep 0.1; done' >/dev/null 2>&1 || tail -n 20 /run/drcmd.log
    "${@:2}"
    kill "$daemon"
    wait "$daemon"
}

# installed: the lines in /etc/cron.d.
installed() { grep -r . /etc/cron.d | sed 's, [^ ]*/drcmd cron-exec [^ ]*, drcmd cron-exec,' | sort; }

# demo FILE: the demonstration with the nodes and resources of FILE. Its timing allows for the tests that run at the same time:
# a daemon that stands still until its lease ends is killed by its guard.
demo() {
    sed '/^\[CM_SERVER\]/a keep_alive_interval_ms = 200\ndead_node_count = 30' "$1" >/run/demo.cfg
    drcm demo --config /run/demo.cfg >/run/demo.log 2>&1
    local code=$?
    [ "$code" = 0 ] || cat /run/demo.log
    echo "exit code $code"
}

# list FILE: the installed script reads it. Its folder has a random name. What it prints about a push is left out, because it comes before or after what rsync prints.
list() { bash lists/try.sh "$1" | sed 's,/[^ ]*/my_cluster_conf/,,g; / replicated to /d'; }
