# shellcheck shell=bash disable=SC2034,SC2154
# drcm as a participant of a comparison of cluster managers: PostgreSQL on a shared disk, on two Debian hosts with a
# witness. The comparison sources this file, and gives it: hosts (exec K, install K DEB, ip K), a power strip at port
# 8080 of the client, and the group in DISK, MOUNT, VIP, PGBIN, PGDATA, PGCONF and PGLOG.
# DRCM_PACKAGE names the package. With DRCM_AGENTS=ocf, OCF agents run the group; otherwise drcm's scripts and systemd.

PEER_PACKAGES=resource-agents

drcm() { hosts exec 3 drcm "$@"; }

drcm_rows() {
    if [[ ${DRCM_AGENTS-} = ocf ]]; then
        cat <<ROWS
[CM_FILESYSTEMS]
db, $DISK, $MOUNT, ocf:heartbeat:Filesystem fstype=ext4 options=noatime
[CM_IPADDRS]
db, $VIP, 24, eth0, ocf:heartbeat:IPaddr2
[CM_SERVICES]
db, postgresql, ocf:heartbeat:pgsql pgctl=$PGBIN/pg_ctl pgdata=$PGDATA config=$PGCONF logfile=$PGLOG socketdir=/run/postgresql
ROWS
    else
        cat <<ROWS
[CM_FILESYSTEMS]
db, $DISK, $MOUNT, /etc/drcm/resources/nfs.sh --type ext4
[CM_IPADDRS]
db, $VIP
[CM_SERVICES]
db, postgresql@15-main
ROWS
    fi
}

drcm_configuration() {
    local k
    echo "[CM_SERVER]"
    drcm_rows
    printf '%s\n' "[CM_GROUPS]" "pg, filesystem:db, ip:db, service:db, nodes=h1 h2" \
        "[CM_OPTIONS]" "group:pg, failback=manual"
    for k in 1 2 3; do
        printf '%s\n' "[CM_NODE]" "nodename = h$k" "hostname = $(hosts exec $k uname -n)" "keep_alive_ip = $(hosts ip $k)"
        # As often as Pacemaker monitors the database.
        ((k == 3)) || printf '%s\n' "fence = fence_strip, ip=$LAB_NET.2, port=$k" "services_check = 5"
    done
    echo "witness = 1"
}

peer_install() { # K
    hosts install "$1" "${DRCM_PACKAGE:?the package of drcm}" >&2
    [[ ${DRCM_AGENTS-} = ocf ]] || hosts exec "$1" ln -s postgresql-15-main.log "$PGLOG"
    drcm_configuration | hosts exec "$1" install -m 600 /dev/stdin /etc/drcm/cm.cfg
    hosts exec "$1" install /dev/stdin /usr/sbin/fence_strip <<'AGENT'
#!/bin/sh
while IFS='=' read -r key value; do
    case $key in action) action=$value ;; port) port=$value ;; ip) ip=$value ;; esac
done
answer=$(curl -fsS -m 20 "http://$ip:8080/$action/$port") || exit 1
[ "$action $answer" != 'status off' ] || exit 2
AGENT
    if [[ $1 = 1 ]]; then
        hosts exec 1 drcm auth init >&2
    else
        hosts exec 1 tar -C /etc/drcm -c .auth | hosts exec "$1" tar -C /etc/drcm -x
    fi
}

peer_group() {
    local k
    for k in 1 2 3; do hosts exec $k systemctl --quiet enable --now drcm; done
}

peer_settings() { drcm --version; }

peer_owner() { drcm status --json | jq -r '.slots[] | select(.kind == "service" and .phase == "started").owner'; }

peer_ready() { drcm status --json | jq -e 'all(.nodes[]; .status == "up")' >/dev/null && [[ -n $(peer_owner) ]]; }

peer_move() { drcm resource move group:pg "h$1"; } # NEW

peer_forget() { { drcm resource move group:pg; drcm resource clear group:pg; } >/dev/null 2>&1 || :; }

peer_note() { :; }

peer_steps() { :; }
