#!/usr/bin/env bash
# postgres-power-cuts.sh restore|upgrade PACKAGE.deb [PATTERN]: cuts the power of each host at each moment of that
# command, under a writer, and switches the host on again. The database has to serve again by itself, with both replicas
# and with every acknowledged row, except for exactly those that a completed restore gives up. PATTERN chooses among the
# cases, which are named "MOMENT, HOST". The trial ends after the first case that fails. It needs the same as
# postgres.sh. It takes down any lab that DRCM_HOSTS has up, and erases PostgreSQL and the spool on the hosts that it
# then starts: DRCM_HOSTS has to make throwaway hosts.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and functions are called by name.
set -euo pipefail
usage='postgres-power-cuts.sh restore|upgrade PACKAGE.deb [PATTERN]'
[[ ${1-} == @(restore|upgrade) && -f ${2-} ]] || { echo "$usage" >&2; exit 2; }
[[ $1 == restore ]] || : "${DRCM_NEWER_POSTGRES:?has to name a folder with a newer PostgreSQL; see postgres.sh}"
operation=$1
package=$(readlink -f "$2")
chosen=${3:-.}
# A fourth host, so that a cut does not end the restore by taking the backups away.
repository=4
# shellcheck source=packaging/trials/postgres-cluster.sh
. "$(dirname "$0")/postgres-cluster.sh"
# shellcheck source=packaging/trials/postgres-record.sh
. "$root/packaging/trials/postgres-record.sh"
# shellcheck source=packaging/trials/postgres-backups.sh
. "$root/packaging/trials/postgres-backups.sh"

# Long enough for the others to declare the host dead.
seconds_off=4
# "both": the command runs on the primary.
victims=(primary job replica both)
# NAME|FUNCTION|ARGUMENT|COUNT: the function returns at that moment.
[[ $operation != restore ]] || moments=(
    'WAL is archived|printed|archives its newest WAL'
    'backup is restored|printed|is restored into'
    'WAL is replayed|printed|and replays the WAL'
    'new timeline|printed|begins a new timeline'
    'servers stop|printed|All servers stop'
    'point of no return|logged|database.restored'
    'promotion|printed|becomes the primary'
    'replicas copy|printed|^Done'
)
[[ $operation != upgrade ]] || moments=(
    'first check|printed|makes the empty cluster|1'
    'second check|printed|makes the empty cluster|2'
    'third check|printed|makes the empty cluster|3'
    'servers stop|printed|All servers stop'
    'pg_upgrade loads the schema|holds_on_primary|pgrep -x pg_restore'
    'pg_upgrade links|holds_on_primary|[ -e /var/lib/postgresql/*/main/global/pg_control.old ]'
    'point of no return|logged|cluster.configured'
    'promotion|printed|becomes the primary'
    'replicas copy|printed|^Done'
)
figures=()
cases=0

# The command's output so far, and on until the command ends.
progress() { tail -n +1 -f -s 0.1 --pid="$running" "$work/progress"; }
# printed PATTERN [COUNT]
printed() { (($(grep -c -m "${2:-1}" "$1" < <(progress)) == ${2:-1})); }
# holds_on_primary CONDITION: while the servers are stopped.
holds_on_primary() {
    printed 'All servers stop' && on "$primary" timeout $patience sh -c "until $1 >/dev/null; do sleep 0.02; done"
}
# logged EVENT: the next entry follows within milliseconds, so the victim's daemon stands still until the power is off.
logged() {
    on "$victim" timeout $patience bash -c 'daemon=$(systemctl show -P MainPID drcm)
        grep -q "$0" < <(tail -n 0 -f /var/log/drcm/drcm.log 2>&1) && kill -STOP "$daemon"' "$1"
}

# A step that the command gains must not go without a cut.
check_moments() {
    local patterns
    patterns=$(printf '%s\n' "${moments[@]}" | awk -F'|' '$2 == "printed" { print $3 }')
    # The plan of the upgrade is printed at once with "All servers stop".
    ! on 1 bash -c "$line --dry-run" | tail -n +2 | grep -v -e "$patterns" -e 'no return' -e 'copied again' ||
        fail "these steps have no moment"
}

