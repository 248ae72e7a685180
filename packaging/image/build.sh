#!/usr/bin/env bash
# build.sh PACKAGE.deb: two container images beside the package, made of it and of Debian's packages.
# SUITE, MIRROR: another release of Debian, another mirror. PACKAGES: more packages for the image of the whole daemon.
set -euo pipefail
umask 022

package=$(readlink -f "${1:?build.sh PACKAGE.deb}")
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
version=$(dpkg-deb --field "$package" Version)
ARCH=$(dpkg-deb --field "$package" Architecture)
export ARCH
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
# Without root, mmdebstrap reads these files as another user.
chmod 755 "$stage"
install -m 644 "$package" "$stage/drcm.deb"

# What both images add. Everything that lasts is in the volume /data; the links let drcm find it without options.
own=$stage/own
install -D -m 755 "$here/entrypoint" "$own/usr/lib/drcm/entrypoint"
mkdir -p "$own"/{data,etc/drcm,var/log,var/spool}
ln -s /data/cm.cfg /data/.auth "$own/etc/drcm/"
ln -s /run "$own/var/run"
ln -s /data/log "$own/var/log/drcm"
ln -s /data/spool "$own/var/spool/drcm"

# debian OUTPUT OPTION...
debian() {
    # Without devices: a host that may not create them could not load the image.
    mmdebstrap --quiet --architectures="$ARCH" --format=tar --skip=output/dev "${@:2}" \
        "${SUITE:-bookworm}" "$1" ${MIRROR:+"$MIRROR"}
}

# append LAYER FOLDER OPTION_OF_TAR...
append() {
    tar -C "$2" --sort=name --mtime="@${SOURCE_DATE_EPOCH:-$(date +%s)}" --owner=0 --group=0 --numeric-owner \
        -rf "$1" "${@:3}"
}

# pack NAME USER. A tag has neither ~ nor +.
pack() {
    "$here/oci.sh" "$stage/$1.tar" "localhost/$1:${version//[~+]/-}" "$2" \
        "$(dirname "$package")/${1}_${version}_$ARCH.oci.tar"
}

# A witness runs no scripts: it gets the programs, their libraries, and busybox for the entrypoint.
witness() {
    local root=$stage/witness user=65532 command
    # The certificates are for alerts, which a witness may have to send.
    debian "$stage/base.tar" --variant=extract --include=busybox,libssl3,base-files,ca-certificates
    mkdir "$root"
    tar -C "$root" -xf "$stage/base.tar" --no-same-owner --exclude=./usr/share/man
    dpkg-deb --fsys-tarfile "$package" | tar -C "$root" -x --no-same-owner \
        ./usr/lib/drcm/{drcm,drcmd,libe_sqlite3.so} ./usr/bin/drcm ./usr/sbin/drcmd ./usr/share/doc/drcm/copyright
    for command in sh cat chmod dirname id ls mkdir mv; do ln -s busybox "$root/bin/$command"; done
    mkdir -p "$root/etc/ssl/certs"
    cat "$root"/usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
    printf 'root:x:0:0::/:/bin/sh\ndrcm:x:%s:%s::/data:/bin/sh\n' "$user" "$user" >"$root/etc/passwd"
    printf 'root:x:0:\ndrcm:x:%s:\n' "$user" >"$root/etc/group"
    rm -rf "$root/var/run"
    cp -a "$own/." "$root/"
    # A tmpfs that is mounted there gets this mode.
    chmod 1777 "$root/run"
    append "$stage/drcm-witness.tar" "$root" --exclude=./data .
    # New volumes take their owner from the image.
    append "$stage/drcm-witness.tar" "$root" --owner="$user" --group="$user" ./data
    pack drcm-witness "$user:$user"
}

# A whole Debian with apt, so that a site can add what its resources need.
daemon() {
    local more=${PACKAGES-} database=()
    [[ $more != *postgresql* ]] || database=(--essential-hook="'$here/postgres.sh' \"\$1\"")
    append "$stage/own.tar" "$own" .
    # shellcheck disable=SC2016 # mmdebstrap passes the root of the image as $1.
    debian "$stage/drcm.tar" --variant=apt --include="$stage/drcm.deb" "${database[@]}" \
        --hook-dir=/usr/share/mmdebstrap/hooks/file-mirror-automount \
        --include="libnftables1,cron,procps,mount,iputils-arping,ca-certificates,tzdata${more:+,${more// /,}}" \
        --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
        --customize-hook='rm -rf "$1/etc/drcm/.auth" "$1"/etc/cron.d/* "$1/etc/hostname" "$1/etc/resolv.conf"' \
        --customize-hook='rm -f "$1"/etc/ssl/*/ssl-cert-snakeoil.*' \
        --customize-hook="tar-in $stage/own.tar /"
    pack drcm 0:0
}

witness
daemon
