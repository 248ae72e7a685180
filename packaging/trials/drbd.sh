#!/usr/bin/env bash
# drbd.sh [--steps NAME,...] PACKAGE.deb [MODULES]: two hosts with a kernel of their own keep a disk with DRBD, and a client counts the
# blocks that a program on the disk has acknowledged after fsync. After each fault, all of them must be there.
# The hosts (see common.sh) have drbd-utils and an empty /dev/vdb. The witness runs on this machine, in their network.
# MODULES: a folder with the modules of DRBD 9 for their kernel; without it, they use the 8.4 that the kernel has.
# The trial ends after the first step that fails, because the copies may be in a split brain then.
set -euo pipefail
# In the order in which they run. Each begins and ends with a healthy cluster, and the disk on h1. The last one removes the witness.
steps=(move shell power-cut cable cut-off full-disk read-only covered split-brain typing-error
    accept-loss secondary-disk primary-disk reboot two-nodes)
usage="drbd.sh [--steps NAME,...] PACKAGE.deb [MODULES]; the steps are: ${steps[*]}"
# shellcheck source=packaging/trials/chosen-steps.sh
. "$(dirname "$0")/chosen-steps.sh"
package=$(readlink -f "${1:?$usage}")
modules=${2-}
# shellcheck source=packaging/trials/common.sh
. "$(dirname "$0")/common.sh"

# Emulated hosts are slow, and each question takes processor time from them.
patience=240
pause=1
# Seconds in which a host that may take over would have done so.
takeover_time=45
port=7100
has_witness=1

# drcm on the witness, which is quick; without it, on h2.
ask() {
    if ((has_witness)); then "$work/package/usr/lib/drcm/drcm" "$@" --run-dir "$work/run"; else on 2 drcm "$@"; fi
}
# Failures that are over count for ten minutes, unless an operator clears them. After its third death within an hour,
# a host gets nothing back before an operator says so.
healthy() {
    local status node
    ask status --check && return
    status=$(ask status --json)
    for node in $(jq -r '.nodes[] | select(.delays_failback).name' <<<"$status"); do ask node activate "$node"; done
    ! jq -e 'any(.slots[]; .failures != [])' <<<"$status" || ask resource clear group:data
    return 1
}
address_of() { on "$1" ip -o -4 addr show dev eth0 | awk '{ sub("/.*", "", $4); print $4; exit }'; }
acknowledged() { grep -c " h$1-" "$work/received" || true; }
has_more() { (($(acknowledged "$1") > $2)); }
# until_writes K [BLOCKS]
until_writes() { until_true "$patience" "h$1 acknowledges blocks" has_more "$1" $(($(acknowledged "$1") + ${2:-3})); }
until_status() { until_true "$patience" "the status has $1" holds "$1" ask status; }
until_event() { until_true "$patience" "the event $1" holds true ask events tail --type "$1"; }
until_other_leader() { until_status '.cluster | .has_quorum and (.leader == "h1" or .leader == "witness")'; }
# until_logged K EVENT: costs the host much less than drcm does.
until_logged() { until_true "$patience" "h$1 logs $2" on "$1" grep -qF " $2: " /var/log/drcm/drcm.log; }
is_apart() { on "$1" drbdsetup events2 --now r0 | grep -E 'connection:(Connecting|StandAlone)'; }
has_booted_since() { local now; now=$(on "$1" cat /proc/sys/kernel/random/boot_id) && [[ $now != "$2" ]]; }

# Before the cable between the hosts is cut. Cut off from the leader as well, h1 could not write alone, and h2 would
# take over: that is the step cut-off.
without_h2_as_leader() {
    if holds '.cluster.leader == "h2"' ask status; then on 2 /usr/lib/drcm/renew; fi
    until_other_leader
    until_true "$patience" "health with another leader" healthy
}

# A busy leader may not take the activation now; healthy repeats it.
power_on() {
    "$hosts" start "$1" >&2
    ask node activate "h$1" >&2 || true
}

