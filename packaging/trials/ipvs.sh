#!/usr/bin/env bash
# ipvs.sh PACKAGE.deb: imports two load balancers of keepalived, one virtual server with direct routing and one with
# NAT, and harms the directors under traffic. It needs three hosts with a kernel of their own and the package
# keepalived (see common.sh); the third is the witness. The real servers are network namespaces beside the client.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and conditions are called by name.
set -euo pipefail
package=$(readlink -f "${1:?ipvs.sh PACKAGE.deb}")
# shellcheck source=packaging/trials/common.sh
. "$(dirname "$0")/common.sh"

# Emulated hosts are slow, and each question takes processor time from them.
patience=300
pause=1
# The network behind NAT. It shares the cable with that of the hosts.
inner=198.51.100
declare -A server

job() { printf '\n## %s\n' "$*"; }
client() { "$hosts" client "$@"; }
get() { client curl --noproxy '*' -fsm 2 "http://$1/"; }
until_healthy() { until_true $patience "health" on 3 drcm status --check; }
is_on() { holds "[.slots[] | select(.kind == \"ip\") | [.owner, .phase]] | unique == [[\"h$1\", \"started\"]]" on 3 drcm status; }
names() { for _ in 1 2 3 4; do get "$1" || echo failed; done | sort -u | xargs; }

# until_served K: the addresses are on that director, and each virtual server uses both of its real servers.
until_served() {
    until_true $patience "the addresses are on h$1" is_on "$1"
    until_true $patience "direct routing through h$1" prints '^direct1 direct2$' names "$net.50"
    until_true $patience "NAT through h$1" prints '^nat1 nat2$' names "$net.51"
}

# real_server NAME ADDRESS: answers with its name. /long sends lines until the file "enough" exists.
real_server() {
    "$hosts" client unshare --net python3 -c '
import http.server, os, sys, time
class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_): pass
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        while self.path == "/long" and not os.path.exists(sys.argv[2]):
            self.wfile.write(b"." * 999 + b"\n")
            time.sleep(0.1)
        self.wfile.write(sys.argv[1].encode() + b"\n")
http.server.HTTPServer.server_bind = lambda self: self.socket.bind(("", 80))
http.server.ThreadingHTTPServer(("", 80), Handler).serve_forever()' "$1" "$work/enough" &
    server[$1]=$!
    background+=($!)
    until_true 60 "$1 has started" grep -q '^python' "/proc/$!/comm"
    client ip link add "$1" master cable up type veth peer name eth0 netns "$!"
    inside "$1" "ip link set lo up; ip link set eth0 up; ip address add $2/24 dev eth0"
}
inside() { nsenter --net --target "${server[$1]}" sh -ec "$2"; }

real_servers() {
    local k
    client sh -ec "ip link add cable up type bridge mcast_snooping 0; ip link set eth0 master cable
        ip address flush dev eth0; ip address add $net.2/24 dev cable"
    for k in 1 2; do
        real_server direct$k "$net.2$k"
        inside direct$k "sysctl -q net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
            ip address add $net.50/32 dev lo"
        real_server nat$k "$inner.2$k"
        inside nat$k "ip route add default via $inner.1"
    done
}

# virtual_server ADDRESS KIND NETWORK
virtual_server() {
    printf 'virtual_server %s 80 {\n    delay_loop 2\n    lb_algo rr\n    lb_kind %s\n    protocol TCP\n' "$1" "$2"
    printf '    real_server %s 80 {\n        TCP_CHECK {\n            connect_timeout 5\n        }\n    }\n' "$3".2{1,2}
    echo '}'
}

keepalived_conf() {
    cat <<CONF
global_defs {
    lvs_sync_daemon eth0 outside
}
vrrp_sync_group web {
    group {
        outside
        gateway
    }
}
vrrp_instance outside {
    interface eth0
    virtual_router_id 51
    priority $((102 - $1))
    nopreempt
    virtual_ipaddress {
        $net.50/24
        $net.51/24
    }
}
vrrp_instance gateway {
    interface eth0
    virtual_router_id 52
    priority $((102 - $1))
    nopreempt
    virtual_ipaddress {
        $inner.1/24
    }
}
CONF
    virtual_server "$net.50" DR "$net"
    virtual_server "$net.51" NAT $inner
}

install_on() {
    # With random load addresses, an emulator cannot reuse translated code.
    printf '%s\n' kernel.randomize_va_space=0 net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0 |
        on "$1" sh -ec 'cat >/etc/sysctl.d/trial.conf; sysctl -qp /etc/sysctl.d/trial.conf'
    printf '%s\n' '[Service]' Type=oneshot "ExecStart=ip address add $inner.1$1/24 dev eth0" \
        '[Install]' WantedBy=multi-user.target |
        on "$1" sh -ec 'cat >/etc/systemd/system/inner.service; systemctl --quiet enable --now inner'
    "$hosts" push "$1" "$package" /root/drcm.deb
    on "$1" dpkg -i /root/drcm.deb >/dev/null
}

