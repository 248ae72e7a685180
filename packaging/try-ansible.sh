#!/usr/bin/env bash
# try-ansible.sh OLD.deb NEW.deb: takes three Debian hosts through the life of a cluster with the collection in
# ops/ansible, over ssh and with the commands of docs/deploying.md. OLD.deb may be the same file as NEW.deb.
# DRCM_HOSTS names the program that makes hosts, as for try-on-hosts.sh. They need python3-apt and openssh-server.
# DRCM_KEEP_HOSTS=1: the hosts and the folder of the site stay.
set -euo pipefail

hosts=${DRCM_HOSTS:?try-ansible.sh: DRCM_HOSTS is to name the program that makes hosts}
old=$(readlink -f "${1:?try-ansible.sh OLD.deb NEW.deb}")
new=$(readlink -f "${2:?try-ansible.sh OLD.deb NEW.deb}")
collection=$(readlink -f "$(dirname "$0")/../ops/ansible")
site=$(mktemp -d)
failures=0
trap '[[ -n ${DRCM_KEEP_HOSTS-} ]] || { "$hosts" down >/dev/null 2>&1; rm -rf "$site"; }' EXIT

on() { "$hosts" exec "$@"; }

# expect WHAT COMMAND...
expect() {
    if "${@:2}" >/dev/null 2>&1; then echo "  ok: $1"; else echo "  FAILED: $1"; failures=$((failures + 1)); fi
}

# play TITLE EXIT_CODE OPTION...
play() {
    local code=0 begin=$SECONDS
    "$hosts" client ansible-playbook -i inventory.yml drcm.cluster.site "${@:3}" >output 2>&1 </dev/null || code=$?
    echo "$1 ($((SECONDS - begin)) s)"
    cat output >>all-output
    expect "exit code $2" test "$code" = "$2"
    [[ $code = "$2" ]] || tail -n 30 output
}

said() { grep -qF -- "$1" output; }
not() { ! "$@"; }
unchanged() { said 'PLAY RECAP' && ! grep -q 'changed=[1-9]' output; }
healthy() { for k; do on "$k" drcm status --check || return; done; }
versions() { for k in 1 2 3; do on "$k" dpkg-query -W -f "\${Version} " drcm; done; }
answers() { "$hosts" client ping -c 1 -W 2 "$1"; }
history() { on 1 drcm config history --json | grep -c '"index"'; }
moves() { on 1 drcm events tail -n 1000 --type slot.assigned --json | grep -c .; }

# package FILE VERSION [COMMAND]: the same programs as another version. COMMAND runs at the end of the installation.
package() {
    dpkg-deb -R "$1" unpacked
    sed -i "s/^Version: .*/Version: $2/" unpacked/DEBIAN/control
    echo "${3-}" >>unpacked/DEBIAN/postinst
    dpkg-deb --root-owner-group -Znone --build unpacked "drcm_$2.deb" >/dev/null
    rm -r unpacked
}

# inventory PACKAGE K...
inventory() {
    printf 'drcm:\n  vars:\n    ansible_user: root\n    drcm_package: %s\n' "$site/$1"
    printf '    drcm_config: %s\n    drcm_files: %s\n  hosts:\n' "$site/cm.cfg.j2" "$site/files"
    for k in "${@:2}"; do printf '    node%s: { ansible_host: %s }\n' "$k" "$("$hosts" ip "$k")"; done
} >inventory.yml

cd "$site"
echo "The site is in $site."
"$hosts" down >&2
"$hosts" up 3 >&2
net=$("$hosts" ip 1)
net=${net%.*}
ssh-keygen -q -t ed25519 -N '' -f key
for k in 1 2 3; do
    on "$k" mkdir -p /root/.ssh
    "$hosts" push "$k" key.pub /root/.ssh/authorized_keys
done
export ANSIBLE_COLLECTIONS_PATH=$site/collections ANSIBLE_HOME=$site/home ANSIBLE_PIPELINING=true
export ANSIBLE_PRIVATE_KEY_FILE=$site/key ANSIBLE_HOST_KEY_CHECKING=false ANSIBLE_SSH_CONTROL_PATH_DIR=$site/ssh
export ANSIBLE_SSH_COMMON_ARGS="-o UserKnownHostsFile=$site/known_hosts" LC_ALL=C.UTF-8
ansible-galaxy collection install "$collection" >output 2>&1 </dev/null || { cat output; exit 1; }

