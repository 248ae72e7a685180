#!/usr/bin/env bash
# containers.sh IMAGE.oci.tar: runs PostgreSQL in three containers with ops/container/compose.yaml, as docs/deploying.md
# says, and harms them while a client records its acknowledged rows. The image is of make image PACKAGES=postgresql-NN.
# The hosts (see manual.sh) have podman and docker-compose, and no drcm. This machine has psql and python3.
# DRCM_COMPOSE: another program of Compose, which is copied to the hosts. DRCM_PREPARE: as for try-images.sh.
# The program that makes the hosts also knows "freeze K" and "thaw K".
# shellcheck disable=SC2016,SC2317 # jq and the hosts expand the variables; until_true calls functions by their names.
set -euo pipefail

archive=$(readlink -f "${1:?containers.sh IMAGE.oci.tar}")
# shellcheck source=packaging/trials/postgres-cluster.sh
. "$(dirname "$0")/postgres-cluster.sh"
# shellcheck source=packaging/trials/postgres-record.sh
. "$(dirname "$0")/postgres-record.sh"

patience=${DRCM_PATIENCE:-120}
volume=/var/lib/containers/storage/volumes/drcm/_data

sql() { printf '%s;\n' "${@:2}" | on "$1" podman exec -i -u postgres drcm psql -XAtq -v ON_ERROR_STOP=1 "${in:-shop}"; }
primary() { on "$asked" drcm status --json | jq -r '.databases[0].primary // "" | ltrimstr("n")'; }
until_whole() {
    until_status "$asked" '.databases[0].successors | length == 2'
    until_healthy
}
has_address() { [[ -n $(on "$1" ip -o address show to "$address") ]]; }
lacks_address() { ! has_address "$1"; }

# begin ROW: $old has the primary, and the host $asked has not.
begin() {
    job "$*"
    row=$*
    old=$(primary)
    asked=$((old % 3 + 1))
    mark=$(lines direct)
}
until_taken_over() {
    until_status "$asked" ".databases[0].primary | . != null and . != \"n$old\""
    until_writes direct
}
end() {
    until_whole
    until_writes direct
    check_rows "$row"
    echo "$row: $lost of $(wc -l <"$work/acknowledged") rows lost, longest pause $(since "$mark" | longest_pause) s" |
        tee -a "$work/results"
    ((failures == 0)) || { show_cluster; exit 1; }
}

# start_with K IMAGE
start_with() { typed "$1" "echo DRCM_IMAGE=$2 >.env; compose up -d"; }
lose_volume() { typed "$1" 'podman rm -f -t 0 drcm; podman volume rm drcm; podman volume create drcm'; }

# No node has the hostname of its host.
configuration() {
    local k
    cat <<END
[CM_SERVER]
# A busy machine runs all hosts.
keep_alive_interval_ms = ${DRCM_INTERVAL_MS:-300}
[CM_POSTGRES]
shop, /data/postgres
[CM_POSTGRES_HBA]
shop, host shop app $net.0/24 scram-sha-256
[CM_IPADDRS]
shop, $address
[CM_GROUPS]
shop, postgres:shop, ip:shop, nodes=all
END
    for k in 1 2 3; do printf '%s\n' '[CM_NODE]' "nodename = n$k" "hostname = n$k" "keep_alive_ip = $net.1$k"; done
}

prepare() {
    ${DRCM_PREPARE:-true} "$1"
    [[ -z ${DRCM_COMPOSE-} ]] || "$hosts" push "$1" "$DRCM_COMPOSE" /usr/local/bin/docker-compose
    "$hosts" push "$1" "$root/ops/container/compose.yaml" /root/compose.yaml
    on "$1" install -D -m 600 /dev/stdin /root/seed/authkey <"$work/authkey"
    configuration | on "$1" install -m 644 /dev/stdin /root/seed/cm.cfg
    printf '#!/bin/sh\nexec podman exec drcm drcm "$@"\n' | on "$1" install /dev/stdin /usr/local/bin/drcm
    printf '#!/bin/sh\nDOCKER_HOST=unix:///run/podman/podman.sock exec docker-compose "$@"\n' |
        on "$1" install /dev/stdin /usr/local/bin/compose
    on "$1" podman load -q <"$archive" >/dev/null
    typed "$1" 'systemctl enable --now podman.socket; podman volume create drcm'
}

"$hosts" down >/dev/null 2>&1 || true
"$hosts" up 3 >&2
head -c 2048 /dev/urandom >"$work/authkey"
on_each prepare
image=$(on 1 podman images --format '{{.Repository}}:{{.Tag}}')
installed=$(on 1 podman run --rm --network none --entrypoint ls "$image" /usr/lib/postgresql)

job "/data is no volume"
typed 1 "podman run --rm --network host -v /root/seed:/seed:ro $image" '/data is no volume' 1
typed 1 "podman run --rm --network host --tmpfs /data -v /root/seed:/seed:ro $image" '/data is no volume' 1

