#!/usr/bin/env bash
# roles.sh [--steps NAME,...] PACKAGE.deb: follows the recipes of docs/checks.md for an address that follows a role,
# through a switchover, a power cut and a split. The three hosts (see manual.sh) have these packages:
#   redis-server redis-sentinel postgresql patroni python3-etcd etcd-server
# This machine needs redis-cli and psql. Times depend on its load, so they are only printed.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and steps are called by name.
set -euo pipefail
steps=(redis patroni)
usage="roles.sh [--steps NAME,...] PACKAGE.deb; the steps are: ${steps[*]}"
# shellcheck source=packaging/trials/chosen-steps.sh
. "$(dirname "$0")/chosen-steps.sh"
package=$(readlink -f "${1:?$usage}")
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"

address=$net.50
figures=()

# Each program has set_up_NAME, ready_NAME, switch_NAME K, write_NAME, wait_NAME (a client that waits), and in $passes
# a line for the hosts that does what its check does.

set_up_redis() {
    local k
    for k in 1 2 3; do
        on $k systemctl stop redis-server redis-sentinel
        printf 'bind 0.0.0.0\nprotected-mode no\n%s\n' "$( ((k == 1)) || echo "replicaof $net.11 6379")" |
            on $k sh -c 'cat >>/etc/redis/redis.conf'
        printf '%s\n' 'protected-mode no' 'dir /var/lib/redis' "sentinel monitor mymaster $net.11 6379 2" \
            'sentinel down-after-milliseconds mymaster 5000' 'sentinel failover-timeout mymaster 10000' |
            on $k sh -c 'cat >/etc/redis/sentinel.conf'
        shown docs/checks.md 'Redis Sentinel' | on $k install /dev/stdin /usr/local/bin/is-primary
        on $k systemctl enable --quiet --now redis-server redis-sentinel
    done
    shown docs/checks.md 'Redis Sentinel' 2 >"$work/rows"
    passes=/usr/local/bin/is-primary
}
switch_redis() { prints OK on "$1" redis-cli -p 26379 sentinel failover mymaster; }
write_redis() { prints '^OK$' "$hosts" client timeout 2 redis-cli -h "$address" set key value; }
wait_redis() { "$hosts" client redis-cli -h "$address" blpop never 0; }
ready_redis() { prints 'connected_slaves:2' "$hosts" client timeout 2 redis-cli -h "$address" info replication; }

set_up_patroni() {
    local k
    for k in 1 2 3; do
        on $k sh -ec 'systemctl stop postgresql@15-main; systemctl disable --quiet --now postgresql etcd
            rm -rf /var/lib/etcd/default; pg_dropcluster 15 main'
        printf '%s\n' "ETCD_NAME=n$k" "ETCD_LISTEN_PEER_URLS=http://$net.1$k:2380" ETCD_ENABLE_V2=true \
            "ETCD_LISTEN_CLIENT_URLS=http://$net.1$k:2379" "ETCD_ADVERTISE_CLIENT_URLS=http://$net.1$k:2379" \
            "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$net.1$k:2380" \
            "ETCD_INITIAL_CLUSTER=n1=http://$net.11:2380,n2=http://$net.12:2380,n3=http://$net.13:2380" |
            on $k sh -c 'cat >/etc/default/etcd'
        on $k systemctl enable --quiet --no-block --now etcd
    done
    for k in 1 2 3; do
        printf 'etcd:\n  hosts: %s\n' "$net.11:2379,$net.12:2379,$net.13:2379" |
            on $k sh -c 'cat >/etc/patroni/dcs.yml'
        edit $k /etc/patroni/config.yml.in 's/^#( *- host +all +all +@NETWORK@).*/\1 trust/' \
            's/^#( *(rewind:|username: "rewind"|password: "rewind-pass"))/\1/'
        typed $k "pg_createconfig_patroni --hostip=$net.1$k --network=$net.0/24 15 main"
        edit $k /etc/patroni/15-main.yml 's/^( *listen:) .*:(8008|5432)"?$/\1 0.0.0.0:\2/'
        on $k systemctl enable --quiet --now patroni@15-main
        until_true $patience "Patroni runs on n$k" on $k curl -fs http://127.0.0.1:8008/health
    done
    shown docs/checks.md Patroni >"$work/rows"
    passes='curl -fso /dev/null http://127.0.0.1:8008/primary'
}
sql() { "$hosts" client psql -qAtX "host=$address user=postgres connect_timeout=2" -c "$1"; }
switch_patroni() { prints Successfully on "$1" patronictl -c /etc/patroni/15-main.yml switchover --force; }
write_patroni() { sql 'create table if not exists t (); insert into t default values'; }
wait_patroni() { sql 'select pg_sleep(1000)'; }
ready_patroni() { prints '^2$' sql "select count(*) from pg_stat_replication where state = 'streaming'"; }

