#!/usr/bin/env bash
# drbd.sh PACKAGE.deb [MODULES]: two hosts with a kernel of their own keep a disk with DRBD, and a client counts the
# blocks that a program on the disk has acknowledged after fsync. After each fault, all of them must be there.
# The hosts (see common.sh) have drbd-utils and an empty /dev/vdb. The witness runs on this machine, in their network.
# MODULES: a folder with the modules of DRBD 9 for their kernel; without it, they use the 8.4 that the kernel has.
set -euo pipefail
package=$(readlink -f "${1:?drbd.sh PACKAGE.deb [MODULES]}")
modules=${2-}
# shellcheck source=packaging/trials/common.sh
. "$(dirname "$0")/common.sh"

# Emulated hosts are slow.
patience=240
port=7100

witness() { "$work/package/usr/lib/drcm/drcm" "$@" --run-dir "$work/run"; }
healthy() { witness status --check; }
address_of() { on "$1" ip -o -4 addr show dev eth0 | awk '{ sub("/.*", "", $4); print $4; exit }'; }
acknowledged() { grep -c " h$1-" "$work/acknowledged" || true; }
has_more() { (($(acknowledged "$1") > $2)); }
until_writes() { until_true "$patience" "h$1 acknowledges blocks" has_more "$1" $(($(acknowledged "$1") + 3)); }
until_said() { until_true "$patience" "status says: $1" prints "$1" witness status; }

# After its third death within an hour, a host gets nothing back before an operator says so.
power_on() {
    "$hosts" start 1 >&2
    witness node activate h1 >/dev/null 2>&1 || true
}

