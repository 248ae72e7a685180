#!/usr/bin/env bash
# build.sh BUILD PROGRAMS RELEASE: writes the notices of the libraries, and their list as CycloneDX, into PROGRAMS.
# BUILD is the folder in which Publish.proj has compiled. It downloads nothing, and its result is reproducible.
# Most packages only name their license. texts/LICENSE.txt has its text, and texts/PACKAGE.LICENSE.txt has what else
# the repository of a package demands. A library with neither file fails the build.
set -euo pipefail
shopt -s nullglob inherit_errexit
export LC_ALL=C

build=${1:?build.sh BUILD PROGRAMS RELEASE} programs=$2 release=$3
texts=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/texts
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
declare -A numbers=()

fail() {
    echo "drcm: $*" >&2
    exit 1
}

# libraries PROJECT: the folders of the packages in its lock file that have code for the program. Analyzers, the
# compiler, and packages that only name others have none.
libraries() {
    local locked package file code
    locked=$(awk -F '"' '/": \{/ { name = $2 } $2 == "resolved" { print tolower(name "/" $4) }' "$build/locks/$1.json")
    [[ -n $locked ]] || fail "$build/locks/$1.json names no package; run make clean"
    for package in $locked; do
        file=$(grep -F -m 1 "/$package/" "$build/obj/$1/project.nuget.cache" | cut -d '"' -f 2) || :
        [[ -e $file ]] || fail "$package is in the lock file of $1, but was not restored; run make clean"
        code=("${file%/*}"/{lib/*/*.dll,runtimes/*,contentFiles/*})
        ((${#code[@]} == 0)) || echo "${file%/*}"
    done
}

# The folders of the .NET runtime and of ASP.NET Core. Lock files do not name them; the compiler's arguments do.
runtimes() {
    sed -nE 's,^-r:(.*/microsoft\.[a-z]+\.app\.runtime\.[^/]+/[^/]+)/runtimes/.*,\1,Ip' \
        "$build"/obj/*/*/native/*.ilc.rsp </dev/null | grep . || fail "$build names no .NET runtime; run make clean"
}

# field NUSPEC ELEMENT [ATTRIBUTES]
field() {
    tr -s '\r\n' ' ' <"$1" | sed -nE "s,.*<$2${3:+ $3}>([^<]*)</$2>.*,\1,p" |
        sed 's/&lt;/</g; s/&gt;/>/g; s/&amp;/\&/g'
}

# notices_in FOLDER [OPTION_OF_FIND...]
notices_in() { find "$@" -type f \( -iname 'licen[cs]e*' -o -iname '*notice*' -o -iname 'copying*' \) | sort; }

# add NAME VERSION LICENSE COPYRIGHT PURL FILES: FILES are the notices that came with the component, one on each line.
add() {
    local file own=() sum cited=''
    for file in "$texts/$3.txt" "$texts/$1.$3.txt"; do [[ ! -e $file ]] || own+=("$file"); done
    ((${#own[@]} > 0)) || fail "$1 $2 has the license $3, for which drcm has no notice." \
        "If drcm may ship it, put the text into packaging/notices/texts/$3.txt"
    [[ -z $6 ]] || mapfile -t -O "${#own[@]}" own <<<"$6"
    for file in "${own[@]}"; do
        sum=$(tr -d '\r' <"$file" | sha256sum)
        if [[ -z ${numbers[$sum]-} ]]; then
            numbers[$sum]=$((${#numbers[@]} + 1))
            { printf '\n\n======== Text %s ========\n\n' "${numbers[$sum]}" && tr -d '\r' <"$file"; } >>"$work/texts"
        fi
        cited+="${cited:+, }${numbers[$sum]}"
    done
    printf '\n%s %s\n  Copyright: %s\n  License: %s\n  Texts: %s\n' "$1" "$2" "$4" "$3" "$cited" >>"$work/list"
    printf '    { "type": "library", "name": "%s", "version": "%s", "purl": "%s", "licenses": [%s] },\n' \
        "$1" "$2" "$5" "{ \"expression\": \"$3\" }" >>"$work/components"
}

add_package() {
    local nuspec=("$1"/*.nuspec) version=${1##*/} name license copyright files
    if ((${#nuspec[@]} > 0)); then
        name=$(field "${nuspec[0]}" id)
        license=$(field "${nuspec[0]}" license 'type="expression"')
        copyright=$(field "${nuspec[0]}" copyright)
        [[ -n $copyright ]] || copyright=$(field "${nuspec[0]}" authors)
        files=$(notices_in "$1" -maxdepth 2)
    else
        # A runtime that a distribution has put into SDK/packs is no package. Its notices are those of the SDK.
        name=$(basename "${1%/*}") license=MIT copyright='.NET Foundation and Contributors'
        files=$(notices_in "$1/../../.." -maxdepth 1)
        [[ -n $files ]] || fail "neither $1 nor its SDK has the notices of the runtime; use another .NET SDK"
    fi
    add "$name" "$version" "${license:-LicenseRef-$name}" "$copyright" "pkg:nuget/$name@$version" "$files"
}

folders=$(libraries Drcm.Node; libraries Drcm.Cli; runtimes)
# By name, wherever the folders are.
while IFS=$'\t' read -r _ folder; do
    add_package "$folder"
done < <(awk -F / '{ print tolower($(NF - 1)) " " $NF "\t" $0 }' <<<"$folders" | sort -u)

cat - "$work/list" "$work/texts" >"$programs/notices" <<END

======== Components of other authors ========

The license above is that of drcm. Its programs are compiled with the following
components. Each copyright notice applies together with the numbered texts,
which follow the list.
END
cat >"$programs/components.cdx.json" <<END
{
  "bomFormat": "CycloneDX",
  "specVersion": "1.6",
  "version": 1,
  "metadata": {
    "component": {
      "type": "application", "name": "drcm", "version": "$release", "licenses": [{ "expression": "Apache-2.0" }]
    }
  },
  "components": [
$(sed '$s/,$//' "$work/components")
  ]
}
END
