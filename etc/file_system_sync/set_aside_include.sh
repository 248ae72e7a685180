#!/bin/bash
# Keeps what a push would destroy on the other node. Sourced by sync_file_system_include.sh.
# Before each directory, drcm names a folder there, unless that copy is shown to be an older state of this one.
# shellcheck disable=SC2034,SC2154 # The variables are shared with the including script.

# Folders with files that were set aside are neither copied nor deleted, wherever they lie.
ASIDE_PATTERN='*.drcm-aside-*/'
# A file takes up to one block more than its size.
BLOCK_BYTES=4096

# Asks whether the directory $1 may be pushed, and sets aside and aside_room. 1 with the reason: it may not.
begin_directory() {
    local begun=$token token side active may_push why_not peer_lock own_lock new_list=--new-list
    # Earlier releases read only this list, so their complete pushes show nothing about the other directories.
    [ "${running_list:-}" != "$(list_of "$push_list")" ] || new_list=''
    ask_cluster "$push_list" --directory "$1" --rules "$rules" --user "$BACKUP_USER" ${new_list:+"$new_list"} ||
        why_not='the cluster cannot be asked'
    [ "${may_push:-}" = yes ] && [ "$token" = "$begun" ] && return 0
    sync_error "$1 is not pushed: ${why_not:-the resources have moved meanwhile}"
    return 1
}

# Reports that the directory $1 is complete.
end_directory() {
    local answer folder
    if ! answer=$("$DRCM" sync end "$push_list" "$(primary_node)" "$(backup_node)" --token "$token" --directory "$1" \
        --rules "$rules" ${sync_overwrite:+"$sync_overwrite"}); then
        sync_error "$1 was copied, but $push_to could not record it, see above"
        return 0
    fi
    folder=$(sed -n 's/^aside=//p' <<<"$answer")
    [ -z "$folder" ] || echo "INFO - the files that the push has replaced are in $folder on $push_to"
}

# Prints a pattern that matches only the path $1. The other node expands wildcards, also in a destination.
pattern_of() { printf '%s\n' "$1" | LC_ALL=C sed 's/[[*?]/[&]/g'; }

# Prints what a copy of the directory $1 in the opposite direction would do, with more options of rsync.
try_backwards() {
    local options
    choose_trial_options
    "${rsync_command[@]}" --dry-run "${options[@]}" "${@:2}" "${remote_options[@]}" \
        -- "$BACKUP_USER@$push_to:$(pattern_of "${push_base:-}$1")/" "$1/"
}

# 1 with the reason: the files that a push of $1 would set aside do not fit into aside_room.
check_room() {
    local directory=$1 counted files bytes
    counted=$(try_backwards "$directory" --stats --no-h 2>&1) || :
    files=$(sed -n 's/^Number of regular files transferred: \([0-9]*\).*/\1/p' <<<"$counted")
    bytes=$(sed -n 's/^Total transferred file size: \([0-9]*\).*/\1/p' <<<"$counted")
    if [ -z "$files" ] || [ -z "$bytes" ]; then
        sync_error "cannot measure what a push of $directory would replace on $push_to: ${counted:-rsync is quiet}"
        return 1
    fi
    bytes=$((bytes + files * BLOCK_BYTES))
    [ "$bytes" -gt "$aside_room" ] || return 0
    sync_error "$push_to has no room in ${aside%/*} to keep the $bytes bytes that the push would replace;" \
        "make room there, or move those files out of $directory on $push_to"
    return 1
}

# Gives each file in $1 on the other node that still differs after a push a second name in the folder $2.
# They may exist only there, and a later push may bring other files with the same names. 1 with the reason: not done.
keep_leftovers() {
    local names keep=(rsync --archive --ignore-existing --from0 --files-from=-) host=${push_to//[][]/}
    local there=${push_base:-}$1
    # A push that writes into a file would change it under both names.
    [[ " ${rsync_options[*]} " != *' --delay-updates '* ]] || keep+=("--link-dest=$there/")
    # A folder that cannot be read is not written to either.
    if names=$(try_backwards "$1" --out-format='keep %n') || [ $? = "$RSYNC_PARTIAL" ]; then
        # rsync prints an unusual byte as \#ooo, and skips a name that begins like a comment.
        names=$(LC_ALL=C sed -nE '/\/$/d; s/\\/&&/g; s/\\\\#([0-7]{3})/\\0\1/g; s|^keep |./|p' <<<"$names")
        [ -n "$names" ] || return 0
        xargs -d '\n' printf '%b\0' <<<"$names" |
            $ssh "$BACKUP_USER@$host" "umask 077 && mkdir -p ${2@Q} && ${keep[*]@Q} '$there/' ${2@Q}/" && return 0
    fi
    sync_error "files that only $push_to has in $1 could not be kept in ${2%/*}, see above"
    return 1
}

# Do the messages $1 say that a file could not be set aside? rsync leaves it in place then, and may exit with 0.
has_not_kept() { grep -qE 'keep_backup failed|make_backup|backup mkdir' <<<"$1"; }