job "a network without the address of a node"
alone="podman run --rm --network none -v /data -v /root/seed:/seed:ro"
typed 1 "$alone $image" 'each node needs a fixed address' 1
typed 1 "$alone --entrypoint drcm $image config check --config /seed/cm.cfg" 'error: .*needs a fixed address' 1

job "the first start"
for k in 1 2 3; do start_with $k "$image"; done
until_true "$patience" "the nodes have joined" on 1 drcm postgres init shop --create --dry-run
for k in 1 2 3; do typed $k "test ! -e $volume/postgres"; done
typed 1 'compose exec -T drcm drcm postgres init shop --create' 'n1 is the primary'
until_whole
((failures == 0)) || { show_cluster; exit 1; }
in=postgres sql 1 "create role app login password 'app'" 'create database shop owner app'
sql 1 'set role app' "create table written (id text primary key, era text default 'first')"
typed 2 'drcm postgres init shop --create' 'has begun already' 1
start_writer direct "host=$address"

begin "the container is stopped"
typed "$old" 'compose stop'
typed "$old" "podman inspect -f '{{.State.ExitCode}}' drcm" '^0$'
typed "$old" "test ! -e $volume/postgres/postmaster.pid"
lacks_address "$old" || fail "n$old has kept the address"
until_taken_over
typed "$old" 'compose start'
end

begin "each container is replaced by another image"
for k in 1 2 3; do
    typed $k "podman tag $image localhost/drcm:next"
    start_with $k localhost/drcm:next
    until_whole
done
end

begin "the container is killed"
typed "$old" 'podman stop --time 0 drcm'
until_taken_over
typed "$old" 'compose up -d --force-recreate'
until_true "$patience" "n$old has no address" lacks_address "$old"
end

begin "the container is paused"
# Without cgroups, Podman cannot pause. The same freezer then holds the whole host.
on "$old" podman pause drcm || "$hosts" freeze "$old"
until_taken_over
"$hosts" thaw "$old" || true
on "$old" podman unpause drcm || true
end

begin "one volume is lost"
lose_volume "$old"
start_with "$old" "$image"
until_taken_over
end

begin "the data directory of a replica is lost"
typed "$asked" "compose stop; rm -r $volume/postgres; compose start"
until_status "$old" 'advises("drcm postgres reinit")'
typed "$old" "drcm postgres reinit shop n$asked --yes"
end

begin "the image has another major version"
# The same programs stand in for version 50.
typed "$asked" "podman create --name other $image && cd \$(podman mount other)/usr/lib/postgresql && mv $installed 50"
typed "$asked" 'podman commit -q other localhost/drcm:other'
start_with "$asked" localhost/drcm:other
until_status "$old" "advises(\"PostgreSQL $installed is needed, and this host has PostgreSQL 50\")"
typed "$asked" "test ! -e $volume/postgres/postmaster.pid"
start_with "$asked" "$image"
end

begin "the seed has changed"
for k in 1 2 3; do typed $k "printf '[CM_POSTGRES_SETTINGS]\nshop, work_mem = 9MB\n' >>seed/cm.cfg"; done
typed "$asked" 'compose restart'
until_status "$asked" 'advises("drcm config apply /seed/cm.cfg")'
prints '^4MB$' sql "$old" 'show work_mem' || fail "the seed was applied without a command"
until_whole
typed "$asked" 'drcm config apply /seed/cm.cfg --yes'
until_true "$patience" "the setting is in force" prints '^9MB$' sql "$old" 'show work_mem'
until_status "$asked" 'advises("/seed/cm.cfg") | not'
end

begin "most volumes are lost"
others=("$asked" $((asked % 3 + 1)))
for k in "${others[@]}"; do lose_volume "$k"; done
for k in "${others[@]}"; do start_with "$k" "$image"; done
until_true "$patience" "the daemon of n$asked answers" holds '.nodes' on "$asked" drcm status
typed "$asked" 'drcm postgres init shop --create' '' 1-9
for k in "${others[@]}"; do typed "$k" 'compose stop'; done
until_true "$patience" "both count as dead" on "$old" drcm cluster recover --dry-run
typed "$old" 'drcm cluster recover --yes'
for k in "${others[@]}"; do typed "$k" 'compose start'; done
end

job "the cluster state is lost everywhere, and one node has the data"
end_background
old=$(primary)
asked=$((old % 3 + 1))
typed "$old" "compose stop; rm -r $volume/spool"
for k in "$asked" $((asked % 3 + 1)); do lose_volume "$k"; done
for k in 1 2 3; do start_with $k "$image"; done
until_true "$patience" "--create names the data" \
    prints "n$old has data in /data/postgres" on "$asked" drcm postgres init shop --create --dry-run
typed "$asked" 'drcm postgres init shop --create' "n$old has data in /data/postgres" 1
typed "$old" 'drcm postgres init shop --create' 'is not empty' 1
typed "$old" 'compose stop'
typed "$asked" 'drcm postgres init shop --create' "n$old does not answer" 1
typed "$asked" "test ! -e $volume/postgres"

job "results"
cat "$work/results"
exit $((failures > 0))
