# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# docs/databases.md, without replicas.

shared_disk() {
    local disk=/dev/disk/by-id/scsi-360014 version
    version=$(on 1 ls /usr/lib/postgresql)
    sql() { "$hosts" client psql "host=$net.51 user=shop password=shop dbname=postgres connect_timeout=2" -Atc "$1"; }
    share_disk $disk || return 0
    on 1 mkfs.ext4 -q $disk
    own_fence_agent
    on 1 systemctl start "postgresql@$version-main"
    on 1 su - postgres -c "psql -qc \"create role shop login superuser password 'shop'; create table t (i int)\""
    for k in 1 2; do
        edit $k "/etc/postgresql/$version/main/pg_hba.conf" "\$a host all shop $net.0/24 scram-sha-256"
        edit $k "/etc/postgresql/$version/main/postgresql.conf" "\$a listen_addresses = '*'" \
            '$a recovery_init_sync_method = syncfs'
        typed $k 'systemctl disable --now postgresql'
    done
    typed 1 "mount $disk /mnt && cp -a /var/lib/postgresql/. /mnt && umount /mnt"
    begin 1 2 3 <<<"$(shown docs/databases.md "Shared disk" | sed "s/@17-/@$version-/")"
    sql 'insert into t values (42)' || fail "the database takes no row"
    "$hosts" cut 1
    until_on service:db n2
    until_true "$patience" "the row is on n2" prints '^42$' sql 'select i from t'
    typed 3 'drcm events tail --type node.fenced' 'n1'
    ! on 1 true 2>/dev/null || fail "n1 is still on"

    job "A power cut"
    "$hosts" heal 1
    "$hosts" start 1 >&2
    until_on service:db n1
    until_true "$patience" "n1 takes a row" sql 'insert into t values (43)'
    "$hosts" crash 1
    until_on service:db n2
    until_true "$patience" "both rows are on n2" prints '^85$' sql 'select sum(distinct i) from t'
}

scheduled_copies() {
    local k load
    load=$(grep -o 'mariadb </srv/dump/FILE[^`]*' "$root/docs/databases.md")
    dump_of() { on "$1" sh -c 'echo "$(hostname)-$(cat /etc/machine-id).sql"'; }
    local dumps=(- "$(dump_of 1)" "$(dump_of 2)")
    # until_copied K ROW: cron dumps the row on host K, and drcm copies that dump to the other host.
    until_copied() {
        on "$1" mariadb -e "insert into shop.t values ($2)"
        until_true 150 "n$((3 - $1)) has a dump with $2" on $((3 - $1)) grep -F "($2)" "/srv/dump/${dumps[$1]}"
    }
    # take_over K FORMER ROWS: steps 2 and 3.
    take_over() {
        typed "$1" "${load/FILE/${dumps[$2]}}"
        typed "$1" 'mariadb -Ne "select i from shop.t" | xargs' "^$3\$"
        printf '%s\n' "/^db, /s/nodes=.*/nodes=n$1/" "/^dump, /s/nodes=.*/nodes=n$1 n$2/" | put /root/change.sed "$1"
        typed "$1" 'EDITOR="sed -Ei -f /root/change.sed" drcm config edit --yes' 'in force'
        until_on ip:db "n$1"
        until_on cron:dump "n$1"
    }
    ssh_keys /root/.ssh/id_rsa
    for k in 1 2; do on $k sh -ec 'systemctl -q enable --now mariadb 2>&1; mkdir -m 700 /srv/dump'; done
    on 1 mariadb -e 'create database shop; create table shop.t (i int)'
    # Nobody waits five minutes for a trial.
    shown docs/databases.md "Scheduled copies" 2 | sed 's|^\*/5|*|' | put /etc/drcm/crontabs/dump 1 2 3
    begin 1 2 3 <<<"[CM_SERVER]
$(shown docs/databases.md "Scheduled copies" | sed s/every=300/every=5/)
$(nodes)"
    until_copied 1 4201

    job "n1 comes back with its data"
    on 1 mariadb -e 'insert into shop.t values (4202)'
    "$hosts" crash 1
    until_true 150 "n2 dumps its own database" on 2 test -s "/srv/dump/${dumps[2]}"
    typed 2 "grep -c '(4201)' /srv/dump/${dumps[1]}"
    typed 2 "ip -brief address show to $net.51" '^$'
    "$hosts" start 1 >&2
    until_on ip:db n1
    until_on cron:dump n1
    until_copied 1 4203

    job "n1 stays off"
    "$hosts" crash 1
    until_on cron:dump n2
    take_over 2 1 '4201 4202 4203'
    "$hosts" start 1 >&2
    until_copied 2 4204
    is_on ip:db n2 || fail "the address has returned to the old database"

    job "Move back"
    typed 2 'drcm sync run dump'
    take_over 1 2 '4201 4202 4203 4204'
    until_copied 1 4205
    typed 3 'drcm status; drcm aside list'
}
