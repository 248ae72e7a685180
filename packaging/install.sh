#!/usr/bin/env bash
# install.sh PROGRAMS [DESTDIR]: puts the programs that are in the folder PROGRAMS, and all that belongs to them, where a host has them.
# Configuration that is there and was changed stays: the new one is put beside it as NAME.drcm-new. Everything that is put is named on stdout, what is left to do on stderr.
# DRCM_ZSH, DRCM_DOC, DRCM_INIT: other folders for zsh completions, documents and init scripts (distributions differ).
set -euo pipefail
# Folders that are made on the way are for everybody, whatever the caller's umask.
umask 022

programs=${1:?install.sh PROGRAMS [DESTDIR]}
dest=${2-}
root=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")
zsh=${DRCM_ZSH:-/usr/share/zsh/site-functions}
doc=${DRCM_DOC:-/usr/share/doc/drcm}
init=${DRCM_INIT:-/etc/init.d}
beside=0
# shellcheck source-path=SCRIPTDIR source=target.sh
. "$root/packaging/target.sh"

for program in drcmd guard/drcmd drcm libe_sqlite3.so notices components.cdx.json; do
    [[ -e $programs/$program ]] || { echo "install.sh: $programs/$program is missing; run make first" >&2; exit 1; }
done

# put MODE SOURCE PATH
put() {
    install -D -m "$1" "$2" "$dest$3"
    echo "$3"
}

# generate PATH COMMAND...: what a program prints.
generate() {
    local path=$1 file
    shift
    file=$(mktemp)
    "$@" >"$file"
    case $path in
        *.gz) gzip -9n "$file" && file=$file.gz ;;
    esac
    put 644 "$file" "$path"
    rm -f "$file"
}

# keep MODE SOURCE PATH: configuration.
keep() {
    if [[ -e $dest$3 ]] && ! cmp -s "$2" "$dest$3"; then
        put "$1" "$2" "$3.drcm-new"
        beside=$((beside + 1))
    else
        put "$1" "$2" "$3"
    fi
}

link() {
    mkdir -p "$dest$(dirname "$2")"
    ln -sfn "$1" "$dest$2"
    echo "$2"
}

# The programs stand together, since they look for each other and for SQLite beside themselves.
put 755 "$programs/drcmd" /usr/lib/drcm/drcmd
put 755 "$programs/guard/drcmd" /usr/lib/drcm/guard/drcmd
put 755 "$programs/drcm" /usr/lib/drcm/drcm
put 644 "$programs/libe_sqlite3.so" /usr/lib/drcm/libe_sqlite3.so
put 644 "$root/packaging/service.sh" /usr/lib/drcm/service.sh
put 644 "$root/packaging/confinement.sh" /usr/lib/drcm/confinement.sh
put 755 "$root/packaging/renew" /usr/lib/drcm/renew
put 755 "$root/packaging/stop-postgres" /usr/lib/drcm/stop-postgres
put 755 "$root/packaging/stop-before-drbd" /usr/lib/drcm/stop-before-drbd
link ../lib/drcm/drcmd /usr/sbin/drcmd
link ../lib/drcm/drcm /usr/sbin/drcm_server
link ../lib/drcm/drcm /usr/bin/drcm

