#!/bin/bash
# Keeps what a backup would destroy on the storage server. Sourced by backup_to_shared_storage.sh.
# shellcheck disable=SC2154 # The variables are shared with the including script.

# Gives each file in $1 on the server that still differs after a push a second name in the folder $2.
# They may exist only there, and a later push may bring other files with the same names. 1 with the reason: not done.
keep_leftovers() {
    local names keep=(rsync --archive --ignore-existing --from0 --files-from=-) host=${push_to//[][]/}
    local there=$push_base$1 options
    choose_trial_options
    # A push that writes into a file would change it under both names.
    [[ " ${rsync_options[*]} " != *' --delay-updates '* ]] || keep+=("--link-dest=$there/")
    # A folder that cannot be read is not written to either.
    if names=$("${rsync_command[@]}" --dry-run "${options[@]}" --out-format='keep %n' "${remote_options[@]}" \
        -- "$BACKUP_USER@$push_to:$(pattern_of "$there")/" "$1/") || [ $? = "$RSYNC_PARTIAL" ]; then
        # rsync prints an unusual byte as \#ooo, and skips a name that begins like a comment.
        names=$(LC_ALL=C sed -nE '/\/$/d; s/\\/&&/g; s/\\\\#([0-7]{3})/\\0\1/g; s|^keep |./|p' <<<"$names")
        [ -n "$names" ] || return 0
        xargs -d '\n' printf '%b\0' <<<"$names" |
            $ssh "$BACKUP_USER@$host" "umask 077 && mkdir -p ${2@Q} && ${keep[*]@Q} '$there/' ${2@Q}/" && return 0
    fi
    echo "ERROR - files that only $push_to has in $1 could not be kept in ${2%/*}, see above" >&2
    return 1
}
