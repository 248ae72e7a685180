#!/usr/bin/env bash
# try-on-hosts.sh PACKAGE.deb: installs the package on three Debian hosts with their own systemd, cron and nginx, does to one of them what happens to hosts, and
# prints a table. The program that makes the hosts (see trials/common.sh) also knows: install K DEB | pull K FILE DEST | ip K | freeze K | thaw K.
# Takes three minutes, on a machine with much other work ten.
set -euo pipefail

package=$(readlink -f "${1:?try-on-hosts.sh PACKAGE.deb}")
# shellcheck source=packaging/trials/common.sh
. "$(dirname "$0")/trials/common.sh"

net=$("$hosts" ip 1 2>/dev/null || true)
if [[ -z $net ]]; then "$hosts" up 3 >&2; else "$hosts" down >&2; "$hosts" up 3 >&2; fi
net=$("$hosts" ip 1)
net=${net%.*}
floating=$net.150

configuration() {
    cat <<CFG
[CM_SERVER]
[CM_CRONTABS]
jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /etc/drcm/resources/crontab.sh
[CM_IPADDRS]
web, $floating, 24, $device, /etc/drcm/resources/ipv4addr.sh
two, $net.151, 24, $device, /etc/drcm/resources/ipv4addr.sh
[CM_SERVICES]
web, nginx, /etc/drcm/resources/service.sh
[CM_NODE]
nodename = node1
hostname = $(on 1 uname -n)
keep_alive_ip = $("$hosts" ip 1)
node_crontabs = jobs
node_floating_ip_addrs = web
node_services = web
[CM_NODE]
nodename = node2
hostname = $(on 2 uname -n)
keep_alive_ip = $("$hosts" ip 2)
node_floating_ip_addrs = two
node_backup_crontabs = node1:jobs
node_backup_floating_ip_addrs = node1:web
node_backup_services = node1:web
[CM_NODE]
nodename = node3
hostname = $(on 3 uname -n)
keep_alive_ip = $("$hosts" ip 3)
node_backup_crontabs = node1:jobs
node_backup_floating_ip_addrs = node1:web, node2:two
node_backup_services = node1:web
CFG
}

# node1 dies more often than three times an hour, so an operator has to allow its failback.
healthy() {
    ! holds 'node("node1").delays_failback' on 3 drcm status || on 3 drcm node activate node1
    on 3 drcm status --check
}
index() { on 3 drcm events tail -n 1 --json | jq .index; }
moves() { on 3 drcm events tail --after "$1" --type slot.assigned --json 2>/dev/null | grep -c . || true; }
daemon_of() { on "$1" systemctl show --property=MainPID --value drcm; }
watch_client() { "$hosts" client ping -D -O -i 0.02 "$floating" >"$work/ping" 2>&1 & background+=($!); }

# The longest time between two answers since the moment $1, in ms.
silence() {
    awk -v from="$1" '/bytes from/ { gsub(/[][]/, "", $1); if ($1 < from) { last = $1; next } if (last && $1 - last > most) most = $1 - last; last = $1 } END { printf "%d", most * 1000 }' "$work/ping"
}

# Who answers for the floating address, when everybody is asked.
answerers() { { "$hosts" client arping -c 3 -w 1 "$floating" 2>/dev/null || true; } | grep -ioE '\[?([0-9a-f]{2}:){5}[0-9a-f]{2}' | sort -u | grep -c . || true; }

# foretold COMMAND...: for how many ms the address will be away, and where it will run afterwards.
foretold() {
    on 3 "$@" --json | sed -En 's/.*"slot":"ip:web@node1","begins_ms":[^,]*,"lasts_ms":([0-9]+).*"slot":"ip:web@node1","before":[^,]*,"after":"([^"]*)".*/\1 \2/p'
}

owner() { on 3 drcm status --json | jq -r '.slots[] | select(.slot == "ip:web@node1").owner // empty'; }
restart_leader() { on "$(on 3 drcm status --json | jq -r '.cluster.leader[-1:]')" systemctl restart drcm; }

rows=()
# row NAME SECONDS HARM UNDO [COMMAND]: harm, time for it, undo, until all is well again. COMMAND: its forecast is to agree.
row() {
    local name=$1 seconds=$2 harm=$3 undo=$4 forecast=${5-} from start who first back moved said='' goes=''
    until_true 60 "health before: $name" healthy
    # shellcheck disable=SC2086
    [[ -z $forecast ]] || read -r said goes < <(foretold $forecast) || true
    from=$(index)
    start=$EPOCHREALTIME
    say "... $name"
    eval "$harm" >&2 || say "try-on-hosts.sh: failed: $harm"
    sleep "$seconds"
    who=$(answerers)
    first=$(silence "$start")
    [[ -z $forecast || $(owner) = "$goes" ]] ||
        fail "$name: the forecast wants the address on ${goes:-no node}"
    start=$EPOCHREALTIME
    eval "$undo" >&2 || say "try-on-hosts.sh: failed: $undo"
    until_true 60 "health after: $name" healthy
    sleep 2
    back=$(silence "$start")
    moved=$(moves "$from")
    [[ $who = 1 ]] || failures=$((failures + 1))
    rows+=("| $name | ${said:+$said ms} | $first ms | $back ms | $who | $moved |")
}

