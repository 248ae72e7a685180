#!/usr/bin/env bash
# debian-upgrade.sh PACKAGE.deb: upgrades three hosts from Debian 12 to 13, and then their PostgreSQL from 15 to 17, by
# the steps of docs/installing.md. One client writes rows. Another one uploads files to README's nginx, into a
# replicated directory. All that was acknowledged must be there after each step, and no request may fail while a host
# is upgraded or reboots. The trial ends after the first step that fails.
# The hosts (see manual.sh) run Debian 12, and have nginx, postgresql, locales, rsync, sudo and openssh-server.
# This machine has psql, python3 and curl. It downloads Debian 13's packages for the hosts, from the mirror that its own
# apt uses, or from DRCM_MIRROR.
# shellcheck disable=SC2016,SC2317 # Quoted commands are for the hosts, and steps are called by name.
set -euo pipefail
package=$(readlink -f "${1:?debian-upgrade.sh PACKAGE.deb}")
# shellcheck source=packaging/trials/postgres-cluster.sh
. "$(dirname "$0")/postgres-cluster.sh"
# shellcheck source=packaging/trials/postgres-record.sh
. "$root/packaging/trials/postgres-record.sh"

heading="From Debian 12 to 13"
mirror=${DRCM_MIRROR:-$(apt-get indextargets --format '$(SITE) $(RELEASE)' 'Identifier: Packages' |
    awk '$2 !~ /-/ && $1 ~ /\/debian$/ && !found++ { print $1 }')}
[[ -n $mirror ]] || { say "$trial: apt knows no mirror of Debian; run apt-get update, or set DRCM_MIRROR"; exit 2; }
figures=()

# supply K: copies the files of the mirror that the standard input names into the host's own mirror.
supply() {
    local file
    cat >"$work/wanted"
    while read -r file; do
        [[ -e $work/mirror/$file ]] || printf 'url = "%s"\noutput = "%s"\n' "$mirror/$file" "$work/mirror/$file"
    done <"$work/wanted" >"$work/downloads"
    [[ ! -s $work/downloads ]] || curl -fsSL --retry 3 --create-dirs --config "$work/downloads"
    tar -C "$work/mirror" -c -T "$work/wanted" | on "$1" tar -C /srv/mirror -x
}

# apt_typed K LINE: the host first gets the packages that its apt chooses for this line. Root confirms each question.
apt_typed() {
    on "$1" sh -c "${2%%#*} --print-uris" | sed -n "s|^'copy:/srv/mirror/\([^']*\)'.*|\1|p" |
        sed 's/%2b/+/g; s/%7e/~/g' | supply "$1"
    typed "$1" "exec >apt.log 2>&1; $2"
    on "$1" grep -E '^([0-9]+ upgraded|Removing [a-z][^ ]* \(|E: )' /root/apt.log || true
}

# The database sorts text with the C library's rules for English. No host loses power, so dpkg need not flush.
prepare() {
    on "$1" mkdir /srv/mirror /srv/www
    on "$1" sh -ec 'echo "deb [target=Packages by-hash=no] copy:/srv/mirror bookworm main" >/etc/apt/sources.list
        echo "APT::Get::Assume-Yes true; Dpkg::Use-Pty false;" >/etc/apt/apt.conf.d/trial
        printf "%s\n" force-confold force-unsafe-io >/etc/dpkg/dpkg.cfg.d/trial
        echo "debconf debconf/frontend select Noninteractive" | debconf-set-selections
        echo "en_US.UTF-8 UTF-8" >/etc/locale.gen; locale-gen
        pg_dropcluster --stop 15 main; pg_createcluster --locale en_US.UTF-8 15 main -- --no-sync
        chown www-data: /srv/www
        echo "server { listen 8080; root /srv/www; dav_methods PUT; }" >/etc/nginx/conf.d/uploads.conf
        systemctl -q disable --now nginx; systemctl -q enable --now ssh' >/dev/null
}

ssh_keys() {
    local k
    on 1 sh -ec 'mkdir -p /root/.ssh; cd /root/.ssh; ssh-keygen -qN "" -f id_drcm; cp id_drcm.pub authorized_keys'
    on 1 sh -c "ssh-keyscan $net.11 $net.12 $net.13 >/root/.ssh/known_hosts 2>/dev/null"
    for k in 2 3; do on 1 tar -cP /root/.ssh | on $k tar -xP; done
}

# Its record has the form of a writer's. Each file contains its own name.
start_uploader() {
    : >"$work/uploads"
    "$hosts" client bash -c 'for ((n = 0; ; n++)); do
        if answer=$(curl -fsSm 20 --connect-timeout 2 -X PUT -d "file-$n" "$0/file-$n" 2>&1); then
            echo "$EPOCHREALTIME ok file-$n"
        else echo "$EPOCHREALTIME error $answer"; fi
        sleep 0.2
    done' "http://$net.50:8080" >>"$work/uploads" &
    background+=($!)
}
uploads_since() { tail -n "+$(($1 + 1))" "$work/uploads"; }
has_uploaded() { (($(uploads_since "$1" | acknowledged | wc -l) >= 3)); }

# lacking_files K: the acknowledged files that the host lacks, or has with another content.
lacking_files() {
    on "$1" sh -c 'cd /srv/www; grep -rs "" || true' | awk -F : '$1 == $2 { print $1 }' | sort | comm -23 "$work/files" -
}
has_all_files() { [[ -z $(lacking_files "$1") ]]; }
web_host() { "$hosts" client curl -fsm 5 "http://$net.50/" | tr -d n; }

