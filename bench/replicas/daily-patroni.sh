# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# Patroni's part of daily.sh. It has no floating address, so clients name all hosts.

address=$net.11,$net.12,$net.13
app+=' target_session_attrs=read-write'

patronictl() { typed 3 "patronictl -c /etc/patroni/$installed-main.yml $*"; }

# shellcheck source=bench/replicas/patroni-hosts.sh
. "$root/bench/replicas/patroni-hosts.sh"

set_up() {
    local k
    for k in 1 2 3; do start_etcd $k 3; done
    start_patroni 1
    until_true "$patience" "n1 leads" prints 'Leader.*running' members 1
    fill 1
    for k in 2 3; do start_patroni $k; done
    start_writer direct "host=$address"
}

all_wait_for_restart() { (($(members 3 | grep -c '| \* ') == 3)); }
set_max_connections() {
    patronictl edit-config --force --quiet --pg "max_connections=$1"
    until_true "$patience" "all wait for a restart" all_wait_for_restart
    patronictl restart --force --role replica "$installed-main"
    patronictl restart --force --role primary "$installed-main"
}
copy_again() { patronictl reinit --force --wait "$installed-main" "n$1"; }

# Only the synchronous replica may take over, so n3 must not be that one.
set_up_pgbouncer() {
    edit 3 "/etc/patroni/$installed-main.yml" '$a tags: {nosync: true}'
    typed 3 "systemctl reload patroni@$installed-main"
    start_pgbouncer "$net.1$(primary)"
}
until_may_take_over() { until_true "$patience" "n$1 is synchronous" prints "n$1 [ |0-9.]+ Sync Standby" members 3; }

# The hook that a site writes for itself. It asks Patroni's API, and does not wait for the answer, which comes late.
move_to() {
    local from
    from=$(primary)
    on 3 bash -es "$net" "$from" "$1" <<'HOOK'
console() { psql -Xq -h "$net.13" -p 6432 -U admin pgbouncer "$@"; }
net=$1
console -c 'pause shop'
curl -fsS "http://$net.1$2:8008/switchover" -d "{\"leader\": \"n$2\", \"candidate\": \"n$3\"}" &
until psql -X "host=$net.1$3 dbname=shop user=app password=app target_session_attrs=read-write" -c '' 2>/dev/null; do
    kill -0 $! 2>/dev/null || wait $!
    ((SECONDS < 120))
    sleep 0.02
done
sed -i "s/^shop = .*/shop = host=$net.1$3/" /etc/pgbouncer/pgbouncer.ini
console -c reload -c 'resume shop'
wait $!
HOOK
}

# Patroni has no command that restores or upgrades a running cluster.
measure_further_jobs() { :; }
