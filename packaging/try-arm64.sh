#!/usr/bin/env bash
# try-arm64.sh [PACKAGE.deb]: starts the arm64 package under qemu-user, as one node of three, beside the programs that
# make has built for this machine (DRCM_PROGRAMS names another folder). MIRROR: as for make image.
# Without PACKAGE.deb, it builds one from the assemblies of make, without optimisation and symbols.
# Exit code 77: nothing was tested, because the mirror did not answer.
set -euo pipefail

root=$(readlink -f "$(dirname "$0")/..")
native=${DRCM_PROGRAMS:-$root/artifacts/package/bin}
export ARCH=arm64
# shellcheck source-path=SCRIPTDIR source=target.sh
. "$root/packaging/target.sh"
[[ -x $native/drcmd ]] || { echo "try-arm64.sh: $native/drcmd is missing; run make first" >&2; exit 1; }
"$root/packaging/needs.sh" image
work=$(mktemp -d)
started=()
trap '{ kill -KILL "${started[@]}"; wait; } 2>/dev/null || :; rm -rf "$work"' EXIT

build() {
    local out=$root/artifacts/package-arm64-quick/ folder
    rm -rf "$out"
    mkdir -p "${out}build"
    tar -C "$native/../build" --exclude=native -c obj | tar -C "${out}build" -x
    for folder in "$out"build/obj/*/release_linux-x64; do
        mv "$folder" "${folder%x64}arm64"
    done
    dotnet build "$root/packaging/Publish.proj" -nologo -v quiet -p:LaunchDir="$out" -p:Runtime="$RUNTIME" \
        -p:Cross="$CROSS" -p:Quick=true -p:SkipCompilerExecution=true >&2 || return
    DPKG_DEB_COMPRESSOR_TYPE=none "$root/packaging/deb/build.sh" "${out}bin" "$out"
}

package=${1:-$(build)}
[[ $(dpkg-deb --field "$package" Architecture) = arm64 ]] || { echo "try-arm64.sh: not for arm64" >&2; exit 1; }
# Debian's C library and OpenSSL for arm64. In a session of its own: if mmdebstrap fails, it ends its process group.
if ! setsid --fork --wait mmdebstrap --variant=extract --architectures=arm64 --include=libssl3 \
    "${SUITE:-bookworm}" "$work/debian.tar" ${MIRROR:+"$MIRROR"} >"$work/answer" 2>&1 </dev/null; then
    tail -n 15 "$work/answer" >&2
    echo "try-arm64.sh: NOT TESTED: Debian's libraries for arm64 could not be fetched; check the network or MIRROR" >&2
    exit 77
fi
tar -xf "$work/debian.tar" --exclude='./dev/*' --one-top-level="$work/debian"
export QEMU_LD_PREFIX=$work/debian
dpkg-deb -x "$package" "$work/root"
emulated=$work/root/usr/lib/drcm

# A network of its own for each run, so that two can run at once.
net=127.$((64 + $$ / 256 % 64)).$(($$ % 256))
cat >"$work/job.sh" <<END
#!/bin/sh
case \$2 in
    start) touch "$work/runs-on-\$DRCM_NODE" ;;
    stop) rm -f "$work/runs-on-\$DRCM_NODE" ;;
    *) [ -e "$work/runs-on-\$DRCM_NODE" ] || exit 3 ;;
esac
END
chmod 755 "$work/job.sh"
# node NAME NUMBER LINE
node() { printf '[CM_NODE]\nnodename = %s\nhostname = %s\nkeep_alive_ip = %s\n%s\n' "$1" "$1" "$net.$2" "$3"; }
# The service is not exclusive, so it needs no guard. Daemon and guard know each other by their start times in /proc,
# and qemu-user shows a process another one than its neighbours see.
cat >"$work/cm.cfg" <<END
[CM_SERVER]
# Emulated code is slow, and the machine may be busy.
keep_alive_interval_ms = 1000
initdead = 600
[CM_SERVICES]
job, job, $work/job.sh
$(node arm 1 'node_services = job')
$(node backup 2 'node_backup_services = arm:job')
$(node witness 3 'witness = 1')
END

# await WHAT COMMAND...
await() {
    local end=$((SECONDS + 400))
    until "${@:2}" >"$work/answer" 2>&1; do
        if ((SECONDS > end)) || { [[ -n $daemon ]] && ! kill -0 "$daemon" 2>/dev/null; }; then
            tail -n 15 "$work/answer" "$work"/*.out >&2
            echo "try-arm64.sh: FAILED: $1" >&2
            exit 1
        fi
        sleep 1
    done
    echo "arm64: $1"
}

# start NAME COMMAND...: the guard is started from outside, because an emulated program cannot start another one.
start() {
    mkdir -m 700 "$work/$1"
    "${@:2}" guard --run-dir "$work/$1" --stay >"$work/$1-guard.out" 2>&1 &
    started+=($!)
    DRCM_GUARD=external "${@:2}" --config "$work/cm.cfg" --node "$1" \
        --run-dir "$work/$1" --log-dir "$work/$1/log" --spool-dir "$work/$1/spool" >"$work/$1.out" 2>&1 &
    started+=($!)
}

ask() { "$native/drcm" "${@:2}" --run-dir "$work/$1"; }
is_member() { [[ $(ask arm status --json) = *'"has_quorum":true'*'"phase":"started"'* ]]; }
has_history() {
    [[ $(on_target "$emulated/drcmd" audit --spool "$work/arm/spool" --run-dir "$work/arm" --json) = *service:job* ]]
}

on_target "$emulated/drcm" auth init --config "$work/cm.cfg" >/dev/null
start backup "$native/drcmd"
start witness "$native/drcmd"
start arm ${CROSS:+qemu-aarch64} "$emulated/drcmd"
daemon=$!
await "the daemon joins the cluster" is_member
await "it runs a resource script" test -e "$work/runs-on-arm"
await "the command reads its status" on_target "$emulated/drcm" status --run-dir "$work/arm"
await "SQLite has stored the history" has_history
await "the guard starts" grep -q ' guard [0-9]* of ' "$work/arm-guard.out"
kill -TERM "$daemon"
daemon=
await "at a stop, the resource moves to the other processor" test -e "$work/runs-on-backup" -a ! -e "$work/runs-on-arm"
