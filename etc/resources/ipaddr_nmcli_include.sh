#!/bin/bash
# What the scripts for addresses under NetworkManager share. They source it from beside them.
set -u

# shellcheck source-path=SCRIPTDIR source=ipaddr_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/ipaddr_include.sh" || exit 1
# shellcheck disable=SC2034  # for ipaddr_include.sh
has_names=1

# Sets connection (its UUID), device and entry: the first entry of the list that is the device or the name of an active connection.
choose_connection() {
    local -a list
    local uuid held name wanted
    connection='' device='' entry=''
    command -v nmcli >/dev/null || { echo "$me: nmcli not found; install NetworkManager, or use ipv4addr.sh" >&2; return 1; }
    IFS='|' read -r -a list <<<"$interfaces"
    for entry in "${list[@]}"; do
        wanted=${entry%%:*}
        while IFS=: read -r uuid held name; do
            if [ -n "$wanted" ] && { [ "$held" = "$wanted" ] || [ "$name" = "$wanted" ]; }; then
                # shellcheck disable=SC2034  # for the scripts
                connection=$uuid device=$held
                return 0
            fi
        done < <(nmcli -t -f UUID,DEVICE,NAME connection show --active 2>/dev/null)
    done
    return 1
}

# One line for each address on $device: family, address with length, the rest as ip prints it.
device_addresses() { ip -o addr show dev "$device" 2>/dev/null | awk '{ $1 = $2 = ""; sub(/^ +/, ""); print }'; }

# NetworkManager may first probe for a conflict, and then adds the address after nmcli has returned.
await_address() {
    local end=$((SECONDS + 4))
    until holders | grep -q "^$device " || ((SECONDS >= end)); do sleep 0.05; done
}

# As much of the profile as can be changed without taking the interface down. NetworkManager also removes what is in no profile, such as
# other floating addresses: that is put back, for the rest of its lifetime.
reapply() {
    local before after done=0 kind held rest seconds
    local -a more
    before=$(device_addresses)
    nmcli device reapply "$device" >/dev/null || done=$?
    after=$(device_addresses | awk '{ print $2 }')
    while read -r kind held rest; do
        if [ -z "$held" ] || [ "${held%/*}" = "$address" ] || grep -qxF -- "$held" <<<"$after"; then continue; fi
        more=()
        [[ $rest =~ brd\ ([0-9.]+) ]] && more+=(brd "${BASH_REMATCH[1]}")
        [[ $rest =~ valid_lft\ ([0-9]+)sec ]] && seconds=${BASH_REMATCH[1]} && more+=(valid_lft "$seconds" preferred_lft "$seconds")
        [ "$kind" = inet ] || more+=(nodad)
        ip addr add "$held" dev "$device" "${more[@]}" || echo "$me: NetworkManager removed $held from $device; see the message of ip above" >&2
    done <<<"$before"
    [ "$action" != start ] || [ "$done" != 0 ] || await_address
    return "$done"
}
