# shellcheck shell=bash disable=SC2034,SC2154
# drcm and keepalived with their default timing. Each has one address, at home on the first host.

# What the address of most rows needs in cm.cfg. Like that of keepalived, it has a check, which passes.
checked_address="[CM_CHECKS]
ready, file /etc/hostname
[CM_OPTIONS]
ip:web, with=check:ready
[CM_IPADDRS]
web, ${address[drcm]}, nodes=all"

# track COMMAND K: what keepalived tests each second.
track() { printf '#!/bin/sh\nexec %s\n' "$1" | put "$2" /usr/local/bin/ready 755; }

configure_keepalived() {
    track 'test -e /etc/hostname' "$1"
    put "$1" /etc/keepalived/keepalived.conf <<END
global_defs {
    script_user root
}
vrrp_script ready {
    script /usr/local/bin/ready
    interval 1
    fall 2
    rise 2
}
vrrp_instance web {
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority $((200 - 50 * $1))
    virtual_ipaddress {
        ${address[keepalived]}/24
    }
    track_script {
        ready
    }
}
END
}

# configure "K..." LINES: writes $work/cm.cfg. The LINES continue the section [CM_SERVER].
configure() {
    local k
    printf '[CM_SERVER]\n%s\n' "$2"
    for k in $1; do
        printf '[CM_NODE]\nnodename = n%s\nhostname = %s\n' "$k" "$(on "$k" uname -n)"
        printf 'keep_alive_ip = %s\n' "${keep_alive_net:-$net}.1$k"
    done
} >"$work/cm.cfg"

# drop_if_refused OPTION: removes the lines with it if the package refuses the file. Sets $without for the table.
drop_if_refused() {
    local code=0
    without=
    put 1 /etc/drcm/cm.cfg 600 <"$work/cm.cfg"
    on 1 drcm config check /etc/drcm/cm.cfg || code=$?
    # Warnings have another code.
    ((code == 1)) || return 0
    sed -i "/$1/d" "$work/cm.cfg"
    without=", without $1="
}

# start_both "K..."
start_both() { each "$1" start_on; }
start_on() {
    put "$1" /etc/drcm/cm.cfg 600 <"$work/cm.cfg"
    on "$1" systemctl enable --now drcm keepalived
}

# status_has K CONDITION: see holds.
status_has() { holds "$2" on "$1" timeout 8 drcm status; }

until_at_home() {
    local k
    within "$patience" status_has 1 '.cluster.leader != null and all(.nodes[]; .status == "up" and .standby == "none")
        and (.slots | length > 0 and all(.phase == "started" and .owner == "n1"))
        and (.cluster.pair == null or .cluster.pair.may_go_alone)' ||
        { on 1 timeout 8 drcm status || true; broken "the resources do not start on n1"; }
    must "$patience" "keepalived has its address on n1" has_address 1 keepalived
}

# has_address K drcm|keepalived
has_address() { [[ -n $(on "$1" ip -o address show to "${address[$2]}") ]]; }

# A takeover is slowest if the owner is also the leader. So any other leader is restarted, which moves nothing.
lead_from_n1() {
    local leader
    for _ in {1..8}; do
        until_at_home
        leader=$({ on 1 drcm status --json || true; } | jq -r .cluster.leader)
        [[ $leader != n1 ]] || return 0
        [[ $leader = null ]] || on "${leader#n}" /usr/lib/drcm/renew drcm.service
    done
    broken "n1 does not become the leader"
}

# The cluster of most rows.
three_nodes() {
    switch_on '1 2 3'
    configure '1 2 3' "$checked_address"
    start_both '1 2 3'
    lead_from_n1
}

# A node of a pair continues alone only if its partner has answered on the router's network before.
until_pair_is_ready() {
    until_at_home
    sleep 3
}
