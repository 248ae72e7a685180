#!/usr/bin/env bash
# recipes.sh PACKAGE.deb [RECIPE...]: follows the recipes of the manual, each on three new hosts, and takes their
# listings from the pages. It prints each command with its answer, and fails if one has not the described effect.
# The hosts (see manual.sh) have nginx, postgresql, mariadb-server, rsync, openssh-server, resource-agents, e2fsprogs
# and sqlite3. Their program also knows "disk PATH", which gives hosts 1 and 2 the same empty disk under that name.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and recipes are called by name.
set -euo pipefail
package=$(readlink -f "${1:?recipes.sh PACKAGE.deb [RECIPE...]}")
shift
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"

# put FILE K...: writes the standard input to that file of these hosts, executable.
put() {
    cat >"$work/file"
    local k
    for k in "${@:2}"; do on "$k" install -D /dev/stdin "$1" <"$work/file"; done
}

# The sections of n1, n2 and the witness.
nodes() {
    local k
    for k in 1 2 3; do
        printf '[CM_NODE]\nnodename = n%s\nhostname = %s\nkeep_alive_ip = %s\n' $k "$(on $k uname -n)" "$net.1$k"
    done
    echo 'witness = 1'
}

# begin K...: starts a cluster on these hosts, with the cm.cfg of the standard input.
begin() {
    local k
    put /etc/drcm/cm.cfg "$@"
    typed 1 'chmod 600 /etc/drcm/cm.cfg; drcm auth init'
    for k in "${@:2}"; do copy 1 "$k" .auth cm.cfg; done
    typed 1 'drcm config check' 'survives' 02
    for k; do typed "$k" 'systemctl enable --now drcm'; done
    until_healthy
}

checks() {
    for k in 1 2 3; do typed $k 'systemctl enable --now nginx'; done
    shown docs/checks.md "A whole cluster" >"$work/cm.cfg"
    begin 1 2 3 <"$work/cm.cfg"
    until_served_by n1
    typed 1 'systemctl stop nginx'
    until_served_by n2
    typed 3 'drcm why ip:web' 'nginx'
    typed 1 'systemctl start nginx'
    until_served_by n1
}

own_script() {
    shown docs/scripts.md "Write your own" | put /etc/drcm/resources/shop.sh 1 2 3
    printf '#!/bin/sh\nexec sleep infinity\n' | put /opt/shop/server 1 2
    begin 1 2 3 <<<"[CM_SERVER]
[CM_SERVICES]
shop, shop, /etc/drcm/resources/shop.sh, nodes=n1 n2
$(nodes)"
    typed 1 'kill "$(cat /run/shop.pid)"'
    until_true $patience "it is started again" on 1 pgrep -fx 'sleep infinity'
    until_true $patience "its failure is cleared" on 1 drcm resource clear service:shop
    until_healthy
    typed 3 'drcm node standby n1 --wait'
    typed 1 'pgrep -fx "sleep infinity"' '' 1
    typed 2 'pgrep -fx "sleep infinity"'
}

# The management boards of the hosts are one small web server, and the agent asks it.
power_strip() {
    "$hosts" client python3 -c "
import http.server, subprocess
class Strip(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        subprocess.run(['$hosts', 'crash', self.path[-1]])
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(('$net.2', 8080), Strip).serve_forever()" 2>/dev/null &
    background+=($!)
    put /usr/sbin/fence_ipmilan 1 2 3 <<AGENT
#!/bin/sh
while IFS='=' read -r key value; do case \$key in action) action=\$value ;; ip) board=\$value ;; esac; done
case \$action in
off) curl -fsS -m 20 "http://$net.2:8080/\$board" ;;
status) ping -c 1 -W 1 "$net.\${board##*.}" >/dev/null || exit 2 ;;
esac
AGENT
}

shared_disk() {
    local disk=/dev/disk/by-id/scsi-360014 version
    version=$(on 1 ls /usr/lib/postgresql)
    sql() { "$hosts" client psql "host=$net.51 user=shop password=shop dbname=postgres connect_timeout=2" -Atc "$1"; }
    "$hosts" disk $disk
    on 1 mkfs.ext4 -q $disk
    power_strip
    on 1 systemctl start "postgresql@$version-main"
    on 1 su - postgres -c "psql -qc \"create role shop login superuser password 'shop'; create table t (i int)\""
    for k in 1 2; do
        edit $k "/etc/postgresql/$version/main/pg_hba.conf" "\$a host all shop $net.0/24 scram-sha-256"
        edit $k "/etc/postgresql/$version/main/postgresql.conf" "\$a listen_addresses = '*'" '$a recovery_init_sync_method = syncfs'
        typed $k 'systemctl disable --now postgresql'
    done
    typed 1 "mount $disk /mnt && cp -a /var/lib/postgresql/. /mnt && umount /mnt"
    begin 1 2 3 <<<"$(shown docs/databases.md "Shared disk" | sed "s/@17-/@$version-/")"
    sql 'insert into t values (42)' || fail "the database takes no row"
    "$hosts" cut 1
    until_on service:db n2
    until_true $patience "the row is on n2" prints '^42$' sql 'select i from t'
    typed 3 'drcm events tail --type node.fenced' 'n1'
    ! on 1 true 2>/dev/null || fail "n1 is still on"
}