# configuration [LINE]: with a line for [CM_SERVER], there is no witness.
configuration() {
    cat <<CFG
[CM_SERVER]
keep_alive_interval_ms = 1000
http_port = 0
${1-}
[CM_FILESYSTEMS]
data, drbd:r0, /srv/data, /etc/drcm/resources/nfs.sh --type ext4 --options _netdev$kill_users
[CM_SERVICES]
blocks, blocks, /etc/drcm/resources/service.sh
[CM_GROUPS]
data, filesystem:data, service:blocks
[CM_NODE]
nodename = h1
hostname = $(on 1 uname -n)
keep_alive_ip = $(address_of 1)
node_groups = data
[CM_NODE]
nodename = h2
hostname = $(on 2 uname -n)
keep_alive_ip = $(address_of 2)
node_backup_groups = h1:data
CFG
    [[ -n ${1-} ]] || cat <<CFG
[CM_NODE]
nodename = witness
hostname = witness
keep_alive_ip = $client
witness = 1
CFG
}

# The service on the disk. A block is a line of 4 KiB that begins with its name.
writer() {
    cat <<SCRIPT
#!/bin/bash
for ((number = 1; ; number++)); do
    name=\${HOSTNAME%%.*}-\$EPOCHSECONDS-\$number
    printf '%-4095s\n' "\$name" | dd of=/srv/data/blocks bs=4k oflag=append conv=notrunc,fsync status=none &&
        echo "\$name" >/dev/udp/$client/$port
    sleep 0.3
done
SCRIPT
}

# Tells the client when the kernel of its host reports a lost disk, its own or that of the peer. It starts no process for that.
detach_reporter() {
    cat <<SCRIPT
#!/bin/bash
while read -r line; do
    case \$line in
        'exists -') echo listening >/dev/udp/$client/$port ;;
        change*disk:Failed* | change*disk:Detaching* | change*disk:Diskless*) echo detached >/dev/udp/$client/$port; exit ;;
    esac
done < <(drbdsetup events2 r0)
SCRIPT
}

install_on() {
    # With random load addresses, the emulator cannot reuse translated code, and programs start ten times more slowly.
    on "$1" sh -ec 'echo kernel.randomize_va_space=0 >/etc/sysctl.d/trial.conf; sysctl -qp /etc/sysctl.d/trial.conf'
    "$hosts" push "$1" "$work/plain.deb" /tmp/drcm.deb
    on "$1" dpkg -i /tmp/drcm.deb >/dev/null
    "$hosts" push "$1" "$work/etc/cm.cfg" /etc/drcm/cm.cfg
    "$hosts" push "$1" "$work/etc/.auth" /etc/drcm/
    "$hosts" push "$1" "$work/blocks" /usr/local/bin/blocks
    "$hosts" push "$1" "$work/report-detach" /usr/local/bin/report-detach
    printf '[Service]\nExecStart=/usr/local/bin/blocks\n' | on "$1" sh -c 'cat >/etc/systemd/system/blocks.service'
    # On a busy machine, an emulated daemon that has just started may stand still for longer than systemd allows.
    printf '[Service]\nWatchdogSec=%s\nTimeoutStartSec=%s\n' "$patience" "$patience" |
        on "$1" install -Dm644 /dev/stdin /etc/systemd/system/drcm.service.d/slow.conf
    # drbdadm gives drbdsetup five seconds, which an emulated host may exceed.
    on "$1" sed -i 's/^global {/& cmd-timeout-short 120;/' /etc/drbd.d/global_common.conf
    if [[ -n $modules ]]; then
        "$hosts" push "$1" "$modules" "/lib/modules/$(on "$1" uname -r)/updates"
        on "$1" sh -ec 'rmmod drbd; depmod; modprobe drbd_transport_tcp'
    fi
    on "$1" sh -ec 'systemctl --quiet enable --now drcm; sync'
}

# missing_on K: the acknowledged blocks that hK lacks. Fails if it does not have the disk mounted.
missing_on() {
    awk '$2 ~ /^h[12]-/ { print $2 }' "$work/received" | sort | comm -23 - "$work/given-up" >"$work/wanted"
    on "$1" sh -ec 'mountpoint -q /srv/data; grep -aoE "h[12]-[0-9]+-[0-9]+" /srv/data/blocks; mountpoint -q /srv/data' >"$work/stored" || return
    sort "$work/stored" | comm -23 "$work/wanted" -
}