"$hosts" client sh -c 'command -v arping' >/dev/null || { say "try-on-hosts.sh: the client has no arping, which tells who has the address; install iputils-arping"; exit 1; }
say "installing $(basename "$package")"
device=$(on 1 sh -c "ip -o -4 addr show to $net.0/24 | awk '{ print \$2; exit }'")
configuration >"$work/cm.cfg"
printf '%s\n' "* * * * * root date +\\%s >> /var/log/jobs.ran" >"$work/jobs"
"$hosts" install 1 "$package" >"$work/apt" 2>&1 || { cat "$work/apt" >&2; exit 1; }
on 1 drcm auth init >/dev/null
on 1 tar -C /etc/drcm -cf /tmp/auth.tar .auth
"$hosts" pull 1 /tmp/auth.tar "$work/auth.tar"
for k in 2 3; do "$hosts" install "$k" "$package" >"$work/apt" 2>&1 || { cat "$work/apt" >&2; exit 1; }; done
for k in 1 2 3; do
    on "$k" mkdir -p /etc/drcm/crontabs
    "$hosts" push "$k" "$work/cm.cfg" /etc/drcm/cm.cfg
    "$hosts" push "$k" "$work/jobs" /etc/drcm/crontabs/jobs
    "$hosts" push "$k" "$work/auth.tar" /tmp/auth.tar
    on "$k" tar -C /etc/drcm -xf /tmp/auth.tar
done
on 1 drcm config check --config /etc/drcm/cm.cfg | tail -n 3 >&2 || true

begin=$EPOCHREALTIME
for k in 1 2 3; do on "$k" systemctl enable --now drcm 2>/dev/null & done
wait
until_true 60 "the first start" healthy
started=$(awk -v a="$begin" -v b="$EPOCHREALTIME" 'BEGIN { printf "%.1f", b - a }')
watch_client
until_true 20 "the floating address answers" "$hosts" client curl -fsS -m 1 "http://$floating/"

row "\`drcm node standby\`" 2 "on 3 drcm node standby node1 --wait" "on 3 drcm node activate node1 --wait" \
    "drcm node standby node1 --dry-run"
row "standby for 5 s, and a restart of the leader" 6 "on 3 drcm node standby node1 --for 5s --wait; restart_leader" true
row "nginx restarted by hand in maintenance" 3 "on 3 drcm maintenance on service:web --wait; on 1 systemctl restart nginx" \
    "on 3 drcm maintenance off service:web --wait"
row "power cut" 5 "'$hosts' crash 1" "'$hosts' start 1" "drcm simulate --fail node1"
row "every process frozen for 5 s" 4 "'$hosts' freeze 1" "'$hosts' thaw 1"
row "cut off from the other nodes" 5 "'$hosts' cut 1" "'$hosts' heal 1"
row "daemon killed" 3 "on 1 systemctl kill --kill-who=main -s KILL drcm" true
row "guard killed" 3 "on 1 systemctl kill -s KILL drcm-guard" true
row "\`systemctl restart drcm\`" 3 "on 1 systemctl restart drcm" true

# The same programs as a later version: what dpkg does is the same.
mkdir "$work/next"
dpkg-deb -R "$package" "$work/next"
sed -i 's/^Version: .*/Version: 99/' "$work/next/DEBIAN/control"
dpkg-deb --root-owner-group -Znone --build "$work/next" "$work/next.deb" >/dev/null
before=$(daemon_of 1)
row "upgrade of the package" 3 "'$hosts' install 1 '$work/next.deb' >'$work/apt' 2>&1 || cat '$work/apt' >&2" true
[[ $(daemon_of 1) != "$before" ]] || fail "the upgrade left the old daemon"
for k in 2 3; do "$hosts" install "$k" "$work/next.deb" >/dev/null 2>&1; done
until_true 60 "all of them upgraded" healthy

# Without a lease no deadline ends a daemon that hangs: the service manager does.
"$hosts" crash 2 >&2
"$hosts" crash 3 >&2
sleep 3
before=$(daemon_of 1)
on 1 kill -STOP "$before"
until_true 60 "the watchdog ends a daemon that hangs" on 1 sh -c "test \$(systemctl show --property=MainPID --value drcm) != $before"
"$hosts" start 2 >&2
"$hosts" start 3 >&2
until_true 60 "health after the watchdog" healthy

row "\`apt-get remove\`" 4 "on 1 apt-get -qq remove drcm >/dev/null 2>&1" "true; on 1 test -e /etc/drcm/cm.cfg; on 1 test -e /var/spool/drcm/audit.db; '$hosts' install 1 '$work/next.deb' >/dev/null 2>&1; on 1 systemctl enable --now drcm"
on 1 systemctl stop drcm
on 1 apt-get -qq purge drcm >/dev/null 2>&1
left=$(on 1 sh -c 'ls -d /etc/drcm/.auth /etc/drcm/cm.cfg /var/spool/drcm /var/log/drcm /usr/lib/drcm /etc/cron.d/jobs 2>/dev/null; ip -o addr show to '"$floating"'; true')
[[ -z $left ]] || fail "purge left: $left"

# One line for each run of the job, each in a minute of its own: nobody ran it twice.
twice=$(for k in 1 2 3; do on "$k" sh -c 'cat /var/log/jobs.ran 2>/dev/null; true'; done | awk '{ print int($1 / 60) }' | sort | uniq -d | wc -l)
[[ $twice = 0 ]] || failures=$((failures + 1))

echo "From \`systemctl enable --now drcm\` on three hosts until everything is healthy: $started s."
echo
echo "| done to node1 | forecast | client without an answer | after it was undone | who answer ARP meanwhile | assignments |"
echo "| --- | --- | --- | --- | --- | --- |"
printf '%s\n' "${rows[@]}"
echo
echo "Minutes in which the job of the crontab ran twice: $twice. Checks that failed: $failures."
((failures == 0))
