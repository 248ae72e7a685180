#!/bin/bash
# What the scripts of two-way replication share. Sourced from beside them, after which they call sync_list NAME.
# A script of DataReel's form sets SERVICENAME=NAME before it sources this file, which then makes that call.
# my_cluster_info.sh says which two nodes; NAME_sync_list.sh and HOST_NAME_sync_list.sh say which directories:
#   RsyncMirror DIR   an exact copy: what is gone here is deleted there
#   RsyncCopy DIR     what is gone here is kept there
# The list is run twice: first with functions that only note its directories. When a line is not understood, nothing is copied.
# Which of the two pushes is said by the cluster (drcm sync begin): the one that runs what is exclusive, under its lease.
# The daemon runs rsync for each directory, as this user (drcm sync push), and ends it when the node may no longer push.
# DRCM (default drcm) is the command. BACKUP_SYNC_KBPS limits rsync, in KiB/s.
# SYNC_OVERWRITE=yes in the environment, for one run by hand: pushes over a copy with changes that this node lacks.
# They are set aside on that node (drcm aside list).
# What goes wrong is in the system's log as well (journalctl -t drcm-sync): cron is told to throw away what is said.

# Read before any file could set it for good.
sync_overwrite=''
[ "${SYNC_OVERWRITE:-}" != yes ] || sync_overwrite=--overwrite

# shellcheck source-path=SCRIPTDIR source=../utils/utils_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/../utils/utils_include.sh" || exit 1
# shellcheck source-path=SCRIPTDIR source=sync_lists_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/sync_lists_include.sh" || exit 1
# shellcheck source-path=SCRIPTDIR source=rsync_options_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/rsync_options_include.sh" || exit 1
: "${DRCM:=drcm}"

RSYNC_VANISHED=24
# What the other side says; its exit code does not always arrive.
SAYS_BUSY='drcm: busy'
SAYS_NO_TARGET='drcm: no such directory'
# What the daemon says.
SAYS_REFUSED='drcm: not pushed: '
SAYS_EMPTY='drcm: empty'

# More lines of one run than this are not worth a log entry each.
SYNC_LOGGED_MAX=20

# Runs a function; its stderr goes to the system's log too. Returns its exit code.
log_errors_of() {
    { "$@" 2>&1 >&3 3>&- | log_errors; return "${PIPESTATUS[0]}"; } 3>&1
}

log_errors() {
    local line logged=0
    while IFS= read -r line; do
        printf '%s\n' "$line" >&2
        case $line in '' | 'INFO - '*) continue ;; esac
        [ $((logged += 1)) -gt "$SYNC_LOGGED_MAX" ] || logger -t drcm-sync -p user.err -- "${0##*/}: $line" 2>/dev/null
    done
}

# The log file $1.log in LOGdir, or /dev/null if this user cannot write it. It may name private files.
log_file() {
    local file=${LOGdir:-/var/log/drcm}/$1.log
    if [ ! -L "$file" ] && (umask 027 && : >>"$file") 2>/dev/null; then
        chmod o= -- "$file" 2>/dev/null
        echo "$file"
    else
        echo /dev/null
    fi
}

# Runs a function; what it prints also replaces the content of the file $1. Returns its exit code.
logged_in() {
    local file=$1 -
    shift
    set -o pipefail
    date -u >"$file"
    { { set +o pipefail; "$@"; } 2>&1 >&3 3>&- | append_to "$file" >&2; } 3>&1 | append_to "$file"
}

# A full disk must not fail a push.
append_to() { tee -a -- "$1" 2>/dev/null || :; }

sync_error() {
    echo "ERROR - $*" >&2
    sync_failures=$((sync_failures + 1))
    # For run_lists, which has 5 open. The other node takes over neither an empty directory, nor those of this host.
    local failure=${failure:-failed}
    [[ ${running_list:-} != */"${HOSTNAME%%.*}"_* || $running_list == "$(list_of "${push_list:-}")" ]] || failure=minor
    { echo "$failure" >&5; } 2>/dev/null || :
}

say_empty() { failure=minor sync_error "$1 is empty: it is not pushed over a copy that may be full"; }