mkdir -p files/resources files/crontabs
printf '#!/bin/sh\nexec /etc/drcm/resources/service.sh "$@"\n' >files/resources/own.sh
chmod 755 files/resources/own.sh
echo '* * * * * root true' >files/crontabs/jobs
cat >cm.cfg.j2 <<CFG
[CM_SERVER]
arbitration_ip = $net.2
# A busy machine runs all hosts.
keep_alive_interval_ms = 500
[CM_CRONTABS]
jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /etc/drcm/resources/crontab.sh
[CM_IPADDRS]
web, $net.150, 24, eth0, /etc/drcm/resources/ipv4addr.sh
[CM_SERVICES]
web, nginx, /etc/drcm/resources/own.sh
[CM_GROUPS]
web, ip:web, service:web
{% for host in groups.drcm if not hostvars[host].drcm_removed | default(false) %}
[CM_NODE]
nodename = {{ host }}
hostname = {{ hostvars[host].ansible_nodename }}
keep_alive_ip = {{ hostvars[host].ansible_host }}
{{ 'node_groups = web' if host == 'node1' else 'node_backup_groups = node1:web' }}
{{ 'node_crontabs = jobs' if host == 'node2' else 'node_backup_crontabs = node2:jobs' }}
{% endfor %}
CFG
package "$old" 1
package "$new" 2
package "$new" 3 'systemctl stop drcm'

inventory drcm_1.deb 1 2
play "New cluster, with --check" 0 --check --diff
expect "nothing is installed" not on 1 test -e /etc/drcm
play "New cluster" 0
expect "healthy" healthy 1 2
expect "the address answers" answers "$net.150"
play "Second run" 0
expect "no change" unchanged

inventory drcm_1.deb 1 2 3
play "Added node" 0
expect "healthy" healthy 1 2 3
expect "three voters" test "$(on 3 drcm status --json | grep -o '"is_voter":true' | wc -l)" = 3

inventory drcm_2.deb 1 2 3
before=$(moves)
play "Upgrade" 0
expect "all have the new package" test "$(versions)" = "2 2 2 "
expect "nothing has moved" test "$(moves)" = "$before"

sed -i "s/$net.150/$net.151/" cm.cfg.j2
before=$(history)
play "Changed resource, with --check and --diff" 0 --check --diff
expect "the changed line is shown" said "+web, $net.151"
expect "the plan is shown" grep -qE 'stop.*ip:web' output
expect "nothing is applied" test "$(history)" = "$before"
play "Changed resource" 0 --diff
expect "applied once" test "$(history)" = $((before + 1))
expect "the new address answers" answers "$net.151"
play "Second run" 0
expect "no change" unchanged

on 2 sh -c 'echo "# by hand" >>/etc/drcm/cm.cfg'
sed -i 's/^\[CM_SERVER\]$/&\nhttp_port = 8080/' cm.cfg.j2
before=$(moves)
play "A key that needs a restart, and an edit by hand" 0 --diff
expect "the edit is undone" not on 2 grep -q 'by hand' /etc/drcm/cm.cfg
for k in 1 2 3; do expect "node$k has the new port" on "$k" curl -fsS "http://$("$hosts" ip "$k"):8080/healthz"; done
expect "nothing has moved" test "$(moves)" = "$before"

cp cm.cfg.j2 good
echo 'node_services = none_such' >>cm.cfg.j2
play "A file with an error" 2
expect "the error is named" said none_such
mv good cm.cfg.j2

inventory drcm_3.deb 1 2 3
play "Upgrade that breaks the first node" 2 -e drcm_health_timeout=6
expect "the other nodes keep their package" test "$(versions)" = "3 2 2 "
play "Upgrade of a cluster that is not healthy" 2 -e drcm_health_timeout=2
expect "the other nodes keep their package" test "$(versions)" = "3 2 2 "
"$hosts" install 1 drcm_2.deb >/dev/null 2>&1

inventory drcm_2.deb 1 2 3
play "Stopped node" 0
expect "healthy" healthy 1 2 3
sed -i 's/node3: {/& drcm_removed: true,/' inventory.yml
play "Removed node" 0
expect "healthy" healthy 1 2
expect "it is stopped" not on 3 systemctl is-active drcm

expect "no run has printed the key" not grep -qF "$(on 1 base64 /etc/drcm/.auth/authkey | head -n 1)" all-output
echo "Checks that failed: $failures."
((failures == 0))
