#!/usr/bin/env bash
# build.sh PROGRAMS FOLDER: a Debian package of the built programs, put into FOLDER.
set -euo pipefail
umask 022

programs=$1
folder=$2
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
version=$("$here/../version.sh" "$programs")
# shellcheck source-path=SCRIPTDIR source=../target.sh
. "$here/../target.sh"
# shellcheck source-path=SCRIPTDIR source=../owner
. "$here/../owner"
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT

DRCM_ZSH=/usr/share/zsh/vendor-completions "$here/../install.sh" "$programs" "$stage/root" >"$stage/list"
mkdir -p "$stage/root/DEBIAN" "$stage/debian" "$stage/root/usr/share/drcm"
mv "$stage/root/etc" "$stage/root/usr/share/drcm/etc"
install -m 644 "$here/configuration.sh" "$stage/root/usr/lib/drcm/configuration.sh"
install -D -m 644 "$here/lintian-overrides" "$stage/root/usr/share/lintian/overrides/drcm"

# The C library that the programs were linked with, or a newer one.
touch "$stage/debian/control"
files=("$stage"/root/usr/lib/drcm/{drcmd,guard/drcmd,drcm,libe_sqlite3.so})
if [[ -z $CROSS ]]; then
    # SQLite uses libm without naming it, which drcm does: no warnings about that.
    needs=$(cd "$stage" && dpkg-shlibdeps --warnings=0 -O "${files[@]}" | sed -n 's/^shlibs:Depends=//p')
else
    # dpkg has no list of symbols for the C library of a cross compiler.
    newest=$("${CROSS}readelf" --version-info "${files[@]}" | grep -oE 'GLIBC_[0-9.]+' | sort -V | tail -n 1)
    needs="libc6 (>= ${newest#GLIBC_})"
fi
# In KiB, whatever the blocks of the file system here.
size=$(find "$stage/root" -path "$stage/root/DEBIAN" -prune -o -type f -printf '%s\n' | awk '{ sum += int(($1 + 1023) / 1024) } END { print sum }')
sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$ARCH/" -e "s/@NEEDS@/$needs/" -e "s/@SIZE@/$size/" "$here/control" >"$stage/root/DEBIAN/control"
{
    [[ -z $SECURITY ]] || printf ' .\n Report vulnerabilities to %s\n' "$SECURITY"
    # dpkg demands this field.
    echo "Maintainer: ${MAINTAINER:-drcm <drcm@localhost>}"
    [[ -z $HOMEPAGE ]] || echo "Homepage: $HOMEPAGE"
} >>"$stage/root/DEBIAN/control"
for script in preinst postinst prerm postrm; do
    [[ ! -e $here/$script ]] || install -m 755 "$here/$script" "$stage/root/DEBIAN/$script"
done

mkdir -p "$folder"
package=$folder/drcm_${version}_$ARCH.deb
dpkg-deb --root-owner-group -Znone --build "$stage/root" "$stage/plain.deb" >/dev/null
if [[ ${DPKG_DEB_COMPRESSOR_TYPE-} = none ]]; then
    cp "$stage/plain.deb" "$package"
else
    # dpkg-deb cannot use the filter of xz for machine code, but reads it. Level 9 finds what the programs have in common.
    filter=()
    [[ $ARCH != amd64 ]] || filter=(--x86)
    (
        cd "$stage"
        ar x plain.deb
        xz --threads=1 "${filter[@]}" --lzma2=preset=9 data.tar
        xz --threads=1 control.tar
        ar rcD packed.deb debian-binary control.tar.xz data.tar.xz
    )
    cp "$stage/packed.deb" "$package"
fi
echo "$package"