# 1 with the reason: DIR is not fit to be pushed. A mount that is missing looks like an empty directory.
check_source() {
    local directory=$1 device point options
    case $directory in
        /*) ;;
        *) sync_error "$directory is no absolute path; correct the list"; return 1 ;;
    esac
    case $directory in
        / | *[\'\"\\\$\`]* | */../* | */..) sync_error "$directory is not replicated: name a directory below /, without .. and quotes"; return 1 ;;
    esac
    if [ ! -d "$directory" ]; then
        sync_error "$directory is not there; make it, or mount it"
        return 1
    fi
    # Whatever fstab would mount there has to be mounted.
    while read -r device point _ options _; do
        case $device in '' | \#*) continue ;; esac
        case $point in / | none | swap) continue ;; esac
        # At or above the directory; or below it, unless it is mounted only on demand.
        [[ $directory/ == "${point%/}"/* || ($point == "$directory"/* && ,$options, != *,noauto,*) ]] || continue
        if ! mountpoint -q -- "$point"; then
            sync_error "$point is not mounted: $directory is not pushed over a copy that may be full"
            return 1
        fi
    done < <(cat /etc/fstab 2>/dev/null)
    if [ ! -r "$directory" ] || [ ! -x "$directory" ]; then
        sync_error "$directory cannot be read by $(id -un)"
        return 1
    fi
}

# Has the daemon push the directory $1. $2: the site's options as one word.
# shellcheck disable=SC2317 # push_directory calls it.
hand_to_daemon() {
    "$DRCM" sync push "$push_list" "$(primary_node)" "$(backup_node)" --token "$token" --directory "$1" \
        --rules "$(checksum_of_options "$2" "$1")" --user "$BACKUP_USER" --to "${push_to//[][]/}" --ssh "$ssh" \
        --rsync "${rsync_command[*]}" "${rsync_options[@]/#/--option=}" ${sync_overwrite:+"$sync_overwrite"}
}

# $1: directory, $2: the site's options as one word. push_to: where to. push_with: the function that copies it.
push_directory() {
    local directory=${1%/} status=0 errors rsync_options rsync_command
    local ssh="${SSH:-ssh} -o BatchMode=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=10"
    ssh+=' -o ServerAliveInterval=10 -o ServerAliveCountMax=3'
    read -ra rsync_command <<<"${RYSNC:-rsync}"
    choose_options "$2" || return 0
    check_source "$directory" || return 0
    { errors=$("$push_with" "$directory" "$2" 2>&1 >&3) || status=$?; } 3>&1
    case $errors in
        "$SAYS_EMPTY"*) say_empty "$directory"; return 0 ;;
        "$SAYS_REFUSED"*) sync_error "$directory is not pushed: ${errors#"$SAYS_REFUSED"}"; return 0 ;;
    esac
    if only_attributes_failed "$status" "$errors"; then
        status=0
        errors="WARNING - $push_to could not store ACLs or extended attributes of $directory, so other users may have \
access to the copy; use a file system that has them. $(grep -m1 '^rsync:' <<<"$errors")"
    fi
    [ -z "$errors" ] || echo "$errors" >&2
    case $status:$errors in
        0:* | "$RSYNC_VANISHED":*) echo "INFO - $directory replicated to $push_to" ;;
        *"$SAYS_NO_TARGET"*) sync_error "${push_needs:-$directory} is not there on $push_to; make it, or mount it" ;;
        *"$SAYS_BUSY"*) sync_error "another push to $push_to is under way; the next run will do" ;;
        *"flock: cannot open"*"No such file"*)
            sync_error "$push_to has ended the push of $directory; if that repeats, the address leads to another" \
                "host: correct it in my_cluster_info.sh"
            ;;
        # When ssh ends before rsync has sent anything, rsync does not always pass its 255 on.
        255:* | *"Permission denied ("[a-z]* | *"Host key verification failed"*)
            sync_error "ssh to $BACKUP_USER@$push_to failed, see above; it needs a key without a passphrase in" \
                "authorized_keys, and the host key in known_hosts"
            ;;
        137:* | 143:*) sync_error "the push of $directory was ended: this node may push no longer" ;;
        *) sync_error "rsync of $directory to $push_to ended with $status" ;;
    esac
}

RsyncMirror() { push_directory "$1" "${RYSNCargs[*]:---delete}"; }
RsyncCopy() { push_directory "$1" "${RYSNCcopyargs[*]:-}"; }

# What the cluster says about the list $1, as variables; then more options of drcm sync begin.
ask_cluster() {
    local answer key value
    answer=$("$DRCM" sync begin "$1" "$(primary_node)" "$(backup_node)" --sets-aside "${@:2}" \
        ${sync_overwrite:+"$sync_overwrite"}) || {
        echo "ERROR - the cluster cannot be asked who may push, see above; nothing is replicated" >&2
        return 1
    }
    side='' active='' may_push='' why_not='' token='' own_lock=''
    while IFS='=' read -r key value; do
        case $key in
            side | active | may_push | why_not | token | own_lock) printf -v "$key" '%s' "$value" ;;
        esac
    done <<<"$answer"
}

# Prints the messages of the original scripts. Returns 1 if this node does not push.
may_push() {
    if [ "$side" = backup ]; then
        echo "Checking to see if failback sync flag exists"
        if [ "$active" != backup ]; then
            echo "We have no sync flag for $1 files"
            echo "No file sync to primary cluster node will be performed"
            return 1
        fi
        echo "We have a sync flag for $1 files"
    elif [ "$active" = backup ]; then
        echo "The file systems have failed over to the backup node"
        echo "No file sync to backup cluster node will be performed"
        sync_failures=1
        return 1
    fi
    [ "$may_push" = yes ] && return 0
    # The backup node waits for the primary one; everything else is a failure.
    case $side:$why_not in
        "backup:"*" is down") echo "No file sync to the other cluster node will be performed: $why_not" ;;
        *) sync_error "no file sync to the other cluster node will be performed: $why_not" ;;
    esac
    return 1
}

# Replicates the list $1. Ends the script: 0 done, or it is not for this node to do; 1 not done.
sync_list() {
    log_errors_of replicate_list "$1"
    exit
}

replicate_list() {
    local name=$1
    sync_failures=0 push_to='' push_needs='' push_with=hand_to_daemon push_list=$name
    read_cluster_info || exit 1
    BACKUP_USER=${CLUSTER_BACKUP_USER:-${BACKUP_USER:-}}
    require_settings PRIMARY_FILESYSTEMS_IP BACKUP_FILESYSTEMS_IP BACKUP_USER || exit 1
    for tool in "${RYSNC:-rsync}" "${SSH:-ssh}" flock mountpoint; do
        command -v "${tool%% *}" >/dev/null && continue
        echo "ERROR - $tool not found; install rsync, openssh-client and util-linux" >&2
        exit 1
    done
    find_lists "$name"
    ask_cluster "$name" --rules "$(revision_of_lists)" ${shared_list:+--shared} || exit 1
    if ! may_push "$name"; then
        # So that it is there to be edited, on both nodes.
        make_list "$name" || exit 1
        exit "$sync_failures"
    fi
    make_list "$name" || exit 1
    case $side in
        primary) push_to=${BACKUP_FILESYSTEMS_RSYNC_IP:-$BACKUP_FILESYSTEMS_IP} ;;
        *) push_to=${PRIMARY_FILESYSTEMS_RSYNC_IP:-$PRIMARY_FILESYSTEMS_IP} ;;
    esac
    # For the commands of a list, as in DataReel.
    # shellcheck disable=SC2034
    local SERVICENAME=$name BACKUPNODE=$push_to LOGfile
    LOGfile=$(log_file "${HOSTNAME%%.*}-$name-filesystem-sync")
    [ ${#sync_lists[@]} -gt 0 ] || sync_lists=("$(list_of "$name")")
    check_lists "${sync_lists[@]}"
    [ "$list_is_good" = yes ] || { end_list --failed; exit 1; }
    exec 9>>"$own_lock" || exit 1
    # The daemon runs the script too, and before a move there is no next run. So an earlier one is waited for.
    flock --timeout=30 9 ||
        { echo "ERROR - another push of $name is under way on this node; the next run will do" >&2; exit 1; }
    case $push_to in *:*) push_to="[$push_to]" ;; esac
    logged_in "$LOGfile" run_lists "${sync_lists[@]}"
    # Only a complete push makes the other node's copy a copy.
    case $? in
        0) end_list; exit ;;
        "$ONLY_MINOR") end_list && [ "${DRCM_ACTION:-}" = push ]; exit ;;
        *) end_list --failed; exit 1 ;;
    esac
}

end_list() {
    "$DRCM" sync end "$push_list" "$(primary_node)" "$(backup_node)" --token "$token" "$@" \
        ${sync_overwrite:+"$sync_overwrite"} >/dev/null || return 1
}

[ -z "${SERVICENAME:-}" ] || sync_list "${SERVICENAME/#otherfilesystems/other}"
