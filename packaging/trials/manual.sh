# shellcheck shell=bash disable=SC2154
# For trials that follow the manual: they set $package. The program that makes the hosts (see common.sh) also knows
#   HOSTS ip K | reboot K | start K --wipe

root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
# shellcheck source=packaging/trials/common.sh
. "$root/packaging/trials/common.sh"

patience=90
# The host that is asked for the status.
asked=3
# How many lines have been typed.
commands=0
net=$("$hosts" ip 1)
net=${net%.*}

job() { printf '\n## %s\n' "$*"; }

# typed K LINE [PATTERN] [CODES]: root types the line on host K. Its answer matches PATTERN, its exit code one of CODES.
typed() {
    local answer code=0
    commands=$((commands + 1))
    printf '\nn%s$ %s\n' "$1" "$2"
    answer=$(on "$1" bash -c "cd /root; $2" 2>&1 </dev/null) || code=$?
    [[ -z $answer ]] || printf '%s\n' "$answer"
    [[ $code = ["${4:-0}"] ]] || fail "exit code $code: $2"
    [[ $answer =~ ${3:-.*} ]] || fail "the answer lacks '$3': $2"
}

# copy FROM TO FILE...: what scp -rp does with these files of /etc/drcm.
copy() { on "$1" tar -C /etc/drcm -c "${@:3}" | on "$2" tar -C /etc/drcm -x; }
# edit K FILE EXPRESSION...: what an editor does.
edit() { on "$1" sed -i -E "$(printf '%s\n' "${@:3}")" "$2"; }

# until_status K CONDITION: of the status on host K; see holds.
until_status() { until_true $patience "the status on n$1 has $2" holds "$2" on "$1" drcm status; }
is_on() {
    holds ".slots[] | [.kind + \":\" + .nickname, .owner, .phase] == [\"$1\", \"$2\", \"started\"]" \
        on "$asked" drcm status
}
until_on() { until_true $patience "$1 runs on $2" is_on "$@"; }
until_healthy() { until_true $patience "health" on "$asked" drcm status --check; }
# until_served_by NODE [ADDRESS]
until_served_by() {
    until_true $patience "clients reach $1" prints "^$1\$" "$hosts" client curl -fsm 1 "http://${2:-$net.50}/"
}

# on_each COMMAND...: runs it for the three hosts at once, with the number of the host as its last argument.
on_each() {
    local k runs=()
    for k in 1 2 3; do
        without_failure "$@" $k &
        runs+=($!)
    done
    for k in 1 2 3; do wait "${runs[k - 1]}" || fail "on n$k: $*"; done
}
without_failure() {
    local failures=0
    "$@"
    ((failures == 0))
}

install_on() {
    "$hosts" push "$1" "$package" "/root/drcm_$(dpkg-deb --field "$package" Version)_amd64.deb"
    typed "$1" 'apt-get install ./drcm_*_amd64.deb >/dev/null'
    on "$1" sh -c "echo n$1 >/var/www/html/index.html"
}

# join_with K LINE: n1 invites host K, where root types the line with the token. The hosts have other names than nodes.
join_with() {
    typed 1 'drcm node invite >invitation'
    typed "$1" "${2/TOKEN/$(on 1 cut -d ' ' -f 5 /root/invitation)} --name n$1" 'has joined.*survives'
}

# Makes the first cluster of README on the hosts 1 to 3.
first_cluster() {
    typed 1 'drcm cluster init --name n1' 'runs with one node'
    join_with 2 "drcm node join $net.11 TOKEN"
    join_with 3 "drcm node join $net.11 TOKEN --witness"
    typed 1 'systemctl disable --now nginx'
    typed 2 'systemctl disable --now nginx'
    first_rows | on 1 install /dev/stdin /root/rows
    typed 1 "EDITOR='sed -i \"\\\$r /root/rows\"' drcm config edit --yes" 'in force'
}
first_rows() { shown README.md "A first configuration" 2; }

# shown PAGE HEADING [N]: the first or the Nth listing below that heading, with the names and addresses of these hosts.
shown() {
    local k names=(- 'alpha|n1' 'beta|n2' 'gamma|n3|witness') ours="s/192\.168\.10\./$net./g"
    for k in 1 2 3; do ours+="; s/= (${names[k]})\.example\.com/= $(on $k uname -n)/"; done
    awk -v heading="$2" -v wanted="${3:-1}" '/^```/ { inside = !inside; seen += below && inside; next }
        inside && seen == wanted { print } !inside && $0 ~ "^#+ " heading { below = 1 }' "$root/$1" | sed -E "$ours"
}
