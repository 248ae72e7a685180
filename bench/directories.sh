#!/usr/bin/env bash
# directories.sh PACKAGE: a replicated directory with delay=1, beside lsyncd with the same delay on the same tree.
# Prints a table: the time until a new file is on the other node, processor time at rest, and the outage of a move.
# FILES has the sizes of the trees (default "100000 300000"). They are on tmpfs, because drcm never trusts its list of
# changes on overlayfs. A million files need about 3 GB of memory.
# Needs root, python3 and jq. DRCM_HOSTS names the program that makes the hosts (see packaging/trials/common.sh). It
# also knows `ip K`, and its Debian hosts have rsync, openssh-server, lsyncd, nginx and python3.
# Exit code: 0 all goals are met; 1 one is missed; 2 usage, or the setup failed.
# shellcheck disable=SC2317 # must and each call functions by their names
set -Eeuo pipefail
export LC_ALL=C.UTF-8

read -ra sizes <<<"${FILES:-100000 300000}"
if [[ ! -f ${1-} || -z ${DRCM_HOSTS-} || $EUID != 0 || ! ${sizes[*]} =~ ^[0-9\ ]+$ ]]; then
    echo "Usage, as root: DRCM_HOSTS=PROGRAM [FILES='100000 300000'] $0 PACKAGE" >&2
    exit 2
fi
package=$1
root=$(readlink -f "$(dirname "$0")/..")
# shellcheck source=packaging/trials/common.sh
. "$root/packaging/trials/common.sh"

# Seconds for each step of the setup, also on a busy machine.
patience=180
# Seconds over which processor time is measured.
rest=30
# New files whose times give the median.
samples=7
verdict=0

broken() {
    ((BASH_SUBSHELL == 0)) || exit 2
    trap - ERR
    say "$trial: the setup failed: $*"
    for k in 1 2; do on "$k" sh -c 'timeout 8 drcm status; timeout 8 drcm sync status' >&2 || true; done
    exit 2
}
trap 'broken "$BASH_COMMAND"' ERR
trap 'exit 2' INT TERM HUP

# must WHAT COMMAND...: waits until the command succeeds.
must() {
    local end=$((SECONDS + patience))
    until "${@:2}" >/dev/null 2>&1; do
        ((SECONDS < end)) || broken "not within $patience s: $1"
        sleep 1
    done
}

# each "K..." COMMAND...: for these hosts at the same time. The host's number is the last argument.
each() {
    local k job jobs=()
    for k in $1; do
        "${@:2}" "$k" &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
}

# shell LINES K: prints their output only if they fail.
shell() {
    local output
    output=$(on "$2" bash -ec "cd /; $1" 2>&1 </dev/null) || { say "$output" && return 1; }
}

# put K FILE: writes the standard input there.
put() { on "$1" install -D -m 600 /dev/stdin "$2"; }

# probe K ARGUMENTS...: runs directories/probe.py on a host.
probe() { on "$1" python3 /root/probe.py "${@:2}" </dev/null; }

line() { printf '| %-50s | %-16s | %-13s | %-11s | %-3s |\n' "$@"; }

# result WHAT DRCM LSYNCD GOAL CONDITION: a line of the table. The condition is one of jq.
result() {
    local met=yes
    [[ $(jq -n "$5") = true ]] || { met=NO && verdict=1; }
    line "${@:1:4}" "$met"
}

install_programs() {
    "$hosts" push "$1" "$package" /root/drcm.deb
    put "$1" /root/probe.py <"$root/bench/directories/probe.py"
    shell 'systemctl disable --now postgresql haproxy pgbouncer keepalived || true
        dpkg -i /root/drcm.deb
        mount -t tmpfs -o nr_inodes=0,mode=755 trees /srv
        systemctl start ssh nginx' "$1"
}

# configuration [ROW]: the long failure timeout keeps a busy machine from causing failovers.
configuration() {
    local k
    printf '[CM_SERVER]\ndead_node_count = 40\n[CM_IPADDRS]\nweb, %s, nodes=n1 n2\n' "$address"
    [[ -z ${1-} ]] || printf '[CM_REPLICATION]\n%s\n' "$1"
    for k in 1 2 3; do
        printf '[CM_NODE]\nnodename = n%s\nhostname = %s\n' "$k" "$(on "$k" uname -n </dev/null)"
        printf 'keep_alive_ip = %s\n' "$("$hosts" ip "$k")"
    done
    echo 'witness = 1'
}

runs_on() {
    holds "all(.nodes[]; .status == \"up\") and any(.slots[]; .phase == \"started\" and .owner == \"n$1\")" \
        on "$1" timeout 8 drcm status
}

# has_pushed K NAME: the first push of an owner includes its first scan.
has_pushed() { holds ".name == \"$2\" and .result == \"complete\"" on "$1" timeout 8 drcm sync status; }

