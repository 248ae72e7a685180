#!/bin/bash
# Backs up the directories of all *_sync_list.sh to BACKUP_STORAGE_LOCATION/CLUSTER_NAME/DIR on BACKUP_STORAGE_SERVER (my_cluster_info.sh), from the
# node that serves them, so that there is one backup and not one of each node. RsyncMirror and RsyncCopy mean there what they mean between the nodes.
# RsyncRotate DIR [30] mirrors to Rotating/N/DIR there; N is the day of the week, or with 30 the day of the month.
# After a move or the loss of a disk, this node may lack files that only the backup still has. So until a backup is
# complete again, what it deletes or overwrites is kept in a folder .drcm-aside there.
# usage: backup_to_shared_storage.sh, as BACKUP_USER, from cron of both nodes. Exit: 0 done, or it is not for this node to do; 1 not done, with the reason.
set -u
unset SERVICENAME

# shellcheck source-path=SCRIPTDIR source=sync_file_system_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/sync_file_system_include.sh" || exit 1
# shellcheck source-path=SCRIPTDIR source=set_aside_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/set_aside_include.sh" || exit 1

RsyncMirror() { back_up_directory "$1" "${RYSNCargs[*]:---delete}"; }
RsyncCopy() { back_up_directory "$1" "${RYSNCcopyargs[*]:-}"; }

# Folders with files that were set aside are neither copied nor deleted, wherever they lie.
ASIDE_PATTERN='*.drcm-aside-*/'

# 1 with the reason: the directory $1 is empty, as a missing mount would be. A new file system has only lost+found.
check_not_empty() {
    [ -z "$(ls -A --ignore=lost+found -- "$1")" ] || return 0
    say_empty "$1"
    return 1
}

# Copies the directory $1 to the storage server. push_keeps: a folder below push_base for what is replaced.
# shellcheck disable=SC2154,SC2317 # push_directory sets the variables, and calls it.
copy_to_storage() {
    local status=0 check="{ test -d '$push_needs' || { echo '$SAYS_NO_TARGET' >&2; exit 1; }; }"
    local remote_options=(--rsh "$ssh" --rsync-path "$check && mkdir -p '$push_base' && rsync")
    local rsync_options=(--filter="P $ASIDE_PATTERN" --exclude="$ASIDE_PATTERN" "${rsync_options[@]}")
    "${rsync_command[@]}" "${rsync_options[@]}" --relative ${push_keeps:+--backup --backup-dir="$push_keeps" --suffix=} \
        "${remote_options[@]}" -- "$1/" "$BACKUP_USER@$push_to:$(pattern_of "$push_base")/" || status=$?
    case $status in
        0 | "$RSYNC_PARTIAL" | "$RSYNC_VANISHED")
            [ -z "$push_keeps" ] || keep_leftovers "$1" "$push_base/$push_keeps$1" || status=1
            ;;
    esac
    return "$status"
}

# Prints a line that changes with each move, and when the directory $1 or a file system in it is another one.
identity_of() {
    local real point
    real=$(realpath -m -- "$1")
    echo "$side $token $(
        { echo "$real"; cut -d ' ' -f 2 /proc/self/mounts | sed 's/\\/&0/g' | sort; } | while IFS= read -r point; do
            printf -v point %b "$point"
            [[ $point/ != "$real"/* ]] || stat -c '%n %i %.9W' -- "$point" 2>/dev/null
        done | cksum)"
}

# $1: directory, $2: the site's options as one word.
back_up_directory() {
    local identity push_keeps=$kept
    check_source "${1%/}" && check_not_empty "${1%/}" || return 0
    identity=$(identity_of "$1")
    ! grep -qxF -- "$identity" <<<"$recorded" || push_keeps=''
    echo "$identity" >>"$identities"
    push_directory "$@"
}

RsyncRotate() {
    local day
    if [ "${2:-}" = 30 ]; then day=$(date -u +%d); else day=$(date -u +%w); fi
    local push_base=$push_base/Rotating/$day
    RsyncMirror "$1"
}

on_storage() {
    local ssh
    read -ra ssh <<<"${SSH:-ssh}"
    "${ssh[@]}" -n -o BatchMode=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 \
        "$BACKUP_USER@$BACKUP_STORAGE_SERVER" "$1"
}

# Names the folders $1 of this run that have files, and removes the others.
report_kept() {
    local folder
    while IFS= read -r folder; do
        echo "WARNING - the backup had files that this node lacks, or other versions of them. They are kept in" \
            "$folder on $BACKUP_STORAGE_SERVER; delete that folder when you need none of them" >&2
    done < <(on_storage "for d in '$push_base/$1' '$push_base'/Rotating/*/'$1'; do
        find \"\$d\" -depth -type d -empty -delete; rmdir \"\${d%/*}\"; ls -d \"\$d\"; done 2>/dev/null")
}

back_up() {
    local list lists=() kept record recorded identities
    sync_failures=0
    read_cluster_info || return 1
    require_settings CLUSTER_NAME BACKUP_STORAGE_SERVER BACKUP_STORAGE_LOCATION BACKUP_USER PRIMARY_FILESYSTEMS_IP BACKUP_FILESYSTEMS_IP || return 1
    if [[ $CLUSTER_NAME == */* || $CLUSTER_NAME$BACKUP_STORAGE_LOCATION =~ [[:space:]\'] ]]; then
        echo "ERROR - CLUSTER_NAME and BACKUP_STORAGE_LOCATION may have no blanks and quotes, CLUSTER_NAME no slash" >&2
        return 1
    fi
    ask_cluster shared_storage || return 1
    if [ "$side" != "$active" ]; then
        echo "INFO - the file systems are not served from this node, no backup from here${why_not:+: $why_not}"
        return 0
    fi
    # What push_directory needs to know.
    export push_to=$BACKUP_STORAGE_SERVER push_needs=$BACKUP_STORAGE_LOCATION push_base=$BACKUP_STORAGE_LOCATION/$CLUSTER_NAME
    export push_with=copy_to_storage
    case $push_to in *:*) push_to="[$push_to]" ;; esac
    for list in "$DRCMdir"/my_cluster_conf/*_sync_list.sh; do
        # The sync_*.sh write lists that nobody may need.
        if [ ! -e "$list" ] || is_blank "$list"; then continue; fi
        check_lists "$list"
        [ "$list_is_good" = yes ] || return 1
        lists+=("$list")
    done
    [ ${#lists[@]} -gt 0 ] || { echo "ERROR - no *_sync_list.sh in $DRCMdir/my_cluster_conf names a directory; the sync_*.sh write them" >&2; return 1; }
    # If the record cannot be read, files are kept.
    record=$push_base/.drcm-token kept=.drcm-aside/$(date -u +%Y%m%dT%H%M%SZ)-$$
    recorded=$(on_storage "cat '$record'" 2>/dev/null)
    # The lists run in a subshell.
    identities=$(mktemp) || return 1
    for list in "${lists[@]}"; do run_lists "$list" || sync_failures=$((sync_failures + 1)); done
    identities=$(cat -- "$identities" && rm -- "$identities")
    [ "$identities" = "$recorded" ] || report_kept "$kept"
    # A run that has failed adds no directory to the record, but drops those that it found missing or empty.
    [ "$sync_failures" = 0 ] || identities=$(grep -xF -- "$recorded" <<<"$identities")
    [ "$identities" = "$recorded" ] || on_storage "echo '$identities' >'$record'" || return 1
    [ "$sync_failures" = 0 ]
}

log_errors_of back_up
