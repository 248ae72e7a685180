#!/usr/bin/env bash
# sites.sh PACKAGE.deb [RUNS]: measures how long commits pause when the site of the primary loses its power, first with
# drcm and then with Patroni. Both have their default timing, and a voter at a third place. The hosts and this machine
# are those of packaging/trials/sites-cluster.sh; the hosts also have patroni, python3-etcd and etcd-server.
# shellcheck disable=SC2317 # Functions are called by name.
set -euo pipefail
package=$(readlink -f "${1:?sites.sh PACKAGE.deb [RUNS]}")
repeats=${2:-3}
# shellcheck source=packaging/trials/sites-cluster.sh
. "$(dirname "$0")/../../packaging/trials/sites-cluster.sh"
figures=()

# measure MANAGER READY: READY waits until the manager could survive the loss of a site.
measure() {
    local run site mark pauses=()
    for run in $(seq "$repeats"); do
        ((run == 1)) || "$links" start $((2 * site - 1)) $((2 * site))
        "$2"
        until_writes direct
        site=$(site_of "$(primary)")
        mark=$(lines direct)
        "$links" crash "$site"
        until_writes direct
        pauses+=("$(since $((mark - 5)) | longest_pause)")
        check_rows "$1"
        ((failures == 0)) || exit 1
    done
    median=$(printf '%s\n' "${pauses[@]}" | jq --slurp 'sort[length / 2 | floor]')
    of_drcm=${of_drcm:-$median}
    ratio=$(jq --null-input "$median / $of_drcm * 10 | round / 10")
    figures+=("| $1 | $median s | $ratio | ${pauses[*]} | $(cut -d ' ' -f 1 /proc/loadavg) |")
    printf '\n%s\n' "${figures[-1]}"
}

# Patroni does not know sites. Of two synchronous replicas, at least one is at the other site.
begin_patroni() {
    local k
    new_empty_hosts
    separate_sites
    address=$net.11,$net.12,$net.13,$net.14
    app+=' target_session_attrs=read-write'
    # shellcheck source=bench/replicas/patroni-hosts.sh
    . "$root/bench/replicas/patroni-hosts.sh"
    for k in 1 2 3 4 5; do start_etcd $k 5; done
    start_patroni 1
    until_true "$patience" "n1 leads" prints 'Leader.*running' members 1
    fill_for_slow_writes
    for k in 2 3 4; do start_patroni $k; done
    typed 1 "patronictl -c /etc/patroni/$installed-main.yml edit-config --force --quiet -s synchronous_node_count=2"
    start_writer direct "host=$address"
}

has_two_synchronous() { (($(members "$(primary)" | grep -c 'Sync Standby.*\(running\|streaming\)') == 2)); }
until_patroni_is_settled() {
    local k streams="select count(*) from pg_stat_replication where state = 'streaming'"
    for k in 1 2 3 4; do on $k systemctl start "patroni@$installed-main"; done
    until_true "$patience" "three replicas follow" prints '^3$' sql "$(primary)" "$streams"
    until_true "$patience" "two replicas are synchronous" has_two_synchronous
}

begin_sites
for k in 1 2 3 4 5; do on $k systemctl --quiet disable --now etcd; done
measure drcm until_settled
begin_patroni
measure Patroni until_patroni_is_settled

printf '\n| | median pause of commits | ratio | each run | load |\n'
printf '%s\n' '| --- | --- | --- | --- | --- |' "${figures[@]}" '' 'No acknowledged row is missing.'
