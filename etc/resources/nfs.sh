#!/bin/bash
# drcm-checked: a start counts only when drcmd sees its result. Without this line, the exit code of the script counts.
# Mounts, unmounts or watches an NFS file system.
# usage: nfs.sh [--type TYPE] [--options OPTIONS] [--kill-users] SOURCE TARGET mount|unmount|remount|watch|status
#   --type TYPE, fstype=TYPE           default nfs; none with --options bind makes a bind mount
#   --options OPTIONS, options=OPTIONS default DRCM_NFS_OPTIONS
#   --kill-users                       on drbd:RESOURCE: ends processes that keep it from being unmounted; needs fuser
# SOURCE may be drbd:RESOURCE: DRBD's disk of that name. Its host is primary while it is mounted.
# A stale mount is mounted again. Another process checks the mount, so this script never hangs, even if that process cannot be killed.
# Exit: 0 done (status: mounted and answering), 1 failed, 2 usage, 3 not mounted (status only).
set -u

me=${DRCM_FILESYSTEM_SCRIPT:-nfs.sh}
type=nfs
kills_users=0
options=${DRCM_NFS_OPTIONS:-}
# A server that does not answer within this many seconds counts as gone.
answer_seconds=${DRCM_ANSWER_SECONDS:-10}
# For one try; two tries and a lazy unmount must fit into the timeout of a stop.
unmount_seconds=5
# Others may have the disk open for a moment after its unmount: udev reads it.
demote_seconds=5
# Between TERM and KILL.
kill_seconds=2
drbd_major=147
# More mounts than these on one target are a mistake that a script must not try to mend.
mounts_max=8

fail() { echo "$me: $*" >&2; exit 1; }

usage() {
    echo "usage: $me [--type TYPE] [--options OPTIONS] SOURCE TARGET mount|unmount|remount|watch|status" >&2
    [[ $me != nfs.sh ]] || echo "       with a SOURCE drbd:RESOURCE, also --kill-users" >&2
    exit 2
}

