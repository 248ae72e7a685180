# shellcheck shell=bash disable=SC2034,SC2154
# drcm as a participant of a comparison of PostgreSQL managers on three Debian hosts. The comparison sources this file, and gives it: hosts (exec K,
# install K DEB, ip K), write K FILE, edit K FILE LINE... and admin K COMMAND, which count what an administrator types, until_true SECONDS COMMAND.
# DRCM_PACKAGE names the package.

PEER_PACKAGES=""
PEER_TIMINGS="default fast"
PEER_ADDRESS=$LAB_NET.150

drcm_configuration() { # [TIMING-LINE...]
    local k lists="node_groups = shop"
    printf '%s\n' "[CM_SERVER]" "$@" "[CM_POSTGRES]" "shop, 15/main" "[CM_IPADDRS]" "shop, $PEER_ADDRESS, 24, eth0, /etc/drcm/resources/ipv4addr.sh" \
        "[CM_GROUPS]" "shop, postgres:shop, ip:shop"
    for k in 1 2 3; do
        printf '%s\n' "[CM_NODE]" "nodename = h$k" "hostname = h$k.$LAB_DOMAIN" "keep_alive_ip = $(hosts ip $k)" "$lists"
        lists="node_backup_groups = h1:shop"
    done
}

peer_install() {
    local k
    hosts exec 1 pg_createcluster 15 main --start # the database that the site has
    for k in 1 2 3; do hosts install "$k" "${DRCM_PACKAGE:?the package of drcm}" >&2; done
    drcm_configuration | write 1 /etc/drcm/cm.cfg
    admin 1 "drcm auth init"
    hosts exec 1 tar -C /etc/drcm -c cm.cfg .auth >"$STATE/etc.tar"
    for k in 2 3; do hosts exec "$k" tar -C /etc/drcm -x <"$STATE/etc.tar"; done
    echo "command 2 scp -r h1:/etc/drcm/{cm.cfg,.auth} /etc/drcm" >>"$STATE/effort"
    echo "command 3 scp -r h1:/etc/drcm/{cm.cfg,.auth} /etc/drcm" >>"$STATE/effort"
    for k in 1 2 3; do admin "$k" "systemctl enable --now drcm"; done
    until_true 60 hosts exec 1 sh -c 'drcm status >/dev/null'
    edit 1 /etc/postgresql/15/main/pg_hba.conf "\$a host app app $LAB_NET.0/24 scram-sha-256"
    until_true 60 admin 1 "drcm postgres init shop --yes"
    for k in 2 3; do
        until_true 60 edit "$k" /etc/postgresql/15/main/pg_hba.conf "\$a host app app $LAB_NET.0/24 scram-sha-256"
        until_true 60 hosts exec "$k" su - postgres -c "psql -qc 'select pg_reload_conf()'"
    done
}

on_any() { # on the first host that answers
    local k
    for k in 3 2 1; do ! hosts exec "$k" true 2>/dev/null || { hosts exec "$k" "$@"; return; }; done
}

peer_timing() { # fast: dead after 0.2 s instead of 1.5 s
    local k lines=()
    [[ $1 = default ]] || lines=("keep_alive_interval_ms = 20" "dead_node_count = 10" "election_timeout_ms = 100")
    drcm_configuration "${lines[@]}" >"$STATE/cm.cfg"
    hosts push 1 "$STATE/cm.cfg" /etc/drcm/cm.cfg
    hosts exec 1 drcm config apply /etc/drcm/cm.cfg --yes >&2
    for k in 1 2 3; do sleep 2; hosts exec "$k" /usr/lib/drcm/renew >&2; done # for the times of elections
    sleep 5
}

peer_settings() {
    on_any sh -c 'dpkg-query -W -f "\${Package} \${Version}, " drcm postgresql-15; echo; drcm config show | grep -E "^(keep_alive_interval|dead_node|election)"'
}

peer_move() { # OLD
    local to
    to=$(on_any drcm postgres status shop --json | sed -E 's/.*"successors":\["([^"]*)".*/\1/')
    on_any drcm resource move group:shop "$to"
}
