#!/bin/bash
# Fails the cluster and its two-way file systems over to the backup node: replicates once more, then stops the cluster here.
# usage: manual_fs_failover.sh, on the primary node, as BACKUP_USER; it asks before it begins.
# To fail back, start the cluster here again. Exit: 0 failed over, or this is the backup node; 1 not failed over, nothing was stopped.
set -u

here=$(dirname -- "${BASH_SOURCE[0]}")
# shellcheck source-path=SCRIPTDIR source=utils_include.sh
. "$here/utils_include.sh" || exit 1
# shellcheck source-path=SCRIPTDIR source=../file_system_sync/sync_lists_include.sh
. "$here/../file_system_sync/sync_lists_include.sh" || exit 1

fail() { echo "ERROR - $*" >&2; exit 1; }

stop_cluster() {
    if [ -d /run/systemd/system ]; then
        systemctl stop drcm_server
    elif command -v service >/dev/null; then
        service drcm_server stop
    else
        /etc/init.d/drcm_server stop
    fi
}

read_cluster_info || exit 1
require_settings PRIMARY_FILESYSTEMS_IP PRIMARY_FILESYSTEMS_ETH BACKUP_FILESYSTEMS_IP BACKUP_FILESYSTEMS_ETH BACKUP_USER || exit 1
if [ "$("$here/is_backup_fs.sh")" = TRUE ]; then
    echo "INFO - We are on the backup node, no action taken"
    exit 0
fi
[ "$("$here/is_primary_fs.sh")" = TRUE ] || fail "We are not on the primary node, no action taken: $PRIMARY_FILESYSTEMS_ETH has no address $PRIMARY_FILESYSTEMS_IP"
case $("$here/fs_has_failedover.sh") in
    FALSE) ;;
    TRUE) fail "Cluster has failed over, no action taken" ;;
    *) fail "Cluster is in unknown state, no action taken" ;;
esac
[ "$(id -un)" = "$BACKUP_USER" ] || fail "You must be $BACKUP_USER to run this script"

echo "Failing over DRCM cluster and 2-way file system sync to backup node"
echo -n "Are you sure you want to continue (yes/no)> "
answer=''
read -r answer
if [ "$answer" != yes ]; then
    echo "Exiting script with no action taken"
    exit 1
fi
echo "Backing up 2-way file systems from primary to backup node"
# The site's own scripts count too.
for script in "$DRCMdir"/file_system_sync/sync_*.sh; do
    name=${script##*/sync_} name=${name%.sh}
    # What has no list, or one that nobody has filled in, replicates nothing.
    find_lists "$name"
    [ ${#sync_lists[@]} -gt 0 ] || continue
    "$script" ||
        fail "sync_$name.sh failed: the backup node does not have the latest files. The cluster goes on here; see the messages above"
done
echo "Stopping the DRCM cluster service"
stop_cluster || fail "the cluster service could not be stopped; see the message above"
echo "The DRCM cluster and 2-way file systems have failed over to secondary node"
echo "To fail back to primary, restart the drcm_server service on this node"