# measured WHAT [undisturbed]: checks rows and files, and notes the figures since the last call.
measured() {
    local errors pauses
    until_writes direct
    until_true $patience "the uploader gets acknowledgements" has_uploaded "$(wc -l <"$work/uploads")"
    pauses="$(since $((mark - 1)) | longest_pause) s | $(uploads_since $((upload_mark - 1)) | longest_pause) s"
    errors=$({ since "$mark"; uploads_since "$upload_mark"; } | grep ' error ' || true)
    mark=$(lines direct) upload_mark=$(wc -l <"$work/uploads")
    [[ -z ${2-} || -z $errors ]] || fail "$1: clients got errors, such as ${errors%%$'\n'*}"
    check_rows "$1"
    acknowledged "$work/uploads" | sort >"$work/files"
    lacking_files "$(web_host)" >"$work/lacking"
    [[ ! -s $work/lacking ]] || fail "$1: acknowledged files are missing, such as $(head -n 1 "$work/lacking")"
    lost=$((lost + $(wc -l <"$work/lacking")))
    figures+=("| $1 | $pauses | $(wc -l <"$work/acknowledged") | $(wc -l <"$work/files") | $lost |")
    printf '\n%s\n' "${figures[-1]}"
}

# The databases whose recorded version of the collation is not that of the host's C library.
outdated() {
    sql "$1" 'select datname from pg_database where datcollversion <> pg_database_collation_actual_version(oid)' \
        2>/dev/null
}

reindex() {
    local k index="select pg_relation_filenode('written_pkey')" before
    k=$(primary)
    [[ -n $(outdated "$k") ]] || fail "the C library of n$k has the former version of the collation"
    before=$(sql "$k" "$index")
    shown docs/installing.md "$heading" 2 | put /var/lib/postgresql/reindex "$k"
    typed "$k" 'su - postgres -c "sh -ev reindex"'
    [[ -z $(outdated "$k") ]] || fail "these databases still have the former collation: $(outdated "$k")"
    [[ $(sql "$k" "$index") != "$before" ]] || fail "the index of the rows was not rebuilt"
    measured "reindex on n$k" undisturbed
}

# upgrade_host K
upgrade_host() {
    local line lines was_primary
    was_primary=$(primary)
    asked=$(($1 % 3 + 1))
    mapfile -t lines < <(shown docs/installing.md "$heading" | sed "s/ n1 / n$1 /")
    for line in "${lines[@]}"; do
        ((failures == 0)) || return 0
        case $line in
        *standby*)
            typed "$1" "$line"
            measured "n$1 goes on standby"
            [[ $was_primary != "$1" ]] || reindex
            ;;
        *full-upgrade*) apt_typed "$1" "$line" ;;
        reboot)
            "$hosts" reboot "$1" >&2
            until_status "$1" ".cluster.has_quorum and node(\"n$1\").status == \"up\""
            typed "$1" 'grep VERSION_ID /etc/os-release; pg_lsclusters --no-header' '"13"'$'\n''15 +main[^'$'\n'']*$'
            measured "n$1 is upgraded, and reboots" undisturbed
            ;;
        *) typed "$1" "$line" ;;
        esac
    done
    until_healthy
    until_all_follow
    measured "n$1 is active again"
}

upgrade_database() {
    local k checksum='select sum(hashtext(orders::text)) from orders' before
    before=$(sql "$(primary)" "$checksum")
    for k in 1 2 3; do apt_typed $k 'apt-get install postgresql-17'; done
    measured 'PostgreSQL 17 is installed' undisturbed
    typed 3 'drcm postgres upgrade shop 17 --yes'
    until_all_answer "select current_setting('server_version_num')::int / 10000" 17
    until_all_answer "$checksum" "$before"
    until_healthy
    measured '`drcm postgres upgrade` from 15 to 17'
    typed "$(primary)" 'su - postgres -c "vacuumdb --quiet --all --analyze-in-stages"'
    for k in 1 2 3; do typed $k 'pg_dropcluster 15 main'; done
    measured 'the old clusters are dropped' undisturbed
}

check_copies() {
    local k amcheck=/usr/lib/postgresql/17/bin/pg_amcheck
    typed "$(primary)" "su - postgres -c '$amcheck --install-missing --heapallindexed shop'"
    for k in 1 2 3; do
        until_true $patience "n$k has all files" has_all_files $k
        [[ -z $(outdated $k) ]] || fail "n$k has databases with the former collation: $(outdated $k)"
    done
    until_all_follow
    until_healthy
    typed 3 'drcm status' HEALTHY
}

start_hosts 3
prints 'VERSION_ID="12"' on 1 cat /etc/os-release || { say "$trial: the hosts have to run Debian 12"; exit 2; }
on_each prepare
on_each install_on
for k in 1 2 3; do printf '%s\n' dists/trixie/{InRelease,main/binary-amd64/Packages.xz} | supply $k; done
ssh_keys
begin_database
{ first_rows; shown docs/filesystems.md "Set up replication"; } | add_rows
apply
until_served_by n1
until_healthy
start_uploader
start_writer direct "host=$address"
until_true $patience "the uploader gets acknowledgements" has_uploaded 0
mark=$(lines direct) upload_mark=$(wc -l <"$work/uploads")
# n1 has the primary.
for step in upgrade_host:{3,2,1} upgrade_database check_copies; do
    ((failures == 0)) || break
    job "$step, after $SECONDS s"
    IFS=: read -ra call <<<"$step"
    "${call[@]}"
done
((failures == 0)) || show_cluster

printf '\n| step | longest pause of writes | of uploads | rows acknowledged so far | files | missing |\n'
printf '%s\n' '| --- | --- | --- | --- | --- | --- |' "${figures[@]}" '' "Checks that failed: $failures."
((failures == 0))
