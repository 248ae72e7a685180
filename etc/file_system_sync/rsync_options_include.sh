#!/bin/bash
# The options of a push, and how its result is read. Sourced by sync_file_system_include.sh.
# my_cluster_info.sh, the environment or a list may set these variables; the spelling is DataReel's:
#   RYSNCargs       more options for RsyncMirror, which then deletes only if they include --delete
#   RYSNCcopyargs   more options for RsyncCopy
#   RYSNC, SSH      the commands that run rsync and ssh on this node

RSYNC_PARTIAL=23

# Sets the array rsync_options from the site's options $1. 1 with the reason: one of them cannot be obeyed.
choose_options() {
    local word words why delay=--delay-updates
    read -rd '' -a words <<<"$1"
    # Without --numeric-ids, rsync maps owners and the entries of ACLs by name.
    rsync_options=(--archive --hard-links --acls --xattrs --sparse --force --protect-args --timeout=60)
    # Nodes compare nanoseconds, or a change of the same size just after a push would never be copied.
    [ -z "${push_list:-}" ] || rsync_options+=(--modify-window=-1)
    for word in "${words[@]}"; do
        why=$(why_refused "$word")
        if [ -n "$why" ]; then
            sync_error "remove $word from RYSNCargs or RYSNCcopyargs: $why"
            return 1
        fi
        case $word in
            # Nothing is deleted before all new files have arrived.
            --del | --delete | --delete-before | --delete-during | --delete-after) word=--delete-delay ;;
            --inplace | --append | --append-verify) delay='' ;;
        esac
        rsync_options+=("$word")
    done
    rsync_options+=(${delay:+"$delay"} ${BACKUP_SYNC_KBPS:+--bwlimit="$BACKUP_SYNC_KBPS"})
}

# Prints a checksum of the site's options $1, and of the files with patterns that they use for the directory $2.
# When it changes, a push may replace files that earlier pushes have left alone.
checksum_of_options() {
    local named='(--(exclude|include|files)-from[= ]+|(--filter[= ]+|-f *)(merge|\.)[^_ ]*_)([^ ]+)(.*)'
    local in_folders='(--filter[= ]+|-f *)(dir-merge|:)[^_ ]*_([^ ]+)(.*)' options=" ${1//[[:space:]]/ }" rest
    [[ ! $options =~ \ -[[:alpha:]]*F ]] || options+=' -f :_.rsync-filter'
    [[ ! $options =~ \ -([[:alpha:]]*C|-cvs-exclude) ]] || options+=' -f :_.cvsignore'
    {
        echo "$1"
        rest=$options
        while [[ $rest =~ $named ]]; do
            rest=${BASH_REMATCH[6]}
            cat -- "${BASH_REMATCH[5]}" || :
        done
        rest=$options
        while [[ $rest =~ $in_folders ]]; do
            rest=${BASH_REMATCH[4]}
            find "$2/" -name "${BASH_REMATCH[3]##*/}" -xtype f -exec cksum {} + | LC_ALL=C sort || :
        done
    } </dev/null 2>/dev/null | cksum | cut -d ' ' -f 1
}

# Prints why a push cannot have the option $1, or nothing.
why_refused() {
    local option=$1
    # One of several letters, as in -avn.
    if [[ $option =~ ^-[A-Za-z]*([ne])[A-Za-z]*$ ]]; then option=-${BASH_REMATCH[1]}; fi
    case ${option%%=*} in
        -n | --dry-run | --list-only | --only-write-batch) echo 'it copies nothing, but the push would count' ;;
        --remove-source-files | --remove-sent-files) echo 'it deletes the files that this node serves' ;;
        -e | --rsh) echo 'set the variable SSH to the command instead' ;;
        --rsync-path) echo 'the script chooses the command on the other node, so that drcm can end a push' ;;
    esac
}

# Did rsync, with exit code $1 and messages $2, copy everything but ACLs or extended attributes?
# Its messages name the function that failed.
only_attributes_failed() {
    local attribute='^rsync: (\[(receiver|generator)\] )?(set_acl|rsync_xal_set|copy_xattrs): '
    [ "$1" = "$RSYNC_PARTIAL" ] && grep -qE "$attribute" <<<"$2" &&
        ! grep -vE "$attribute" <<<"$2" | grep -qE '^(rsync:|ERROR|IO error|cannot |could not |symlink has no)'
}
