# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# The recipes for PostgreSQL with replicas that postgres.sh does not follow.

# shop HOST STATEMENT [PORT]: as a client.
shop() {
    "$hosts" client psql -XAtq "host=$1 port=${3:-5432} user=app password=app dbname=shop connect_timeout=2" -c "$2"
}
until_rows() {
    until_true "$patience" "$1 has the rows $2" prints "^$2\$" shop "$1" "select string_agg(i::text, ' ') from t"
}

replicas() {
    version=$(on 1 ls /usr/lib/postgresql)
    for k in 1 2; do on "$k" systemctl start "postgresql@$version-main"; done
    on 1 su - postgres -c 'psql -q' <<'SQL'
create role app login password 'app';
create database shop owner app;
\c shop
set role app;
create table t as select 1 as i;
SQL
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; nodes)"
    add <<<"$(shown docs/databases.md "Streaming replication" | sed "s|17/|$version/|"
        shown docs/postgresql.md "Who may log in")"
    typed 1 'drcm postgres init shop --yes'
    until_healthy
    until_rows "$net.52" 1
}

readers() {
    replicas
    add <<<"$(shown docs/postgresql.md "Reading from a replica")"
    { printf 'defaults\n    timeout connect 2s\n'; shown docs/postgresql-daily.md "Behind HAProxy"; } |
        put /etc/haproxy/haproxy.cfg 4
    typed 4 'systemctl start haproxy'
    reaches() { prints "^$1\$" shop "$2" "select pg_is_in_recovery(), $3" "${4-}"; }
    for k in 1 2; do
        ((k == 1)) || typed 3 'drcm postgres switchover shop n2'
        until_true "$patience" "HAProxy finds n$k" reaches "f.$net.1$k" "$net.14" 'host(inet_server_addr())' 5000
        until_on ip:reports "n$((3 - k))"
        until_true "$patience" "the readers are on a replica" reaches t.1 "$net.53" 'i from t'
        until_healthy
    done

    job "A power cut"
    shop "$net.14" 'insert into t values (2)' 5000 || fail "the database takes no row"
    "$hosts" crash 2
    until_true "$patience" "HAProxy finds both rows" reaches f.3 "$net.14" 'sum(i) from t' 5000
}

database_by_hand() {
    local k stop
    replicas
    typed 3 'drcm resource stop postgres:shop --wait'
    for k in 1 2; do until_true "$patience" "n$k has stopped" prints 'no response' on $k pg_isready; done
    typed 3 'drcm resource start postgres:shop --wait'
    until_rows "$net.52" 1
    until_healthy

    job "Stop a server"
    stop=$(shown docs/postgresql-by-hand.md "Stop a server" | sed "s|/17/|/$version/|g")
    typed 2 "$(head -n 2 <<<"$stop")" 'server stopped'
    typed 2 pg_isready 'no response' 2
    typed 2 "$(tail -n 1 <<<"$stop")"
    until_rows "$net.12" 1
    until_healthy

    job "Replace a disk"
    typed 2 "systemctl stop drcm; $(sed -n 2p <<<"$stop"); find /var/lib/postgresql/$version/main -mindepth 1 -delete"
    typed 2 'systemctl start drcm'
    until_status 3 'advises("postgres reinit")'
    typed 3 'drcm postgres reinit shop n2'
    until_rows "$net.12" 1
    until_healthy

    job "Take a database out of drcm"
    shop "$net.52" 'insert into t values (2)' || fail "the database takes no row"
    change '/^shop, /d'
    for k in 1 2; do until_true "$patience" "n$k has stopped" prints 'no response' on $k pg_isready; done
    typed 1 "set -e; $(shown docs/postgresql.md "Take a database out" | sed "s/17/$version/")"
    typed 1 'su - postgres -c "psql -qAt shop -c \"insert into t values (3)\" -c \"select sum(i) from t\""' '^6$'
    typed 1 'drcm config rollback --yes'
    typed 1 'drcm postgres init shop --yes'
    until_rows "$net.52" '1 2 3'
    until_rows "$net.12" '1 2 3'
    until_healthy

    job "A power cut"
    shop "$net.52" 'insert into t values (4)' || fail "the database takes no row"
    "$hosts" crash 1
    until_rows "$net.52" '1 2 3 4'
}

accept_loss() {
    local accept
    accept=$(shown docs/postgresql.md "When the newest commits are lost")
    replicas
    until_rows "$net.12" 1
    "$hosts" crash 2
    until_status 3 'node("n2").status == "down"'
    shop "$net.52" 'insert into t values (2)' || fail "the database takes no row"
    "$hosts" crash 1
    "$hosts" start 2 >&2
    until_status 3 'advises("accept-loss")'
    until_true "$patience" "n2 has shown its copy" on 3 sh -c "$accept --dry-run"
    ! shop "$net.52" 'insert into t values (0)' 2>/dev/null || fail "n2 has taken over by itself"
    typed 3 "$accept --yes"
    until_rows "$net.52" 1
    "$hosts" start 1 >&2
    until_healthy
    until_rows "$net.11" 1
    typed 1 "ls -d /var/lib/postgresql/$version/main.replaced-*"
}
