#!/usr/bin/env bash
# postgres.sh [--steps NAME,...] PACKAGE.deb: does the jobs of docs/postgresql-daily.md on three hosts, while a client
# writes rows and records the acknowledged ones. After each step, all of them must be there, except for those that a
# restore or a recovery has given up. The trial ends after the first step that fails.
# The hosts (see manual.sh) have postgresql, pgbackrest, pgbouncer, sudo, cron and openssh-server.
# This machine has psql, python3 and openssl.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and steps are called by name.
set -euo pipefail
# In the order in which they run. Each begins with a healthy cluster and the primary on n1.
steps=(settings restart switchover reinit pgbouncer tablespace tls restore remote)
usage="postgres.sh [--steps NAME,...] PACKAGE.deb; the steps are: ${steps[*]}"
chosen=("${steps[@]}")
if [[ ${1-} == --steps ]]; then
    IFS=, read -ra chosen <<<"${2:?$usage}"
    shift 2
fi
for step in "${chosen[@]}"; do
    [[ " ${steps[*]} " == *" $step "* ]] || { echo "there is no step '$step'; $usage" >&2; exit 2; }
done
package=$(readlink -f "${1:?$usage}")
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"

daily=docs/postgresql-daily.md
address=$net.52
app="dbname=shop user=app password=app"
# The node that cm.cfg makes the home of the group, and the one that does not vote.
home=1
remote=
figures=()

# put FILE K...: writes the standard input to that file of these hosts.
put() {
    cat >"$work/file"
    local k
    for k in "${@:2}"; do on "$k" install -D -m 644 /dev/stdin "$1" <"$work/file"; done
}

# sql K STATEMENT...: as the superuser, on that host.
sql() {
    printf '%s;\n' "${@:2}" | on "$1" sh -c 'cd /; sudo -u postgres psql -XAtq -v ON_ERROR_STOP=1 shop'
}
# as_client CONNINFO STATEMENT
as_client() { "$hosts" client psql -XAtqw "host=$address connect_timeout=2 $1" -c "$2"; }
# until_all_answer STATEMENT ANSWER
until_all_answer() {
    local k
    for k in 1 2 3; do until_true $patience "n$k answers $2: $1" prints "^$2\$" sql $k "$1"; done
}
until_primary() {
    until_true $patience "clients reach the primary on n$1" \
        prints "^n$1\$" as_client "$app" "select current_setting('trial.host') where not pg_is_in_recovery()"
}