# The hosts on which the address is configured.
holders() {
    local k
    for k in 1 2 3; do ! prints " $address/" on $k ip -o address || printf %s $k; done
}
is_held_elsewhere() { [[ $(holders) == [!$1] ]]; }
has_ended() { ! kill -0 "$1"; }

until_settled() {
    until_true $((2 * patience)) 'the primary has two replicas' "ready_$program"
    until_healthy
    until_true $patience 'the address takes writes' "write_$program"
}

# change WHAT COMMAND...: the command, with the number of the owner, makes another host the primary. Each other host
# measures the time from the first pass of the check to the address.
change() {
    local old k waiting delay
    until_settled
    old=$(holders)
    asked=$((old % 3 + 1))
    "wait_$program" >/dev/null 2>&1 &
    waiting=$!
    background+=("$waiting")
    # After a crash, drcm resets only connections that the owner has reported (docs/faults.md).
    until_true 10 'the waiting client has connected' prints " $address:" on "$old" ss -Htn state established
    sleep 2
    for k in 1 2 3; do
        ((k == old)) || on $k timeout $patience sh -c "until $passes; do [ ! -e /run/over ] || exit; sleep 0.05; done
            from=\$(date +%s%3N); until ip -o address | grep -qF ' $address/'; do sleep 0.02; done
            echo \$((\$(date +%s%3N) - from))" >"$work/delay$k" 2>/dev/null &
    done
    until_true $patience "$1" "${@:2}" "$old"
    until_true $patience "the address is on one other host than n$old" is_held_elsewhere "$old"
    "write_$program" || fail "$1: the address is on n$(holders), which takes no write"
    until_true 10 "$1: the waiting client is told" has_ended $waiting
    until_true 10 "$1: the time is known" test -s "$work/delay$(holders)"
    delay=$(cat "$work/delay$(holders)")
    figures+=("| $program | $1 | n$old to n$(holders) | $delay ms |")
    for k in 1 2 3; do on $k sh -c 'touch /run/over; sleep 0.3; rm /run/over' 2>/dev/null || true; done
    typed "$asked" 'drcm status' '' 0123
    former=$old
}

try() {
    local k owner
    program=$1
    "$hosts" up 3 >/dev/null
    on_each install_on
    "set_up_$program"
    typed 1 'drcm cluster init --name n1'
    for k in 2 3; do
        typed 1 'drcm node invite >invitation'
        typed $k "drcm node join $net.11 $(on 1 cut -d ' ' -f 5 /root/invitation) --name n$k" 'has joined'
    done
    on 1 install /dev/stdin /root/rows <"$work/rows"
    typed 1 "EDITOR='sed -i \"\\\$r /root/rows\"' drcm config edit --yes" 'in force'
    until_settled
    owner=$(holders)
    typed 1 'drcm status; drcm why ip:db; drcm simulate --each' '' 0123
    typed 1 "drcm node standby n$owner" 'change the role first' 1
    typed 1 "drcm resource move ip:db n$((owner % 3 + 1))" 'change the role first' 1
    if [[ $program = redis ]]; then
        typed "$owner" "systemctl stop redis-sentinel && $passes && systemctl start redis-sentinel"
    fi

    change switchover "switch_$program"
    change 'power cut' "$hosts" crash
    owner=$(holders)
    "$hosts" start "$former"
    until_settled
    [[ $(holders) == "$owner" ]] || fail "the address has left n$owner when the former primary booted"
    change split "$hosts" cut
    "$hosts" heal "$former"
    until_settled
    typed 1 'drcm status; drcm audit --since 1h'
    "$hosts" down >/dev/null
}

for step in "${chosen[@]}"; do
    job "$step"
    try "$step"
done
printf '\n| program | event | address | after the first pass of the check |\n'
printf '%s\n' '| --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
