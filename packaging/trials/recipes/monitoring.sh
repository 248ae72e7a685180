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
        python3 -um smtpd -n -c DebuggingServer 0.0.0.0:25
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

nagios() {
    local plugin='sudo -u nagios /usr/lib/nagios/plugins/check_drcm --sudo'
    first_file
    on 1 useradd --system nagios
    typed 1 "$plugin" UNKNOWN 3
    typed 1 'install -m 0440 /usr/share/drcm/icinga/sudoers /etc/sudoers.d/drcm-check'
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
    change 's/^web, ip:web/pg, ip:web/'
    typed 3 'drcm node standby n1 --wait'
    while read -r line; do
        [[ $line = *' -f '* ]] || typed 3 "$line"
    done <<<"$(shown docs/events.md "Ask what happened")"
    typed 3 'timeout 3 drcm events tail -f | cat' 'group:pg|service:web'
}
