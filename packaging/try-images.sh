#!/usr/bin/env bash
# try-images.sh FOLDER: runs the images of make image in FOLDER as a cluster of two nodes and a witness, on three hosts
# that have Podman, arping and no drcm, with the commands of docs/deploying.md.
# DRCM_HOSTS names the program that makes hosts, as for try-on-hosts.sh. DRCM_PREPARE: a command that is run with the
# number of each new host, for example to install Podman. DRCM_KEEP_HOSTS=1: the hosts stay.
set -euo pipefail

hosts=${DRCM_HOSTS:?try-images.sh: DRCM_HOSTS is to name the program that makes hosts}
folder=${1:?try-images.sh FOLDER}
work=$(mktemp -d)
trap '[[ -n ${DRCM_KEEP_HOSTS-} ]] || "$hosts" down >/dev/null 2>&1; rm -rf "$work"' EXIT

on() { "$hosts" exec "$@"; }
drcm() { on "$1" podman exec drcm drcm "${@:2}"; }

# await WHAT COMMAND...
await() {
    local end=$((SECONDS + 120))
    until "${@:2}" >"$work/answer" 2>&1; do
        ((SECONDS < end)) || { cat "$work/answer"; echo "FAILED: $1"; exit 1; }
        sleep 0.5
    done
    echo "ok: $1"
}

healthy() { for k; do drcm "$k" status --check || return; done; }
# The host whose MAC address answers for the floating address.
answers() {
    local said
    said=$(on 3 arping -I eth0 -b -c 2 -w 2 "$net.150" | grep -ioE '([0-9a-f]{2}:){5}[0-9a-f]{2}' | sort -u)
    [[ ${said,,} = "$(on "$1" cat /sys/class/net/eth0/address)" ]]
}
moves() { drcm 2 events tail -n 1000 --type slot.assigned --json | grep -c .; }

"$hosts" down >&2
"$hosts" up 3 >&2
net=$("$hosts" ip 1)
net=${net%.*}
mkdir -p "$work"/{drcm/.auth,local,crontabs}
(umask 077 && head -c 2048 /dev/urandom >"$work/drcm/.auth/authkey")
echo '* * * * * nobody touch /tmp/job-ran' >"$work/crontabs/jobs"
cat >"$work/local/mark.sh" <<'END'
#!/bin/sh
case $2 in start) touch /tmp/mark ;; stop) rm -f /tmp/mark ;; *) [ -e /tmp/mark ] || exit 3 ;; esac
END
chmod 755 "$work/local/mark.sh"
node() { printf '[CM_NODE]\nnodename = %s\nhostname = %s\nkeep_alive_ip = %s\n' "$2" "$2" "$("$hosts" ip "$1")"; }
cat >"$work/drcm/cm.cfg" <<END
[CM_SERVER]
# A busy machine runs all hosts.
keep_alive_interval_ms = 500
[CM_IPADDRS]
web, $net.150, 24, eth0, /etc/drcm/resources/ipv4addr.sh
[CM_SERVICES]
web, mark, /etc/drcm/local/mark.sh
[CM_CRONTABS]
jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /etc/drcm/resources/crontab.sh
[CM_GROUPS]
web, ip:web, service:web
$(node 1 n1)
node_groups = web
node_backup_crontabs = n2:jobs
$(node 2 n2)
node_crontabs = jobs
node_backup_groups = n1:web
$(node 3 witness)
witness = 1
END

for k in 1 2 3; do
    ${DRCM_PREPARE:-true} "$k"
    name=drcm
    [[ $k != 3 ]] || name='drcm-witness'
    "$hosts" push "$k" "$folder/$name"_*_"$(on "$k" dpkg --print-architecture)".oci.tar /root/image.tar
    for part in drcm local crontabs; do "$hosts" push "$k" "$work/$part" "/srv/$part"; done
    image=$(on "$k" podman load -q -i /root/image.tar)
    image=${image##* }
    if [[ $k = 3 ]]; then
        on 3 chown -R 65532:65532 /srv/drcm
        on 3 podman run -d --name drcm --restart always --network host --read-only --cap-drop ALL \
            --security-opt no-new-privileges --tmpfs /run -v /srv/drcm:/data:Z \
            "$image" --node witness
    else
        on "$k" podman run -d --name drcm --restart always --stop-timeout 100 --network host --read-only \
            --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW --cap-add IPC_LOCK --cap-add SYS_NICE \
            --tmpfs /run --tmpfs /tmp -v /srv/drcm:/data:Z -v /srv/local:/etc/drcm/local:ro \
            --tmpfs /etc/cron.d:mode=755 -v /srv/crontabs:/etc/drcm/crontabs:ro --cap-add SETUID --cap-add SETGID \
            "$image" --node "n$k"
    fi >/dev/null
done
await "all three are healthy" healthy 1 2 3
await "n1 answers for the address" answers 1
await "cron runs the job" on 2 podman exec drcm test -e /tmp/job-ran

on 3 podman exec drcm sh -c '{ cat /data/cm.cfg; echo "# applied"; } >/run/new.cfg'
drcm 3 config apply /run/new.cfg >/dev/null
for k in 1 3; do await "host $k has the applied file" on "$k" grep -q '# applied' /srv/drcm/cm.cfg; done

before=$(moves)
on 1 podman exec drcm pkill -KILL -f '^drcmd --config'
await "a killed daemon is back" healthy 1 2
await "nothing has moved" test "$(moves)" = "$before"

on 1 podman stop drcm >/dev/null
await "after a stop, n2 answers" answers 2
await "n1 has removed the address" test -z "$(on 1 ip -o address show to "$net.150")"
on 1 podman start drcm >/dev/null
await "after a start, n1 answers" answers 1

await "healthy" healthy 1 2 3
on 1 podman stop --time 0 drcm >/dev/null
await "after a kill of the container, only n2 answers" answers 2
on 1 podman start drcm >/dev/null
await "after a start, n1 answers" answers 1
await "healthy" healthy 1 2 3

# The witness again, as in ops/container/witness.yaml: an empty volume, and a secret that belongs to root.
on 3 podman rm --force drcm >/dev/null
on 3 install -D -m 644 -t /srv/secret /srv/drcm/cm.cfg /srv/drcm/.auth/authkey
on 3 install -d -m 2775 -g 65532 /srv/empty
on 3 podman run -d --name drcm --network host --read-only --cap-drop ALL --security-opt no-new-privileges \
    --tmpfs /run -v /srv/empty:/data:Z -v /srv/secret:/seed:ro "$image" --node witness >/dev/null
await "a witness starts from a secret" healthy 3