# Every mount point with its type, from the kernel's own table: looking at the mount point itself would hang on a stale mount. Read without another
# process, because a takeover waits for it.
declare -A mounts
# The source of the uppermost mount at each point, and the device of DRBD that is mounted there, covered or not.
declare -A sources disks
# A mount point above the target, if it was mounted after the target.
above=''
read_mounts() {
    local line point from
    local -a lines
    mapfile -t lines </proc/self/mountinfo
    mounts=() sources=() disks=() above=''
    for line in "${lines[@]}"; do
        point=${line#* * * * }
        # Blanks and backslashes stand there as \040 and \134.
        printf -v point %b "${point%% *}"
        line=${line#* - }
        mounts[$point]=${line%% *}
        from=${line#* }
        sources[$point]=${from%% *}
        [[ $target != "$point" ]] || above=''
        [[ -z $target || -z ${mounts[$target]:-} || $target != "$point"/* ]] || above=$point
        [[ $from != /dev/drbd* ]] || disks[$point]=${from%% *}
    done
}

is_mounted() {
    read_mounts
    [ -n "${mounts[$target]:-}" ]
}

# After read_mounts: what services write there does not reach the disk of DRBD.
is_covered() { [ -n "$drbd" ] && [[ -n $above || ${sources[$target]:-} != "${disks[$target]:-}" ]]; }

cover() {
    if [ -n "$above" ]; then echo "a mount on $above"; else echo "a mount of ${sources[$target]}"; fi
}

# Sets target to the path that the kernel's table has: without symbolic links, ".." and needless slashes. Mount points are not looked at, and nothing
# below a network mount.
resolve() {
    local rest=$1/ name next link links=0
    target=''
    read_mounts
    while [ -n "$rest" ]; do
        name=${rest%%/*} rest=${rest#*/} next=$target/$name
        case $name in
            '' | .) continue ;;
            ..) target=${target%/*}; continue ;;
        esac
        case ${mounts[$next]:-} in
            nfs* | cifs | smb3 | fuse* | ceph | 9p | lustre | afs)
                target=$next${rest:+/${rest%/}}
                return
                ;;
        esac
        # As many links as the kernel follows.
        if [ -n "${mounts[$next]:-}" ] || [ "$links" -eq 40 ] || ! [ -L "$next" ]; then
            target=$next
            continue
        fi
        links=$((links + 1))
        link=$(readlink -- "$next")
        [ "${link#/}" = "$link" ] || target=''
        rest=$link/$rest
    done
}

# Runs a command for at most so many seconds; 124 when it took longer. It is killed then, and not waited for: in the kernel's hands it may not
# die for hours. timeout(1) would wait for it.
bounded() {
    local seconds=$1 pipe runner code=''
    shift
    exec {pipe}< <("$@" >&2; echo $?)
    runner=$!
    read -r -t "$seconds" -u "$pipe" code
    exec {pipe}<&-
    [ -z "$code" ] || return "$code"
    kill_tree "$runner"
    return 124
}

# Stopped first, so that it starts nobody while its children are read.
kill_tree() {
    local -a children=()
    local child
    kill -STOP "$1" 2>/dev/null
    { read -r -a children <"/proc/$1/task/$1/children"; } 2>/dev/null
    for child in "${children[@]}"; do kill_tree "$child"; done
    kill -KILL "$1" 2>/dev/null
}

# Whoever looks gets a session of his own: the daemon waits for all of this script's processes to be gone, and one that only looks holds nothing.
answers() { bounded "$answer_seconds" setsid stat -f -- "$target" >/dev/null 2>&1; }

is_remote() { [[ $type =~ ^(nfs.*|cifs|smb3|fuse.*|none)$ ]]; }

# A disk that one node has for itself. Its users must be stopped while it is not mounted.
is_own_disk() { [ -n "$drbd" ] || { [ "${DRCM_EXCLUSIVE:-0}" = 1 ] && ! is_remote; }; }

# refuses_files DEVICE_NUMBER: in some kernels, such as 6.1.195, ext4 shows in no table that it has stopped writing.
# So a file is made and removed, but only in a file system that has counted errors. A full or slow disk is no refusal.
refuses_files() {
    local name errors
    name=$(readlink "/sys/dev/block/$1") || return 1
    read -r errors 2>/dev/null <"/sys/fs/ext4/${name##*/}/errors_count" && ((errors > 0)) || return 1
    # shellcheck disable=SC2016 # The inner shell expands it.
    LC_ALL=C bounded "$answer_seconds" setsid bash -c 'if made=$(mktemp -p "$0" .drcm-XXXXXX 2>&1); then rm -- "$made"
        elif [[ $made == *"Read-only file system" ]]; then exit 30; fi' "$target"
    (($? == 30))
}

# After errors of its disk, ext4 becomes read-only, and leaves the mount as it was. A remount by hand changes both.
# XFS changes neither, and answers a look at any file with an error.
has_given_up() {
    local line device point flags
    is_own_disk && is_mounted || return 1
    bounded "$answer_seconds" setsid stat -- "$target" >/dev/null 2>&1 || return 0
    while read -r _ _ device _ point flags line; do
        printf -v point %b "$point"
        [[ $point == "$target" && $flags == rw* ]] || continue
        if [[ ,${line##* }, =~ ,(ro|emergency_ro|shutdown), ]] || refuses_files "$device"; then return 0; fi
    done </proc/self/mountinfo
    return 1
}

# Detaching leaves open files in use. For a network mount that is the old custom; a disk must not be given away like that, nor anything that one
# node has for itself (DRCM_EXCLUSIVE=1).
may_detach() {
    [ "${DRCM_EXCLUSIVE:-0}" != 1 ] || return 1
    is_remote || ! answers
}

# Asks the kernel, and reads no file: a typing error in any file of /etc/drbd.d stops drbdadm. Sets role (empty: the resource is not up), minors (the
# numbers of its devices, by volume) and said. Fails if the kernel gave no complete answer.
look_at_drbd() {
    local line
    role='' minors=()
    said=$(drbdsetup events2 --now "$drbd" 2>&1)
    while read -r line; do
        case $line in
            "exists resource name:$drbd "*) [[ ! $line =~ \ role:([A-Za-z]+) ]] || role=${BASH_REMATCH[1]} ;;
            "exists device name:$drbd "*) [[ ! $line =~ \ volume:([0-9]+)\ minor:([0-9]+) ]] || minors[BASH_REMATCH[1]]=${BASH_REMATCH[2]} ;;
            'exists -') return 0 ;;
        esac
    done <<<"$said"
    return 1
}

# set_role primary|secondary, after a look. DRBD 9 has a role for the resource, 8.4 one for each device.
set_role() {
    local version='' object
    local -a objects=("${minors[@]}")
    [ ! -e /proc/drbd ] || read -r _ version _ </proc/drbd
    case $version in '' | 8.*) ;; *) objects=("$drbd") ;; esac
    for object in "${objects[@]}"; do said=$(drbdsetup "$1" "$object" 2>&1) || return; done
}