units=/usr/lib/systemd/system
for unit in "$root"/packaging/systemd/*.service; do put 644 "$unit" "$units/$(basename "$unit")"; done
put 644 "$root/packaging/systemd/drbd@.service.d/drcm.conf" "$units/drbd@.service.d/drcm.conf"
# The original's name, and the names before this release.
link drcm.service "$units/drcm_server.service"
link drcm.service "$units/drcmd.service"
link drcm-guard.service "$units/drcmd-guard.service"
link drcm-witness@.service "$units/drcmd-witness@.service"
put 644 "$root/packaging/tmpfiles.conf" /usr/lib/tmpfiles.d/drcm.conf
for file in apparmor/drcm selinux/drcm.cil; do put 644 "$root/packaging/$file" "/usr/share/drcm/$file"; done

keep 755 "$root/packaging/sysv/drcm" "$init/drcm"
put 755 "$root/packaging/sysv/drcm_server" "$init/drcm_server"
keep 644 "$root/packaging/default" /etc/default/drcm
keep 644 "$root/packaging/logrotate" /etc/logrotate.d/drcm
for unit in drcm.service drcm-guard.service; do
    keep 755 "$root/packaging/needrestart" "/etc/needrestart/restart.d/$unit"
done
while IFS= read -r file; do
    mode=644
    [[ ! -x $file ]] || mode=755
    keep "$mode" "$file" "/etc/drcm/${file#"$root/etc/"}"
done < <(find "$root/etc" -path "$root/etc/examples" -prune -o -type f -print | sort)
install -d -m 700 "$dest/etc/drcm/.auth"
# Yours to fill: settings of the utilities, which the backup user writes, and templates of crontabs.
for folder in my_cluster_conf crontabs; do [[ -d $dest/etc/drcm/$folder ]] || install -d -m 755 "$dest/etc/drcm/$folder"; done

generate /usr/share/bash-completion/completions/drcm on_target "$programs/drcm" completion bash
generate "$zsh/_drcm" on_target "$programs/drcm" completion zsh
generate /usr/share/man/man1/drcm.1.gz on_target "$programs/drcm" manual drcm
generate /usr/share/man/man5/cm.cfg.5.gz on_target "$programs/drcm" manual cm.cfg
for page in "$root"/docs/man/*.8; do generate "/usr/share/man/man8/$(basename "$page").gz" cat "$page"; done

# One file, because images that leave out the documents keep this one.
generate "$doc/copyright" cat "$root/LICENSE" "$programs/notices"
put 644 "$programs/components.cdx.json" /usr/share/drcm/components.cdx.json
while IFS= read -r file; do put 644 "$file" "$doc/${file#"$root/"}"; done < <(find "$root/docs" -name '*.png' -type f | sort)
# Links lead to where their targets are installed. The sources are not installed, so links to them become text.
links='s,](\.\./etc/examples/,](../examples/,g; s,](\.\./ops/,](../examples/,g; s,](LICENSE),](copyright),g'
links+='; s,\[\([^][]*\)](\.\./\.\./src/[^)]*),\1,g'
while IFS= read -r file; do
    generate "$doc/${file#"$root/"}" sed "$links" "$file"
done < <(find "$root"/{docs,README.md,CHANGELOG.md,CONTRIBUTING.md,SECURITY.md} -name '*.md' -type f | sort)
for file in "$root"/etc/examples/*; do put 644 "$file" "$doc/examples/$(basename "$file")"; done
while IFS= read -r file; do
    put 644 "$file" "$doc/examples/${file#"$root/ops/"}"
done < <(find "$root"/ops/{grafana/{dashboards,provisioning},prometheus,container} -type f | sort)

put 755 "$root/ops/icinga/check_drcm" "/usr/lib/nagios/plugins/check_drcm"
while IFS= read -r file; do
    mode=644
    [[ ! -x $file ]] || mode=755
    put "$mode" "$file" "/usr/share/drcm/${file#"$root/ops/"}"
done < <(find "$root"/ops/{icinga,zabbix,openapi} -type f | sort)

((beside == 0)) || cat >&2 <<END
install.sh: $beside files in $dest/etc differ from those of this release and were left as they are. Ours lie beside them as NAME.drcm-new; list them with
  find $dest/etc -name '*.drcm-new'
compare (diff NAME NAME.drcm-new), then take ours (mv NAME.drcm-new NAME) or remove it. Scripts of the DataReel Cluster Manager go on working.
END
# shellcheck source-path=SCRIPTDIR source=service.sh
. "$root/packaging/service.sh"
drcm_old_unit "$dest"
