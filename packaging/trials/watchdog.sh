#!/usr/bin/env bash
# watchdog.sh PACKAGE.deb: follows the manual's steps for self_fence = watchdog, with the driver softdog, on three hosts
# that have a kernel of their own (see manual.sh). An exclusive service sends the name of its host to the client.
# The names must never alternate, and a host is reset only if drcm cannot stop the service.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and conditions are called by name.
set -euo pipefail
package=$(readlink -f "${1:?watchdog.sh PACKAGE.deb}")
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"

# Emulated hosts are slow, and each question takes processor time from them.
patience=300
pause=2
port=7100

configuration() {
    local k
    printf '%s\n' '[CM_SERVER]' 'keep_alive_interval_ms = 1000' 'http_port = 0' 'failback = manual' \
        "$(grep -o 'self_fence = watchdog' "$root/docs/databases.md" | head -n 1)" \
        '[CM_SERVICES]' 'names, names, nodes=n1 n2' '[CM_OPTIONS]' 'service:names, exclusive=yes'
    for k in 1 2 3; do
        printf '[CM_NODE]\nnodename = n%s\nhostname = %s\nkeep_alive_ip = %s\n' $k "$(on $k uname -n)" "$net.1$k"
    done
    echo 'witness = 1'
}

prepare() {
    # With random load addresses, an emulator cannot reuse translated code.
    on "$1" sh -ec 'echo kernel.randomize_va_space=0 >/etc/sysctl.d/trial.conf; sysctl -qp /etc/sysctl.d/trial.conf'
    "$hosts" push "$1" "$package" /root/drcm.deb
    typed "$1" 'dpkg -i drcm.deb >/dev/null'
    on "$1" install -m 600 /dev/stdin /etc/drcm/cm.cfg <"$work/cm.cfg"
    on "$1" install -m 644 /dev/stdin /etc/systemd/system/names.service <<UNIT
[Service]
ExecStart=/bin/bash -c 'while :; do echo n$1 >/dev/udp/$net.2/$port; sleep 0.5; done'
UNIT
    typed "$1" "$(grep -o 'modprobe iTCO_wdt[^`]*' "$root/docs/databases.md" | sed s/iTCO_wdt/softdog/g)"
    typed "$1" wdctl 'Software Watchdog'
}

boot_of() { on "$1" cat /proc/sys/kernel/random/boot_id; }
has_booted_since() { local now; now=$(boot_of "$1") && [[ $now != "$2" ]]; }
senders() { uniq "$work/names" | xargs; }
until_senders() { until_true $patience "the senders are $1" prints "^$1\$" senders; }

"$hosts" down >/dev/null 2>&1 || true
"$hosts" up 3 >&2
"$hosts" client python3 -uc "
import socket
names = socket.socket(type=socket.SOCK_DGRAM)
names.bind(('', $port))
while True: print(names.recv(9).decode(), end='')" >"$work/names" &
background+=($!)
configuration >"$work/cm.cfg"
on_each prepare
typed 1 'drcm auth init'
for k in 2 3; do copy 1 $k .auth; done
typed 1 'drcm config check' 'service:names: taken over [0-9]+ s after.*has reset itself' 02
for k in 1 2 3; do typed $k 'systemctl --quiet enable --now drcm; sync'; done
until_senders n1
until_healthy

job "An orderly stop resets nothing"
boot=$(boot_of 1)
typed 1 'systemctl stop drcm'
until_senders 'n1 n2'
typed 1 'systemctl start drcm'
until_healthy
[[ $(boot_of 1) = "$boot" ]] || fail "n1 was reset"

job "A host that is cut off stops the service itself"
boot=$(boot_of 2)
"$hosts" cut 2
until_senders 'n1 n2 n1'
"$hosts" heal 2
until_healthy
[[ $(boot_of 2) = "$boot" ]] || fail "n2 was reset"

job "A host whose daemon and guard are frozen is reset"
boot=$(boot_of 1)
typed 1 'sync; systemctl kill --signal STOP drcm drcm-guard'
until_senders 'n1 n2 n1 n2'
until_true $patience "n1 boots" has_booted_since 1 "$boot"
until_healthy
typed 3 'drcm events tail -n 20'

printf '\nThe senders were: %s. Checks that failed: %s.\n' "$(senders)" "$failures"
((failures == 0))
