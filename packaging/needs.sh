#!/bin/sh
# needs.sh [GOAL...]: names everything that this host lacks for these goals of make, before anything is compiled.
set -eu

here=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=target.sh
. "$here/target.sh"
lacking='' apt='' dnf=''

# lacks WHAT DEBIAN_PACKAGES FEDORA_PACKAGES
lacks() {
    lacking="$lacking
  $1"
    case "$apt " in *" $2 "*) ;; *) apt="$apt${2:+ $2}" ;; esac
    case "$dnf " in *" $3 "*) ;; *) dnf="$dnf${3:+ $3}" ;; esac
}

has() { command -v "$1" >/dev/null; }

# needs PROGRAM DEBIAN_PACKAGES FEDORA_PACKAGES
needs() { has "$1" || lacks "$@"; }

# links OPTION...: the compiler can make a program.
links() {
    echo 'int main(void) { return 0; }' >"$scratch/program.c"
    "$compiler" "$scratch/program.c" -o "$scratch/program" "$@" 2>/dev/null
}

# The compiler from NuGet brings its own zlib. One that a distribution has put into the SDK uses that of the host.
uses_zlib_of_host() {
    packs=$(dirname "$(readlink -f "$(command -v dotnet)")")/packs
    [ -n "$(find "$packs" -name libRuntime.WorkstationGC.a 2>/dev/null)" ] && [ -z "$(find "$packs" -name libz.a)" ]
}

programs() {
    if ! has dotnet || ! (cd "$here" && dotnet --version >/dev/null 2>&1); then
        lacks "the .NET 11 SDK, with dotnet in PATH" "" dotnet-sdk-11.0
    fi
    if [ -n "$CROSS" ]; then
        compiler=${CROSS}gcc
        tools="gcc-$(echo "$MACHINE" | tr _ -)-linux-gnu" headers=libc6-dev-$ARCH-cross
        rpm_tools='' rpm_headers=''
        needs "qemu-$MACHINE" qemu-user ""
    else
        compiler=gcc
        ! has clang || compiler=clang
        tools=gcc headers=libc6-dev rpm_tools=gcc rpm_headers=glibc-devel
    fi
    if ! has "$compiler"; then
        lacks "a C compiler ($compiler)" "$tools $headers" "${rpm_tools:+$rpm_tools $rpm_headers}"
    elif ! links; then
        lacks "the files of the C library with which $compiler links" "$headers" "$rpm_headers"
    elif ! has "${CROSS}objcopy"; then
        lacks "${CROSS}objcopy" binutils binutils
    fi
    if uses_zlib_of_host && ! links -lz; then lacks "zlib's headers and library" zlib1g-dev zlib-devel; fi
}

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
programs
for goal; do
    case $goal in
        deb | image) needs dpkg-deb dpkg dpkg; needs dpkg-shlibdeps dpkg-dev dpkg-dev ;;
        rpm) needs rpmbuild rpm rpm-build ;;
        # The image of the daemon runs the scripts of Debian's packages.
        release)
            [ -z "$CROSS" ] || arch-test "$ARCH" >/dev/null 2>&1 ||
                lacks "an emulator that the kernel starts for $ARCH" "qemu-user-static binfmt-support arch-test" ""
            ;;
    esac
    [ "$goal" != image ] || needs mmdebstrap mmdebstrap ""
done

[ -n "$lacking" ] || exit 0
{
    echo "drcm: this host lacks, for $ARCH:$lacking"
    [ -z "$apt" ] || echo "On Debian or Ubuntu: apt-get install$apt"
    [ -z "$dnf" ] || echo "On Fedora or RHEL: dnf install$dnf"
} >&2
exit 1
