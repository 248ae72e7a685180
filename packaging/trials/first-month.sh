#!/usr/bin/env bash
# first-month.sh PACKAGE.deb: the jobs of a site's first month, with the cm.cfg of README and the commands of README and
# docs/howto.md as they stand there. It prints each command with its answer, and fails if one has not the effect that
# the manual describes. The four hosts (see manual.sh) have nginx and PostgreSQL.
set -euo pipefail
package=$(readlink -f "${1:?first-month.sh PACKAGE.deb}")
# shellcheck source=packaging/trials/manual.sh
. "$(dirname "$0")/manual.sh"

until_up() { until_status 3 "node(\"$1\").status == \"up\""; }
sql() { "$hosts" client psql "host=$net.52 user=shop password=shop dbname=postgres connect_timeout=2" -Atc "$1"; }

# Begins a change as the manual does: with a copy of the file.
change() {
    typed 1 'cp /etc/drcm/cm.cfg /root/new.cfg'
    edit 1 /root/new.cfg "$@"
    typed 1 'drcm config check --config /root/new.cfg' '' 02
    typed 1 'drcm config apply /root/new.cfg --dry-run' 'Nothing has changed'
    typed 1 'drcm config apply /root/new.cfg' 'in force'
}

"$hosts" up 4 >&2
version=$(on 1 ls /usr/lib/postgresql)

job Install
for k in 1 2 3; do install_on $k; done
first_cluster
until_healthy
until_served_by n1

job Every day
typed 1 'drcm status' HEALTHY
typed 1 'timeout 2 drcm status --watch | tail -n 5' 'service:web'
typed 2 'drcm why ip:web' 'home'
typed 2 'drcm simulate --each' 'if n1 is lost: everything runs again'
typed 3 'drcm audit --since 24h' 'service:web'
typed 3 'drcm node standby n1'
until_served_by n2
typed 3 'drcm node activate n1'
until_served_by n1

job Move and stop
typed 1 'drcm resource move ip:web n2'
until_served_by n2
typed 1 'drcm resource move ip:web'
until_served_by n1
until_healthy
typed 1 'drcm resource stop service:web'
until_true $patience "nginx is stopped" prints '^inactive' on 1 systemctl is-active nginx
typed 1 'drcm resource start service:web'
until_healthy
typed 1 'drcm resource restart service:web'
until_healthy

job Stop and start everything
typed 2 'drcm cluster stop'
prints '^inactive' on 1 systemctl is-active nginx || fail "nginx still runs"
typed 2 'drcm cluster start'
until_served_by n1
until_healthy

job A service that is broken for good
on 1 sh -c 'echo broken >/etc/nginx/conf.d/broken.conf; systemctl kill -s KILL nginx'
until_served_by n2
typed 3 'drcm why service:web' 'n1.*fail'
on 1 rm /etc/nginx/conf.d/broken.conf
typed 3 'drcm resource clear service:web'
until_served_by n1
until_healthy

job Patch day
typed 3 'drcm node standby n1 --dry-run' 'start +service:web +n2'
typed 3 'drcm node standby n1 --wait'
until_served_by n2
"$hosts" reboot 1 >&2
until_status 1 'node("n1") | .status == "up" and .standby == "operator"'
typed 3 'drcm node activate n1 --wait'
until_served_by n1
until_healthy
typed 1 '/usr/lib/drcm/renew'
until_healthy

job Change cm.cfg, work on a service by hand, and go back
on 1 systemctl disable --now --quiet postgresql
change "/^\[CM_SERVICES\]/a db, postgresql@$version-main, nodes=n1"
until_on service:db n1
typed 1 'drcm maintenance on service:db'
typed 1 'systemctl restart postgresql'
typed 1 'drcm maintenance off service:db'
until_healthy
typed 2 'drcm config history' 'service:db'
typed 2 'drcm config rollback --yes' 'stop +service:db'
until_true $patience "PostgreSQL is stopped" prints '^inactive' on 1 systemctl is-active "postgresql@$version-main"

