# shellcheck shell=bash disable=SC2034,SC2154
# Rows with PostgreSQL and nginx.

# sql K STATEMENT
sql() { on "$1" env -C / timeout 20 runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -c "$2"; }

# Two nodes and a router. Commits wait for the replica on n2.
database_pair() {
    switch_on '1 2'
    configure '1 2' "arbitration_ip = $router
[CM_POSTGRES]
shop, $(on 1 ls /etc/postgresql)/main
[CM_POSTGRES_HBA]
shop, host postgres app $net.0/24 trust
[CM_IPADDRS]
shop, ${address[drcm]}
[CM_GROUPS]
shop, postgres:shop, ip:shop, nodes=all"
    on 1 systemctl start postgresql
    start_both '1 2'
    must "$patience" 'PostgreSQL starts' sql 1 \
        "create role app login; create table written (id text, era text default ''); grant all on written to app"
    must "$patience" 'the nodes have joined' on 1 drcm postgres init shop --dry-run
    on 1 drcm postgres init shop --yes
    must "$patience" 'commits wait for the replica' \
        prints '^1$' sql 1 "select count(*) from pg_stat_replication where sync_state <> 'async'"
    must "$patience" 'the pair is healthy' on 1 drcm status --check
    until_pair_is_ready
}

# row_database primary|replica fails|hangs
row_database() {
    local sick=1 well=2 lost=0 seen
    [[ $1 = primary ]] || sick=2 well=1
    database_pair
    commit_rows
    ask keepalived ping
    begin
    if [[ $2 = fails ]]; then fail_disk $sick; else harm_disks $sick pause; fi
    # Commits that were under way do not count.
    sleep 2
    end_when_answered 23
    end_clients
    seen=$(seen drcm)
    if answers_again; then
        sql $well 'select id from written' | sort >"$work/stored"
        lost=$(awk '$2 == "ok" { print $3 }' "$work/answers.drcm" | sort | comm -23 - "$work/stored" | wc -l)
        seen+="; $lost commits lost"
    fi
    result "PostgreSQL on two nodes: the $1's disk $2" "$seen" "$(seen keepalived) (no database)" \
        'under 15 s; no commit lost' has_all_commits_within 15
}
has_all_commits_within() { ((lost == 0)) && is_silent_below "$1"; }

# drcm starts the unit nginx on one host. keepalived needs one that runs on all hosts: nginx-beside, on port 8080.
start_nginx_beside() {
    echo 'pid /run/beside.pid; events {} http { access_log off; server { listen 8080; return 200; } }' |
        put "$1" /etc/nginx/beside.conf
    on "$1" systemd-run --unit nginx-beside nginx -c /etc/nginx/beside.conf -g 'daemon off;'
    track 'curl -fs -m 1 -o /dev/null http://localhost:8080/' "$1"
}

row_nginx() {
    switch_on '1 2 3'
    each '1 2 3' start_nginx_beside
    # With the default start_timeout, each restart would wait a minute for a good answer.
    configure '1 2 3' "[CM_IPADDRS]
web, ${address[drcm]}
[CM_SERVICES]
web, nginx
[CM_GROUPS]
web, ip:web, service:web, nodes=all
[CM_OPTIONS]
service:web, answers=http://localhost/, start_timeout=5"
    drop_if_refused answers
    start_both '1 2 3'
    until_at_home
    ask drcm http 80
    ask keepalived http 8080

    begin
    on 1 systemctl kill -s STOP nginx nginx-beside
    nginx_result 'nginx hangs once' restarted is_served_by_n1
    # drcm may have stopped its nginx.
    on 1 systemctl kill -s CONT nginx-beside nginx || true

    until_at_home
    begin
    shell "echo 'server { listen 80 default_server; listen [::]:80; return 500; }' >/etc/nginx/sites-enabled/default
        sed -i 's/return 200/return 500/' /etc/nginx/beside.conf
        systemctl kill --kill-who=main -s HUP nginx nginx-beside" 1
    nginx_result 'nginx answers 500, also after each restart' moved is_served_elsewhere
}

# nginx_result SITUATION GOAL COMMAND
nginx_result() {
    # A reload takes a moment.
    sleep 1
    end_when_answered 60
    result "$1" "$(seen drcm)$without" "$(seen keepalived)" "$2 within 60 s" "$3"
}
is_served_by_n1() { answers_again && has_address 1 drcm; }
is_served_elsewhere() { answers_again && ! has_address 1 drcm; }
