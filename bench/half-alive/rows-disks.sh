# shellcheck shell=bash disable=SC2034,SC2154
# Rows in which disks are slow, pause, hang or are full.

# slow_failover MILLISECONDS LIMIT
slow_failover() {
    three_nodes
    ping_both
    harm_disks '1 2 3' slow "$1"
    sleep 3
    power_cut "$2"
}

# row_slow_disks MILLISECONDS
row_slow_disks() {
    slow_failover "$1" 20
    measured "a flush takes $1 ms, and the leader dies" 'under 3 s' is_silent_below 3
}

# row_very_slow_disks MILLISECONDS LIMIT
row_very_slow_disks() {
    slow_failover "$@"
    measured "a flush takes $1 ms, and the leader dies" "a leader within $2 s" has_new_leader
}
has_new_leader() { answers_again || status_has 2 '.cluster.leader | IN("n2", "n3")'; }

# uncache K: those parts of both programs that no process has mapped leave the page cache, as after a backup.
uncache() {
    local file
    for file in /usr/lib/drcm/drcmd /usr/sbin/keepalived; do
        shell "sync $file; dd if=$file iflag=nocache count=0 status=none" "$1"
    done
}

row_pause() {
    switch_on '1 2 3'
    configure '1 2 3' "$checked_address"
    # A file that was read as a whole is cached in large pieces, and one mapped page would keep each of them.
    each '1 2 3' uncache
    start_both '1 2 3'
    until_at_home
    each '1 2 3' uncache
    ping_both
    harm_disks '1 2 3' pause
    sleep 30
    heal_disks
    end_when_answered 20
    measured 'the storage of all hosts pauses for 30 s' 0 is_silent_below 0.1
}

# One voter of three cannot elect a leader. The status has to say so before the owner dies.
row_hung_voter() {
    three_nodes
    ping_both
    harm_disks 3 pause
    until_named '.margin.may_fail == 0 and any(.findings[].sentence; contains("n3") and contains("disk"))'
    power_cut 6
    result "a voter's disk hangs; later the owner dies" "$named; $(seen drcm)" "$(seen keepalived)" \
        'named in 30 s; none may fail' "$is_named"
}

row_full_run() {
    three_nodes
    # shellcheck disable=SC2016 # The host expands it.
    each '1 2 3' shell 'mount -o remount,size=$(($(df -k --output=used /run | tail -1) + 1024))k /run
        ! cat /dev/zero >/run/ballast; [ $(df --output=avail /run | tail -1) = 0 ]'
    ping_both
    power_cut 15
    measured '/run is full, and the owner dies' 'as usual: under 3 s' is_silent_below 3
}