job A wrong file on one node
edit 2 /etc/drcm/cm.cfg 's/\.50$/.50, 16, eth0/'
until_status 3 'node("n2").config_matches == false'
typed 3 'drcm status' 'n2.*drcm config restore' 012
typed 2 'drcm config diff' 'ip:web' 01
typed 2 'drcm config restore'
until_healthy

job A database
on 1 systemctl start postgresql
on 1 su - postgres -c "psql -qc \"create role shop login password 'shop'; create table t (i int); grant all on t to shop\""
for k in 1 2; do edit $k "/etc/postgresql/$version/main/pg_hba.conf" "\$a host all shop $net.0/24 scram-sha-256"; done
change "/^\[CM_IPADDRS\]/i [CM_POSTGRES]\nshop, $version/main" \
    "/^\[CM_IPADDRS\]/a shop, $net.52" \
    '/^\[CM_GROUPS\]/a shop, postgres:shop, ip:shop, nodes=n1 n2'
typed 1 'drcm postgres init shop --yes'
until_healthy
sql 'insert into t values (42)' || fail "the database takes no row"
typed 2 'drcm postgres status' 'n2'

job Rehearse
typed 3 "drcm drill n1 --probe \"curl -fsS -m 1 http://$net.50/\" --yes" 'passed'
typed 1 'drcm demo --config /etc/drcm/cm.cfg' 'takeover after'
typed 3 'drcm simulate --fail n1' 'start +service:web +n2'
until_healthy

job A backup node that could not take over
on 2 mv /etc/drcm/resources/service.sh /root
typed 1 'drcm config check --cluster' 'n2 could not take over service:web' 012
typed 1 'drcm config apply /etc/drcm/cm.cfg --with-files' 'n2 has got /etc/drcm/resources/service.sh'
typed 1 'drcm config check --cluster' '' 02
until_healthy

job A night with a power cut
"$hosts" crash 1
until_served_by n2
until_true $patience "the row is on n2" prints '^42$' sql 'select i from t'
"$hosts" start 1 >&2
until_served_by n1
until_healthy
typed 3 'drcm audit --since 12h --outages' 'death +n2 .*:web'
typed 3 'drcm resource move group:shop n1 --wait'

job Send a report
typed 3 'drcm report' 'n1: [0-9]+ files.*n2: [0-9]+ files'
typed 3 'drcm audit --db drcm-report-*.tar.gz --outages' 'death'
typed 3 'drcm simulate --state drcm-report-*.tar.gz --each' 'if n1 is lost'

job Add a node
install_on 4
join_with 4 "drcm node join $net.11 TOKEN"
until_up n4
until_healthy

job Replace a dead machine
"$hosts" crash 2
"$hosts" start 2 --wipe >&2
install_on 2
edit 2 "/etc/postgresql/$version/main/pg_hba.conf" "\$a host all shop $net.0/24 scram-sha-256"
join_with 2 "drcm node join $net.11 TOKEN --yes"
until_healthy
typed 3 'drcm node standby n1 --wait'
until_served_by n2
until_true $patience "the row is on the new n2" prints '^42$' sql 'select i from t'
typed 3 'drcm node activate n1 --wait'

job "Change a node's address"
on 4 ip address add "$net.24/24" dev eth0
for k in 1 2 3 4; do edit $k /etc/drcm/cm.cfg "s/= $net.14\$/= $net.24/"; done
for k in 1 2 3 4; do typed $k '/usr/lib/drcm/renew'; done
until_status 3 "node(\"n4\") | .address == \"$net.24\" and .status == \"up\""
until_healthy

job Remove a node
typed 1 'drcm node remove n4 --yes' 'drcm ends there'
until_true $patience "drcm has ended on n4" prints '^inactive' on 4 systemctl is-active drcm
typed 4 'systemctl disable drcm'
until_healthy

job Stop automatic failback
typed 1 "EDITOR='sed -i \"/^.CM_SERVER/a failback = manual\"' drcm config edit --yes" 'in force'
"$hosts" reboot 1 >&2
until_served_by n2
until_up n1
typed 3 'drcm why service:web' 'manual'
typed 3 'drcm resource move group:web n1'
until_served_by n1

printf '\nChecks that failed: %s.\n' "$failures"
((failures == 0))
