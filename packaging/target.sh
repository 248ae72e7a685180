# The processor that programs and packages are made for: ARCH, by default this machine's. Sourced by the other scripts.
# Sets ARCH (Debian's name), MACHINE (that of uname and rpm), RUNTIME (that of .NET), and CROSS: the prefix of the
# compiler's tools, empty for this machine.
# shellcheck shell=sh disable=SC2034

case ${ARCH:=$(uname -m)} in
    amd64 | x86_64) ARCH=amd64 MACHINE=x86_64 RUNTIME=linux-x64 ;;
    arm64 | aarch64) ARCH=arm64 MACHINE=aarch64 RUNTIME=linux-arm64 ;;
    *)
        echo "drcm: packages can be built for amd64 and arm64, not for $ARCH. Set ARCH, or use ./drcm and ./drcmd" >&2
        exit 1
        ;;
esac
CROSS=
if [ "$MACHINE" != "$(uname -m)" ]; then
    CROSS=$MACHINE-linux-gnu-
    # Where qemu-user finds the C library.
    export QEMU_LD_PREFIX="${QEMU_LD_PREFIX:-/usr/$MACHINE-linux-gnu}"
fi

# on_target PROGRAM ARGUMENT...: runs a built program on this machine, if necessary under qemu-user.
on_target() {
    if [ -z "$CROSS" ]; then "$@"; else "qemu-$MACHINE" "$@"; fi
}
