#!/bin/bash
# The options of a push, and how its result is read. Sourced by sync_file_system_include.sh.
# my_cluster_info.sh, the environment or a list may set these variables; the spelling is DataReel's:
#   RYSNCargs       more options for RsyncMirror, which then deletes only if they include --delete
#   RYSNCcopyargs   more options for RsyncCopy
#   RYSNC, SSH      the commands that run rsync and ssh on this node

RSYNC_PARTIAL=23
# Ends a circle of filter files.
MERGE_DEPTH_MAX=5

# The opening ones of word processors, in UTF-8.
TYPOGRAPHIC_QUOTES=$'\xe2\x80\x98|\xe2\x80\x9c|\xe2\x80\x9e'

# Sets the array words to the site's options $1. Quotes and braces count as in a shell, or rsync would take them for a
# part of a pattern, and overwrite what it should exclude. 1 with the reason: a quote is not closed, or is typographic.
split_options() {
    local lines word expanded=()
    if [[ " $1" =~ [[:space:]=]($TYPOGRAPHIC_QUOTES) ]]; then
        sync_error "RYSNCargs or RYSNCcopyargs has a typographic quote; write ' in its place"
        return 1
    elif [[ ! " $1" =~ [[:space:]={,][\'\"] ]]; then
        read -rd '' -a words <<<"$1" || :
    elif lines=$(xargs printf '%s\n' <<<"$1" 2>/dev/null); then
        mapfile -t words <<<"$lines"
    else
        sync_error "a quote in RYSNCargs or RYSNCcopyargs is not closed; close it, or write ? for a quote in a name"
        return 1
    fi
    for word in "${words[@]}"; do expand_braces "$word"; done
    words=("${expanded[@]}")
}

# Adds the words to the array expanded that a shell makes of $1, such as a.tmp and a.log of a.{tmp,log}.
expand_braces() {
    local list='^(.*)[{]([^{}]*,[^{}]*)[}](.*)$' before after values value
    if [[ ! $1 =~ $list ]]; then
        expanded+=("$1")
        return
    fi
    before=${BASH_REMATCH[1]} after=${BASH_REMATCH[3]}
    IFS=, read -ra values <<<"${BASH_REMATCH[2]},"
    for value in "${values[@]}"; do expand_braces "$before$value$after"; done
}

# Sets the array rsync_options from the site's options $1. 1 with the reason: one of them cannot be obeyed.
choose_options() {
    local word words why delay=--delay-updates
    split_options "$1" || return 1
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
    local rest named=$'--(exclude|include|files)-from[=\n]([^\n]+)(.*)'
    printf -v rest '%s\n' "${rsync_options[@]}"
    {
        echo "$1"
        while [[ $rest =~ $named ]]; do
            rest=${BASH_REMATCH[3]}
            cat -- "${BASH_REMATCH[2]}" || :
        done
        [[ ! ${rsync_options[*]} =~ \ -(-filter|-cvs-exclude|[[:alpha:]]*[fFC]) ]] || filters_of "$2" || :
    } </dev/null 2>/dev/null | cksum | cut -d ' ' -f 1
}

# Prints the filter rules that rsync reads for the directory $1 on either node. Their files may be in any folder, and
# name others. Newer versions of rsync print only the place of a rule, so this node's files are read too.
# shellcheck disable=SC2154 # push_directory sets the variables.
filters_of() {
    local line options
    choose_trial_options
    local list=("${rsync_command[@]}" --debug=FILTER2 --8-bit-output --list-only "${options[@]}")
    {
        "${list[@]}" -- "$1/" || :
        "${list[@]}" --remote-option=--debug=FILTER2 --rsh "$ssh" -- "$BACKUP_USER@$push_to:$(pattern_of "$1")/" || :
    } | LC_ALL=C grep -aE '^\[[a-z]+\] (add_rule|parse_filter_file.*\)$)' | LC_ALL=C sort |
        while IFS= read -r line; do
            echo "$line"
            [[ ! $line =~ parse_filter_file\((.*),.*, ]] || with_merged "${BASH_REMATCH[1]}" "$MERGE_DEPTH_MAX" || :
        done
}

# Prints the filter file $1 and those that it merges, up to the depth $2.
with_merged() {
    local merged
    [ "$2" -gt 0 ] && [ -f "$1" ] && cat -- "$1" || return 0
    sed -nE 's/^(merge|\.)[^ _]*[ _]//p' -- "$1" |
        while IFS= read -r merged; do with_merged "$merged" $(($2 - 1)); done
}

# Sets the array options to rsync_options for a run that only reports: it is not quiet, and skips and deletes nothing.
choose_trial_options() {
    local word
    options=()
    for word in "${rsync_options[@]}"; do
        [[ ! $word =~ ^-[[:alnum:]]+$ ]] || word=${word//[qu]/}
        case $word in --delete* | - | --update | --quiet) ;; *) options+=("$word") ;; esac
    done
}

# Prints a pattern that matches only the path $1. The other node expands wildcards, also in a destination.
pattern_of() { printf '%s\n' "$1" | LC_ALL=C sed 's/[[*?]/[&]/g'; }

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
