#!/usr/bin/env bash
# collect.sh ARTIFACTS ARCH...: puts what make has built for these processors into ARTIFACTS/release, with checksums.
set -euo pipefail
export LC_ALL=C

artifacts=${1:?collect.sh ARTIFACTS ARCH...}
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
folder=$artifacts/release
# The folder is complete or absent.
rm -rf "$folder" "$folder.new"
mkdir "$folder.new"

# take FILE [NAME]. GitHub renames files with a ~, and the checksums would not find them.
take() {
    local name=${2:-${1##*/}}
    [[ -e $1 ]] || { echo "collect.sh: $1 is missing; run make release" >&2; exit 1; }
    install -m 644 "$1" "$folder.new/${name//\~/-}"
}

for ARCH in "${@:2}"; do
    export ARCH
    # shellcheck source-path=SCRIPTDIR source=target.sh
    . "$here/target.sh"
    programs=$artifacts/package${CROSS:+-$ARCH}/bin
    version=$("$here/version.sh" "$programs")
    for file in "$artifacts"/{"drcm_${version}_$ARCH.deb","drcm-$version-1.$MACHINE.rpm"} \
        "$artifacts"/drcm*"_${version}_$ARCH.oci.tar"; do
        take "$file"
    done
    take "$programs/components.cdx.json" "drcm_${version}_$ARCH.cdx.json"
done
sums=$(cd "$folder.new" && sha256sum -- *)
echo "$sums" >"$folder.new/SHA256SUMS"
mv "$folder.new" "$folder"
printf '%s\n' "$folder"/*

# shellcheck source-path=SCRIPTDIR source=owner
. "$here/owner"
for name in MAINTAINER HOMEPAGE SECURITY; do
    [[ -n ${!name} ]] || echo "drcm: $name is empty in packaging/owner. Set it before you publish this release" >&2
done
