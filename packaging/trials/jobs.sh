#!/usr/bin/env bash
# jobs.sh PACKAGE.deb: does the common jobs with the commands of README and the how-to, and counts these commands.
# Four hosts (see manual.sh) have nginx. The installation is not counted, and no file is copied between hosts.
set -euo pipefail
package=$(readlink -f "${1:?jobs.sh PACKAGE.deb}")
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"

# counted JOB GOAL COMMAND...: does the job, which may take GOAL typed commands.
counted() {
    local before=$commands
    job "$1"
    "${@:3}"
    record "$1" $((commands - before)) "$2"
}

record() {
    printf '%-32s %5s %5s\n' "$@" >>"$work/table"
    (($2 <= $3)) || fail "$1: $2, and the goal is $3"
}

"$hosts" up 4 >&2
for k in 1 2 3 4; do install_on $k; done

counted 'first cluster' 8 first_cluster
record 'first cluster, lines of cm.cfg' "$(first_rows | wc -l)" 8
until_healthy
until_served_by n1
served_since=$(on 1 systemctl show --property=ActiveEnterTimestampMonotonic nginx)

counted 'add a node' 2 join_with 4 "drcm node join $net.11 TOKEN"
until_healthy

counted 'change the file' 1 \
    typed 2 "EDITOR='sed -i \"/^.CM_SERVER/a failback = manual\"' drcm config edit --yes" 'in force'
until_true $patience "n4 has the new file" on 4 grep -qx 'failback = manual' /etc/drcm/cm.cfg
[[ $(on 1 systemctl show --property=ActiveEnterTimestampMonotonic nginx) = "$served_since" ]] ||
    fail "nginx was restarted by the new node or the new file"

counted 'remove a home node' 1 typed 2 'drcm node remove n1 --yes'
until_served_by n2
until_true $patience "drcm has ended on n1" prints '^inactive' on 1 systemctl is-active drcm
until_healthy

counted 'stop everything' 1 typed 4 'drcm cluster stop'
prints '^inactive' on 2 systemctl is-active nginx || fail "nginx still runs"

counted 'start everything' 1 typed 4 'drcm cluster start'
until_served_by n2
until_healthy

printf '\n%-32s %5s %5s\n' JOB COUNT GOAL
cat "$work/table"
printf '\nChecks that failed: %s.\n' "$failures"
((failures == 0))
