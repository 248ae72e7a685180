#!/bin/bash
# What the scripts share that give an interface an address by a whole profile: one with the address and one without it lie ready in
# my_cluster_conf. They source it from beside them, set "entry", the one of the list that counts, and have "apply_profile", which makes the system
# read the profile.
set -u

# shellcheck source-path=SCRIPTDIR source=ipaddr_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/ipaddr_include.sh" || exit 1
# shellcheck disable=SC2034  # for ipaddr_include.sh
has_names=1

entry=''

conf=${DRCMdir:-/etc/drcm}/my_cluster_conf

# Sets entry, and device after it: the first entry of the list that has a file in directory $1, with a name that begins with $2 and ends in $3.
choose_file() {
    local -a list
    IFS='|' read -r -a list <<<"$interfaces"
    for entry in "${list[@]}"; do
        if [ -n "$entry" ] && [ -f "$1/$2$entry$3" ]; then
            device=${entry%%:*}
            return 0
        fi
    done
    return 1
}

# Sets profile and the two templates of this host, for the entry of the list that was chosen.
name_templates() {
    local host
    profile=$1
    host=$(uname -n)
    start_template=$conf/${host%%.*}_start_backup_ip_$entry
    stop_template=$conf/${host%%.*}_stop_backup_ip_$entry
}

# Is this very address in the file? 10.0.0.1 is not in a file that has 10.0.0.11 only.
names_address() {
    local pattern=${address//./\\.}
    grep -v '^[[:space:]]*#' -- "$1" 2>/dev/null | grep -qiE "(^|[^0-9a-f:.])$pattern([^0-9a-f:.]|\$)"
}

# Both, also for a start: what cannot be taken back must not begin.
check_templates() {
    local template
    for template in "$start_template" "$stop_template"; do
        [ -f "$template" ] || fail "Missing file: $template. To create a template run: cp $profile $template, and edit it"
        [ -r "$template" ] || fail "$template cannot be read; give $(id -un) the right to"
    done
    names_address "$start_template" || fail "$start_template does not have $address; it would not start it: edit it"
    ! names_address "$stop_template" || fail "$stop_template has $address; it would not stop it: edit it"
}

# A profile that is neither of the templates has somebody's changes, which are nowhere else. It gets a second name,
# which needs no room on the disk, and which the system ignores because it begins with a dot.
keep_edited_profile() {
    local kept
    ! cmp -s -- "$profile" "$start_template" && ! cmp -s -- "$profile" "$stop_template" || return 0
    kept=${profile%/*}/.${profile##*/}.drcm-old-$(sha256sum <"$profile" | cut -c 1-8)
    [ -e "$kept" ] || ln -L -- "$profile" "$kept" || cp -p -- "$profile" "$kept" || return 1
    echo "$me: $profile differs from both templates; it is kept as $kept" >&2
}

# A copy that is complete, or none: nobody may read half a profile. It keeps the mode of the profile, which may hold secrets.
install_profile() {
    local temporary=${profile%/*}/.${profile##*/}.drcm
    rm -f -- "$temporary"
    if ! keep_edited_profile || ! (umask 077 && cat -- "$1" >"$temporary") ||
        ! chmod --reference="$profile" -- "$temporary" ||
        ! chown --reference="$profile" -- "$temporary" || ! mv -fT -- "$temporary" "$profile"; then
        rm -f -- "$temporary"
        fail "$profile could not be written; look for a full or read-only file system"
    fi
}

start_by_profile() {
    check_templates
    ! is_in_place || return 0
    install_profile "$start_template"
    if apply_profile && holders | grep -q "^$device "; then return 0; fi
    # Nothing stays half done: at the next boot the address would come up all the same.
    install_profile "$stop_template"
    apply_profile
    fail "$address did not come up on $device with $start_template; its messages are above"
}

stop_by_profile() {
    if ! names_address "$profile"; then
        remove_address
        return 0
    fi
    if [ ! -r "$stop_template" ] || names_address "$stop_template"; then
        # Off the interface at least.
        remove_address
        fail "$profile has $address and would bring it back, and $stop_template is missing, cannot be read or has it too: correct both"
    fi
    install_profile "$stop_template"
    apply_profile || echo "$me: the new profile was not applied; $address is taken from the interface by ip" >&2
    remove_address
}
