# shellcheck shell=bash disable=SC2034,SC2154
# Three Debian hosts with keepalived, nginx, PostgreSQL, curl and nft. The program that makes them (see
# packaging/trials/common.sh) also knows
#   HOSTS ip K | loss K PERCENT
# The root of a host has to be an overlay, whose upperdir and workdir are in one folder of this machine for each host.

net=$("$hosts" ip 1) || refuse "$0: DRCM_HOSTS names no program that makes hosts"
net=${net%.*}
router=$net.1
declare -A address=([drcm]=$net.100 [keepalived]=$net.101)
# Seconds for each step of a setup, also on a busy machine.
patience=90

# within SECONDS COMMAND...: whether the command succeeds in that time.
within() {
    local end=$((SECONDS + $1))
    until "${@:2}" >/dev/null 2>&1; do
        ((SECONDS < end)) || return 1
        sleep "$pause"
    done
}

# must SECONDS WHAT COMMAND...
must() { within "$1" "${@:3}" || broken "not within $1 s: $2"; }

# each "K..." COMMAND...: for these hosts at the same time. The host's number is the last argument.
each() {
    local k job jobs=()
    for k in $1; do
        "${@:2}" "$k" &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
}

# shell LINES K
shell() { on "$2" bash -ec "cd /; $1"; }
# put K FILE [MODE]: writes the standard input there.
put() { on "$1" install -D -m "${3:-644}" /dev/stdin "$2"; }

make_hosts() {
    "$hosts" up 3
    "$hosts" client ip address add "$router/24" dev eth0
    each '1 2 3' find_folder
    each '1 2 3' install_programs "$1"
    on 1 sh -c 'drcm config template >/etc/drcm/cm.cfg && drcm auth init'
    on 1 tar -C /etc/drcm -c .auth >"$work/auth.tar"
    for k in 2 3; do on $k tar -C /etc/drcm -x <"$work/auth.tar"; done
    # shellcheck disable=SC2016 # dpkg-query expands them.
    on 1 dpkg-query -W -f '${Package} ${Version}\n' drcm keepalived | paste -sd , | sed 's/,/, /' >"$work/versions"
    each '1 2 3' "$hosts" crash
    each '1 2 3' save_disk
}

# install_programs PACKAGE K
install_programs() {
    "$hosts" push "$2" "$1" /root/drcm.deb
    on "$2" systemctl disable --now keepalived nginx postgresql
    # Touching keepalived copies it to the host's own disk, where drcm is.
    shell 'dpkg -i /root/drcm.deb; rm /root/drcm.deb; touch /usr/sbin/keepalived' "$2"
    configure_keepalived "$2"
}

# switch_on "K...": the hosts are as after the installation, and their programs are in the page cache.
switch_on() {
    each "$1" insert_disk
    each "$1" "$hosts" start
    each "$1" shell 'cat /usr/lib/drcm/{drcm,drcmd} /usr/sbin/keepalived >/dev/null'
    "$hosts" client ip neighbour flush all
}

switch_off() {
    local k
    heal_disks
    each '1 2 3' "$hosts" crash || true
    for k in 1 2 3; do remove_disk $k; done
    [[ ! -e $work/lossy ]] || { "$hosts" loss "$(<"$work/lossy")" 0 && rm "$work/lossy"; } || true
} >/dev/null 2>&1

# lose_packets K PERCENT: until the hosts are switched off.
lose_packets() {
    echo "$1" >"$work/lossy"
    "$hosts" loss "$@"
}
