# shellcheck shell=bash disable=SC2034,SC2154
# Rows in which hosts lose their power, their network or their clock.

# power_cut LIMIT: of the owner. Ends the measurement.
power_cut() {
    "$hosts" crash 1
    end_when_answered "$1"
}

row_failover() {
    local product
    local -A times median
    for _ in 1 2 3; do
        three_nodes
        ping_both
        # At any moment between two keep-alives or advertisements.
        sleep "1.$((RANDOM % 10))$((RANDOM % 10))"
        power_cut 15
        for product in drcm keepalived; do times[$product]+=$(silence $product)$'\n'; done
        end_clients
        switch_off
    done
    for product in drcm keepalived; do
        read -r "median[$product]" _ < <(printf %s "${times[$product]}" | sort -n | sed -n 2p)
    done
    result 'power cut of the owner and leader, median of 3' \
        "${median[drcm]} s ($(printf %s "${times[drcm]}" | sort -n | xargs))" "${median[keepalived]} s" \
        'faster than keepalived' awk "BEGIN { exit ${median[drcm]} >= ${median[keepalived]} }"
}

row_network() {
    local keep_alive_net=172.31.77 advice
    switch_on '1 2 3'
    each '1 2 3' add_keep_alive_network
    configure '1 2 3' "$checked_address"
    start_both '1 2 3'
    until_at_home
    advice='with its advice'
    follow_advice || advice='no advice'
    ping_both
    each '1 2 3' shell "nft 'add table ip away; add chain ip away in { type filter hook input priority 0; }
        add rule ip away in ip saddr $keep_alive_net.0/24 drop; add rule ip away in ip daddr $keep_alive_net.0/24 drop'"
    sleep 10
    each '1 2 3' shell 'nft delete table ip away'
    end_when_answered 20
    result 'the keep-alive network is away for 10 s' "$(seen drcm); $advice" "$(seen keepalived)" \
        "0, with drcm's advice" is_silent_below 0.1
}

add_keep_alive_network() {
    shell "ip link add eth1 link eth0 up type macvlan mode bridge; ip address add $keep_alive_net.1$1/24 dev eth1" "$1"
}

# Applies the lines with a second keep_alive_ip that drcm config check prints. Fails if a node gets none.
follow_advice() {
    local k advised
    within 10 prints 'keep_alive_ip *= *[0-9.]+ *,' on 1 drcm config check || return 1
    on 1 drcm config check >"$work/advice" 2>&1
    for k in 1 2 3; do
        advised=$(grep -m 1 -oE "keep_alive_ip *= *$keep_alive_net.1$k( *, *[0-9]+(\.[0-9]+){3})+" "$work/advice") ||
            return 1
        sed -i "s/^keep_alive_ip = $keep_alive_net.1$k\$/${advised%%$'\n'*}/" "$work/cm.cfg"
    done
    put 1 /root/cm.cfg 600 <"$work/cm.cfg"
    on 1 drcm config apply /root/cm.cfg --yes || broken "drcm refuses the lines that it has advised"
    until_at_home
}

row_loss() {
    three_nodes
    ping_both
    lose_packets 1 30
    until_named 'any(.findings[]; .severity != "good") and any(.findings[].sentence; contains("n1") and contains("%"))'
    ended=$EPOCHREALTIME
    result 'the owner loses 30 % of its packets' "$named; $(lost_pings drcm)" "$(lost_pings keepalived)" \
        'a finding within 30 s' "$is_named"
}

# power_returns "K..." "K..." LIMIT: the former hosts lose their power, and the latter boot. Measures from then on.
power_returns() {
    local k
    ping_both
    each "$1" "$hosts" crash
    began=$EPOCHREALTIME
    # A boot may never complete.
    for k in $2; do "$hosts" start "$k" & done
    end_when_answered "$3"
}

row_clock() {
    three_nodes
    each '1 2 3' wait_for_the_clock
    power_returns '1 2 3' '1 2 3' 30
    [[ $(on 1 systemctl is-active time-wait) = activating ]] || broken "the boot does not wait for the clock"
    measured 'all hosts boot, and the clock is never synchronised' starts answers_again
}

# Stands in for systemd-time-wait-sync, which does not run in a container.
wait_for_the_clock() {
    put "$1" /etc/systemd/system/time-wait.service <<END
[Unit]
DefaultDependencies=no
Before=time-sync.target
Wants=time-sync.target
[Service]
Type=oneshot
ExecStart=sleep infinity
[Install]
WantedBy=sysinit.target
END
    on "$1" systemctl enable time-wait
}

row_boot_alone() {
    switch_on '1 2'
    configure '1 2' "arbitration_ip = $router
initdead = 5
boot_alone = 1
$checked_address"
    drop_if_refused boot_alone
    start_both '1 2'
    until_pair_is_ready
    power_returns '1 2' 2 30
    result 'two nodes lose their power, and only one boots' "$(seen drcm)$without" "$(seen keepalived)" \
        'starts, with boot_alone' answers_again
}
