# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# The database shop on three hosts, and its cm.cfg. The hosts (see manual.sh) have postgresql and sudo, and this machine
# has psql.

# shellcheck source=packaging/trials/manual.sh
. "$(dirname "${BASH_SOURCE[0]}")/manual.sh"

daily=docs/postgresql-daily.md
address=$net.52
app="dbname=shop user=app password=app"
# The node that cm.cfg makes the home of the group, and the one that does not vote.
home=1
remote=
# Rows of the table orders. Each has 1 kB.
orders=10000

# put FILE K...: writes the standard input to that file of these hosts.
put() {
    cat >"$work/file"
    local k
    for k in "${@:2}"; do on "$k" install -D -m 644 /dev/stdin "$1" <"$work/file"; done
}

# as_postgres K COMMAND...
as_postgres() { on "$1" env -C / runuser -u postgres -- "${@:2}"; }
# sql K STATEMENT...: as the superuser, on that host.
sql() {
    printf '%s;\n' "${@:2}" | as_postgres "$1" "/usr/lib/postgresql/$installed/bin/psql" -XAtq -v ON_ERROR_STOP=1 shop
}
# as_client CONNINFO STATEMENT
as_client() { "$hosts" client psql -XAtqw "host=$address connect_timeout=15 $1" -c "$2"; }
# until_all_answer STATEMENT ANSWER
until_all_answer() {
    local k
    for k in 1 2 3; do until_true $patience "n$k answers $2: $1" prints "^$2\$" sql $k "$1"; done
}
# The number of the host that answers clients as the primary.
primary() { as_client "$app" "select current_setting('trial.host') where not pg_is_in_recovery()"; }
until_primary() { until_true $patience "clients reach the primary on n$1" prints "^$1\$" primary; }

show_cluster() { on "$asked" sh -c 'drcm status; drcm events tail -n 40' >&2 || true; }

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

# apply_with_restart SETTING
apply_with_restart() {
    apply
    until_status 3 ".databases[].copies[].pending_restart | strings | test(\"$1\")"
    typed 3 'drcm postgres restart shop --all'
}

# switch_to K
switch_to() {
    typed 3 "drcm postgres switchover shop n$1"
    until_primary "$1"
    until_healthy
}

# start_hosts N: $installed is the major version of PostgreSQL that they come with.
start_hosts() {
    local k
    "$hosts" down >/dev/null 2>&1 || true
    "$hosts" up "$1" >&2
    installed=$(on 1 ls /usr/lib/postgresql)
    for k in 1 2 3; do names[k]=$(on $k uname -n); done
}

# Makes the role and the tables of the clients on that host.
fill() {
    as_postgres "$1" "/usr/lib/postgresql/$installed/bin/psql" -Xq \
        -c "create role app login password 'app'" -c 'create database shop owner app'
    sql "$1" 'set role app' "create table written (id text primary key, era text default 'first')" \
        "create table orders as select i, repeat(md5(i::text), 30) from generate_series(1, $orders) i" \
        'reset role' checkpoint
}

# Gives the host a setting by which a client can tell which server answers.
name_server() {
    edit "$1" "/etc/postgresql/$version/main/postgresql.conf" "\$a trial.host = '$1'"
    on "$1" systemctl restart "postgresql@$version-main"
}

# The hosts have the package, and an empty cluster. $version is the major version that serves.
begin_database() {
    local k
    version=$installed
    on_each name_server
    fill 1
    rm -rf "$work/rows"
    mkdir "$work/rows"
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
    on_each start_drcm
    until_true $patience "the nodes have joined" on 1 drcm postgres init shop --dry-run
    typed 1 'drcm postgres init shop --yes'
    until_healthy
}
start_drcm() { typed "$1" 'systemctl enable --now drcm'; }

# install_newer K: installs the PostgreSQL of the folder $DRCM_NEWER_POSTGRES, which conda has made, as a package of
# Debian would. Its programs also look for files in that folder.
install_newer() {
    local folder=/usr/lib/postgresql/$newer
    on "$1" mkdir "$folder"
    tar -C "$DRCM_NEWER_POSTGRES" -c bin lib share | on "$1" tar -C "$folder" -x
    echo "L $(readlink -f "$DRCM_NEWER_POSTGRES") - - - - $folder" | on "$1" sh -c 'cat >/etc/tmpfiles.d/newer.conf'
    on "$1" systemd-tmpfiles --create newer.conf
}
# Its major version; empty without that variable.
newer=${DRCM_NEWER_POSTGRES:+$("$DRCM_NEWER_POSTGRES/bin/pg_config" --version | sed -E 's/[^0-9]*([0-9]+).*/\1/')}

# start_pgbouncer SERVER [ENTRY]: on host 3.
start_pgbouncer() {
    local k
    put /etc/pgbouncer/pgbouncer.ini 3 <<INI
[databases]
${2:-shop} = host=$1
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
}

pause_pgbouncer_in_moves() {
    shown $daily "Moves that clients do not notice" | sed "s/$net\.21/$net.13/" | add_rows
    apply
    until_healthy
}