# DRBD refuses with 11 while the other host is primary. It unmounts the disk, or is about to be found dead, so this asks again until the daemon ends
# this script after its start_timeout. The daemon never forces DRBD: that would lose what the other host has written.
promote() {
    local said role told=''
    local -a minors
    while :; do
        if ! look_at_drbd; then
            [ -e /proc/drbd ] || fail "DRBD is not loaded here: ${said//$'\n'/ }"
        elif [ -z "$role" ]; then
            fail "$drbd is not up here; run drbdadm up $drbd"
        elif [ ${#minors[@]} -eq 0 ]; then
            # While DRBD is busy, it may name the resource without its devices.
            said='it has no device'
        else
            set_role primary
            case $? in
                0) break ;;
                11) ;;
                *) fail "$drbd cannot become primary here: ${said//$'\n'/ }" ;;
            esac
        fi
        [ "$told" = "$said" ] || echo "$me: waiting until $drbd can become primary here: ${said//$'\n'/ }" >&2
        told=$said
        sleep 0.1
    done
    minors=("${minors[@]}")
    source=/dev/drbd${minors[0]}
}

# Only the kernel's answer counts: the host is secondary, or the resource is down.
demote() {
    local said role pid why='' end=$((SECONDS + demote_seconds))
    local -a minors
    while :; do
        if ! look_at_drbd; then
            # Without its module, DRBD has no roles.
            [ -e /proc/drbd ] || return 0
            why="may still be primary here, and DRBD does not answer: $said"
        elif [ "${role:-Secondary}" = Secondary ]; then
            return 0
        elif set_role secondary && look_at_drbd && [ "$role" = Secondary ]; then
            return 0
        else
            why="is still primary here: $said; to list its users, run: fuser -v /dev/drbd${minors[0]:-0}"
            ! pid=$(holder) || why="is still mounted for $(name_of "$pid"); see: findmnt -N $pid"
        fi
        [ "$SECONDS" -lt "$end" ] || fail "$drbd ${why//$'\n'/ }"
        sleep 0.1
    done
}

# $1: "stale" when it is known that it does not answer; then the ordinary way would only be waited for.
unmount_all() {
    local round
    for ((round = 0; round < mounts_max; round++)); do
        is_mounted || return 0
        [[ -z $drbd || -z $above ]] || fail "$(why_busy)"
        [ "${1:-}" = stale ] || ! bounded "$unmount_seconds" umount -- "$target" || continue
        ((kills_users == 0)) || kill_users
        bounded "$unmount_seconds" umount -f -- "$target" 2>/dev/null && continue
        [ "${1:-}" = stale ] || may_detach || fail "$(why_busy)"
        echo "$me: $target is in use or stale; detaching it" >&2
        bounded "$unmount_seconds" umount -l -- "$target" || fail "$target could not be unmounted; see who uses it: fuser -vm $target"
    done
    ! is_mounted || fail "$target is mounted more than $mounts_max times; unmount it by hand"
}

