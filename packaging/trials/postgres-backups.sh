# shellcheck shell=bash disable=SC2154
# pgBackRest for the database of postgres-cluster.sh. The hosts have pgbackrest and openssh-server. They share no
# folder, so one of them has the repository, and reaches the primary at the address of the database.

: "${repository:=3}"
# For the account postgres on any host.
backup="ssh $net.1$repository pgbackrest --config=/etc/repository.conf --stanza=shop backup"

set_up_repository() {
    local k folder=/var/lib/postgresql/.ssh
    on 1 su - postgres -c 'mkdir -m 700 .ssh && cd .ssh && ssh-keygen -qN "" -t ed25519 -f id_ed25519 &&
        cp id_ed25519.pub authorized_keys'
    # The address of the database moves between hosts with different keys.
    printf '%s\n' 'StrictHostKeyChecking no' 'UserKnownHostsFile /dev/null' 'LogLevel ERROR' 'ServerAliveInterval 5' |
        put $folder/config 1
    for k in $(seq 2 "$repository"); do on 1 tar -cP $folder | on "$k" tar -xP; done
    for k in $(seq "$repository"); do on "$k" systemctl -q enable --now ssh; done
    on "$repository" install -d -o postgres -g postgres /mnt/backups
    shown "$daily" Backups | sed "s|/17/|/$version/|" >"$work/pgbackrest.conf"
    sed "1a start-fast=y\ncompress-type=lz4\nrepo1-bundle=y
        \$a pg1-host=$address" "$work/pgbackrest.conf" | put /etc/repository.conf "$repository"
    sed "/^repo1-retention/c repo1-host=$net.1$repository\nrepo1-host-user=postgres
        1a repo1-host-config=/etc/repository.conf" "$work/pgbackrest.conf" | put /etc/pgbackrest.conf 1 2 3
}

is_archiving() { prints '^on$' sql 1 'show archive_mode'; }

# take_backup K: pgBackRest knows its end only to the second, so no time in that second can be restored from it.
take_backup() {
    typed "$1" "sudo -u postgres $backup --type=full"
    sleep 1
}

# Follows the recipe up to the first backup, unless that is done. The primary is on n1 before and afterwards.
archive() {
    ! is_archiving || return 0
    set_up_repository
    typed 1 'cd /; sudo -u postgres pgbackrest --stanza=shop stanza-create'
    shown "$daily" Backups 2 | add_rows
    apply_with_restart archive_mode
    # The status is DEGRADED until the first backup, because the former primary did not archive.
    [[ $(primary) == 1 ]] || typed 3 'drcm postgres switchover shop n1'
    take_backup 1
    until_healthy
}

stop_archiving() {
    remove_rows archive_
    apply_with_restart archive_mode
    until_healthy
}

# Debian 13's pgBackRest knows PostgreSQL 18, and Debian 12's does not.
can_archive_newer() { dpkg --compare-versions "$(on 1 pgbackrest version | cut -d ' ' -f 2)" ge 2.55; }

# What the manual asks for after an upgrade from $version to $newer. The new backup must be good for a restore.
upgrade_stanza() {
    local k
    for k in 1 2 3; do edit $k /etc/pgbackrest.conf "s|/$version/|/$newer/|"; done
    edit "$repository" /etc/repository.conf "s|/$version/|/$newer/|"
    typed 1 'cd /; sudo -u postgres pgbackrest --stanza=shop stanza-upgrade'
    take_backup 1
    until_healthy
    typed 2 'drcm postgres restore shop --rehearse' 'has passed'
}

# archive_with COMMAND: applies that archive_command, with all other rows that were added.
archive_with() {
    remove_rows archive_command
    printf '[CM_POSTGRES_SETTINGS]\nshop, archive_command = %s\n' "$1" | add_rows
    apply
    until_true "$patience" "n1 archives with $1" prints "^$1\$" sql 1 'show archive_command'
}

# pgBackRest behind a script, and the state of the backups. It stays behind timeout and nice for the later steps.
step_backrest() {
    local plan='drcm postgres restore shop --to 1s --dry-run'
    archive
    echo 'exec pgbackrest --stanza=shop archive-push "$@"' | put /usr/local/bin/archive 1 2 3
    archive_with 'sh /usr/local/bin/archive %p'
    typed 1 "$plan" 'set the option pgbackrest' 1234
    printf '[CM_OPTIONS]\npostgres:shop, pgbackrest=pgbackrest --stanza=shop, backup_max_hours=1\n' | add_rows
    apply
    until_true "$patience" "n2 shows the last backup" \
        holds '.databases[0].backups.newest != null' on 2 drcm status
    typed 2 'drcm postgres status' 'The last good backup ended'
    typed 1 "$plan"
    remove_rows backup_max_hours
    archive_with 'timeout 600 nice pgbackrest --stanza=shop archive-push %p'
    typed 1 "$plan"
    until_healthy
    measured 'pgBackRest behind a script, and the state of the backups'
}

# The rehearsals discard no rows, so they also try the other targets while the client writes.
step_rehearse() {
    local rehearse='drcm postgres restore shop --rehearse' lsn xid data began took
    archive
    began=$SECONDS
    typed 2 "$rehearse" 'has passed'
    took=$((SECONDS - began))
    data=$(sql 1 'show data_directory')
    lsn=$(sql 1 'create database crm' "select pg_create_restore_point('with crm')" 'drop database crm')
    xid=$(as_postgres 1 "/usr/lib/postgresql/$version/bin/pg_waldump" -p "$data/pg_wal" -s "$lsn" -r Database -n 1 \
        -t "$(sql 1 'select timeline_id from pg_control_checkpoint()')" | sed -n 's/.* tx: *\([0-9]*\),.*/\1/p')
    typed 2 "$rehearse --before-xid $xid" 'before the drop of the database crm'
    typed 1 "$rehearse --to-point 'with crm' --repo 1" 'has passed'
    typed 2 "$rehearse --to-lsn 0/1" 'is too early' 1
    typed 2 'drcm events tail --type database.rehearsed' 'has passed'
    on 2 test ! -e "$data.rehearsal" || fail "the rehearsal has left its folder"
    measured "\`restore --rehearse\`" "$took s"
}
