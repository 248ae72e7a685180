#!/usr/bin/env bash
# sites.sh [--steps NAME,...] PACKAGE.deb: tries the faults of docs/sites.md on the hosts of sites-cluster.sh, with the
# default timing. A client writes rows and records the acknowledged ones. Lost rows and wrong behaviour end the trial.
# Times depend on the load of this machine, so they are only printed beside their goals.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and steps are called by name.
set -euo pipefail
# In the order in which they run. far leaves another timing behind, and pair begins with new hosts.
steps=(link power move nat far pair)
usage="sites.sh [--steps NAME,...] PACKAGE.deb; the steps are: ${steps[*]}"
# shellcheck source=packaging/trials/chosen-steps.sh
. "$(dirname "$0")/chosen-steps.sh"
package=$(readlink -f "${1:?$usage}")
# shellcheck source=packaging/trials/sites-cluster.sh
. "$(dirname "$0")/sites-cluster.sh"

figures=()

# across K: a host at the other site.
across() { echo $(($1 <= 2 ? 3 : 1)); }
# status_of K FILTER: what that filter of jq takes from the status on host K.
status_of() { { on "$1" drcm status --json || true; } | jq --raw-output "$2"; }
finding() { echo "any(.findings[]; .code == \"$1\")"; }
has_address() { prints "$address/" on "$1" ip -o address; }
seconds_since() { jq --null-input "(now - $1) * 100 | round / 100"; }
errors() { since "$mark" | awk '$2 == "error"' | wc -l; }

begin_measuring() {
    until_writes direct
    mark=$(lines direct)
}

# measured WHAT GOAL [NOTE]: checks the rows, and notes the figures since begin_measuring or the last call.
measured() {
    local longest
    until_writes direct
    longest=$(since $((mark - 5)) | longest_pause)
    mark=$(lines direct)
    check_rows "$1"
    figures+=("| $1 | $2 | $longest s | $lost of $(wc -l <"$work/acknowledged") | ${3-} |")
    printf '\n%s\n' "${figures[-1]}"
}

# join_as K [OPTIONS]: n1 invites host K.
join_as() { typed "$1" "$(on 1 drcm node invite | grep -o 'drcm node join .*') --name n$1 --yes ${2-}"; }
# setting KEY VALUE: the expression of sed that writes it into [CM_SERVER].
setting() { printf '/^%s =/d; /^.CM_SERVER/a %s = %s' "$1" "$1" "$2"; }
# applying EXPRESSION: the line that changes the configuration with sed.
applying() { echo "sed -E '$1' /etc/drcm/cm.cfg >/root/new.cfg && drcm config apply /root/new.cfg --yes"; }

# lose_site WHAT GOAL: the site of the primary loses its power, and returns after the takeover.
lose_site() {
    local old site leader
    begin_measuring
    old=$(primary)
    site=$(site_of "$old")
    leader=$(status_of 5 .cluster.leader)
    "$links" crash "$site"
    measured "$1" "$2" "the primary was n$old, the leader $leader"
    typed 5 'drcm status' '' 0123
    "$links" start $((2 * site - 1)) $((2 * site))
    until_settled
    measured 'that site returns' 'nothing moves'
    [[ $(site_of "$(primary)") != "$site" ]] || fail "the primary has returned by itself"
}

# The hard case: the leader is at one site, and the primary at the other.
step_link() {
    local leader old tokens='[.slots[] | [.owner, .token]] | tostring' before end
    if holds '.cluster.leader == "n5"' on 5 drcm status; then
        typed 5 'systemctl stop drcm'
        until_status 1 '.cluster.leader | . != null and . != "n5"'
        start_drcm 5
        until_settled
    fi
    leader=$(status_of 5 .cluster.leader)
    old=$(across "${leader#n}")
    prints "^$old\$" primary || switch_to "$old"
    until_settled
    before=$(status_of 5 "$tokens")
    begin_measuring
    "$links" cut 1 2
    # Long enough for the entries that report the lost replicas. They must not cost the primary its lease.
    end=$((SECONDS + 100))
    until_status 5 ".cluster.leader == \"n5\" and $(finding site-link)"
    sleep $((end > SECONDS ? end - SECONDS : 0))
    typed 5 'drcm status' '' 0123
    (($(errors) == 0)) || fail "the client has lost its session"
    measured 'only the link fails, for 100 s' 'a pause of at most 8 s' "the primary is n$old, the leader was $leader"
    round_trip 30
    until_settled
    measured 'the link returns' 'nothing moves'
    [[ $(status_of 5 "$tokens") == "$before" ]] || fail "a resource has moved or restarted"
    until_primary "$old"
}

step_power() { lose_site "the primary's site loses power" 'the next commit within 3 s'; }