set_up_restore() {
    start_hosts $repository
    on_each install_on
    begin_database
    start_writer direct "host=$address"
    archive
}
before_restore() {
    begin_era "case-$cases"
    until_writes direct
    line="drcm postgres restore shop --to '$moment' --yes"
}
after_restore() {
    outcome='former data'
    [[ $(present_era) != "case-$cases" ]] || return 0
    outcome=restored
    give_up_era "case-$cases"
    take_backup 1
}

set_up_upgrade() {
    start_hosts 3
    on_each install_on
    on_each install_newer
    begin_database
    start_writer direct "host=$address"
}
# After a case that has ended with the former version, the next one repeats the command on what that has left.
before_upgrade() {
    line="drcm postgres upgrade shop $newer --yes"
    [[ $version == "$newer" ]] || return 0
    stop_writers 0
    on_each clear_host
    begin_database
    start_writer direct "host=$address"
}
after_upgrade() {
    local k
    version=$(as_client "$app" "select current_setting('server_version_num')::int / 10000")
    outcome="PostgreSQL $version"
    for k in 1 2 3; do typed $k "grep '^shop, $version/main' /etc/drcm/cm.cfg"; done
}
clear_host() {
    on "$1" systemctl --quiet disable drcm
    "$hosts" crash "$1"
    "$hosts" start "$1" >&2
    on "$1" sh -ec 'rm -rf /var/spool/drcm/* /etc/drcm/.auth/* /var/lib/postgresql/* /etc/postgresql/*
        systemctl --quiet unmask "postgresql@$0-main" "postgresql@$1-main"
        pg_createcluster "$0" main >/dev/null' "$installed" "$newer"
}

has_ended() { ! kill -0 "$running"; }

# cut_power MOMENT VICTIM
cut_power() {
    local name function argument count primary typist victim mark began followed code=0
    IFS='|' read -r name function argument count <<<"$1"
    cases=$((cases + 1))
    job "$name, $2, after $SECONDS s"
    "before_$operation"
    ((cases > 1)) || check_moments
    primary=$(primary)
    typist=$((primary % 3 + 1))
    case $2 in
        primary) victim=$primary ;;
        job) victim=$typist ;;
        replica) victim=$((typist % 3 + 1)) ;;
        both) victim=$primary typist=$primary ;;
    esac

    mark=$(lines direct)
    printf '\nn%s$ %s\n' "$typist" "$line"
    : >"$work/progress"
    on "$typist" bash -c "$line" >>"$work/progress" 2>&1 </dev/null &
    running=$!
    "$function" "$argument" "$count" || fail "the moment has not come"
    "$hosts" crash "$victim"
    echo "(power cut of n$victim at $(date +%T.%3N))" >>"$work/progress"
    sleep $seconds_off
    began=$SECONDS
    "$hosts" start "$victim" >&2

    until_true $patience "the command ends" has_ended
    ((failures > 0)) || wait $running || code=$?
    cat "$work/progress"
    until_writes direct
    until_all_follow
    followed=$((SECONDS - began))
    ((failures == 0)) || return 0
    "after_$operation"
    case $code,$outcome in
        0,former* | 0,*" $installed") fail "the command has reported success" ;;
    esac
    # A node that has died three times within an hour makes the status DEGRADED.
    on "$victim" drcm node activate "n$victim" >/dev/null 2>&1 || true
    until_healthy
    check_rows "$name, $2"
    figures+=("| $name | $2 | $code | $outcome | $(since $((mark - 5)) | longest_pause) s | $followed s | $lost |")
    printf '\n%s\n' "${figures[-1]}"
}

"set_up_$operation"
for one in "${moments[@]}"; do
    for role in "${victims[@]}"; do
        if ((failures == 0)) && [[ "${one%%|*}, $role" =~ $chosen ]]; then cut_power "$one" "$role"; fi
    done
done
((cases > 0)) || fail "no case matches '$chosen'"
((failures == 0)) || show_cluster

printf '\n| %s | cut | exit code | ends with | longest pause of writes | power on, until all follow | missing |\n' \
    "moment of the $operation"
printf '%s\n' '| --- | --- | --- | --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
