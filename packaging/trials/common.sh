# shellcheck shell=bash
# What the trials on real hosts have in common. DRCM_HOSTS names a program that makes such hosts and harms them:
#   HOSTS up N | exec K CMD | push K FILE DEST | client CMD | crash K | start K | cut K | heal K | down
# client runs a command of this machine in the network of the hosts. DRCM_KEEP_HOSTS=1: they stay up afterwards.

trial=$(basename "$0")
hosts=${DRCM_HOSTS:?$trial: DRCM_HOSTS is to name the program that makes hosts}
command -v jq >/dev/null || { echo "$trial: jq is missing; install it on this machine" >&2; exit 2; }
work=$(mktemp -d)
failures=0
# Seconds between two questions of until_true. On a busy machine, set DRCM_PAUSE=1.
pause=${DRCM_PAUSE:-0.2}
# Processes that end with the trial.
background=()

on() { "$hosts" exec "$@"; }
say() { printf '%s\n' "$*" >&2; }

fail() {
    say "$trial: $*"
    failures=$((failures + 1))
}

end_background() {
    ((${#background[@]} == 0)) || kill "${background[@]}" 2>/dev/null || true
    background=()
}

finish() {
    end_background
    [[ -n ${DRCM_KEEP_HOSTS-} ]] || "$hosts" down >/dev/null 2>&1 || true
    rm -rf "$work"
}
trap finish EXIT

# until_true SECONDS WHAT COMMAND...: asks again after each pause.
until_true() {
    local end=$((SECONDS + $1)) what=$2
    shift 2
    until "$@" >/dev/null 2>&1; do
        ((SECONDS < end)) || { fail "not within its time: $what"; return 0; }
        sleep "$pause"
    done
}

# prints PATTERN COMMAND...: whether the command prints that, whatever its exit code is.
prints() {
    local pattern=$1
    shift
    [[ $("$@" 2>&1) =~ $pattern ]]
}

# What the conditions of holds may use besides jq's own functions.
# shellcheck disable=SC2016 # jq expands them.
terms='def node($name): .nodes[] | select(.name == $name);
    def copy($node): (.disks + .databases)[].copies[] | select(.node == $node);
    def advises($command): any(.. | strings; contains($command));'

# holds CONDITION COMMAND...: whether the condition of jq is true of what the command prints with --json, whatever its
# exit code is. Of several events, one is enough. Trials wait and decide by this, because sentences change from release
# to release.
holds() { [[ $("${@:2}" --json 2>/dev/null | jq --null-input "$terms any(inputs | ($1); .)") == true ]]; }
