# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# What stands in for routers, clouds and power switches. The hosts must have no route out of their own network.

# A web server that switches host K off when it is asked for /K.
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
}

# A fence agent that asks the power strip, by the rules that the manual has for an agent of your own.
own_fence_agent() {
    power_strip
    put /usr/sbin/fence_ipmilan 1 2 3 <<AGENT
#!/bin/sh
while IFS='=' read -r key value; do case \$key in action) action=\$value ;; ip) board=\$value ;; esac; done
case \$action in
off) curl -fsS -m 20 "http://$net.2:8080/\$board" ;;
status) ping -c 1 -W 1 "$net.\${board##*.}" >/dev/null || exit 2 ;;
*) echo "unknown action \$action" >&2; exit 1 ;;
esac
AGENT
}

# Host 4 becomes the gateway of the nodes and the client.
router() {
    local k
    for k in 1 2 3 4; do
        [[ -z $(on $k ip route show default) ]] || { say "$trial: host $k has a route out of its network"; exit 1; }
    done
    on 4 sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0
    for k in 1 2 3; do on $k ip route add default via "$net.14"; done
    "$hosts" client ip route add default via "$net.14"
}

# The router gets the names and addresses that the manual and the agents use, and answers there with provider.py.
provider() {
    local k names=(api.hetzner.cloud ec2.eu-central-1.amazonaws.com {www,compute}.googleapis.com
        metadata.google.internal management.azure.com {vcenter,esxi1,pve1,kvm1,openstack,alerts,mail}.example.com)
    on 4 sh -ec 'ip address add 169.254.169.254/32 dev lo; ip address add 192.168.99.11/32 dev lo'
    router
    power_strip
    on 4 openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=provider -keyout /root/provider.key \
        -addext "subjectAltName=$(printf 'DNS:%s,' "${names[@]}")DNS:provider" -out /root/provider.crt 2>/dev/null
    put /root/provider.py 4 <"$root/packaging/trials/recipes/provider.py"
    on 4 systemd-run --quiet --unit=provider /root/provider.py "$net"
    for k in 1 2 3; do
        edit $k /etc/hosts "\$a $net.14 ${names[*]}"
        on 4 cat /root/provider.crt | on $k sh -c 'tee -a /etc/ssl/certs/ca-certificates.crt >/etc/ssl/certs/trial.pem'
    done
    printf '[default]\nregion = eu-central-1\nca_bundle = /etc/ssl/certs/trial.pem\n' | put /root/.aws/config 1 2 3
    until_true "$patience" "the provider answers" on 1 curl -fsm 2 https://api.hetzner.cloud/power
}
