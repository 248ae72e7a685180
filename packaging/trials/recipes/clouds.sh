# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# docs/addresses.md: the real agents and routing daemons, with the stand-ins of stand-ins.sh.

# routed ADDRESS: clients follow that address in a planned move, a failback and a power cut.
routed() {
    local k
    for k in 1 2; do on "$k" systemctl start nginx; done
    until_served_by n1 "$1"
    typed 3 'drcm node standby n1 --wait'
    until_served_by n2 "$1"
    typed 1 "ip -brief address show to $1" '^$'
    typed 3 'drcm node activate n1 --wait'
    until_served_by n1 "$1"
    typed 2 "ip -brief address show to $1" '^$'
    until_healthy
    "$hosts" crash 1
    until_served_by n2 "$1"
}

# cloud HEADING [N]: starts a cluster with that listing.
cloud() { begin 1 2 3 <<<"$(echo '[CM_SERVER]'; shown docs/addresses.md "$@"; nodes)"; }

aws_address() {
    provider
    cloud AWS
    routed 10.0.1.50
}

aws_route() {
    provider
    cloud AWS 2
    routed 10.99.0.50
}

google() {
    provider
    cloud Google
    routed 10.0.1.50
}

# Nothing stands in for the security of ports, so the command that allows the address is not run.
openstack() {
    local k
    for k in 1 2 3; do on $k ip address add "10.0.1.1$k/24" dev eth0; done
    "$hosts" client ip address add 10.0.1.2/24 dev eth0
    cloud OpenStack
    routed 10.0.1.50
}

hetzner() {
    provider
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; nodes)"
    for k in 1 2 3; do on $k sh -c "umask 077; echo 100$k TOKEN >/etc/drcm/.auth/hetzner"; done
    add <<<"$(shown docs/addresses.md Hetzner)"
    until_healthy
    routed 203.0.113.50
}

# The load balancer sends to the node that answers its probe. These hosts have no watchdog, so an agent fences them.
azure() {
    local k
    # Debian 13's agent has syntax of bash, but starts sh.
    for k in 1 2; do edit $k /usr/lib/ocf/resource.d/heartbeat/azure-lb '1s|.*|#!/bin/bash|'; done
    router
    own_fence_agent
    on 4 systemd-run --quiet --unit=balancer sh -c "while sleep 1; do for node in $net.11 $net.12; do
        ! socat /dev/null TCP:\$\$node:61000,connect-timeout=1 || ip route replace 10.0.1.50 via \$\$node; done; done"
    begin 1 2 3 <<<"$(shown docs/addresses.md Azure | grep -v ^self_fence; nodes | with_fence_lines)"
    routed 10.0.1.50
}

bgp() {
    local k
    router
    on 4 ip address add 10.0.0.1/24 dev eth0
    put /etc/bird/bird.conf 4 <<'BIRD'
router id 10.0.0.1;
protocol device { }
protocol kernel { ipv4 { export all; }; }
protocol bfd { interface "eth0" { interval 100 ms; multiplier 5; }; }
template bgp node { local 10.0.0.1 as 65000; bfd on; ipv4 { import all; export none; }; }
protocol bgp from node { neighbor 10.0.0.11 as 65001; }
protocol bgp from node { neighbor 10.0.0.12 as 65001; }
BIRD
    on 4 systemctl start bird
    for k in 1 2; do
        on $k ip address add "10.0.0.1$k/24" dev eth0
        shown docs/addresses.md BGP 2 | sed "s/\([.:]\)11\b/\11$k/" | put /etc/bird/bird.conf $k
        typed $k 'systemctl start bird'
    done
    cloud BGP
    routed 192.0.2.80
}
