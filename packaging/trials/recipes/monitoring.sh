# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# docs/alerts.md and docs/metrics.md.

# The signature of the newest webhook, as the manual describes it.
is_signed() {
    on 4 python3 -c 'import base64, hmac, json
hook = json.loads(open("/root/webhooks").readlines()[-1])
digest = hmac.digest(b"trial", "{id}.{timestamp}.{body}".format(**hook).encode(), "sha256")
exit(hook["signature"] != "v1," + base64.b64encode(digest).decode())'
}

recipients() {
    local k
    provider
    on 4 systemd-run --quiet --unit=relay -p StandardOutput=append:/root/mails \
        python3 -um aiosmtpd -n -l 0.0.0.0:25
    printf '#!/bin/sh\necho "$DRCM_ALERT_TEXT" >>/root/alerts\n' | put /etc/drcm/my_cluster_conf/alert.sh 1 2 3
    first_file
    for k in 1 2 3; do on $k sh -c 'umask 077; echo trial >/etc/drcm/.auth/webhook'; done
    add <<<"$(shown docs/alerts.md Alerts)"
    typed 1 'drcm alerts test && cat /root/alerts' 'test'
    typed 4 'cat mails' 'To: ops@example.com'
    typed 4 'cat mails' 'To: 555-555-5555@'
    "$hosts" crash 1
    until_true "$patience" "the mail is sent" prints 'Subject: [^'$'\n'']*n1 is down' on 4 cat /root/mails
    until_true "$patience" "the webhook is called" prints 'n1 is down' on 4 cat /root/webhooks
    is_signed || fail "the webhook has another signature"
    until_true "$patience" "the program is run" prints 'n1 is down' eval 'on 2 cat /root/alerts; on 3 cat /root/alerts'
    typed 2 'drcm alerts silence n1 8h --reason "new disk"'
    typed 2 'drcm alerts list' 'new disk'
    typed 2 'drcm alerts silence n1 off'
    typed 2 'drcm alerts silence all --until 18:00'
}

# The first step for Icinga and Nagios.
allow_monitoring() { grep -o 'install -m 0440 [^`]*' "$root/docs/alerts.md"; }

nagios() {
    local plugin='sudo -u nagios /usr/lib/nagios/plugins/check_drcm --sudo'
    first_file
    typed 1 "$plugin" UNKNOWN 3
    typed 1 "$(allow_monitoring)"
    typed 1 "$plugin" 'DRCM OK'
    typed 1 'sudo -u nagios sudo -n drcm node standby n1' 'password is required' 1
    typed 4 "/usr/lib/nagios/plugins/check_http -H $net.11 -p 53898 -u /readyz" 'HTTP OK'
    "$hosts" crash 3
    until_true "$patience" "the plugin warns" prints 'DRCM WARNING: 1 node down: n3' on 1 sh -c "$plugin"
    "$hosts" crash 2
    until_true "$patience" "the plugin is critical" prints 'DRCM CRITICAL' on 1 sh -c "$plugin"
}

