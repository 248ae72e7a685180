#!/bin/bash
# Finds, checks and runs the lists of directories. Sourced after utils_include.sh.
# shellcheck disable=SC2034,SC2154 # The callers set DRCMdir, and read list_is_good.

# The list of a script, by its name without _sync_list.sh.
list_of() { echo "$DRCMdir/my_cluster_conf/$1_sync_list.sh"; }
make_list() { make_settings "$(list_of "$1")" sync_list_template 'name the directories in it'; }

# Sets the array sync_lists to the filled-in lists of the script $1: the common one, then that of this host.
# Sets shared_list if a common one is among them.
find_lists() {
    local name names=("$1") list
    # DataReel's name for the list of sync_other.sh.
    [ "$1" != other ] || names+=(otherfilesystems)
    sync_lists=() shared_list=''
    for name in "${names[@]}"; do
        for list in "$(list_of "$name")" "$(list_of "${HOSTNAME%%.*}_$name")"; do
            if [ -e "$list" ] && { [ ! -r "$list" ] || ! is_blank "$list"; }; then
                sync_lists+=("$list")
                [ "$list" != "$(list_of "$name")" ] || shared_list=yes
            fi
        done
    done
}

# Prints a word that changes with each edit of sync_lists or my_cluster_info.sh, even with an undone one.
revision_of_lists() { LC_ALL=C stat -L -c %.9Z -- "$CFGFILE" "${sync_lists[@]}" 2>/dev/null | cksum | cut -d ' ' -f 1; }

# Runs the lists in one shell. Prints what is noted on descriptor 5 meanwhile, then "end". Pipes, subshells and
# background jobs of a list note there too, and are waited for. What a list itself prints goes to descriptor 4.
notes_of_lists() {
    local running_list
    for running_list in "$@"; do
        if plain_text "$running_list" | cmp -s -- - "$running_list"; then
            source_leniently "$running_list" 5>&1 >&4
        else
            source_leniently <(plain_text "$running_list") 5>&1 >&4
        fi
    done
    echo end
}

# Notes that line $1 of the running list is not understood. $2: why.
note_wrong() { echo "wrong $running_list, line $1: $2" >&5; }

# What RsyncMirror and RsyncCopy do while a list is checked. $1: which of them, $2: the line; then their arguments.
note_directory() {
    local name=$1 line=$2
    shift 2
    if [ $# = 1 ]; then echo directory >&5; else note_wrong "$line" "$name takes one directory, not $#"; fi
}

# $1: exit code of a command, $2: its file, $3: line, $4: text. 126 and 127 mean a path that is no program;
# other failures are the list's own affair. A list of another system is read from a pipe, /dev/fd/N.
note_failure() {
    case $1:$2 in 12[67]:"${running_list:-}" | 12[67]:/dev/fd/*) note_wrong "$3" "$4: this is no program" ;; esac
}

# Runs the lists without copying anything. Sets list_is_good to yes, or prints the lines that are not understood:
# a directory that is left out must not count as copied.
# Not to be called in a condition: there bash ignores that a command fails.
check_lists() {
    local list line notes usage='write RsyncMirror DIRECTORY or RsyncCopy DIRECTORY, one a line'
    list_is_good=no
    for list in "$@"; do check_settings "$list" || return 0; done
    # shellcheck disable=SC2317 # The list calls them.
    { notes=$(
        RsyncMirror() { note_directory RsyncMirror "${BASH_LINENO[0]}" "$@"; }
        RsyncCopy() { note_directory RsyncCopy "${BASH_LINENO[0]}" "$@"; }
        # Only the backup to shared storage has this one.
        if declare -F RsyncRotate >/dev/null; then
            RsyncRotate() { note_directory RsyncRotate "${BASH_LINENO[0]}" "${@:1:1}" "${@:3}"; }
        fi
        # A word that is no command, wherever it stands; it ends with 1, which the trap passes over.
        command_not_found_handle() { note_wrong "${BASH_LINENO[0]}" "$*: there is no such command"; return 1; }
        set -E
        trap 'note_failure $? "${BASH_SOURCE[0]}" "$LINENO" "$BASH_COMMAND"' ERR
        notes_of_lists "$@"
    ); } 4>/dev/null
    for list in "$@"; do
        line=$(plain_text "$list" | grep -nm1 '^[[:space:]]*Rsync\(Mirror\|Copy\|Rotate\)=') || continue
        notes+=$'\n'"wrong $list, line ${line%%:*}: ${line#*:}: a blank belongs before the directory, not ="
    done
    while IFS= read -r line; do
        printf '%s\n' "ERROR - ${line#wrong }; $usage" >&2
    done < <(grep '^wrong ' <<<"$notes")
    case $notes in
        *wrong\ *) ;;
        *directory*end* | *end*directory*) list_is_good=yes ;;
        *end*) echo "ERROR - $* names no directory; $usage" >&2 ;;
        *) echo "ERROR - $* ends the script that reads it, so the rest of it would be left out; remove exit" >&2 ;;
    esac
}

ONLY_MINOR=2

# Runs the lists. 1: a directory was not copied. ONLY_MINOR: all such directories are empty, or only of this host.
run_lists() {
    local notes
    { notes=$(notes_of_lists "$@"); } 4>&1
    [ "$notes" != end ] || return 0
    [ "$(grep -vx minor <<<"$notes")" != end ] || return "$ONLY_MINOR"
    return 1
}

sync_list_template() {
    cat <<'END'
# Directories to replicate, one a line. Both nodes need them before the first run.
# RsyncMirror makes an exact copy: files that are gone here are deleted on the other node.
##RsyncMirror /testfs
# RsyncCopy keeps files that are gone here.
##RsyncCopy /testfs
END
}
