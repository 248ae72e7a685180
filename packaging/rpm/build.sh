#!/usr/bin/env bash
# build.sh PROGRAMS FOLDER: an RPM of the built programs, put into FOLDER.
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

DRCM_INIT=/etc/rc.d/init.d "$here/../install.sh" "$programs" "$stage/root" >"$stage/list"
# rpm --excludedocs leaves out all of /usr/share/doc, but the notices have to be in every copy.
licenses=/usr/share/licenses/drcm
install -D -m 644 "$stage/root/usr/share/doc/drcm/copyright" "$stage/root$licenses/copyright"
# Configuration is kept. Of the directories only those that are ours alone are owned: rpm gives what it owns back to root, and one that is empty here is the administrator's.
{
    sed -e 's|^/etc/|%config(noreplace) /etc/|' "$stage/list"
    printf '%s\n' "%dir $licenses" "%license $licenses/copyright" '%dir /etc/drcm'
    find "$stage/root/etc/drcm" -mindepth 1 -type d -not -empty -printf '%%dir /etc/drcm/%P\n'
    printf '%%dir %s\n' /usr/lib/drcm{,/guard}
    find "$stage/root/usr/share/drcm" -type d -printf '%%dir /usr/share/drcm/%P\n'
} >"$stage/files"

owner=()
[[ -z $MAINTAINER ]] || owner+=(--define "packager ${MAINTAINER//%/%%}")
[[ -z $HOMEPAGE ]] || owner+=(--define "homepage ${HOMEPAGE//%/%%}")
[[ -z $SECURITY ]] || owner+=(--define "security ${SECURITY//%/%%}")

rpmbuild -bb --quiet --target "$MACHINE-linux" --buildroot "$stage/build" \
    --define "_topdir $stage/top" --define "_rpmdir $stage/rpms" --define "stage $stage/root" --define "list $stage/files" --define "drcm_version $version" \
    --define "processor_check $here/../deb/preinst" "${owner[@]}" "$here/drcm.spec" >&2
mkdir -p "$folder"
find "$stage/rpms" -name '*.rpm' -exec cp -v {} "$folder" \; | sed "s/.* -> '\(.*\)'/\1/"