import() {
    local k
    for k in 1 2; do keepalived_conf $k | on 1 tee /root/h$k.conf >/dev/null; done
    on 1 sh -c 'cd /root; drcm import keepalived "$1=h1.conf" "$2=h2.conf" --output cm.cfg' - \
        "$(on 1 uname -n)" "$(on 2 uname -n)" || [[ $? = 2 ]]
    on 1 keepalived --config-test --use-file /root/lvs.conf || fail "keepalived refuses lvs.conf"
    on 1 sed 's/^keep_alive_interval_ms.*/keep_alive_interval_ms = 1000/' /root/cm.cfg >"$work/cm.cfg"
    printf '[CM_NODE]\nnodename = h3\nhostname = %s\nkeep_alive_ip = %s\nwitness = 1\n' "$(on 3 uname -n)" "$net.13" \
        >>"$work/cm.cfg"
    on 1 sh -ec 'cp /root/lvs.conf /etc/drcm; drcm auth init'
    for k in 2 3; do on 1 tar -C /etc/drcm -c .auth | on $k tar -C /etc/drcm -x; done
    for k in 1 2 3; do on $k install -m 600 /dev/stdin /etc/drcm/cm.cfg <"$work/cm.cfg"; done
}

"$hosts" down >/dev/null 2>&1 || true
"$hosts" up 3 >&2
net=$(on 1 hostname -i)
net=${net%.*}
real_servers
runs=()
for k in 1 2 3; do
    install_on $k &
    runs+=($!)
done
for run in "${runs[@]}"; do wait "$run"; done

job "The import, and what config check says about the hosts"
import
on 2 systemctl --quiet enable keepalived
found=$(on 2 drcm config check 2>&1) || true
[[ $found = *'starts keepalived at boot'* ]] || fail "no warning of keepalived.service: $found"
[[ $found = *'lvs.conf is missing'* ]] || fail "no error about lvs.conf: $found"
for k in 1 2 3; do on $k sh -ec 'systemctl --quiet disable --now keepalived; systemctl --quiet enable --now drcm'; done

job "lvs.conf travels to the second director"
until_true $patience "the file is copied" on 1 drcm config apply /etc/drcm/cm.cfg --with-files
on 1 cat /etc/drcm/lvs.conf | on 2 cmp - /etc/drcm/lvs.conf || fail "h2 has another lvs.conf"
until_served 1
until_true $patience "the checker runs on h2" \
    holds 'any(.slots[]; .kind == "service" and .owner == "h2" and .phase == "started")' on 3 drcm status
# Its starts without the file have failed.
on 1 drcm resource clear service:lvs@h2
until_healthy
on 1 sync

job "Downloads continue after a power cut"
downloads=()
for address in "$net".5{0,1}; do
    "$hosts" client curl --noproxy '*' -fsNm $patience -o "$work/$address" "http://$address/long" &
    downloads+=($!)
    background+=($!)
done
until_true 60 "h2 knows both connections" prints '^2$' on 2 grep -c 'ESTABLISHED.*SYNC' /proc/net/ip_vs_conn_sync
"$hosts" crash 1
until_served 2
touch "$work/enough"
for run in "${downloads[@]}"; do wait "$run" || fail "a download has ended with exit code $?"; done
prints '^direct[12] nat[12]$' sh -c 'tail -qn 1 "$@" | xargs' - "$work/$net".5{0,1} || fail "a download lacks its end"
"$hosts" start 1 >&2
until_healthy

job "A director that is cut off serves nobody, also a client that still sends to it"
former=$(on 2 cat /sys/class/net/eth0/address)
"$hosts" cut 2
until_served 1
for address in "$net".5{0,1}; do
    client ip neighbour replace "$address" lladdr "$former" dev cable
    ! get "$address" || fail "h2 still serves $address"
    client ip neighbour delete "$address" dev cable
done
"$hosts" heal 2
until_healthy

job "The addresses leave a director whose checker is killed, and drcm restarts it"
on 1 sh -c 'kill -KILL "$(cat /run/drcm-lvs/checkers.pid)"'
until_served 2
until_true $patience "the checker runs again" on 1 systemctl is-active drcm-lvs
until_healthy

job "A real server that dies moves nothing"
kill "${server[direct1]}"
until_true $patience "only direct2 gets clients" prints '^direct2$' names "$net.50"
is_on 2 || fail "the addresses have moved"

on 3 drcm events tail -n 40
printf '\nChecks that failed: %s.\n' "$failures"
((failures == 0))
