# shellcheck shell=bash disable=SC2034
# What .ci/run, .ci/full and .ci/stress share. Results go to $results, a folder for each step (tests/TestResults.cs).

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# The compilers do not run long enough to gain from a profile.
export DOTNET_TieredPGO=0
results=$PWD/artifacts/$(basename "$0")
packaged=$PWD/artifacts/package/bin
releases=${DRCM_RELEASES:-../shared/releases}
busy=()
# The steps in their order, and how many seconds each may take on two cores. The step "all" is the whole run.
budgets=()

# What tests would skip without.
tools=(iproute2 nftables util-linux procps iputils-ping kmod e2fsprogs tzdata curl make man-db shellcheck
    gcc libc6-dev dpkg-dev rpm prometheus chromium rsync openssh-server opensmtpd postgresql resource-agents
    nginx mariadb-server redis-server bird2 jq apparmor systemd psmisc pgbackrest pgbouncer acl attr python3)

minutes() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

say() { echo "[$(minutes "$SECONDS")] $*"; }

# lacks_recordings TEST: the test needs the recorded days of earlier releases, which a clone cannot build.
lacks_recordings() { [[ $1 = *ReleaseFixtureTests.* ]] && ! compgen -G "$releases/*/cluster.tar.gz" >/dev/null; }

begin() {
    rm -rf "$results"
    mkdir -p "$results"
    trap 'end_jobs; set_share "$usual_share"' EXIT
}

# A kernel with automatic groups gives each session the same share of the processors. Each script and each process of
# PostgreSQL is a session, but the tests and all their daemons are one, and would starve. The share is a nice value.
usual_share=$(cut -d ' ' -f 3 /proc/$$/autogroup 2>/dev/null || :)
set_share() { { echo "$1" >/proc/$$/autogroup; } 2>/dev/null || :; }

# Each job is a process group, so that its children end with it.
in_background() {
    set -m
    "$@" </dev/null &
    set +m
}

end_jobs() {
    local job
    for job in $(jobs -p); do kill -- "-$job" 2>/dev/null || :; done
}

needs_root() {
    [ "$(id -u)" = 0 ] && return
    echo "$0 needs root: it installs packages, and its stories make hosts. Without root, use: dotnet test" >&2
    exit 2
}

# install PACKAGE...: from Debian, those that are missing.
install() {
    local missing=() package
    for package; do
        dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' || missing+=("$package")
    done
    [ "${#missing[@]}" -gt 0 ] || return 0
    apt-get update -qq &&
        DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# One compiler process for all projects, which ends before anything is tested. The solution leaves the benchmarks out
# of a debug build, because no test needs them.
build() {
    local -x UseSharedCompilation=true
    dotnet build Drcm.sln -v quiet && dotnet build bench/Drcm.Bench --no-dependencies -v quiet &&
        dotnet build-server shutdown --vbcscompiler >/dev/null
}

# step NAME COMMAND...: keeps its output and its result, and returns its exit code.
step() {
    local name=$1 began=$SECONDS code=0
    shift
    mkdir -p "$results/$name"
    DRCM_RESULTS=$results/$name "$@" >"$results/$name/output" 2>&1 || code=$?
    echo "$code" >"$results/$name/exit"
    echo $((SECONDS - began)) >"$results/$name/seconds"
    say "$name: $([ "$code" = 0 ] && echo ok || echo "FAILED with $code") after $((SECONDS - began)) s"
    return "$code"
}

# must NAME COMMAND...: a step without which the following ones mean nothing.
must() { step "$@" || finish; }

# try NAME COMMAND...: a step whose failure fails the run at its end.
try() { step "$@" || :; }

# program PROJECT ARGUMENT...: runs tests/PROJECT.
program() { dotnet run --no-build --project "tests/$1" -- "${@:2}"; }

# tests PROJECT OPTION...: the options are xunit's. It is a failure if they choose no test.
tests() { program "$@" -noColor -noLogo && grep -q '' "$DRCM_RESULTS"/*.tsv; }

# timed_stories NAME OPTION...: four stories at a time, and beside them the log's elections. They all mostly wait.
timed_stories() {
    in_background try "$1-log" tests consensus -trait tier=timed "${@:2}"
    local log=$!
    try "$1" tests integration -trait tier=timed -maxThreads 4 "${@:2}"
    wait "$log"
}

# As on a server, the load has a lower priority than the daemons.
start_busy_loops() {
    for _ in 1 2 3 4; do
        in_background nice sh -c 'while :; do :; done'
        busy+=("$!")
    done
}

end_busy_loops() {
    kill "${busy[@]}"
    wait "${busy[@]}" 2>/dev/null || :
    busy=()
}

# may_be_left_out STEP RESULT TEST REASON: whether a test that was skipped or not judged leaves the run green.
may_be_left_out() { return 1; }

# A report only: the speed of a machine must not fail a run.
show_budgets() {
    [ "${#budgets[@]}" -gt 0 ] || return 0
    local entry name budget took
    printf '%-14s %6s %6s\n' step took budget
    for entry in "${budgets[@]}"; do
        name=${entry%=*} budget=${entry#*=} took=$SECONDS
        [ "$name" = all ] || took=$(cat "$results/$name/seconds" 2>/dev/null) || continue
        printf '%-14s %6s %6s%s\n' "$name" "$(minutes "$took")" "$(minutes "$budget")" \
            "$( ((took <= budget)) || echo "  over")"
    done
}

# Says what took longest and what went wrong, closes with the sum of all steps, and exits.
finish() {
    local passed=0 failed=0 skipped=0 folder table result test reason before
    shopt -s nullglob
    local tables=("$results"/*/*.tsv)
    if [ "${#tables[@]}" -gt 0 ]; then
        echo "The slowest tests (all are in ${results#"$PWD"/}/*/*.tsv):"
        sort -t $'\t' -k 2,2gr "${tables[@]}" | awk -F '\t' 'NR <= 20 { printf "%7.1f s  %.150s\n", $2, $4 }'
    fi
    for folder in "$results"/*; do
        before=$failed
        for table in "$folder"/*.tsv; do
            passed=$((passed + $(grep -c $'^passed\t' "$table" || :)))
            while IFS=$'\t' read -r result _ _ test reason; do
                if [ "$result" != failed ] && may_be_left_out "${folder##*/}" "$result" "$test" "$reason"; then
                    skipped=$((skipped + 1))
                    echo "$result: $test: $reason"
                else
                    failed=$((failed + 1))
                    echo "FAILED ($result): $test: $reason"
                fi
            done < <(grep -av $'^passed\t' "$table" || :)
        done
        # A step without an exit code was ended because another one had failed.
        [ -e "$folder/exit" ] || continue
        [ "$(cat "$folder/exit")" != 0 ] || continue
        [ "$failed" != "$before" ] || failed=$((failed + 1))
        echo "FAILED: ${folder#"$PWD"/}/output ends with"
        tail -n 60 "$folder/output" | cut -c 1-250
    done
    say "finished"
    show_budgets
    echo "$passed passed, $failed failed, $skipped skipped"
    exit $((failed > 0))
}
