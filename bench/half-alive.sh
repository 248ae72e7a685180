#!/usr/bin/env bash
# half-alive.sh PACKAGE [ROW...]: drcm and keepalived on the same hosts, whose disks, networks and services half work.
# Prints a table of what a client saw of both. Without a ROW, all rows run.
# Needs root, FUSE, loop devices, python3, jq and libpq. DRCM_HOSTS names the program that makes the hosts:
# see half-alive/hosts.sh. Each row leaves the daemons' logs in artifacts/half-alive, or DRCM_RESULTS.
# Exit code: 0 all goals are met; 1 one is missed; 2 usage, or a row could not be set up.
# shellcheck disable=SC2317 # rows and traps call functions by their names
set -euo pipefail
export LC_ALL=C.UTF-8

# Each has a name, and a function of half-alive/rows-*.sh with its arguments.
rows=(
    'failover row_failover'
    'slow-80 row_slow_disks 80'
    'slow-500 row_very_slow_disks 500 30'
    'slow-2000 row_very_slow_disks 2000 60'
    'pause row_pause'
    'hung-voter row_hung_voter'
    'full-run row_full_run'
    'network row_network'
    'clock row_clock'
    'primary-fails row_database primary fails'
    'primary-hangs row_database primary hangs'
    'replica-fails row_database replica fails'
    'replica-hangs row_database replica hangs'
    'loss row_loss'
    'nginx row_nginx'
    'boot-alone row_boot_alone'
)
# Only ends a hang: no row needs half of these seconds.
row_limit=420

refuse() {
    printf '%s\n' "$@" >&2
    exit 2
}
usage() { refuse "$@" "Usage: DRCM_HOSTS=PROGRAM $0 PACKAGE [ROW...]" "Rows: ${rows[*]%% *}"; }

[[ -f ${1-} && -n ${DRCM_HOSTS-} ]] || usage
for name in "${@:2}"; do [[ " ${rows[*]%% *} " = *" $name "* ]] || usage "$0: there is no row $name"; done
[[ $EUID = 0 && -e /dev/fuse && -e /dev/loop-control ]] || refuse "$0: needs root, /dev/fuse and loop devices"
# No other program of this machine gets to see the disks that hang.
[[ -n ${HALF_ALIVE_MOUNTS-} ]] || HALF_ALIVE_MOUNTS=own exec unshare --mount --propagation private "$0" "$@"

package=$1
chosen=${*:2}
root=$(readlink -f "$(dirname "$0")/..")
results=${DRCM_RESULTS:-$root/artifacts/half-alive}
# shellcheck source=packaging/trials/common.sh
. "$root/packaging/trials/common.sh"
for part in disks hosts cluster clients rows-disks rows-hosts rows-services; do
    # shellcheck source=/dev/null
    . "$root/bench/half-alive/$part.sh"
done

line() { printf '| %-13s | %-52s | %-42s | %-22s | %-29s | %-6s |\n' "$@"; }

# result SITUATION DRCM KEEPALIVED GOAL COMMAND...: a line of the table. The command tests whether the goal is met.
result() {
    local met=yes
    "${@:5}" || { met=NO && touch "$work/missed"; }
    line "$name" "${@:1:4}" "$met" >&3
}

# broken WHAT: ends a row whose setup has failed.
broken() {
    echo "$*" >"$work/broken"
    exit 2
}

# apart COMMAND...: runs it in a process group of its own, so that nothing it starts or sets outlives it.
# Sets $code. Its first failed command ends it, which would not be so inside a condition.
apart() {
    set -m
    (
        { sleep $row_limit && echo "no result after $row_limit s" >"$work/broken" && kill 0; } &
        set -E
        trap '[[ -e $work/broken || $BASH_SUBSHELL != 1 ]] || echo "$BASH_COMMAND" >"$work/broken"' ERR
        "$@"
    ) </dev/null 3>&1 >"$work/output" 2>&1 &
    group=$!
    set +m
    code=0
    wait "$group" || code=$?
    end_group
}

end_group() {
    [[ -z ${group-} ]] || kill -KILL -- "-$group" 2>/dev/null || true
    group=
}

run_row() {
    rm -rf "$work"/{missed,broken,answers.*} "${results:?}/$name"
    apart "$@"
    if ((code != 0)); then
        line "$name" "the setup failed: $(cat "$work/broken")" '' '' '' FAILED
        verdict=2
    elif [[ -e $work/missed ]]; then
        ((verdict == 2)) || verdict=1
    fi
    keep_logs "$results/$name"
    switch_off
}

clean_up() {
    trap '' INT TERM HUP
    end_group
    switch_off
    DRCM_KEEP_HOSTS='' finish
}
trap clean_up EXIT
trap 'exit 2' INT TERM HUP

apart make_hosts "$package"
((code == 0)) || refuse "$(tail "$work/output")" "$0: the hosts could not be set up: $(cat "$work/broken")"

verdict=0
line row situation drcm keepalived goal met
line --- --- --- --- --- ---
for row in "${rows[@]}"; do
    read -r name command <<<"$row"
    # shellcheck disable=SC2086 # a function and its arguments
    [[ -n $chosen && " $chosen " != *" $name "* ]] || run_row $command
done
printf '\n%s. Times are seconds without an answer. The run took %s s, and ended at a load of %s.\n' \
    "$(<"$work/versions")" $SECONDS "$(cut -d ' ' -f 1 /proc/loadavg)"
echo "The logs of each row are in $results."
exit $verdict