scheduled_copies() {
    for k in 1 2; do
        on $k sh -ec 'systemctl start mariadb ssh; mkdir -p /srv/dump; ssh-keygen -qN "" -f /root/.ssh/id_rsa'
        on $k cat /root/.ssh/id_rsa.pub | on $((3 - k)) sh -ec 'mkdir -p /root/.ssh; cat >>/root/.ssh/authorized_keys'
    done
    for k in 1 2; do on $k sh -c "ssh-keyscan $net.11 $net.12 >/root/.ssh/known_hosts 2>/dev/null"; done
    on 1 mariadb -e 'create database shop; create table shop.t (i int); insert into shop.t values (42)'
    # Nobody waits five minutes for a trial.
    shown docs/databases.md "Scheduled copies" 2 | sed 's|^\*/5|*|' | put /etc/drcm/crontabs/dump 1 2 3
    begin 1 2 3 <<<"[CM_SERVER]
$(shown docs/databases.md "Scheduled copies")
$(nodes)"
    until_true 130 "cron writes a dump" on 1 test -s /srv/dump/all.sql
    typed 1 'drcm sync run dump --dry-run'
    typed 1 'drcm sync run dump'
    typed 1 'drcm sync status' 'n2'
    "$hosts" crash 1
    until_on cron:dump n2
    typed 2 'mariadb </srv/dump/all.sql && mariadb -Ne "select i from shop.t"' '^42$'
}

two_nodes() {
    asked=2
    { first_rows; nodes | head -n -5; } >"$work/rows"
    begin 1 2 <<<"$(shown docs/two-nodes.md "With the router" | sed 's/\.1$/.2/')
$(cat "$work/rows")"
    "$hosts" crash 1
    until_served_by n2
    "$hosts" start 1 >&2
    until_served_by n1
    until_healthy

    job "If nothing can decide"
    "$hosts" crash 1 &
    "$hosts" crash 2
    wait $!
    "$hosts" start 2 >&2
    until_true $patience "status names the command" prints 'confirm-down' on 2 drcm status
    typed 2 'drcm node confirm-down n1 --yes'
    until_served_by n2
    "$hosts" start 1 >&2
    until_served_by n1
    until_healthy

    job "With a witness"
    { on 1 cat /etc/drcm/cm.cfg; shown docs/two-nodes.md "With a witness"; } >"$work/cm.cfg"
    put /etc/drcm/cm.cfg 3 <"$work/cm.cfg"
    put /root/new.cfg 1 <"$work/cm.cfg"
    copy 1 3 .auth
    typed 3 'systemctl enable --now drcm'
    typed 1 'drcm config apply /root/new.cfg' 'in force'
    until_true $patience "the witness votes" prints '3 of 3' on 1 drcm status
    until_healthy
    "$hosts" crash 1
    until_served_by n2
}

recovery() {
    asked=2
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; first_rows; nodes)"
    typed 2 'sqlite3 /var/spool/drcm/audit.db ".backup /root/audit.db"'
    typed 2 'drcm audit --spool /root' 'service:web'
    "$hosts" crash 3
    "$hosts" crash 1
    until_true $patience "both count as dead" on 2 drcm cluster recover --dry-run
    typed 2 'drcm status' 'cluster recover' 3
    typed 2 'drcm cluster recover --dry-run' 'n1.*n3'
    typed 2 'drcm cluster recover --yes'
    until_served_by n2
    for k in 1 3; do
        "$hosts" start $k --wipe >&2
        install_on $k
        copy 2 $k cm.cfg .auth
        typed $k 'systemctl enable --now drcm'
    done
    until_served_by n1
    until_healthy
}

agent_firewall_alert() {
    printf '#!/bin/sh\necho "$DRCM_ALERT_TEXT" >>/root/alerts\n' | put /etc/drcm/my_cluster_conf/alert.sh 1 2 3
    for k in 1 2 3; do shown docs/installing.md nftables | on $k nft -f -; done
    for k in 1 2; do on $k systemctl start nginx; done
    begin 1 2 3 <<<"[CM_SERVER]
$(shown docs/scripts.md "OCF agents" | head -n 2), nodes=n1 n2
$(shown docs/alerts.md Alerts | grep -E '^(\[|exec)')
$(nodes)"
    until_served_by n1
    ! "$hosts" client curl -fsm 1 "http://$net.11:53898/metrics" >/dev/null || fail "the firewall lets a stranger in"
    typed 1 'drcm agents show ocf:heartbeat:IPaddr2' 'cidr_netmask'
    typed 1 'drcm alerts test && cat /root/alerts' 'test'
    "$hosts" crash 1
    until_served_by n2
    alerts() { for k in 2 3; do on "$k" cat /root/alerts; done; }
    until_true $patience "the alert is sent" prints 'n1 is down' alerts
    typed 2 'drcm alerts list' 'n1'
    typed 2 'drcm alerts silence n1 8h --reason "new disk"'
}

(($# > 0)) || set -- checks own_script shared_disk scheduled_copies two_nodes recovery agent_firewall_alert
for recipe; do
    job "$recipe"
    "$hosts" down >/dev/null 2>&1 || true
    "$hosts" up 3 >&2
    for k in 1 2 3; do install_on $k; done
    asked=3
    "$recipe"
done

printf '\nChecks that failed: %s.\n' "$failures"
((failures == 0))