rows=()
notes=()
# count K NAME: a row of the result. hK must have every acknowledged block.
count() {
    local lost
    lost=$(missing_on "$1" | wc -l) || { fail "$2: the blocks on h$1 cannot be read"; return 0; }
    ((lost == 0)) || fail "$2: $lost acknowledged blocks are missing on h$1"
    rows+=("| $2 | $(wc -l <"$work/wanted") | $lost |")
}

# row NAME: when the cluster is healthy again, h1 must have every acknowledged block.
row() {
    until_true "$patience" "health after: $1" healthy
    until_writes 1
    count 1 "$1"
    say "... done: $1"
}

# has_nothing_below NAME: the mount on h1 hides no file.
has_nothing_below() {
    local below
    below=$(on 1 unshare --mount sh -ec 'mount --bind / /mnt; ls -A /mnt/srv/data')
    [[ -z $below ]] || fail "$1: the service has written into the empty mount point: $below"
}

# stays_unused K BEFORE NAME: hK has an older copy, and had acknowledged so many blocks. Fails if it continues with that copy.
stays_unused() {
    local end=$((SECONDS + takeover_time))
    until has_more "$1" "$2"; do
        ((SECONDS < end)) || return 0
        sleep 1
    done
    fail "$3: h$1 took over with its older copy"
    count "$1" "$3"
    return 1
}

# received_at WORD LINE: when the client received the word, after so many lines of its list.
received_at() { awk -v word="$1" -v after="$2" 'NR > after && $2 == word { print $1; found = 1; exit } END { exit !found }' "$work/received"; }
outdated_at() {
    awk -v after="$1" 'NR > after && /"event":"disk\.outdated"/ { print $1; found = 1; exit } END { exit !found }' \
        "$work/events"
}