# add_rows: adds the rows of the standard input to their sections of cm.cfg.
add_rows() { awk -v to="$work/rows/" '/^\[/ { section = $0; next } { print >>(to section) }'; }
# remove_rows PATTERN
remove_rows() { sed -Ei "/$1/d" "$work"/rows/*; }

configuration() {
    local section k
    printf '[CM_SERVER]\nkeep_alive_interval_ms = 300\n'
    for section in "$work"/rows/*; do basename "$section" | cat - "$section"; done
    for k in 1 2 3; do
        printf '[CM_NODE]\nnodename = n%s\nhostname = %s\nkeep_alive_ip = %s\n' $k "${names[k]}" "$net.1$k"
        if ((k == home)); then echo 'node_groups = shop'; else echo "node_backup_groups = n$home:shop"; fi
        [[ $k != "$remote" ]] || echo 'voter = 0'
    done
}

apply() {
    configuration | on $home sh -c 'cat >/etc/drcm/cm.cfg'
    typed $home 'drcm config apply /etc/drcm/cm.cfg --yes'
}

# switch_to K
switch_to() {
    typed 3 "drcm postgres switchover shop n$1"
    until_primary "$1"
    until_healthy
}

# start_writer NAME CONNINFO: its record is $work/NAME.record. The timeouts let it notice a dead host.
start_writer() {
    local timeouts='connect_timeout=2 tcp_user_timeout=500 keepalives_idle=1 keepalives_interval=1'
    "$hosts" client python3 "$root/packaging/trials/postgres-writer.py" "$1" "$2 $app $timeouts" >"$work/$1.record" &
    background+=($!)
    until_writes "$1"
}
# The rows that the records of the standard input or of these files have acknowledged.
acknowledged() { awk '$2 == "ok" { print $3 }' "$@"; }
lines() { wc -l <"$work/$1.record"; }
# since LINE [WRITER]: the rest of the record.
since() { tail -n "+$(($1 + 1))" "$work/${2:-direct}.record"; }
has_written() { (($(since "$@" | acknowledged | wc -l) >= 10)); }
until_writes() { until_true $patience "the writer $1 gets acknowledgements" has_written "$(lines "$1")" "$1"; }
# The longest time between two acknowledgements of the record on the standard input.
longest_pause() {
    awk '$2 == "ok" { if (last && $1 - last > most) most = $1 - last; last = $1 } END { printf "%.2f\n", most }'
}

# Prints the acknowledged rows that the database lacks, and that nobody has given up.
missing() {
    acknowledged "$work"/*.record | sort >"$work/acknowledged"
    as_client "$app" 'select id from written' | sort - "$work/given-up" | comm -23 "$work/acknowledged" -
}

# give_up FROM TO: the rows between these lines of the record may be missing. Sets $given_up to how many are.
give_up() {
    missing >"$work/missing"
    sed -n "$(($1 + 1)),$2p" "$work/direct.record" | acknowledged | sort | comm -12 - "$work/missing" >"$work/gone"
    cat "$work/gone" >>"$work/given-up"
    given_up=$(wc -l <"$work/gone")
}

# measured WHAT [NOTE]: checks the rows, and notes the figures since the last call.
measured() {
    local lost longest
    until_writes direct
    longest=$(since $((mark - 5)) | longest_pause)
    mark=$(lines direct)
    missing >"$work/missing" || fail "$1: the rows cannot be read"
    lost=$(wc -l <"$work/missing")
    ((lost == 0)) || fail "$1: $lost acknowledged rows are missing, such as $(head -n 1 "$work/missing")"
    figures+=("| $1 | $longest s | $(wc -l <"$work/acknowledged") | $lost | ${2-} |")
    printf '\n%s\n' "${figures[-1]}"
}

# The pause of this move counts for no figure.
back_to_n1() {
    [[ $(sql 1 'select pg_is_in_recovery()') == f ]] || switch_to 1
    until_writes direct
    mark=$(lines direct)
}

# Gives the host a setting by which a client can tell which server answers.
prepare() {
    install_on "$1"
    edit "$1" "/etc/postgresql/$version/main/postgresql.conf" "\$a trial.host = 'n$1'"
    on "$1" systemctl restart "postgresql@$version-main"
}

set_up() {
    local k
    "$hosts" down >/dev/null 2>&1 || true
    "$hosts" up 3 >&2
    version=$(on 1 ls /usr/lib/postgresql)
    for k in 1 2 3; do
        names[k]=$(on $k uname -n)
        prepare $k
    done
    on 1 su - postgres -c "psql -q -c \"create role app login password 'app'\" -c 'create database shop owner app'"
    sql 1 'set role app' 'create table written (id text primary key)' \
        'create table orders as select i, md5(i::text) from generate_series(1, 200000) i'
    mkdir "$work/rows"
    touch "$work/given-up"
    add_rows <<ROWS
[CM_POSTGRES]
shop, $version/main
[CM_IPADDRS]
shop, $address, 24, eth0, /etc/drcm/resources/ipv4addr.sh
[CM_GROUPS]
shop, postgres:shop, ip:shop
$(shown docs/postgresql.md "Who may log in")
ROWS
    configuration | put /etc/drcm/cm.cfg 1
    typed 1 'chmod 600 /etc/drcm/cm.cfg; drcm auth init'
    for k in 2 3; do copy 1 $k .auth cm.cfg; done
    for k in 1 2 3; do typed $k 'systemctl enable --now drcm'; done
    until_true $patience "the nodes have joined" on 1 drcm postgres init shop --dry-run
    typed 1 'drcm postgres init shop --yes'
    until_healthy
    start_writer direct "host=$address"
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
        apply
        until_true $patience "the status names the setting" prints max_connections on 3 drcm postgres status
        typed 3 'drcm postgres restart shop --all'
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
    put /etc/pgbouncer/pgbouncer.ini 3 <<INI
[databases]
shop = host=$address
[pgbouncer]
listen_addr = $net.13
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
admin_users = admin
pool_mode = transaction
server_login_retry = 1
INI
    printf '"%s" "%s"\n' app app admin admin | put /etc/pgbouncer/userlist.txt 3
    typed 3 'systemctl restart pgbouncer'
    for k in 1 2 3; do on $k sh -c "umask 077; echo '$net.13:6432:pgbouncer:admin:admin' >/root/.pgpass"; done
    shown $daily "Moves that clients do not notice" | sed "s/$net\.21/$net.13/" | add_rows
    apply
    until_healthy
    from=${#background[@]}
    for writer in pooled{1..4}; do start_writer "$writer" "host=$net.13 port=6432"; done
    for k in 2 1 2 1; do switch_to $k; done
    for writer in pooled{1..4}; do until_writes "$writer"; done
    kill "${background[@]:from}"
    background=("${background[@]:0:from}")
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
    until_true $patience "commits wait for n3 alone" prints 'Commits wait for n3 ' on 3 drcm postgres status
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

# The hosts share no folder, so the repository is on host 3, and pgBackRest reaches it with ssh.
set_up_repository() {
    local k ssh_folder=/var/lib/postgresql/.ssh
    on 1 su - postgres -c 'mkdir -m 700 .ssh && cd .ssh && ssh-keygen -qN "" -t ed25519 -f id_ed25519 &&
        cp id_ed25519.pub authorized_keys && echo StrictHostKeyChecking accept-new >config'
    for k in 2 3; do on 1 tar -cP $ssh_folder | on $k tar -xP; done
    for k in 1 2 3; do on $k systemctl start ssh; done
    on 3 install -d -o postgres -g postgres /mnt/backups
    shown $daily Backups | sed "s|/15/|/$version/|" >"$work/pgbackrest.conf"
    sed "\$a pg1-host=$net.11\nstart-fast=y" "$work/pgbackrest.conf" | put /etc/repository.conf 3
    sed "/^repo1-retention/c repo1-host=$net.13\nrepo1-host-user=postgres\nrepo1-host-config=/etc/repository.conf" \
        "$work/pgbackrest.conf" | put /etc/pgbackrest.conf 1 2 3
}

step_restore() {
    local backup="ssh $net.13 pgbackrest --config=/etc/repository.conf --stanza=shop backup --type=full"
    local before moment began
    set_up_repository
    typed 1 'cd /; sudo -u postgres pgbackrest --stanza=shop stanza-create'
    shown $daily Backups 2 | add_rows
    apply
    until_true $patience "the status names the setting" prints archive_mode on 3 drcm postgres status
    typed 3 'drcm postgres restart shop --all'
    # The status is DEGRADED until the first backup, because the former primary did not archive.
    [[ $(sql 1 'select pg_is_in_recovery()') == f ]] || typed 3 'drcm postgres switchover shop n1'
    typed 1 "sudo -u postgres $backup"
    until_healthy
    measured 'archiving is turned on, and a backup'

    before=$(lines direct)
    sleep 2
    moment=$(on 1 date '+%F %T')
    sleep 1
    sql 1 'drop table orders'
    began=$SECONDS
    typed 1 "drcm postgres restore shop --to '$moment' --yes"
    until_primary 1
    give_up "$before" "$(lines direct)"
    ((given_up > 0)) || fail "the rows after $moment are still there"
    until_all_answer 'select count(*) from orders' 200000
    measured '`restore --to`' "on all nodes after $((SECONDS - began)) s; $given_up rows given up"
    typed 3 'drcm status' 'backups .*at risk' 0123
    typed 1 "sudo -u postgres $backup"
    until_healthy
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

set_up
for step in "${steps[@]}"; do
    ((failures == 0)) || break
    [[ " ${chosen[*]} " == *" $step "* ]] || continue
    job "$step, after $SECONDS s"
    "step_$step"
done
((failures == 0)) || { on "$asked" drcm status || true; on "$asked" drcm events tail -n 40 || true; } >&2

printf '\n| PostgreSQL %s | longest pause of writes | rows acknowledged so far | missing | |\n' "$version"
printf '%s\n' '| --- | --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
