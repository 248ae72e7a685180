# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# The links of docs/addresses.md, and the firewalls of docs/installing.md.

# second_card K NAME: on the same cable as the first one.
second_card() {
    on "$1" sh -ec "sysctl -q net.ipv4.conf.all.arp_ignore=1; ip link add $2 link eth0 type macvlan; ip link set $2 up"
}

# The client is the router of both networks.
service_link() {
    local k card
    "$hosts" client sh -ec "ip address add $net.1/24 dev eth0; ip address add 192.168.20.1/24 dev eth0"
    for k in 1 2; do
        second_card $k eth1
        on $k sh -ec "ip address add 192.168.20.1$k/24 dev eth1; systemctl start nginx"
    done
    begin 1 2 3 <<<"$(shown docs/addresses.md "When a service link fails"
        shown docs/addresses.md "Floating addresses"; nodes)"
    until_served_by n1
    until_served_by n2 192.168.20.25
    # The card keeps its carrier, and nothing that it sends reaches the router.
    card=$(on 2 cat /sys/class/net/eth1/address)
    "$hosts" client nft -f - <<RULES
table arp port { chain in { type filter hook input priority 0; arp saddr ether $card drop; }; }
table inet port { chain in { type filter hook input priority 0; ether saddr $card drop; }; }
RULES
    until_served_by n1 192.168.20.25
    typed 3 'drcm why ip:mail' eth1
    "$hosts" client nft 'delete table arp port; delete table inet port'
    until_served_by n2 192.168.20.25
    until_healthy
}

link_local() {
    local k card
    for k in 1 2; do for card in eth0.10 eth0.20; do
        on $k sh -ec "ip link add $card type veth peer name to${card#*.}; ip link set $card up
            ip link set to${card#*.} up"
    done; done
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; shown docs/addresses.md IPv6; nodes)"
    typed 1 'ip -brief address show to fe80::1 | sort' 'eth0.10.*eth0.20'
    typed 3 'drcm node standby n1 --wait'
    typed 1 'ip -brief address show to fe80::1' '^$'
    typed 2 'ip -brief address show to fe80::1 | sort' 'eth0.10.*eth0.20'
}

second_network() {
    local k
    first_file
    for k in 1 2 3; do
        second_card $k eth1
        on $k ip address add "10.0.0.$k/24" dev eth1
    done
    change 's/^keep_alive_ip = .*(.)$/&, 10.0.0.\1/'
    until_healthy
    on 1 nft -f - <<RULES
table inet cable {
    chain in { type filter hook input priority 0; ip saddr { $net.12, $net.13 } drop; }
    chain out { type filter hook output priority 0; ip daddr { $net.12, $net.13 } drop; }
}
RULES
    until_status 1 'all(node("n2", "n3"); any(.paths[]; .is_alive | not))'
    typed 1 'drcm resource restart service:web --wait'
    until_served_by n1
    typed 3 'drcm events tail --since 1h --type node.down' '^$|[Nn]o event'
}

# firewall HEADING: the nodes work behind it, and only Prometheus reaches the HTTP port.
firewall() {
    local k
    for k in 1 2 3; do
        shown docs/installing.md "$1" | put /root/firewall $k
        case $1 in
        nftables) typed $k 'nft -f firewall' ;;
        iptables) typed $k 'sh -e firewall' ;;
        firewalld) typed $k 'systemctl start firewalld; firewall-cmd --permanent --add-service=http; sh -e firewall' ;;
        esac
    done
    first_file
    "$hosts" client ip address add "$net.20/24" dev eth0
    metrics() { "$hosts" client curl -fsm 3 --interface "$1" "http://$net.11:53898/metrics" >/dev/null; }
    metrics "$net.20" || fail "the firewall keeps Prometheus out"
    ! metrics "$net.2" || fail "the firewall lets a stranger in"
    "$hosts" crash 1
    until_served_by n2
}

# removals LINE: runs the line on n1, and prints each removal of the floating address in the next seconds.
# It skips the one with which drcm itself puts that address behind the host's own.
removals() {
    local others="sed '/ $net.11.*secondary/,+1d' | grep 'Deleted.* $net.50/'"
    echo "timeout 8 ip -oneline -4 monitor address | $others & sleep 1; $1 >/dev/null && wait"
}
keeps_address() { typed 1 "$(removals "$1")" '^$'; }

# network_manager PROGRAM: it removes the floating address of n1, until it has the setting that the manual shows.
network_manager() {
    local row file=/etc/systemd/network/10-eth0.network again='networkctl reload && networkctl reconfigure eth0'
    row=$(grep "^| $1 " "$root/docs/addresses.md")
    if [[ $1 = netplan ]]; then
        put /etc/netplan/eth0.yaml 1 <<<"network: { version: 2, ethernets: { eth0: { addresses: [$net.11/24] } } }"
        on 1 sh -ec 'chmod 600 /etc/netplan/eth0.yaml; netplan generate'
        # netplan apply does the same, and also writes to /sys, which a container may not. A container has no udev
        # either, of which netplan generate may complain.
        file=$(cut -d '`' -f 6 <<<"${row//eth1/eth0}") again="netplan generate 2>/dev/null && $again"
    else
        printf '[Match]\nName=eth0\n[Network]\nAddress=%s/24\n' "$net.11" | put $file 1
    fi
    # systemd-networkd 252 can loop for ever if the host already has its address, but without a broadcast address.
    on 1 sh -ec "ip -4 address flush dev eth0; ip address add $net.11/24 broadcast + dev eth0"
    on 1 systemctl --quiet enable --now systemd-networkd
    first_file
    typed 1 "$(removals "$again")" Deleted
    until_served_by n1
    typed 3 'drcm events tail --type address.disturbed' 'removed from eth0.*KeepConfiguration'
    typed 3 'drcm events tail --json --type resource.failed' '^$'
    typed 1 "mkdir -p ${file%/*}; printf '%s\n' '[Network]' $(cut -d '`' -f 2 <<<"$row") >>$file"
    keeps_address "$again"
    until_served_by n1
}

nmcli_script() {
    local k script
    script=$(grep '^| NetworkManager ' "$root/docs/addresses.md" | cut -d '`' -f 2)
    for k in 1 2; do
        on $k systemctl start NetworkManager nginx
        typed $k "nmcli connection add con-name lan type ethernet ifname eth0 ip4 $net.1$k/24 ipv6.method ignore"
        typed $k 'nmcli device set eth0 managed yes; nmcli connection up lan'
    done
    begin 1 2 3 <<<"[CM_SERVER]
[CM_IPADDRS]
web, $net.50, 24, eth0, /etc/drcm/resources/$script, nodes=all
$(nodes)"
    until_served_by n1
    keeps_address 'nmcli connection modify --temporary lan ipv4.route-metric 50 && nmcli device reapply eth0'
    typed 1 'nmcli -g ipv4.addresses connection show lan' "$net.50"
    typed 1 "grep -r $net.50 /etc/NetworkManager" '^$' 1
    typed 3 'drcm node standby n1 --wait'
    until_served_by n2
    typed 1 "nmcli device reapply eth0 >/dev/null && ip -brief address show to $net.50" '^$'
}