step_move() {
    local target began took
    round_trip 100
    for _ in there back; do
        begin_measuring
        target=$(across "$(primary)")
        began=$(jq --null-input now)
        typed "$target" "timeout 45 drcm postgres switchover shop n$target"
        took=$(seconds_since "$began")
        until_primary "$target"
        until_settled
        (($(since $((mark - 1)) | cut -d ' ' -f 2 | uniq | grep -c error) <= 1)) ||
            fail "the move has ended sessions more than once"
        measured "a planned move to n$target at 100 ms" 'done in 2 s' "the command took $took s"
    done
    round_trip 30
}

# The witness gets a private address. The client passes on all ports of the public one.
step_nat() {
    local public=$net.115 private=192.168.99 began
    begin_measuring
    typed 1 'drcm node remove n5 --yes'
    on 5 sh -ec "systemctl stop drcm; rm -rf /var/spool/drcm/* /etc/drcm/cm.cfg /etc/drcm/.auth
        ip address flush dev eth0; ip address add $private.15/24 dev eth0; ip route add default via $private.2"
    "$hosts" client sh -ec "ip address add $private.2/24 dev eth0; ip address add $public/24 dev eth0
        cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 >conf/all/send_redirects; echo 0 >conf/eth0/send_redirects
        nft -f -" <<RULES
table ip nat {
    chain in { type nat hook prerouting priority -100; ip daddr $public dnat to $private.15; }
    chain out { type nat hook postrouting priority 100; ip saddr $private.15 snat to $public; }
}
RULES
    began=$SECONDS
    join_as 5 "--witness --address $public"
    until_status 1 'node("n5") | .is_voter and .is_witness'
    measured 'a witness behind NAT' 'joins with one command' "it voted after $((SECONDS - began)) s"
    ((failures == 0)) || return 0
    until_settled
    lose_site 'a site loses power, with that witness' 'the next commit within 3 s'
}

step_far() {
    local began=$SECONDS count change note k
    begin_measuring
    round_trip 250
    until_status 1 "$(finding round-trip) and any(.nodes[]; .is_too_far)"
    ((failures == 0)) || return 0
    count=$(status_of 1 '[.nodes[].round_trip_remedy | strings | scan("node_count = ([0-9]+)")[] | tonumber] | max')
    note="dead_node_count = $count, after $((SECONDS - began)) s"
    typed 1 'drcm status' '' 0123
    typed 1 'drcm status --check' '' 12
    measured 'a round trip of 250 ms' 'named with the timing that fits' "$note"

    # As the status and "Far links" in docs/timing.md say.
    change=$(setting dead_node_count "$count")
    if on 1 sh -c "$(applying "$change")"; then
        note='by config apply'
    else
        note='by an edit on every node'
        for k in 1 2 3 4 5; do edit $k /etc/drcm/cm.cfg "$change"; done
        for k in 1 2 3 4 5; do typed $k 'systemctl restart drcm'; done
    fi
    until_status 1 ".cluster.dead_after_ms == $count * 100 and all(.nodes[]; .is_too_far | not)"
    ((failures == 0)) || return 0
    until_settled
    typed 1 "$(applying "$(setting announce_interval 61)")"
    measured 'that timing is set' 'config apply works' "$note"
    lose_site 'a site loses power at 250 ms' 'a takeover'
}

# n1 and n3 form a pair without the key site. The other host of each site is its default gateway.
step_pair() {
    local k end
    asked=1
    new_hosts 1 3
    for k in 1 3; do on $k ip route add default via "$net.1$((k + 1))"; done
    typed 1 'drcm cluster init --name n1'
    join_as 3
    for k in 1 3; do until_status $k "$(finding two-gateways)"; done
    typed 1 'drcm status --check' '' 1
    database_rows | put /root/rows 1
    typed 1 "$(applying '$r /root/rows')"
    start_database
    until_status 1 '.databases[0].is_list_in_force and copy("n3").is_awaited'
    begin_measuring
    "$links" cut 1 2
    end=$((SECONDS + 15))
    while ((SECONDS < end && failures == 0)); do
        if has_address 1 && has_address 3; then fail "both nodes have the address"; fi
        prints '^f$' sql 3 'select pg_is_in_recovery()' && fail "n3 has become a primary"
        sleep "$pause"
    done
    typed 1 'drcm status' '' 0123
    round_trip 30
    measured 'two gateways, and the link fails for 15 s' 'a warning beforehand, and never two owners'
}

[[ ${chosen[*]} == pair ]] || begin_sites
for step in "${steps[@]}"; do
    ((failures == 0)) || break
    [[ " ${chosen[*]} " == *" $step "* ]] || continue
    job "$step, after $SECONDS s, at a load of $(cut -d ' ' -f 1 /proc/loadavg)"
    "step_$step"
done
((failures == 0)) || show_cluster

printf '\n| | goal | longest pause of writes | acknowledged rows missing | |\n'
printf '%s\n' '| --- | --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