configuration() {
    cat <<CFG
[CM_SERVER]
keep_alive_interval_ms = 1000
http_port = 0
[CM_FILESYSTEMS]
data, drbd:r0, /srv/data, /etc/drcm/resources/nfs.sh --type ext4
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

install_on() {
    "$hosts" push "$1" "$work/plain.deb" /tmp/drcm.deb
    on "$1" dpkg -i /tmp/drcm.deb >/dev/null
    "$hosts" push "$1" "$work/etc/cm.cfg" /etc/drcm/cm.cfg
    "$hosts" push "$1" "$work/etc/.auth" /etc/drcm/
    "$hosts" push "$1" "$work/blocks" /usr/local/bin/blocks
    printf '[Service]\nExecStart=/usr/local/bin/blocks\n' | on "$1" sh -c 'cat >/etc/systemd/system/blocks.service'
    if [[ -n $modules ]]; then
        "$hosts" push "$1" "$modules" "/lib/modules/$(on "$1" uname -r)/updates"
        on "$1" sh -ec 'rmmod drbd; depmod; modprobe drbd_transport_tcp'
    fi
    on "$1" sh -ec 'systemctl --quiet enable --now drcm; sync'
}

rows=()
# row NAME: when the cluster is healthy again, h1 must have every acknowledged block.
row() {
    local wanted lost
    until_true "$patience" "health after: $1" healthy
    until_writes 1
    cut -d' ' -f2 "$work/acknowledged" | sort >"$work/wanted"
    wanted=$(wc -l <"$work/wanted")
    lost=$(on 1 grep -aoE 'h[12]-[0-9]+-[0-9]+' /srv/data/blocks | sort | comm -23 "$work/wanted" - | wc -l)
    ((lost == 0)) || fail "$1: $lost acknowledged blocks are missing"
    rows+=("| $1 | $wanted | $lost |")
    say "... done: $1"
}

"$hosts" up 2 >&2
client=$("$hosts" client ip -o -4 addr show dev eth0 | awk '{ sub("/.*", "", $4); print $4 }')
dpkg-deb -R "$package" "$work/package"
dpkg-deb --root-owner-group -Znone --build "$work/package" "$work/plain.deb" >/dev/null
mkdir "$work/etc"
configuration >"$work/etc/cm.cfg"
"$work/package/usr/lib/drcm/drcm" auth init --config "$work/etc/cm.cfg" >/dev/null
writer >"$work/blocks"
chmod +x "$work/blocks"

"$hosts" client "$work/package/usr/lib/drcm/drcmd" --config "$work/etc/cm.cfg" --node witness \
    --run-dir "$work/run" --log-dir "$work/log" --spool-dir "$work/spool" >/dev/null 2>&1 &
background+=($!)
"$hosts" client python3 -uc "
import socket, time
inbox = socket.socket(type=socket.SOCK_DGRAM)
inbox.bind(('$client', $port))
while True:
    name = inbox.recv(100).decode().strip()
    print(time.time(), name)" >"$work/acknowledged" &
background+=($!)

install_on 1 & first=$!
install_on 2
wait "$first"
version=$(on 1 sed -En 's/^version: ([0-9.]+).*/\1/p' /proc/drbd)
until_true "$patience" "both hosts have joined" prints 'node\.up.*node\.up.*node\.up' witness events tail -n 100
# The first handshakes of an emulated host may take longer than they are allowed to.
until_true "$patience" "the hosts can ask each other" on 1 drcm drbd init r0 --disk /dev/vdb --nodes h1,h2 --dry-run
on 1 drcm drbd init r0 --disk /dev/vdb --nodes h1,h2 --yes >&2
for k in 1 2; do
    on $k sh -ec 'sed -i "/^common/,/^}/s/^\s*disk {/& c-min-rate 20M;/" /etc/drbd.d/global_common.conf; drbdadm adjust r0; sync'
done
row "\`drcm drbd init\`"

witness resource move group:data h2 --wait >&2
until_writes 2
witness resource move group:data --wait >&2
row "planned move, and back"

"$hosts" crash 1
until_writes 2
takeover=$(witness events tail -n 30 | grep -E 'node\.down|disk\.outdated|resource\.started')
power_on
row "power cut, and return with a resynchronisation"

# Cut off from the leader as well, h1 could not write alone, and h2 would take over: that is the next fault.
if prints 'leader h2' witness status; then on 2 /usr/lib/drcm/renew; fi
until_said 'leader (h1|witness)'
until_true "$patience" "health with another leader" healthy
"$hosts" cut 1
until_said 'h2.*(outdated|lacks)'
until_writes 1
before=$(acknowledged 2)
"$hosts" crash 1
until_said 'h1 is down'
"$hosts" heal 1
power_on
until_writes 1
(($(acknowledged 2) == before)) || fail "h2 took over with its older copy"
row "cable between the hosts, then a power cut of the one that wrote alone"

on 1 ip link set eth0 down
until_writes 2
on 1 ip link set eth0 up
until_said 'h1 has frozen writes'
"$hosts" crash 1
power_on
on 2 drbdadm connect r0 || true
row "owner cut off from all others, then reset"

on 1 sh -c 'fallocate -l 1G /srv/data/filling; cat /dev/zero >>/srv/data/filling; sync' 2>/dev/null
until_true "$patience" "the writer finds the disk full" prints 'No space' on 1 journalctl -u blocks -n 5
witness resource move group:data h2 --wait >&2
on 2 rm /srv/data/filling
until_writes 2
witness resource move group:data --wait >&2
row "full disk, moved while it is full"

# Only an administrator who overrides the handler can cause this.
"$hosts" cut 2
until_said 'h2.*(outdated|lacks)'
on 2 sh -ec 'cp /etc/drbd.d/r0.res /root; sed -i "/fencing/s/resource-and-stonith/dont-care/" /etc/drbd.d/r0.res
    drbdadm adjust r0; drbdadm primary --force r0; mount /dev/drbd0 /mnt; date >/mnt/by-hand; umount /mnt
    drbdadm secondary r0; cp /root/r0.res /etc/drbd.d; drbdadm adjust r0'
"$hosts" heal 2
until_said 'split brain'
witness status >&2 || true
on 2 sh -ec 'drbdadm secondary r0; drbdadm connect --discard-my-data r0'
on 1 drbdadm connect r0
row "both copies written while apart, ended with the commands in the status"

echo "| DRBD $version | blocks acknowledged so far | missing |"
echo "| --- | --- | --- |"
printf '%s\n' "${rows[@]}"
printf '\nThe takeover after the power cut:\n%s\n\nChecks that failed: %s.\n' "$takeover" "$failures"
((failures == 0))
