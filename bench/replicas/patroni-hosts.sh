# shellcheck shell=bash disable=SC2016,SC2154,SC2317
# Patroni as Debian sets it up, with etcd, the default timing, and synchronous_mode.

members() { on "$1" patronictl -c "/etc/patroni/$installed-main.yml" list; }

# start_etcd K N: host K is one of N members.
start_etcd() {
    local k peers=
    for k in $(seq "$2"); do peers+=,n$k=http://$net.1$k:2380; done
    on "$1" sh -ec "systemctl stop etcd; rm -rf /var/lib/etcd/default; pg_dropcluster --stop $installed main"
    put "/etc/default/etcd" "$1" <<ETCD
ETCD_NAME=n$1
ETCD_LISTEN_PEER_URLS=http://$net.1$1:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$net.1$1:2380
ETCD_LISTEN_CLIENT_URLS=http://$net.1$1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://$net.1$1:2379
ETCD_INITIAL_CLUSTER=${peers#,}
ETCD_ENABLE_V2=true
ETCD
    on "$1" systemctl start --no-block etcd
}

# start_patroni K: $address lists the hosts of PostgreSQL.
start_patroni() {
    printf 'etcd:\n  hosts: %s\n' "${address//,/:2379,}:2379" | put /etc/patroni/dcs.yml "$1"
    edit "$1" /etc/patroni/config.yml.in 's/^# *synchronous_mode:.*/    synchronous_mode: true/' \
        's/^#( *- host +all +all +@NETWORK@.*)/\1/' 's/^name: .*/name: n'"$1/"
    # pg_rewind logs in as the superuser. Without a password, a former primary cannot return.
    edit "$1" /etc/patroni/config.yml.in 's/^( +password:) *$/\1 "rewind"/'
    typed "$1" "pg_createconfig_patroni --hostip=$net.1$1 --network=$net.0/24 $installed main"
    typed "$1" "systemctl start patroni@$installed-main"
}

primary() { as_client "$app" 'select right(host(inet_server_addr()), 1)'; }
