# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# The database shop on five hosts: n1 and n2 in oslo, n3 and n4 in bergen, and the witness n5, 30 ms apart.
# The hosts (see manual.sh) have postgresql. This machine has psql, python3 and nft.
# DRCM_LINKS names a program that puts the hosts into the sites 1, 2, ...; the client is site 0:
#   LINKS up "K..." "K..." ... | down   makes one site of each list of hosts, or ends that
#   LINKS link A B MS | all MS          sets the round trip between two sites, or between all but site 0
#   LINKS cut A B                       lets nothing pass until a round trip is set again
#   LINKS crash A | start K...          cuts the power of a site at once, or starts hosts at their sites

links=${DRCM_LINKS:?DRCM_LINKS is to name the program that makes slow links}
# shellcheck source=packaging/trials/postgres-cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/postgres-cluster.sh"
# shellcheck source=packaging/trials/postgres-record.sh
. "$root/packaging/trials/postgres-record.sh"
trap '[[ -n ${DRCM_KEEP_HOSTS-} ]] || "$links" down || true; finish' EXIT

asked=5
orders=100
site_names=(- oslo bergen)

site_of() { echo $((($1 + 1) / 2)); }

# The client is the router of a witness behind NAT, so their link is slow as well.
round_trip() {
    "$links" all "$1"
    "$links" link 0 3 "$1"
}

# at_once COMMAND K...: like on_each, for these hosts.
at_once() {
    local k runs=()
    for k in "${@:2}"; do
        without_failure "$1" "$k" &
        runs[k]=$!
    done
    for k in "${@:2}"; do wait "${runs[k]}" || fail "on n$k: $1"; done
}

prepare() {
    install_on "$1"
    if (($1 == 5)); then on 5 systemctl stop "postgresql@$version-main"; else name_server "$1"; fi
}

new_empty_hosts() {
    end_background
    "$links" down
    start_hosts 5
    version=$installed
}

# About ten rows a second leave the processor to the hosts.
fill_for_slow_writes() {
    fill 1
    sql 1 "alter table written alter era set default 'first' || pg_sleep(0.05)::text"
}

separate_sites() {
    "$links" up '1 2' '3 4' 5
    round_trip 30
}

# new_hosts K...: five hosts at their sites. These get the package.
new_hosts() {
    new_empty_hosts
    at_once prepare "$@"
    fill_for_slow_writes
    separate_sites
}

database_rows() {
    cat <<ROWS
[CM_POSTGRES]
shop, $version/main
[CM_POSTGRES_HBA]
shop, host shop app $net.0/24 scram-sha-256
[CM_IPADDRS]
shop, $address
[CM_GROUPS]
shop, postgres:shop, ip:shop, nodes=all
ROWS
}

start_database() {
    until_true $patience "the nodes have joined" on 1 drcm postgres init shop --dry-run
    typed 1 'drcm postgres init shop --yes'
    start_writer direct "host=$address"
}

begin_sites() {
    local k
    new_hosts 1 2 3 4 5
    {
        printf '[CM_SERVER]\n%s\n' "$(database_rows)"
        for k in 1 2 3 4 5; do
            printf '[CM_NODE]\nnodename = n%s\nhostname = %s\nkeep_alive_ip = %s\n' $k "$(on $k uname -n)" "$net.1$k"
            if ((k == 5)); then echo 'witness = 1'; else echo "site = ${site_names[$(site_of $k)]}"; fi
        done
    } | put /etc/drcm/cm.cfg 1
    typed 1 'chmod 600 /etc/drcm/cm.cfg; drcm auth init'
    for k in 2 3 4 5; do copy 1 $k .auth cm.cfg; done
    at_once start_drcm 1 2 3 4 5
    start_database
    until_settled
}

# Healthy, and commits wait for the two replicas at the other site and for no other.
until_settled() {
    until_healthy
    until_status $asked '.databases[] | .is_list_in_force and
        ([.copies[] | select(.is_awaited).node] | sort) == if .primary < "n3" then ["n3", "n4"] else ["n1", "n2"] end'
}