# fuser does not show a mount below the target.
why_busy() {
    local point loop below=''
    while read -r _ _ _ _ point _; do
        printf -v point %b "$point"
        [[ $point != "$target"/* ]] || below=$point
    done </proc/self/mountinfo
    if [ -n "$below" ]; then
        echo "$target has another mount in it; unmount that first: umount ${below@Q}"
    elif is_covered; then
        printf '%s is covered by %s; end its users, and run: umount %q\n' "$target" "$(cover)" "${above:-$target}"
    elif loop=$(grep -lsF "$target/" /sys/block/loop*/loop/backing_file); then
        loop=${loop#/sys/block/}
        echo "$target has the file of a loop device; detach that first: losetup -d /dev/${loop%%/*}"
    else
        printf '%s is in use; to list its users, run: fuser -vm %q\n' "$target" "${disks[$target]:-$target}"
    fi
}

# users DEVICE: sets pids. Never the first process of the host, the daemon, or this script.
users() {
    local pid
    pids=()
    for pid in $(timeout "$answer_seconds" fuser -m "$1" 2>/dev/null); do
        [[ " 1 $PPID $$ " == *" $pid "* ]] || [ ! -e "/proc/$pid" ] || pids+=("$pid")
    done
}

# Asks for the device of DRBD, because the mount point may lead to another disk, even to that of the host.
# A shell ignores TERM.
kill_users() {
    local signal pid end device=${disks[$target]:-}
    local -a pids
    [ -n "$device" ] || return 0
    for signal in TERM KILL; do
        users "$device"
        for pid in "${pids[@]}"; do
            echo "$me: $signal for $(name_of "$pid"), which uses $target" >&2
            kill "-$signal" "$pid" 2>/dev/null
        done
        end=$((SECONDS + kill_seconds))
        for pid in "${pids[@]}"; do
            while [ -e "/proc/$pid/cwd" ] && ((SECONDS <= end)); do sleep 0.1; done
        done
    done
}

name_of() {
    local name=''
    read -r name 2>/dev/null <"/proc/$1/comm"
    echo "${name:-a process} (pid $1)"
}

# After a look: a process for which a device of the resource is still mounted, as in a container. Its mount is not
# ended here: it would then write to the disk of the host.
holder() {
    local IFS='|' table
    table=$(grep -lsE "^[0-9]+ [0-9]+ $drbd_major:(${minors[*]}) " /proc/[0-9]*/mountinfo | head -n 1)
    [ -n "$table" ] && echo "${table//[^0-9]/}"
}

unmount_it() {
    # After its unmount, a frozen file system would keep its disk, and could not be thawed.
    [ -z "$drbd" ] || ! is_mounted || is_covered || fsfreeze --unfreeze "$target" 2>/dev/null
    unmount_all
    [ -z "$drbd" ] || demote
}

# No time limit here: a mount that is killed half-way may still succeed later. The daemon kills the whole script after its start_timeout.
mount_it() {
    local said
    local -a arguments=(-t "$type")
    if has_given_up; then
        echo "$me: $target accepts no writes after an error (see dmesg); mounting it again" >&2
        unmount_all
    elif is_mounted && is_covered; then
        fail "$target is covered by $(cover)"
    elif is_mounted; then
        answers && return 0
        echo "$me: $target is stale; mounting it again" >&2
        if is_own_disk; then unmount_all; else unmount_all stale; fi
    fi
    [ -d "$target" ] || mkdir -p -- "$target" || fail "mount point $target could not be made"
    [ -z "$options" ] || arguments+=(-o "$options")
    [ -z "$drbd" ] || promote
    said=$(mount "${arguments[@]}" -- "$source" "$target" 2>&1) && return
    # The other host may be able to mount it.
    [ -z "$drbd" ] || demote
    fail "$source could not be mounted on $target: ${said%%$'\n'*}"
}

# A disk is repaired by the daemon, which first stops its users. They would write into the empty mount point.
watch_it() {
    if is_own_disk; then
        is_mounted || fail "$target is not mounted"
        ! is_covered || fail "$target is covered by $(cover)"
        ! has_given_up || fail "$target accepts no writes after an error; see dmesg"
        answers || fail "$target does not answer; see dmesg"
        return
    fi
    is_mounted || echo "$me: $target is not mounted; mounting it" >&2
    mount_it
}

while [ $# -gt 0 ]; do
    case $1 in
        --type | --options)
            [ $# -gt 1 ] || usage
            if [ "$1" = --type ]; then type=$2; else options=$2; fi
            shift
            ;;
        --kill-users) kills_users=1 ;;
        fstype=*) type=${1#*=} ;;
        options=*) options=${1#*=} ;;
        --*) usage ;;
        *) break ;;
    esac
    shift
done
[ $# -eq 3 ] || usage
source=$1
drbd=''
case $source in drbd:*) drbd=${source#drbd:} ;; esac
[ -n "$drbd" ] || ((kills_users == 0)) || usage
case $2 in /*) resolve "$2" ;; *) target=$2 ;; esac
[ -n "$target" ] || fail "'$2' cannot be a mount point; correct its row in cm.cfg"

case $3 in
    mount) mount_it ;;
    unmount | umount) unmount_it ;;
    remount) unmount_all && mount_it ;;
    watch) watch_it ;;
    status) if ! is_mounted || is_covered || ! answers || has_given_up; then exit 3; fi ;;
    *) echo "$me: unknown action $3; use mount, unmount, remount, watch or status" >&2; exit 2 ;;
esac
exit 0
