# shellcheck shell=bash disable=SC2154
# A disk for each host, which can be slow, pause or fail. It has all that the host has written, including the programs
# of drcm and keepalived. The system's libraries are not on it.

# Even if this script is killed, a fault ends after these seconds.
fault_limit=120

# The folder of this machine with all that host K has written.
folder_of() { dirname "$(<"$work/upper$1")"; }

# find_folder K: the host is on.
find_folder() {
    local options
    options=$(on "$1" findmnt -no OPTIONS /)
    [[ $options =~ upperdir=([^,]+),workdir=([^,]+) && ${BASH_REMATCH[1]%/*} = "${BASH_REMATCH[2]%/*}" &&
        -d ${BASH_REMATCH[1]} ]] || broken "the root of host $1 is no overlay of this machine"
    echo "${BASH_REMATCH[1]}" >"$work/upper$1"
}

# save_disk K: the host is off. Each later disk starts as a copy of this one.
save_disk() { mkfs.ext4 -q -N 20000 -J size=32 -E lazy_itable_init=0 -d "$(folder_of "$1")" "$work/image$1" 1G; }

# insert_disk K: the host is off.
insert_disk() {
    local disk=$work/disk$1 loop
    mkdir "$disk"
    cp --sparse=always "$work/image$1" "$disk/image"
    setsid python3 -S "$root/tests/chaos/Disks/disk.py" "$disk/image" "$disk" 3>&- &
    echo $! >"$disk/server"
    must 30 "host $1 gets a disk" test -s "$disk/device"
    mount -o loop,errors=remount-ro "$disk/device" "$(folder_of "$1")"
    # As on a usual disk. A loop device reads megabytes ahead, and the kernel caches them in large pieces.
    loop=$(findmnt -no SOURCE --mountpoint "$(folder_of "$1")")
    echo "$(blockdev --getra "$loop") $loop" >"$disk/read-ahead"
    blockdev --setra 256 "$loop"
}

# remove_disk K: the host is off. Another host that is on keeps the mounts, and so the server.
remove_disk() {
    local disk=$work/disk$1
    [[ -d $disk ]] || return 0
    xargs blockdev --setra <"$disk/read-ahead" || true
    umount --lazy "$(folder_of "$1")" || true
    umount --lazy "$disk/device" || true
    within 10 is_unserved "$disk" || kill "$(<"$disk/server")" || true
    rm -rf --one-file-system "$disk"
} 2>/dev/null
is_unserved() { ! grep -qF "$1" "/proc/$(<"$1/server")/cmdline"; }

# harm_disks "K..." pause | slow MILLISECONDS
harm_disks() {
    local k
    for k in $1; do echo "$2 $((EPOCHSECONDS + fault_limit)) ${3:+${3}e-3}" >"$work/disk$k/fault"; done
}

# fail_disk K: from now on, every read and write is an I/O error, and what was not flushed is lost (FS_IOC_SHUTDOWN).
fail_disk() {
    python3 -S -c 'import fcntl, os, struct, sys
fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("I", 2))' "$(folder_of "$1")"
}

heal_disks() {
    local fault
    for fault in "$work"/disk?/fault; do [[ ! -e $fault ]] || : >"$fault"; done
}

# keep_logs FOLDER
keep_logs() {
    local k
    heal_disks
    mkdir -p "$1"
    cp "$work"/{output,answers.*} "$1" || true
    for k in 1 2 3; do cp "$(<"$work/upper$k")/var/log/drcm/drcm.log" "$1/n$k.log" || true; done
} 2>/dev/null
