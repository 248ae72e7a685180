#!/usr/bin/env bash
# postgres.sh [--steps NAME,...] PACKAGE.deb: does the jobs of docs/postgresql-daily.md on three hosts, while a client
# writes rows and records the acknowledged ones. After each step, all of them must be there, except for those that a
# restore or a recovery has given up. The trial ends after the first step that fails.
# The hosts (see manual.sh) have postgresql, pgbackrest, pgbouncer, sudo, cron and openssh-server.
# This machine has psql, python3 and openssl. The step upgrade needs PostgreSQL 18, and so does slots on Debian 12:
#   micromamba create -p DIR -c conda-forge postgresql=18; export DRCM_NEWER_POSTGRES=DIR
# Its minor release must not be older than that of the hosts: 18.6 cannot load the tables of 17.12.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and steps are called by name.
set -euo pipefail
# In the order in which they run. Each begins with a healthy cluster and the primary on n1.
steps=(settings restart switchover reinit pgbouncer tablespace tls backup backrest rehearse restore
    cancel recovery upgrade slots remote)
usage="postgres.sh [--steps NAME,...] PACKAGE.deb; the steps are: ${steps[*]}"
# shellcheck source=packaging/trials/chosen-steps.sh
. "$(dirname "$0")/chosen-steps.sh"
[[ " ${chosen[*]} " != *" slots "* ]] || chosen+=(upgrade)
package=$(readlink -f "${1:?$usage}")
# shellcheck source=packaging/trials/postgres-cluster.sh
. "$(dirname "$0")/postgres-cluster.sh"
# shellcheck source=packaging/trials/postgres-record.sh
. "$root/packaging/trials/postgres-record.sh"
# shellcheck source=packaging/trials/postgres-backups.sh
. "$root/packaging/trials/postgres-backups.sh"
# shellcheck source=packaging/trials/postgres-interruptions.sh
. "$root/packaging/trials/postgres-interruptions.sh"

figures=()

# measured WHAT [NOTE]: checks the rows, and notes the figures since the last call.
measured() {
    local longest
    until_writes direct
    longest=$(since $((mark - 5)) | longest_pause)
    mark=$(lines direct)
    check_rows "$1"
    figures+=("| $1 | $longest s | $(wc -l <"$work/acknowledged") | $lost | ${2-} |")
    printf '\n%s\n' "${figures[-1]}"
}

# The pause of this move counts for no figure.
back_to_n1() {
    [[ $(sql 1 'select pg_is_in_recovery()') == f ]] || switch_to 1
    until_writes direct
    mark=$(lines direct)
}

step_settings() {
    local report='dbname=shop user=report password=report'
    sql 1 "create role report login password 'report'"
    prints pg_hba.conf as_client "$report" 'select 1' || fail "the role report gets in without its line"
    add_rows <<ROWS
[CM_POSTGRES_SETTINGS]
shop, work_mem = 64MB
[CM_POSTGRES_HBA]
shop, host shop report $net.0/24 scram-sha-256
ROWS
    apply
    local began=$SECONDS k
    until_all_answer 'show work_mem' 64MB
    for k in 1 2 3; do
        until_true $patience "n$k lets the role report in" as_client "$report host=$net.1$k" 'select 1'
    done
    measured 'a setting and a line of pg_hba.conf' "on all nodes after $((SECONDS - began)) s"
}

step_restart() {
    local limit
    for limit in 200 50; do
        remove_rows max_connections
        printf '[CM_POSTGRES_SETTINGS]\nshop, max_connections = %s\n' $limit | add_rows
        apply_with_restart max_connections
        until_all_answer 'show max_connections' $limit
        until_healthy
        measured "\`restart --all\`, max_connections = $limit"
    done
    back_to_n1
}

step_switchover() {
    local k
    typed 3 'drcm postgres switchover shop n2 --dry-run' n2
    until_primary 1
    for k in 2 3 1; do
        switch_to $k
        measured "\`switchover\` to n$k"
    done
}

step_reinit() {
    local began=$SECONDS
    typed 3 'drcm postgres reinit shop n1' primary 1234
    typed 3 'drcm postgres reinit shop n2'
    until_healthy
    typed 2 "ls /var/lib/postgresql/$version/main.replaced-*/$(sql 1 "select pg_relation_filepath('orders')")"
    measured '`reinit`' "took $((SECONDS - began)) s"
    switch_to 2
    measured '`switchover` to the new copy'
    back_to_n1
}

