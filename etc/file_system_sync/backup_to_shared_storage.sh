#!/bin/bash
# Backs up the directories of all *_sync_list.sh to BACKUP_STORAGE_LOCATION/CLUSTER_NAME/DIR on BACKUP_STORAGE_SERVER (my_cluster_info.sh), from the
# node that serves them, so that there is one backup and not one of each node. RsyncMirror and RsyncCopy mean there what they mean between the nodes.
# usage: backup_to_shared_storage.sh, as BACKUP_USER, from cron of both nodes. Exit: 0 done, or it is not for this node to do; 1 not done, with the reason.
set -u
unset SERVICENAME

# shellcheck source-path=SCRIPTDIR source=sync_file_system_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/sync_file_system_include.sh" || exit 1

back_up() {
    local list lists=()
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
    export push_by="mkdir -p '$push_base' && rsync"
    case $push_to in *:*) push_to="[$push_to]" ;; esac
    for list in "$DRCMdir"/my_cluster_conf/*_sync_list.sh; do
        # The sync_*.sh write lists that nobody may need.
        if [ ! -e "$list" ] || is_blank "$list"; then continue; fi
        check_lists "$list"
        [ "$list_is_good" = yes ] || return 1
        lists+=("$list")
    done
    [ ${#lists[@]} -gt 0 ] || { echo "ERROR - no *_sync_list.sh in $DRCMdir/my_cluster_conf names a directory; the sync_*.sh write them" >&2; return 1; }
    for list in "${lists[@]}"; do run_lists "$list" || sync_failures=$((sync_failures + 1)); done
    [ "$sync_failures" = 0 ]
}

log_errors_of back_up
