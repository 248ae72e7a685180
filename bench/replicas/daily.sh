#!/usr/bin/env bash
# daily.sh drcm PACKAGE.deb | patroni: measures the daily jobs on a database of 1 GB on three hosts, under a writer.
# The hosts and this machine are those of packaging/trials/postgres.sh. For Patroni, the hosts have postgresql,
# pgbouncer, patroni, python3-etcd and etcd-server. daily-MANAGER.sh has what the administrator of that manager types.
# shellcheck disable=SC2317 # Functions are called by name.
set -euo pipefail
case ${1-},$# in
    drcm,2) package=$(readlink -f "$2") ;;
    patroni,1) ;;
    *) echo 'daily.sh drcm PACKAGE.deb | patroni' >&2; exit 2 ;;
esac
# shellcheck source=packaging/trials/postgres-cluster.sh
. "$(dirname "$0")/../../packaging/trials/postgres-cluster.sh"
# shellcheck source=packaging/trials/postgres-record.sh
. "$root/packaging/trials/postgres-record.sh"

orders=1040000
patience=300
repeats=3
figures=()

# measure NAME WRITERS COMMAND...: the command returns when its job is done on all nodes.
measure() {
    local writer began took pauses=() errors=0
    local -A marks
    for writer in $2; do marks[$writer]=$(lines "$writer"); done
    began=$EPOCHREALTIME
    "${@:3}"
    took=$(awk "BEGIN { printf \"%.1f\", $EPOCHREALTIME - $began }")
    for writer in $2; do
        until_writes "$writer"
        pauses+=("$(since $((marks[$writer] - 5)) "$writer" | longest_pause)")
        errors=$((errors + $(since "${marks[$writer]}" "$writer" | grep -c ' error ' || true)))
    done
    check_rows "$1"
    figures+=("| $1 | $took s | $(printf '%s\n' "${pauses[@]}" | sort -n | tail -n 1) s | $errors | $(load) |")
    printf '\n%s\n' "${figures[-1]}"
}
load() { cut -d' ' -f1 /proc/loadavg; }

setting() {
    set_max_connections "$1"
    until_all_answer 'show max_connections' "$1"
    until_all_follow
}
copying() {
    copy_again "$1"
    until_all_follow
}
moving() {
    move_to "$1"
    until_all_follow
}

# shellcheck source=bench/replicas/daily-drcm.sh
. "$root/bench/replicas/daily-$1.sh"
start_hosts 3
set_up
until_all_follow
size=$(sql 1 "select pg_size_pretty(pg_database_size('shop'))")

for run in $(seq $repeats); do
    measure 'a setting that needs a restart' direct setting $((100 + 10 * run))
done
for run in $(seq $repeats); do
    measure 'a new copy of a replica' direct copying $(($(primary) % 3 + 1))
done

# pgbouncer is on host 3, and the primary moves between the other two.
set_up_pgbouncer
for writer in pooled{1..4}; do start_writer "$writer" "host=$net.13 port=6432"; done
for run in $(seq $((2 * repeats))); do
    until_may_take_over $((run % 2 + 1))
    measure 'a planned move behind pgbouncer' "$(echo pooled{1..4})" moving $((run % 2 + 1))
done
stop_writers 1
measure_further_jobs

printf '\n| %s, %s | takes | longest pause of writes | errors of clients | load |\n' "$1" "$size"
printf '%s\n' '| --- | --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
