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

from_pacemaker() {
    local k first members=''
    first=$(on 1 uname -n)
    own_fence_agent
    for k in 1 2 3; do
        members+=$(printf '\nnode {\nname: %s\nnodeid: %s\nring0_addr: %s\n}' "$(on $k uname -n)" $k "$net.1$k")
    done
    printf '%s\n' 'totem {' 'version: 2' 'cluster_name: shop' '}' 'quorum {' 'provider: corosync_votequorum' '}' \
        "nodelist {$members" '}' | put /etc/corosync/corosync.conf 1 2 3
    for k in 1 2 3; do on $k systemctl enable --quiet --now corosync pacemaker; done
    until_true "$patience" "Pacemaker has a quorum" prints 'partition with quorum' on 3 crm_mon -1
    on 3 crm_attribute --name stonith-action --update off
    on 3 cibadmin --modify --xml-pipe <<CIB
<configuration>
  <resources>
    <primitive id="board" class="stonith" type="fence_ipmilan"><instance_attributes id="board-a">
      <nvpair id="board-ip" name="ip" value="192.168.20.11"/>
      <nvpair id="board-host" name="pcmk_host_list" value="$first"/>
    </instance_attributes></primitive>
    <group id="web">
      <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="address-a">
        <nvpair id="address-ip" name="ip" value="$net.50"/><nvpair id="address-mask" name="cidr_netmask" value="24"/>
      </instance_attributes></primitive>
      <primitive id="nginx" class="systemd" type="nginx"/>
    </group>
  </resources>
  <constraints>
    <rsc_location id="home" rsc="web" node="$first" score="100"/>
    <rsc_location id="never" rsc="web" node="$(on 3 uname -n)" score="-INFINITY"/>
  </constraints>
</configuration>
CIB
    until_served_by n1
    import_on 3 "$(import_line Pacemaker)"
    for k in 3 2 1; do typed $k 'systemctl disable --now pacemaker corosync nginx'; done
    begin 1 2 3 <"$work/imported.cfg"
    until_served_by n1
    "$hosts" cut 1
    until_served_by n2
    until_true "$patience" "the imported device has switched n1 off" is_off 1
}

from_heartbeat() {
    local k first
    asked=2
    first=$(on 1 uname -n)
    put /etc/ha.d/ha.cf 1 2 <<CONF
keepalive 1
deadtime 10
initdead 20
ucast eth0 $net.11
ucast eth0 $net.12
ping $net.2
auto_failback on
node $first $(on 2 uname -n)
CONF
    put /etc/ha.d/haresources 1 2 <<<"$first IPaddr2::$net.50/24/eth0 nginx"
    printf 'auth 1\n1 sha1 trial\n' | put /etc/ha.d/authkeys 1 2
    for k in 1 2; do on $k sh -ec 'chmod 600 /etc/ha.d/authkeys; systemctl enable --quiet --now heartbeat'; done
    until_served_by n1
    import_on 2 "$(import_line Heartbeat)"
    for k in 2 1; do typed $k 'systemctl disable --now heartbeat nginx'; done
    begin 1 2 <"$work/imported.cfg"
    until_served_by n1
    "$hosts" crash 1
    until_served_by n2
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

from_repmgr() {
    local k version
    version=$(on 1 ls /usr/lib/postgresql)
    let_go() { for k in 3 2 1; do typed $k 'systemctl disable --now repmgrd'; done; }
    for k in 1 2 3; do
        put /etc/repmgr.conf $k <<CONF
node_id=$k
node_name='n$k'
conninfo='host=$net.1$k user=repmgr dbname=repmgr'
data_directory='/var/lib/postgresql/$version/main'
use_replication_slots=yes
failover=automatic
promote_command='repmgr standby promote'
follow_command='repmgr standby follow'
CONF
        edit $k /etc/default/repmgrd '$a REPMGRD_ENABLED=yes' '$a REPMGRD_CONF=/etc/repmgr.conf'
        edit $k "/etc/postgresql/$version/main/postgresql.conf" "\$a listen_addresses = '*'" \
            '$a shared_preload_libraries = repmgr'
        edit $k "/etc/postgresql/$version/main/pg_hba.conf" "\$a host repmgr,replication repmgr $net.0/24 trust" \
            "\$a host shop app $net.0/24 scram-sha-256"
    done
    on 1 systemctl restart "postgresql@$version-main"
    as_postgres 1 'createuser -s repmgr && createdb repmgr && repmgr primary register'
    for k in 2 3; do
        on $k systemctl stop "postgresql@$version-main"
        as_postgres $k "mv $version/main packaged"
        as_postgres $k "repmgr -h $net.11 -U repmgr -d repmgr standby clone --fast-checkpoint"
        on $k systemctl start "postgresql@$version-main"
        as_postgres $k 'repmgr standby register'
    done
    for k in 1 2 3; do
        typed $k 'systemctl enable repmgrd; systemctl restart repmgrd'
        until_true 60 "repmgrd runs on n$k" on $k pgrep -x repmgrd
    done
    from_replicas repmgr /etc/repmgr.conf
}

from_pg_auto_failover() {
    local k version data=/var/lib/postgresql/shop monitor=postgres://autoctl_node@$net.14/pg_auto_failover
    version=$(on 1 ls /usr/lib/postgresql)
    let_go() {
        for k in 3 2 1; do typed $k 'systemctl disable --now pgautofailover'; done
        typed 1 "$1"
    }
    # create K KIND OPTION...
    create() {
        on "$1" pg_dropcluster --stop "$version" main
        as_postgres "$1" "pg_autoctl -q create ${*:2} --pgctl /usr/lib/postgresql/$version/bin/pg_ctl --pgdata $data \
            --hostname $net.1$1 --auth trust --no-ssl"
        edit "$1" $data/pg_hba.conf "\$a host all all $net.0/24 trust"
        as_postgres "$1" "pg_autoctl -q show systemd --pgdata $data" |
            put /etc/systemd/system/pgautofailover.service "$1"
        on "$1" systemctl enable --quiet --now pgautofailover
        until_true "$patience" "host $1 runs PostgreSQL" on "$1" pg_isready
    }
    create 4 monitor
    for k in 1 2 3; do create $k postgres --name n$k --monitor "$monitor"; done
    from_replicas pg_auto_failover "/var/lib/postgresql/.config/pg_autoctl$data/pg_autoctl.cfg"
}
