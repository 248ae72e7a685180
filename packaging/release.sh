#!/bin/sh
# release.sh [VERSION]: what the programs of these sources call themselves: 2.0.DATE.TIME+COMMIT, or VERSION+COMMIT.
# release.sh --time: the time of the commit, in seconds since 1970.
# The number comes from the time of the commit, because a shallow clone and an archive know nothing of earlier commits.
set -eu
CDPATH='' cd "$(dirname "$0")/.."

# Only a repository of these sources counts, not one into which they were unpacked. git archive fills in the file.
newest=
[ ! -e .git ] || newest=$(git log -1 --no-show-signature --format='%ct %H') || :
[ -n "$newest" ] || read -r newest <packaging/commit
case $newest in
    [0-9]*) time=${newest% *} commit=${newest#* } ;;
    *)
        time=$(find src etc packaging -type d \( -name bin -o -name obj \) -prune -o -type f -printf '%Ts\n' |
            sort -n | tail -n 1)
        commit=
        ;;
esac
[ "${1-}" != --time ] || { echo "$time"; exit; }

series=$(sed -n 's/.*<VersionPrefix>\([0-9]*\.[0-9]*\).*/\1/p' Directory.Build.props)
own=$series.$(date -u -d "@$time" +%Y%m%d.%H%M%S)
version=${1:-$own}
if ! echo "$version" | grep -Eqx '[0-9][0-9A-Za-z.]*(-[0-9A-Za-z.]+)?'; then
    echo "drcm: VERSION=$version cannot be the version of a package. Use a form such as 2.1.0 or 2.1.0-rc1" >&2
    exit 1
fi
# Packages have a ~ for the hyphen, which sorts before the version without it.
if ! printf '%s\n' "$own" "$version" | tr - '~' | sort -C -V; then
    echo "drcm: VERSION=$version sorts before $own, the number of these sources." \
        "apt and dnf may take the package for a downgrade" >&2
elif [ -z "$commit${1-}" ]; then
    echo "drcm: the commit of these sources is unknown, so the version $own is the time of the newest file." \
        "Use a clone or git archive for the number of the commit" >&2
fi
echo "$version${commit:++$commit}"
