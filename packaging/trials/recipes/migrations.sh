# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# docs/migrating.md: a cluster of another manager is running, and drcm takes its place.

# import_line MANAGER: the command in the table of the page.
import_line() { grep -m 1 "^| $1" "$root/docs/migrating.md" | cut -d '`' -f 2; }

# import_on K LINE: the first two steps. The result is $work/imported.cfg, and $work/report has what was printed.
import_on() {
    typed "$1" "set -o pipefail; $2 --output imported.cfg 2>&1 | tee report" '' 02
    typed "$1" 'cat imported.cfg; drcm auth init && drcm config check --config imported.cfg' '' 02
    typed "$1" 'drcm simulate --config imported.cfg --each' 'is lost'
    on "$1" cat /root/imported.cfg >"$work/imported.cfg"
    on "$1" cat /root/report >"$work/report"
}

as_postgres() { on "$1" su - postgres -c "$2"; }
# query K STATEMENT [DATABASE]: as the superuser.
query() { as_postgres "$1" "psql -XAtq -v ON_ERROR_STOP=1 ${3-}" <<<"$2"; }

# from_replicas MANAGER FILE: n1 is the primary of that manager, and each node has this file. let_go is step 2.
from_replicas() {
    local k table before=() all="$net.11,$net.12,$net.13 target_session_attrs=read-write"
    until_true "$patience" "$1 has two replicas" \
        prints '^2$' query 1 "select count(*) from pg_stat_replication where state = 'streaming'"
    query 1 "create role app login password 'app'; create database shop owner app;"
    until_true "$patience" "a client writes" shop "$all" 'create table t as select 1 as i'
    table=$(query 1 "select current_setting('data_directory') || '/' || pg_relation_filepath('t')" shop)
    for k in 2 3; do
        until_rows "$net.1$k" 1
        before[k]=$(on $k stat -c %w "$table")
    done
    for k in 1 2 3; do on $k cat "$2" | put "/root/old/n$k" 3; done
    import_on 3 "$(import_line Patroni | sed "s/patroni/$1/; s|FILE…|old/*|")"
    start 1 2 3 <"$work/imported.cfg"
    let_go "$(grep -m 1 'step 2' "$work/report" | sed 's/.*: //')"
    typed 1 'drcm postgres init db --yes'
    until_healthy
    for k in 1 2 3; do
        query $k "$(grep -om 1 'SELECT pg_drop.*' "$work/report")" || fail "n$k does not drop the slots"
        prints '^$' query $k "select 1 from pg_replication_slots where slot_name !~ '^drcm'" || fail "n$k has old slots"
    done
    for k in 2 3; do [[ $(on $k stat -c %w "$table") = "${before[k]}" ]] || fail "n$k has copied the data again"; done
    shop "$all" 'insert into t values (2)' || fail "the database takes no row"
    "$hosts" crash 1
    until_rows "$all" '1 2'
}

from_patroni() {
    local k version unit
    version=$(on 1 ls /usr/lib/postgresql)
    unit=patroni@$version-main
    let_go() {
        typed 1 "patronictl -c /etc/patroni/$version-main.yml pause --wait"
        for k in 3 2 1; do typed $k "systemctl disable --now $unit && pg_ctlcluster $version main stop && $1"; done
    }
    put /etc/default/etcd 4 <<<"ETCD_LISTEN_CLIENT_URLS=http://$net.14:2379
ETCD_ADVERTISE_CLIENT_URLS=http://$net.14:2379
ETCD_ENABLE_V2=true"
    on 4 systemctl restart etcd
    put /etc/patroni/dcs.yml 1 2 3 <<<"etcd: { host: '$net.14:2379' }"
    for k in 1 2 3; do
        edit $k /etc/patroni/config.yml.in 's/^#( *- host +all +all +@NETWORK@)/\1/'
        on $k sh -ec "pg_dropcluster --stop $version main
            pg_createconfig_patroni --hostip=$net.1$k --network=$net.0/24 $version main
            systemctl enable --quiet --now $unit"
        until_true "$patience" "Patroni runs on n$k" on $k curl -fsm 2 "http://$net.1$k:8008/health"
    done
    from_replicas patroni "/etc/patroni/$version-main.yml"
}