# pgbouncer is on host 3, and the primary moves between the other two.
step_pgbouncer() {
    local k writer from errors longest
    start_pgbouncer "$address"
    pause_pgbouncer_in_moves
    from=${#background[@]}
    for writer in pooled{1..4}; do start_writer "$writer" "host=$net.13 port=6432"; done
    for k in 2 1 2 1; do switch_to $k; done
    for writer in pooled{1..4}; do until_writes "$writer"; done
    stop_writers "$from"
    errors=$(cat "$work"/pooled*.record | grep -c ' error ' || true)
    ((errors == 0)) || fail "clients of pgbouncer got errors: $(grep -h -m 1 ' error ' "$work"/pooled*.record)"
    longest=$(for writer in "$work"/pooled*.record; do longest_pause <"$writer"; done | sort -n | tail -n 1)
    measured 'four moves' "4 clients of pgbouncer: $errors errors, longest wait $longest s"
    remove_rows _move=
    apply
}

# A bind mount stands for the disk of the tablespace.
step_tablespace() {
    local k
    for k in 1 2 3; do
        on $k sh -ec 'install -d -o postgres -g postgres -m 700 /srv/disk; mkdir /srv/fast
            echo "/srv/disk /srv/fast none bind,nofail" >>/etc/fstab; systemctl daemon-reload; mount /srv/fast'
    done
    sql 1 "create tablespace fast owner app location '/srv/fast'" 'alter table written set tablespace fast'
    typed 3 'drcm postgres reinit shop n2'
    typed 2 'ls /srv/fast/drcm.copy-*/PG_*'
    until_healthy
    switch_to 2
    measured 'a tablespace with the rows: `reinit`, and `switchover` to that copy'
    back_to_n1

    typed 2 'umount --lazy /srv/fast'
    until_true $patience "the status names the tablespace" prints 'tablespace in .* is missing' on 3 drcm status
    typed 3 'drcm postgres status' 'tablespace' 0123
    typed 3 'drcm postgres switchover shop n2' 'tablespace' 1234
    until_primary 1
    until_status 3 '.databases[] | .is_list_in_force and [.copies[] | select(.is_awaited).node] == ["n3"]'
    measured 'n2 loses the disk of the tablespace'
    "$hosts" crash 1
    until_primary 3
    measured 'power cut of n1: n3 takes over, not n2'
    "$hosts" start 1 >&2
    typed 2 'mount /srv/fast'
    until_healthy
    switch_to 2
    measured '`switchover` to n2, with its disk again'
    back_to_n1
}

# give_certificate K NAME
give_certificate() {
    openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "/CN=$2" -addext "subjectAltName=DNS:$2" \
        -CA "$work/ca.crt" -CAkey "$work/ca.key" -keyout "$work/server.key" -out "$work/server.crt" 2>/dev/null
    tar -C "$work" -c ca.crt server.crt server.key |
        on "$1" sh -ec 'cd /etc/postgresql; tar -x; chown postgres: ca.crt server.crt server.key
            chmod 600 server.key'
}

step_tls() {
    local k level encrypted='select count(*) from pg_stat_replication join pg_stat_ssl using (pid) where ssl'
    openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=authority \
        -keyout "$work/ca.key" -out "$work/ca.crt" 2>/dev/null
    for k in 1 2 3; do
        give_certificate $k "${names[k]}"
        edit $k "/etc/postgresql/$version/main/postgresql.conf" '$a ssl = on' \
            "\$a ssl_cert_file = '/etc/postgresql/server.crt'" "\$a ssl_key_file = '/etc/postgresql/server.key'"
    done
    typed 3 'drcm postgres reload shop'
    for level in require verify-full; do
        remove_rows replication_tls
        shown $daily "TLS between the nodes" | sed "s/verify-full/$level/; /=require/s/, replication_ca.*//" | add_rows
        apply
        for k in 2 3; do
            until_true $patience "n$k receives WAL with $level" \
                prints "sslmode=$level" sql $k "select conninfo from pg_stat_wal_receiver where status = 'streaming'"
        done
        until_true $patience "both replicas are encrypted" prints '^2$' sql 1 "$encrypted"
        until_true $patience "the primary refuses the role drcm without TLS" \
            prints 'rejects.*no encryption' on 2 psql -w "host=$net.11 user=drcm replication=true sslmode=disable"
        until_healthy
        measured "replication_tls=$level"
    done

    give_certificate 2 stranger.example.com
    typed 3 'drcm postgres reload shop'
    until_true $patience "the status names the certificate" prints 'is for another name' on 3 drcm status
    give_certificate 2 "${names[2]}"
    typed 3 'drcm postgres reload shop'
    until_healthy
    typed 3 'drcm postgres reinit shop n2'
    until_healthy
    switch_to 2
    measured 'a certificate for another name is reported; then `reinit` and `switchover` with TLS'
    back_to_n1
}

# ran K...: a line for each run of the crontab on these hosts.
ran() {
    local k
    for k; do on "$k" find /var/lib/postgresql -maxdepth 1 -name 'ran-*' -printf '%f\n'; done
}

step_backup() {
    local k runs backups
    archive
    measured 'archiving is turned on, and a backup'
    echo "* * * * * postgres $backup --type=incr && touch ran-\$(date -Iminutes)" |
        put /etc/drcm/crontabs/backup 1 2 3
    grep '^backup, ' "$root/etc/examples/databases.cfg" | sed '1i [CM_CRONTABS]' | add_rows
    sed -i 's/$/, cron:backup/' "$work/rows/[CM_GROUPS]"
    apply
    until_true $patience "the crontab takes a backup on n1" prints ran- ran 1
    [[ -z $(ran 2 3) ]] || fail "the crontab has run beside a replica"
    switch_to 2
    until_true $patience "the crontab takes a backup on n2" prints ran- ran 2
    remove_rows '^backup, '
    sed -i 's/, cron:backup//' "$work/rows/[CM_GROUPS]"
    apply
    [[ -z $(ran 3 && ran 1 2 | sort | uniq -d) ]] || fail "the crontab has run on two nodes: $(ran 1 2 3)"
    runs=$(ran 1 2 | wc -l)
    backups=$(as_postgres 1 pgbackrest info | grep -c 'incr backup')
    ((runs == backups)) || fail "$runs runs of the crontab have left $backups backups"
    measured 'a crontab with a backup each minute, and `switchover`' "$runs minutes, $backups backups"
    back_to_n1
}

step_restore() {
    local began
    archive
    begin_era mistaken
    sql 1 'drop table orders'
    until_writes direct
    began=$SECONDS
    typed 1 "drcm postgres restore shop --to '$moment' --yes"
    until_primary 1
    until_writes direct
    give_up_era mistaken
    until_all_answer 'select count(*) from orders' $orders
    measured '`restore --to`' "on all nodes after $((SECONDS - began)) s; $given_up rows given up"
    typed 3 'drcm status' 'backups .*at risk' 0123
    take_backup 1
    until_healthy
}

# What the upgrade has to refuse, it refuses while the database serves.
step_upgrade() {
    local upgrade="drcm postgres upgrade shop $newer" checksum='select sum(hashtext(orders::text)) from orders'
    local before began from=${#background[@]}
    before=$(sql 1 "$checksum")
    if prints fast sql 1 'select spcname from pg_tablespace'; then
        typed 3 "$upgrade --yes" tablespace 1234
        sql 1 'alter table written set tablespace pg_default' 'drop tablespace fast'
        until_all_answer 'select count(*) from pg_tablespace' 2
    fi
    on_each install_newer
    if is_archiving && ! can_archive_newer; then
        typed 3 "$upgrade --yes" 'pgBackRest .* cannot archive' 1234
        stop_archiving
    fi
    sql "$(primary)" 'create view outdated as select wal_write from pg_stat_wal'
    typed 3 "$upgrade --yes" 'rejects VIEW public.outdated' 1234
    sql "$(primary)" 'drop view outdated'
    measured 'upgrades that are refused, and their remedies'
    back_to_n1

    typed 3 "$upgrade --check" 'All checks have passed'
    start_pgbouncer "$address" '*'
    printf '[CM_OPTIONS]\npostgres:shop, before_move_timeout=10\n' | add_rows
    pause_pgbouncer_in_moves
    start_writer upgrading "host=$net.13 port=6432"
    cancelled 1 "/usr/lib/postgresql/$newer/bin/pg_restore" '*--create*' "upgrade shop $newer --yes"
    measured '`cancel` in the middle of `pg_upgrade`'
    began=$SECONDS
    typed 3 "$upgrade --yes"
    until_writes upgrading
    stop_writers "$from"
    ! grep -m 1 ' error ' "$work/upgrading.record" || fail "the client of pgbouncer got an error"
    sed -i "s|$version/main|$newer/main|" "$work/rows/[CM_POSTGRES]"
    ! is_archiving || upgrade_stanza
    version=$newer
    until_all_answer "select current_setting('server_version_num')::int / 10000" "$newer"
    until_healthy
    until_all_answer "$checksum" "$before"
    measured "\`upgrade\` from $installed to $newer" "on all nodes after $((SECONDS - began)) s"
    switch_to 2
    measured '`switchover` to a copy of the new version'
    remove_rows _move
    apply
    back_to_n1
}

# subscriber STATEMENT: on a server of its own on host 3.
subscriber() { as_postgres 3 "/usr/lib/postgresql/$version/bin/psql" -XAtq -h /srv/consumers -p 5499 -c "$1"; }

start_consumers() {
    local programs=/usr/lib/postgresql/$version/bin feed="host=$address user=feed password=feed $timeouts"
    on 3 install -d -o postgres -g postgres /srv/consumers /srv/consumers/wal
    as_postgres 3 "$programs/initdb" --no-sync --auth=peer /srv/consumers/data >/dev/null
    on 3 systemd-run --quiet --unit=subscriber --uid=postgres "$programs/postgres" -D /srv/consumers/data \
        -p 5499 -k /srv/consumers --wal_retrieve_retry_interval=500ms --wal_receiver_timeout=5s
    on 3 systemd-run --quiet --unit=receiver --uid=postgres "$programs/pg_receivewal" -D /srv/consumers/wal \
        --slot=barman --synchronous --status-interval=1 -d "$feed"
    until_true $patience "the subscriber answers" subscriber 'select 1'
    subscriber 'create table written (id text primary key, era text)'
    subscriber "create subscription feed connection '$feed dbname=shop' publication feed with (failover)"
}

# consumed WHAT: both consumers have read on, all nodes have both slots, and the subscriber lacks no row.
consumed() {
    local position
    until_writes direct
    check_rows "$1"
    position=$(as_client "$app" 'select pg_current_wal_flush_lsn()')
    until_all_answer "select count(*) from pg_replication_slots where slot_name in ('barman', 'feed')
        and not temporary and coalesce(confirmed_flush_lsn, restart_lsn) >= '$position'" 2
    until_true $patience "the subscriber has every acknowledged row" subscriber_has_all
    until_healthy
    measured "$1" 'the subscriber is checked too'
}
subscriber_has_all() { [[ -z $(subscriber 'select id from written' | lacking) ]]; }

step_slots() {
    sql 1 "create role feed login replication password 'feed'" 'grant select on written to feed' \
        'create publication feed for table written'
    add_rows <<ROWS
$(shown $daily "Replication slots")
[CM_POSTGRES_SETTINGS]
shop, wal_level = logical
[CM_POSTGRES_HBA]
shop, host shop,replication feed $net.0/24 scram-sha-256
ROWS
    apply_with_restart wal_level
    back_to_n1
    start_consumers
    consumed 'a subscriber, and `pg_receivewal` on a physical slot'
    switch_to 2
    consumed '`switchover` with both'
    "$hosts" crash 2
    until_writes direct
    "$hosts" start 2 >&2
    consumed 'power cut of the primary with both'

    subscriber 'drop subscription feed'
    on 3 systemctl stop subscriber receiver
    remove_rows _slots=
    apply
    back_to_n1
}

# n3 is the other site. It is cut off before the first site is lost, so it lacks the newest rows.
step_remote() {
    local k before end began
    remote=3
    shown docs/postgresql.md "A copy at another site" | sed s/n4/n3/ | add_rows
    apply
    until_healthy
    typed 1 'drcm postgres switchover shop n3' 'remote' 1234
    before=$(lines direct)
    until_true $patience "n3 has the rows so far" \
        prints '^1$' sql 3 "select 1 from written where id = '$(acknowledged "$work/direct.record" | tail -n 1)'"
    "$hosts" cut 3
    sleep 3
    measured 'n3 becomes a remote copy, and is cut off'

    "$hosts" crash 1 &
    "$hosts" crash 2
    wait $!
    "$hosts" heal 3
    until_true $patience "both count as dead" on 3 drcm cluster recover --dry-run
    typed 3 'drcm postgres status' '' 0123
    [[ $(sql 3 'select pg_is_in_recovery()') == t ]] || fail "n3 has taken over by itself"
    end=$(lines direct)
    began=$SECONDS
    typed 3 'drcm cluster recover --yes'
    until_primary 3
    give_up "$before" "$end"
    measured 'the first site is lost: `cluster recover`' "serves after $((SECONDS - began)) s; $given_up rows given up"

    home=3 remote=
    remove_rows remote=
    apply
    for k in 1 2; do
        "$hosts" cut $k
        "$hosts" start $k >&2
        typed $k 'systemctl stop drcm; rm -rf /var/spool/drcm/*'
        copy 3 $k cm.cfg .auth
        "$hosts" heal $k
        typed $k 'systemctl start drcm'
    done
    until_true $patience "n3 has two replicas" \
        prints '^2$' sql 3 "select count(*) from pg_stat_replication where state = 'streaming' and sync_priority > 0"
    measured 'n1 and n2 return as replicas'
}

start_hosts 3
on_each install_on
begin_database
start_writer direct "host=$address"
mark=$(lines direct)
for step in "${steps[@]}"; do
    ((failures == 0)) || break
    [[ " ${chosen[*]} " == *" $step "* ]] || continue
    if [[ -z $newer ]] && [[ $step == upgrade || ($step == slots && $version -lt 17) ]]; then
        figures+=("| LEFT OUT: $step | | | | DRCM_NEWER_POSTGRES names no folder |")
        continue
    fi
    job "$step, after $SECONDS s"
    "step_$step"
done
((failures == 0)) || show_cluster

printf '\n| PostgreSQL %s | longest pause of writes | rows acknowledged so far | missing | |\n' "$installed"
printf '%s\n' '| --- | --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