# window NAME COMMAND...: the command makes a disk fail. Measures the time from the report of the kernel of h1 until the witness has disk.outdated.
# Both times are taken on this machine. Fails if the log gets no entry.
window() {
    local name=$1 lines events detached logged end
    shift
    lines=$(wc -l <"$work/received")
    events=$(wc -l <"$work/events")
    on 1 systemd-run --quiet chrt --fifo 60 /usr/local/bin/report-detach
    until_true "$patience" "h1 follows the events of DRBD" received_at listening "$lines"
    "$@"
    until_true "$patience" "DRBD on h1 reports the lost disk" received_at detached "$lines"
    detached=$(received_at detached "$lines") || return
    end=$((SECONDS + takeover_time))
    until logged=$(outdated_at "$events"); do
        ((SECONDS < end)) || { fail "$name: the log has no disk.outdated after $takeover_time s"; return 1; }
        sleep 0.2
    done
    notes+=("$(awk -v name="$name" -v from="$detached" -v to="$logged" '$2 ~ /^h[12]-/ && $1 > from && $1 < to { blocks++ }
        END { printf "The window after %s: %.0f ms. Blocks acknowledged in it: %d.", name, (to - from) * 1000, blocks }' "$work/received")")
}

# keep K: ends a split brain with the commands of the status for the copy of hK.
keep() {
    local advice part host=''
    local -a parts words
    until_status '.disks[0].split_brain'
    # The second host becomes StandAlone a moment after the first one, which changes the commands.
    sleep 10
    advice=$({ ask status --json || true; } | jq -r '.disks[0].split_brain')
    say "$advice"
    [[ $advice == *"To keep that of h$1: "* ]] || { fail "status has no commands that keep the copy of h$1"; return 0; }
    advice=${advice#*"To keep that of h$1: "}
    IFS=';' read -ra parts <<<"${advice%%. To keep*}"
    for part in "${parts[@]}"; do
        if [[ $part =~ ^\ ?on\ h([12]):\ (.*) ]]; then host=${BASH_REMATCH[1]} part=${BASH_REMATCH[2]}; fi
        read -ra words <<<"$part"
        on "${host:-$1}" "${words[@]}" >&2 || fail "a command of the status has failed: $part"
    done
}

step_move() {
    ask resource move group:data h2 --wait >&2
    until_writes 2
    ask resource move group:data --wait >&2
    row "planned move, and back"
}

# A shell ignores TERM.
step_shell() {
    on 1 systemd-run --quiet --working-directory=/srv/data sh -c 'trap "" TERM; exec sleep infinity'
    ask resource move group:data h2 --wait >&2 || fail "a shell keeps the disk from moving"
    until_writes 2
    ask resource move group:data --wait >&2
    row "planned move while a shell has its directory on the disk"
}

# What the service writes until drcm has stopped it does not reach the disk.
step_covered() {
    local name="another mount covers the disk"
    on 1 sh -ec 'mkdir -p /var/cover; mount --bind /var/cover /srv/data'
    until_writes 2
    on 1 sh -c 'grep -aoE "h1-[0-9]+-[0-9]+" /var/cover/blocks || true' >"$work/covered"
    notes+=("Blocks in the covering mount, which do not count as missing: $(wc -l <"$work/covered").")
    sort -o "$work/given-up" "$work/given-up" "$work/covered"
    row "$name"
}

step_power_cut() {
    "$hosts" crash 1
    until_writes 2
    notes+=("The takeover after the power cut:" "$(ask events tail -n 30 | grep -E 'node\.down|disk\.outdated|resource\.started')")
    power_on 1
    row "power cut, and return with a resynchronisation"
}

step_cable() {
    local before
    without_h2_as_leader
    "$hosts" cut 1
    until_status 'copy("h2").why_not'
    until_writes 1
    before=$(acknowledged 2)
    "$hosts" crash 1
    until_status 'node("h1").status == "down"'
    "$hosts" heal 1
    power_on 1
    until_writes 1
    (($(acknowledged 2) == before)) || fail "h2 took over with its older copy"
    row "cable between the hosts, then a power cut of the one that wrote alone"
}

step_cut_off() {
    on 1 ip link set eth0 down
    until_writes 2
    on 1 ip link set eth0 up
    until_status 'copy("h1").is_frozen'
    "$hosts" crash 1
    power_on 1
    on 2 drbdadm connect r0 || true
    row "owner cut off from all others, then reset"
}

step_full_disk() {
    on 1 sh -c 'fallocate -l 1G /srv/data/filling; cat /dev/zero >>/srv/data/filling; sync' 2>/dev/null
    until_true "$patience" "the writer finds the disk full" prints 'No space' on 1 journalctl -u blocks -n 5
    ask resource move group:data h2 --wait >&2
    on 2 rm /srv/data/filling
    until_writes 2
    ask resource move group:data --wait >&2
    row "full disk, moved while it is full"
}

step_read_only() {
    local name="an error makes the file system read-only"
    on 1 sh -ec 'mount -o remount,errors=remount-ro /srv/data; echo trial >/sys/fs/ext4/drbd0/trigger_fs_error'
    until_event resource.repaired
    row "$name"
    has_nothing_below "$name"
}

# An administrator overrides the handler.
step_split_brain() {
    without_h2_as_leader
    "$hosts" cut 2
    until_status 'copy("h2").why_not'
    on 2 sh -ec 'cp /etc/drbd.d/r0.res /root; sed -i "/fencing/s/resource-and-stonith/dont-care/" /etc/drbd.d/r0.res
        drbdadm adjust r0; drbdadm primary --force r0; mount /dev/drbd0 /mnt; date >/mnt/by-hand; umount /mnt
        drbdadm secondary r0; cp /root/r0.res /etc/drbd.d; drbdadm adjust r0; sync'
    "$hosts" heal 2
    keep 1
    row "both copies written while apart, ended with the commands in the status"
}

step_typing_error() {
    on 1 sh -c 'echo "resource r1 { device /dev/drbd1 }" >/etc/drbd.d/r1.res'
    ask resource move group:data h2 >&2
    until_writes 2
    on 1 sh -ec 'rm /etc/drbd.d/r1.res; sync'
    ((failures == 0)) || return 0
    ask resource move group:data >&2
    row "planned move with a typing error in another file of DRBD"
}

# DRBD marks the copy of h2 itself, and calls no handler.
step_accept_loss() {
    local before
    on 2 systemctl stop drbd
    until_writes 1 10
    "$hosts" crash 1
    on 2 systemctl start drbd
    until_status '.disks[0].needs_accept_loss == "h2" and copy("h2").state == "Outdated"'
    before=$(acknowledged 2)
    ask drbd accept-loss r0 h2 </dev/null >&2 || fail "accept-loss was refused"
    ((failures == 0)) || return 0
    until_true "$patience" "h2 continues with its older copy" has_more 2 "$before"
    missing_on 2 >"$work/lacking" || { fail "the blocks on h2 cannot be read"; return 0; }
    notes+=("Blocks that accept-loss has given up, which do not count as missing: $(wc -l <"$work/lacking").")
    sort -o "$work/given-up" "$work/given-up" "$work/lacking"
    power_on 1
    keep 2
    row "\`accept-loss\` of a copy that DRBD has marked, and the return of the lost host"
}

# DRBD detaches a disk in the same way after an I/O error.
step_secondary_disk() {
    local name="the disk of the secondary detaches, the primary loses power, and that disk returns" before
    window "a detach on the secondary" on 2 drbdadm detach r0 || true
    until_writes 1 10
    before=$(acknowledged 2)
    "$hosts" crash 1
    until_true "$patience" "DRBD on h2 has lost h1" is_apart 2
    on 2 drbdadm attach r0
    stays_unused 2 "$before" "$name" || return 0
    power_on 1
    row "$name"
}

step_primary_disk() {
    local name="the disk of the primary fails, both hosts lose power, and the one with the older copy boots first" before
    # shellcheck disable=SC2016 # The host expands it.
    if window "an I/O error on the primary" on 1 sh -ec 'device=$(readlink -f /sys/block/vdb/device); echo "${device##*/}" >"$device/driver/unbind"'; then
        until_writes 2 10
    else
        until_writes 1 10
    fi
    "$hosts" crash 1
    "$hosts" crash 2
    before=$(acknowledged 1)
    power_on 1
    until_other_leader
    stays_unused 1 "$before" "$name" || return 0
    power_on 2
    row "$name"
}

# The writer opens its file for each block, so it does not keep DRBD's script from unmounting the disk.
step_reboot() {
    local name="reboot of the owner" boot
    boot=$(on 1 cat /proc/sys/kernel/random/boot_id)
    on 1 systemctl is-active --quiet drbd || fail "$name: drbd.service is not active, so this step proves nothing"
    on 1 systemctl reboot || true
    until_true $((2 * patience)) "h1 has booted again" has_booted_since 1 "$boot"
    until_true "$patience" "the boot of h1 is over" prints 'running|degraded' on 1 systemctl is-system-running
    ask node activate h1 >/dev/null 2>&1 || true
    row "$name"
    has_nothing_below "$name"
}

# h2 is alone after h1, and its log lacks what h1 has decided. DRBD cannot correct that, because it starts late on h1.
step_two_nodes() {
    local name="two nodes without a witness continue alone one after the other, and DRBD starts late" before daemon_at drbd_at
    # An emulated host can stand still for 9 s. After half of D, h1 would not have watched h2, and would not write.
    configuration "arbitration_ip = $client"$'\n'"dead_node_count = 30" >"$work/two-nodes.cfg"
    "$hosts" push 1 "$work/two-nodes.cfg" /root/two-nodes.cfg
    on 1 drcm config apply /root/two-nodes.cfg </dev/null >&2
    has_witness=0
    until_logged 2 quorum.solo_armed
    until_logged 1 timing.settled
    until_true "$patience" "health without the witness" healthy
    on 1 sh -ec 'mkdir -p /etc/systemd/system/drbd.service.d; printf "[Service]\nExecStartPre=/bin/sleep 90\n" >/etc/systemd/system/drbd.service.d/late.conf; sync'
    # A link that is down would keep the frames of h1, and h2 would learn from them that h1 has continued.
    on 2 nft 'add table netdev cut; add chain netdev cut in { type filter hook ingress device eth0 priority 0; policy drop; };
        add chain netdev cut out { type filter hook egress device eth0 priority 0; policy drop; }'
    until_logged 1 quorum.solo_entered
    until_writes 1 10
    before=$(acknowledged 2)
    "$hosts" crash 1
    on 2 nft delete table netdev cut
    until_logged 2 quorum.solo_entered
    power_on 1
    read -r daemon_at < <(on 1 systemctl show --property=ActiveEnterTimestampMonotonic --value drcm)
    read -r drbd_at < <(on 1 systemctl show --property=ActiveEnterTimestampMonotonic --value drbd)
    ((0 < daemon_at && daemon_at < drbd_at)) || fail "$name: drcm has waited for DRBD at boot"
    # h2 may have got the disk rightly, after DRBD has connected.
    if has_more 2 "$before" && [[ -n $(missing_on 2 || true) ]]; then
        count 2 "$name"
        return 0
    fi
    row "$name"
}

"$hosts" up 2 >&2
client=$("$hosts" client ip -o -4 addr show dev eth0 | awk '{ sub("/.*", "", $4); print $4 }')
dpkg-deb -R "$package" "$work/package"
dpkg-deb --root-owner-group -Znone --build "$work/package" "$work/plain.deb" >/dev/null
# Release fc604ebd does not have that option.
kill_users=''
! grep -rqs --include=nfs.sh -e --kill-users "$work/package" || kill_users=' --kill-users'
mkdir "$work/etc"
configuration >"$work/etc/cm.cfg"
"$work/package/usr/lib/drcm/drcm" auth init --config "$work/etc/cm.cfg" >/dev/null
writer >"$work/blocks"
detach_reporter >"$work/report-detach"
chmod +x "$work/blocks" "$work/report-detach"
: >"$work/given-up"

"$hosts" client "$work/package/usr/lib/drcm/drcmd" --config "$work/etc/cm.cfg" --node witness \
    --run-dir "$work/run" --log-dir "$work/log" --spool-dir "$work/spool" >/dev/null 2>&1 &
background+=($!)
"$hosts" client python3 -uc "
import socket, time
inbox = socket.socket(type=socket.SOCK_DGRAM)
inbox.bind(('$client', $port))
while True:
    name = inbox.recv(100).decode().strip()
    print(time.time(), name)" >"$work/received" &
background+=($!)

install_on 1 & first=$!
install_on 2
wait "$first"
version=$(on 1 sed -En 's/^version: ([0-9.]+).*/\1/p' /proc/drbd)
until_status '[.nodes[].status] == ["up", "up", "up"]'
"$work/package/usr/lib/drcm/drcm" events tail --follow -n 1 --json --run-dir "$work/run" \
    > >(python3 -uc 'import sys, time; [print(time.time(), line, end="") for line in sys.stdin]' >"$work/events") 2>/dev/null &
background+=($!)
# The first handshakes of an emulated host may take longer than they are allowed to.
until_true "$patience" "the hosts can ask each other" on 1 drcm drbd init r0 --disk /dev/vdb --nodes h1,h2 --dry-run
on 1 drcm drbd init r0 --disk /dev/vdb --nodes h1,h2 --yes >&2
# drbd.service is active as after a boot. Earlier releases write no wfc-timeout, without which a host that boots alone never ends its boot.
for k in 1 2; do
    on $k sh -ec 'sed -i "/^common/,/^}/{ s/^\s*disk {/& c-min-rate 20M;/; s/^\s*startup {/& wfc-timeout 10;/; }" /etc/drbd.d/global_common.conf
        systemctl start drbd; drbdadm adjust r0; sync'
done
row "\`drcm drbd init\`"
if holds '.cluster.feature_level >= 5' ask status; then until_event data.replaced; fi

for step in "${steps[@]}"; do
    ((failures == 0)) || break
    [[ " ${chosen[*]} " == *" $step "* ]] || continue
    say "... step: $step, after $SECONDS s"
    "step_${step//-/_}"
done
((failures == 0)) || { ask status || true; ask events tail -n 40 || true; } >&2

echo "| DRBD $version | blocks acknowledged so far | missing |"
echo "| --- | --- | --- |"
printf '%s\n' "${rows[@]}" "" "${notes[@]}" "" "Checks that failed: $failures."
((failures == 0))