make_cluster() {
    local k
    "$hosts" up 3 >/dev/null
    first=$("$hosts" ip 1)
    second=$("$hosts" ip 2)
    address=${first%.*}.100
    each '1 2 3' install_programs
    configuration >"$work/cm.cfg"
    for k in 1 2 3; do put $k /etc/drcm/cm.cfg <"$work/cm.cfg"; done
    shell "drcm auth init; mkdir -p -m 700 /root/.ssh; cd /root/.ssh
        ssh-keygen -q -N '' -t ed25519 -f id_ed25519; cp id_ed25519.pub authorized_keys
        ssh-keyscan -T 30 -t ed25519 $first $second >known_hosts" 1
    on 1 tar -C / -c root/.ssh etc/drcm/.auth >"$work/keys.tar"
    for k in 2 3; do on $k tar -C / -x <"$work/keys.tar"; done
    each '1 2 3' shell 'systemctl enable --now drcm'
    must "the address starts on n1" runs_on 1
}

# replicate FILES: both nodes get the same tree, so that the first push only has to scan.
replicate() {
    name=www$1
    tree=/srv/$name
    each '1 2' shell "python3 /root/probe.py tree $tree $1"
    configuration "$name, ip:web, $tree, mirror, delay=1, handover=$patience" >"$work/cm.cfg"
    put 1 /root/new.cfg <"$work/cm.cfg"
    shell 'drcm config apply /root/new.cfg --yes' 1
    must "n1 pushes $name" has_pushed 1 "$name"
}

# start_lsyncd FILES
start_lsyncd() {
    local mark
    probe 2 tree /srv/lsyncd "$1"
    put 1 /root/lsyncd.lua <<END
sync { default.rsync, source = "$tree", target = "$second:/srv/lsyncd", delay = 1, rsync = { archive = true } }
END
    shell 'systemd-run --unit bench-lsyncd lsyncd -nodaemon /root/lsyncd.lua' 1
    # Its first run over the whole tree may bring the first file, but not the second.
    for mark in first second; do
        on 1 touch "$tree/$mark"
        must "lsyncd copies a file" on 2 test -e "/srv/lsyncd/$mark"
    done
}

measure_delay() {
    local ours theirs
    probe 2 await $samples "$tree" /srv/lsyncd >"$work/delays" &
    background=($!)
    probe 1 write $samples "$tree"
    wait "${background[0]}"
    background=()
    read -r ours theirs <"$work/delays"
    result "a new file is on the other node; median of $samples" "$ours s" "$theirs s" "2 s" "$ours <= 2"
}

# measure_rest PERCENT: that is what the daemon needed without the row.
measure_rest() {
    local shares ours theirs
    sleep 5
    shares=$(probe 1 rest $rest drcm bench-lsyncd)
    read -r ours theirs <<<"$shares"
    ours=$(printf %.3f "$(jq -n "$ours - $1")")
    result "share of a core at rest, beyond the daemon's own" "$ours %" "$theirs %" "under 0.1 %" "$ours < 0.1"
}

# move FROM TO: sets $away to the longest time for which the client had no answer.
move() {
    rm -f "$work"/client.*
    "$hosts" client python3 "$root/bench/directories/probe.py" ask "$address" "$work/client" >"$work/away" &
    background=($!)
    must "the client gets an answer" test -e "$work/client.ready"
    shell "touch $tree/before-move-$1; timeout $patience drcm resource move ip:web n$2 --wait" "$1"
    on "$2" test -e "$tree/before-move-$1" || { say "$trial: n$2 lacks the newest file of n$1" && verdict=1; }
    touch "$work/client.end"
    wait "${background[0]}"
    background=()
    away=$(<"$work/away")
    must "the address runs on n$2" runs_on "$2"
}

# measure_moves FILES
measure_moves() {
    local there
    move 1 2
    there=$away
    must "n2 pushes $name" has_pushed 2 "$name"
    move 2 1
    result "away in a move and back, with $1 files" "$there s, $away s" "does not move" "under 1 s" \
        "$there < 1 and $away < 1"
}

make_cluster
sleep 10
without_row=$(probe 1 rest $rest drcm)
line what drcm lsyncd goal met
line --- --- --- --- ---
for size in "${sizes[@]}"; do
    former=${tree-}
    replicate "$size"
    if [[ -z $former ]]; then
        start_lsyncd "$size"
        measure_delay
        measure_rest "$without_row"
        shell 'systemctl stop bench-lsyncd' 1
        shell 'rm -rf /srv/lsyncd' 2
    else
        each '1 2' shell "rm -rf $former"
    fi
    measure_moves "$size"
done
# shellcheck disable=SC2016 # dpkg-query expands them.
versions=$(on 1 dpkg-query -W -f '${Package} ${Version}, ' drcm lsyncd rsync)
printf '\n%s. The first two lines are for %s files. Without the row, the daemon needs %s %% of a core.\n' \
    "${versions%, }" "${sizes[0]}" "$without_row"
echo "The run took $SECONDS s, and ended at a load of $(cut -d ' ' -f 1 /proc/loadavg)."
exit $verdict