prometheus() {
    query() { on 4 curl -fsS --data-urlencode "query=$1" http://localhost:9090/api/v1/query; }
    first_file
    on 1 tar -C /usr/share/doc/drcm/examples -c prometheus | on 4 tar -C /etc -x
    edit 4 /etc/prometheus/prometheus.yml "s/192\.168\.10\./$net./"
    typed 4 'promtool check config /etc/prometheus/prometheus.yml && systemctl start prometheus'
    until_true "$patience" "all nodes are scraped" prints '"3"]' query 'sum(up{job="drcm"})'
    "$hosts" crash 1
    until_true "$patience" "a rule sees the dead node" prints 'NodeDown' query ALERTS
}

reverse_proxy() {
    local k page="https://$net.13:8443"
    ask() { "$hosts" client curl -ksm 5 "$@"; }
    first_file
    change '/^\[CM_SERVER/a http_bind = 127.0.0.1'
    for k in 1 2 3; do typed $k /usr/lib/drcm/renew; done
    shown docs/metrics.md "TLS and a login" | put /etc/nginx/conf.d/drcm.conf 3
    on 3 sh -ec 'echo "ann:$(openssl passwd -apr1 trial)" >/etc/nginx/drcm.htpasswd
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n3 -keyout /etc/ssl/private/node.key \
            -out /etc/ssl/certs/node.pem 2>/dev/null'
    typed 3 'systemctl start nginx'
    until_true "$patience" "the proxy answers" prints '^ok' ask -u ann:trial "$page/healthz"
    prints 'id: .*data: ' ask -Nu ann:trial "$page/api/v1/events?last=1" || fail "the proxy holds events back"
    prints 401 ask "$page/" || fail "the proxy asks for no login"
    ! ask "http://$net.13:53898/" >/dev/null || fail "the port is open beside the proxy"
}

past_events() {
    local line
    first_file
    change 's/^web(, .*ip:web)/pg\1/'
    typed 3 'drcm node standby n1 --wait'
    while read -r line; do
        [[ $line = *' -f '* ]] || typed 3 "$line"
    done <<<"$(shown docs/events.md "Ask what happened")"
    typed 3 'timeout 3 drcm events tail -f | cat' 'group:pg|service:web'
}

icinga() {
    state() {
        printf 'GET services\nColumns: state plugin_output\nFilter: description = drcm\n\n' |
            on 1 socat - UNIX:/run/icinga2/cmd/livestatus
    }
    first_file
    typed 1 "$(allow_monitoring)"
    typed 1 'cp /usr/share/drcm/icinga/drcm.conf /etc/icinga2/conf.d'
    edit 1 /etc/icinga2/conf.d/hosts.conf '/^object Host/a vars.drcm = true'
    typed 1 'icinga2 feature enable livestatus && systemctl restart icinga2'
    until_true "$patience" "Icinga shows OK" prints '^0;DRCM OK' state
    "$hosts" crash 3
    until_true "$patience" "Icinga shows a warning" prints '^1;DRCM WARNING: 1 node down: n3' state
}

nrpe() {
    local ask="/usr/lib/nagios/plugins/check_nrpe -H $net.11 -c check_drcm"
    first_file
    typed 1 "$(allow_monitoring)"
    typed 1 'grep -o "command\[.*" /usr/share/drcm/icinga/nagios.cfg >>/etc/nagios/nrpe.cfg'
    edit 1 /etc/nagios/nrpe.cfg "s/^allowed_hosts=.*/&,$net.14/"
    typed 1 'systemctl restart nagios-nrpe-server'
    until_true "$patience" "NRPE answers OK" prints '^DRCM OK' on 4 sh -c "$ask"
    "$hosts" crash 3
    until_true "$patience" "NRPE warns" prints '^DRCM WARNING: 1 node down: n3' on 4 sh -c "$ask"
}

# zabbix_call METHOD PARAMETERS: what a click on a page of Zabbix does. It prints the result.
zabbix_call() {
    on 4 curl -fsSm 60 -H 'Content-Type: application/json' -d @- http://localhost:8080/api_jsonrpc.php \
        <<<"{\"jsonrpc\": \"2.0\", \"id\": 1, \"auth\": ${session:-null}, \"method\": \"$1\", \"params\": $2}" |
        on 4 jq -c '.result // error(.error.data)'
}

zabbix_server() {
    on 4 sh -ec "systemctl start postgresql@$(on 4 ls /usr/lib/postgresql)-main; cd /usr/share/zabbix-server-pgsql
        su postgres -c 'createuser zabbix && createdb -O zabbix zabbix'
        zcat schema.sql.gz images.sql.gz data.sql.gz | runuser -u zabbix -- psql -q >/dev/null"
    printf '%s\n' DBHost= DBName=zabbix DBUser=zabbix CacheUpdateFrequency=5 LogType=system \
        PidFile=/run/zabbix/zabbix_server.pid | put /etc/zabbix/zabbix_server.conf 4
    put /etc/zabbix/zabbix.conf.php 4 <<'PHP'
<?php $DB = ['TYPE' => 'POSTGRESQL', 'SERVER' => '', 'DATABASE' => 'zabbix', 'USER' => 'zabbix', 'PASSWORD' => ''];
PHP
    on 4 systemd-run --quiet --unit=pages --uid=zabbix php -S localhost:8080 -t /usr/share/zabbix
    on 4 systemctl restart zabbix-server
    until_true "$patience" "Zabbix answers" zabbix_call apiinfo.version '{}'
}

zabbix() {
    local k session='' groups=template_groups template rules='"templates": {"createMissing": true}'
    problems() { zabbix_call problem.get '{"output": ["name"], "groupids": '"$group}"; }
    items() { zabbix_call item.get '{"output": ["key_", "lastvalue", "error"], "groupids": '"$group, $1}"; }
    zabbix_server
    first_file
    [[ $(zabbix_call apiinfo.version '{}') != '"6.0.'* ]] || groups=groups
    session=$(zabbix_call user.login '{"username": "Admin", "password": "zabbix"}')
    for k in $groups items triggers discoveryRules valueMaps graphs; do
        rules+=", \"$k\": {\"createMissing\": true}"
    done
    template=$(on 1 cat /usr/share/drcm/zabbix/drcm.json | on 4 jq -Rs .)
    zabbix_call configuration.import "{\"format\": \"json\", \"rules\": {$rules}, \"source\": $template}"
    template=$(zabbix_call template.get '{"output": ["templateid"], "filter": {"host": "drcm by HTTP"}}')
    group=$(zabbix_call hostgroup.create '{"name": "nodes"}' | on 4 jq '.groupids[0]')
    for k in 1 2 3; do
        zabbix_call host.create '{"host": "n'$k'", "groups": [{"groupid": '"$group"'}], "templates": '"$template"',
            "interfaces": [{"type": 1, "main": 1, "useip": 1, "ip": "'"$net.1$k"'", "dns": "", "port": "10050"}],
            "macros": [{"macro": "{$DRCM.INTERVAL}", "value": "5s"}, {"macro": "{$DRCM.WAIT}", "value": "10s"},
                {"macro": "{$DRCM.NODATA}", "value": "30s"}]}'
    done
    until_true "$patience" "Zabbix knows the owner" prints '"lastvalue":"n1"' items '"search": {"key_": "slot.owner"}'
    prints '^\[]$' items '"filter": {"state": 1}' || fail "unsupported items: $(items '"filter": {"state": 1}')"
    prints '^\[]$' problems || fail "a healthy cluster has problems: $(problems)"
    "$hosts" crash 1
    for k in 'n1 is down' 'cluster is degraded' 'Resources were taken over' 'drcmd does not answer'; do
        until_true "$patience" "Zabbix reports: $k" prints "$k" problems
    done
    problems
}
