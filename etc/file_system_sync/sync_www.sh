#!/bin/bash
# Replicates directories of web servers: those of my_cluster_conf/www_sync_list.sh, between the primary and the backup node.
# usage: sync_www.sh, as BACKUP_USER, from cron of both nodes. Exit: 0 done, or it is not for this node to do; 1 not done, with the reason.
set -u
unset SERVICENAME

# shellcheck source-path=SCRIPTDIR source=sync_file_system_include.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/sync_file_system_include.sh" || exit 1

sync_list www
