#!/usr/bin/env bash
# recipes.sh PACKAGE.deb [RECIPE...]: follows the recipes of the manual, each on new hosts, and takes their listings
# from the pages. It prints each command with its answer, and fails if one has not the described effect.
# Three hosts are nodes. The fourth is what a recipe needs beside them: a router, a cloud, a proxy.
# The hosts (see manual.sh) run Debian 12 or 13, and have the packages that recipes-image.sh installs.
# The recipe downgrade runs only if DRCM_FORMER_PACKAGE names the package of the previous release.
# The recipes shared_disk and ocf_group run only if the program of the hosts knows "disk PATH", which gives hosts 1 and
# 2 the same empty disk under that name. A program that does not know it exits with 2.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and recipes are called by name.
set -euo pipefail
package=$(readlink -f "${1:?recipes.sh PACKAGE.deb [RECIPE...]}")
shift
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"
for file in "$root"/packaging/trials/recipes/*.sh; do
    # shellcheck source=/dev/null
    . "$file"
done

# put FILE K...: writes the standard input to that file of these hosts, executable.
put() {
    cat >"$work/file"
    local k
    for k in "${@:2}"; do on "$k" install -D /dev/stdin "$1" <"$work/file"; done
}

left_out=()
# leave_out REASON: the last lines name each recipe that has not run.
leave_out() { left_out+=("LEFT OUT: $recipe, because $1."); }

# share_disk PATH: fails if the hosts cannot have one.
share_disk() {
    local code=0
    "$hosts" disk "$1" >"$work/disk" 2>&1 || code=$?
    case $code in
    0) return ;;
    2) leave_out "these hosts cannot share a disk" ;;
    *) fail "the hosts get no disk: $(cat "$work/disk")" ;;
    esac
    return 1
}

# The sections of n1, n2 and the witness.
nodes() {
    local k
    for k in 1 2 3; do
        printf '[CM_NODE]\nnodename = n%s\nhostname = %s\nkeep_alive_ip = %s\n' $k "$(on $k uname -n)" "$net.1$k"
    done
    echo 'witness = 1'
}

# start K...: starts a cluster on these hosts, with the cm.cfg of the standard input.
start() {
    local k
    put /etc/drcm/cm.cfg "$@"
    typed 1 'chmod 600 /etc/drcm/cm.cfg; drcm auth init'
    for k in "${@:2}"; do copy 1 "$k" .auth cm.cfg; done
    typed 1 'drcm config check' 'survives' 02
    for k; do typed "$k" 'systemctl enable --now drcm'; done
}

# begin K...: the same, and waits until it is healthy.
begin() {
    start "$@"
    until_healthy
}

# Starts the cluster of README from a complete file.
first_file() {
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; first_rows; nodes)"
    until_served_by n1
}

# change EXPRESSION...: what an editor does in drcm config edit.
change() {
    printf '%s\n' "$@" | put /root/change.sed 1
    typed 1 'EDITOR="sed -Ei -f /root/change.sed" drcm config edit --yes' 'in force'
}

# Adds the rows of the standard input to cm.cfg.
add() {
    put /root/rows 1
    change '$r /root/rows'
}

checks() {
    for k in 1 2 3; do typed $k 'systemctl enable --now nginx'; done
    shown docs/checks.md "A whole cluster" >"$work/cm.cfg"
    begin 1 2 3 <"$work/cm.cfg"
    until_served_by n1
    typed 1 'systemctl stop nginx'
    until_served_by n2
    typed 3 'drcm why ip:web' 'nginx'
    typed 1 'systemctl start nginx'
    until_served_by n1
}

own_script() {
    shown docs/scripts.md "Write your own" | put /etc/drcm/resources/shop.sh 1
    printf '#!/bin/sh\nexec sleep infinity\n' | put /opt/shop/server 1 2
    first_file
    edit 1 /etc/drcm/cm.cfg '/^.CM_SERVICES/a shop, shop, /etc/drcm/resources/shop.sh, nodes=n1 n2'
    typed 1 'drcm config apply /etc/drcm/cm.cfg --with-files' 'n2 has got'
    until_on service:shop n1
    typed 1 'kill "$(cat /run/shop.pid)"'
    until_true $patience "it is started again" on 1 pgrep -fx 'sleep infinity'
    until_true $patience "its failure is cleared" on 1 drcm resource clear service:shop
    until_healthy
    typed 3 'drcm node standby n1 --wait'
    typed 1 'pgrep -fx "sleep infinity"' '' 1
    typed 2 'pgrep -fx "sleep infinity"'
}

hanging_service() {
    # README's rows have the option.
    first_file
    typed 1 'pkill -STOP -x nginx'
    until_true $patience "the test has failed" holds true on 3 drcm events tail --type resource.failed
    until_served_by n1
    "$hosts" stop 1
    until_served_by n2
}

two_nodes() {
    asked=2
    { first_rows; nodes | head -n -5; } >"$work/rows"
    begin 1 2 <<<"$(shown docs/two-nodes.md "With the router" | sed 's/\.1$/.2/')
$(cat "$work/rows")"
    "$hosts" crash 1
    until_served_by n2
    "$hosts" start 1 >&2
    until_served_by n1
    until_healthy

    job "If nothing can decide"
    "$hosts" crash 1 &
    "$hosts" crash 2
    wait $!
    "$hosts" start 2 >&2
    until_status 2 'advises("confirm-down")'
    typed 2 'drcm node confirm-down n1 --yes'
    until_served_by n2
    "$hosts" start 1 >&2
    until_served_by n1
    until_healthy

    job "With a witness"
    join_with 3 "drcm node join $net.11 TOKEN --witness"
    until_status 1 'node("n3") | .is_voter and .status == "up"'
    until_healthy
    "$hosts" crash 1
    until_served_by n2
}

# Two clusters have the witness on host 3. Only the first one has resources.
shared_witness() {
    local name port=53901
    asked=2
    for name in shop plant; do
        { printf '[CM_SERVER]\nudpport = %s\ntcpport = %s\nhttp_port = %s\n' $port $port $((port + 1))
            [[ $name != shop ]] || first_rows; nodes; } | put "/etc/drcm/$name/cm.cfg" 1 2 3
        typed 3 "drcm auth init --config /etc/drcm/$name/cm.cfg; systemctl enable --now drcm-witness@$name"
        port=$((port + 2))
    done
    for k in 1 2; do
        on 3 tar -C /etc/drcm/shop -c cm.cfg .auth | on $k tar -C /etc/drcm -x
        typed $k 'systemctl enable --now drcm'
    done
    until_healthy
    until_true $patience "the other witness answers" on 3 curl -fsm 2 "http://$net.13:53904/healthz"
    "$hosts" crash 1
    until_served_by n2
}

from_keepalived() {
    for k in 1 2 3; do
        put /etc/keepalived/keepalived.conf $k <<CONF
vrrp_instance web {
    interface eth0
    virtual_router_id 50
    priority $((200 - k))
    unicast_src_ip $net.1$k
    unicast_peer {
$(printf '%s\n' "$net".1{1,2,3} | grep -v "$k\$")
    }
    virtual_ipaddress {
        $net.50/24
    }
}
CONF
        on $k sh -ec 'chmod 644 /etc/keepalived/keepalived.conf; systemctl start nginx keepalived'
        on $k cat /etc/keepalived/keepalived.conf | put "/root/n$k.conf" 3
    done
    until_served_by n1
    typed 3 'drcm import keepalived n1=n1.conf n2=n2.conf n3=n3.conf --output imported.cfg' '' 02
    for k in 1 2 3; do edit 3 /root/imported.cfg "s/^hostname = n$k\$/hostname = $(on $k uname -n)/"; done
    # The check fails on a machine without an auth key.
    typed 3 'drcm auth init'
    typed 3 'cat imported.cfg; drcm config check --config imported.cfg' '' 02
    typed 3 'drcm demo --config imported.cfg' 'takeover after'
    typed 3 'drcm simulate --config imported.cfg --each' 'if n1 is lost: everything runs again'
    for k in 1 2 3; do typed $k 'systemctl disable --now keepalived'; done
    begin 1 2 3 <<<"$(on 3 cat /root/imported.cfg)"
    until_served_by n1
    "$hosts" crash 1
    until_served_by n2
}

recovery() {
    asked=2
    first_file
    on 2 tar -C /etc -c drcm >"$work/backup.tar"
    typed 2 'sqlite3 /var/spool/drcm/audit.db ".backup /root/audit.db"'
    typed 2 'drcm audit --spool /root' 'service:web'
    "$hosts" crash 3
    "$hosts" crash 1
    until_true $patience "both count as dead" on 2 drcm cluster recover --dry-run
    typed 2 'drcm status' 'cluster recover' 3
    typed 2 'drcm cluster recover --dry-run' 'n1.*n3'
    typed 2 'drcm cluster recover --yes'
    until_served_by n2
    for k in 1 3; do
        "$hosts" start $k --wipe >&2
        install_on $k
        typed 2 'drcm node invite >invitation'
        typed $k "$(on 2 cat /root/invitation) --name n$k" 'has joined'
    done
    until_served_by n1
    until_healthy

    job "All hosts are lost"
    for k in 1 2 3; do "$hosts" crash $k; done
    for k in 1 2 3; do
        "$hosts" start $k --wipe >&2
        install_on $k
        on $k tar -C /etc -x <"$work/backup.tar"
        typed $k 'systemctl enable --now drcm'
    done
    until_served_by n1
    until_healthy
}

downgrade() {
    local k
    [[ -n ${DRCM_FORMER_PACKAGE-} ]] || { leave_out "DRCM_FORMER_PACKAGE is not set"; return; }
    former() { typed "$1" 'apt-get install -y --allow-downgrades ./former.deb' 'may not start'; }
    newer() { typed "$1" 'apt-get install ./drcm_*_amd64.deb >/dev/null'; }
    for k in 1 2 3; do
        "$hosts" push $k "$DRCM_FORMER_PACKAGE" /root/former.deb
        former $k
    done
    # The former release ignores this option, so the file would mean something else after the upgrade.
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; first_rows | grep -v answers=; nodes)"
    until_served_by n1
    on 1 cp /run/nginx.pid /root
    for k in 1 2; do newer $k && until_healthy; done
    for k in 1 2; do former $k && until_healthy; done
    for k in 1 2 3; do newer $k && until_healthy; done

    job "After the point of no return"
    former 2
    until_true $patience "the former release refuses" prints 'has features of level' on 2 journalctl -u drcm
    newer 2
    until_healthy
    typed 1 'cmp /run/nginx.pid nginx.pid'
}

all=(checks own_script hanging_service shared_disk scheduled_copies two_nodes shared_witness recovery downgrade
    from_{keepalived,pacemaker,heartbeat,patroni,repmgr,pg_auto_failover}
    every_node relations arrival_script add_and_remove cluster_group crontab replicated_directory sync_scripts ocf_group
    service_link link_local second_network firewall:{nftables,iptables,firewalld}
    network_manager:{systemd-networkd,netplan} nmcli_script
    aws_address aws_route google azure openstack hetzner bgp
    fence:{ipmilan,redfish,vmware_rest,vmware_soap,virsh,xvm,pve,aws,gce,azure_arm,openstack}
    two_nodes_fence confirm_down
    recipients nagios icinga nrpe zabbix prometheus reverse_proxy past_events
    readers database_by_hand accept_loss)
(($# > 0)) || set -- "${all[@]}"
for recipe; do
    [[ " ${all[*]} " == *" $recipe "* ]] || { say "there is no recipe '$recipe'; the recipes are: ${all[*]}"; exit 2; }
done
for recipe; do
    job "$recipe, after $SECONDS s"
    end_background
    "$hosts" down >/dev/null 2>&1 || true
    "$hosts" up 4 >&2
    before=$failures
    on_each install_on
    asked=3
    IFS=: read -ra call <<<"$recipe"
    "${call[@]}"
    ((failures == before)) || on "$asked" sh -c 'drcm status; drcm events tail -n 40' >&2 || true
done

printf '%s\n' '' "${left_out[@]}" "Checks that failed: $failures."
((failures == 0))
