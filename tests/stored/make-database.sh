#!/usr/bin/env bash
# make-database.sh PROGRAMS OUT: as make.sh, for three nodes with a replicated PostgreSQL and a replicated directory.
# Needs brotli, Debian's PostgreSQL, and root. The sample has drcm's files, and not the data of the database.
set -euo pipefail
[ $# = 2 ] || { sed -n '2,3s/^# //p' "$0"; exit 2; }
[ "${IS_ALONE:-}" ] ||
    exec env -i IS_ALONE=1 PATH=/usr/sbin:/usr/bin unshare --net --pid --fork --mount-proc --kill-child -- "$0" "$@"
programs=$(realpath "$1") out=$(realpath -m "$2") base=/tmp/drcm-stored
servers=(/usr/lib/postgresql/*/bin)
rm -rf "$base" && mkdir -p "$base/host" "$out" && cd "$base"
export DRCM_BOOT_ID=sample PATH=${servers[-1]}:$PATH
echo "$DRCM_BOOT_ID" >boot_id
mount --bind boot_id /proc/sys/kernel/random/boot_id
mount -t tmpfs none /run
ip link add lan type bridge && ip link set lan up

# on NODE COMMAND...: with the network of that node, and its own folder at $base/host.
on() {
    # shellcheck disable=SC2016  # The inner shell expands them.
    ip netns exec "$1" sh -c 'mount --bind "hosts/$0" host && exec "$@"' "$@"
}

owner() { on "$1" setpriv --reuid=postgres --regid=postgres --init-groups "${@:2}"; }

ask() { on "$1" "$programs/drcm" "${@:2}" --socket "$base/nodes/$1/run/drcm.sock"; }

# until_status PATTERN: the status of n2, as JSON on one line, matches.
until_status() {
    local deadline=$((SECONDS + 120))
    until ask n2 status --json 2>/dev/null | tr -d ' \n' | grep -E -- "$1" >/dev/null; do
        [ $SECONDS -lt $deadline ] || { echo "$0: n2 does not come to: $1" >&2; ask n2 status >&2; exit 1; }
        sleep 0.5
    done
}

until_whole() { until_status "\"primary\":\"$1\".*\"successors\":\\[\"n.\",\"n.\"\\]"; }

cat >site.sh <<END
#!/bin/sh
case \$2 in start) touch $base/host/runs ;; stop) rm -f $base/host/runs ;; *) [ -e $base/host/runs ] || exit 3 ;; esac
END
chmod +x site.sh

cat >cm.cfg <<END
[CM_SERVER]
http_port = 0
dead_node_count = 200
[CM_POSTGRES]
shop, $base/host/data
[CM_POSTGRES_SETTINGS]
shop, work_mem = 8MB
shop, ssl_passphrase_command = echo sample-phrase
[CM_POSTGRES_HBA]
shop, host shop app 192.0.2.0/24 scram-sha-256
[CM_SERVICES]
site, site, $base/site.sh
[CM_GROUPS]
shop, postgres:shop, service:site, nodes=n1 n2 n3
[CM_OPTIONS]
service:site, exclusive=yes
[CM_REPLICATION]
site, service:site, $base/host/site, mirror, every=86400, handover=0
END
for n in 1 2 3; do
    printf '[CM_NODE]\nnodename = n%s\nhostname = h%s\nkeep_alive_ip = 192.0.2.%s\n' $n $n $n >>cm.cfg
done
"$programs/drcm" auth init --config cm.cfg

for node in n1 n2 n3; do
    ip netns add $node
    ip link add $node type veth peer name eth0 netns $node && ip link set $node master lan up
    ip -n $node address add "192.0.2.${node#n}/24" dev eth0
    ip -n $node link set eth0 up && ip -n $node link set lo up
    mkdir -p hosts/$node/site nodes/$node && chown postgres hosts/$node
    echo page >hosts/$node/site/index.html # An empty directory is not pushed.
    cp -a cm.cfg .auth nodes/$node/
    owner $node initdb --no-sync --auth=peer --locale=C host/data >/dev/null
    printf "listen_addresses = '*'\nunix_socket_directories = '%s'\n" "$base/host" >>hosts/$node/data/postgresql.conf
    owner $node pg_ctl start -w -D "$base/host/data" -l host/data.log
done
for node in n1 n2 n3; do
    dir=$base/nodes/$node
    on $node "$programs/drcmd" --config "$dir/cm.cfg" --node $node --run-dir "$dir/run" --log-dir "$dir/log" \
        --spool-dir "$dir/spool" >>"$dir/out" 2>&1 &
done

echo "$0: init, a changed setting, a planned move, and a replica that is rebuilt"
until_status '("status":"up".*){3}'
ask n1 postgres init shop --yes
until_whole n1
sed 's/sample-phrase/second-phrase/' cm.cfg >second.cfg
ask n1 config apply second.cfg --yes
ask n1 resource move group:shop n2
until_whole n2
ask n2 postgres reinit shop n3
until_whole n2

# This namespace has only the processes of the script, and the servers end with it.
mkdir printed
ask n2 status --json >printed/status.json
daemons=$(pgrep -x drcmd)
for pid in $daemons; do kill -KILL "$pid"; done
wait
pack=(tar --owner=0 --group=0 --sort=name)
"${pack[@]}" --exclude=out --exclude=log --exclude='*.sock' -cf database.tar nodes
for node in n1 n2 n3; do
    spool=$base/nodes/$node/spool
    "$programs/drcm" log verify --spool "$spool" --json >printed/$node-verify.json
    "$programs/drcm" log inspect --spool "$spool" --from 1 --json >printed/$node-inspect.json
    "$programs/drcm" audit --since 24h --format json --spool "$spool" --run-dir nowhere >printed/$node-audit.json
done
"${pack[@]}" -rf database.tar printed
brotli -q 11 -w 24 -f -o "$out/database.tar.br" database.tar
