# shellcheck shell=bash disable=SC2154
# For trials that follow the manual: they set $package. The program that makes the hosts (see common.sh) also knows
#   HOSTS ip K | reboot K | start K --wipe

root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
# shellcheck source=packaging/trials/common.sh
. "$root/packaging/trials/common.sh"

patience=90
# The host that is asked for the status.
asked=3
net=$("$hosts" ip 1)
net=${net%.*}

job() { printf '\n## %s\n' "$*"; }

# typed K LINE [PATTERN] [CODES]: root types the line on host K. Its answer matches PATTERN, its exit code one of CODES.
typed() {
    local answer code=0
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

is_on() { prints "\"slot\":\"$1@[^\"]*\",[^}]*\"owner\":\"$2\",\"phase\":\"started\"" on "$asked" drcm status --json; }
until_on() { until_true $patience "$1 runs on $2" is_on "$@"; }
until_healthy() { until_true $patience "health" on "$asked" drcm status --check; }
until_served_by() { until_true $patience "clients reach $1" prints "^$1\$" "$hosts" client curl -fsm 1 "http://$net.50/"; }

install_on() {
    "$hosts" push "$1" "$package" "/root/drcm_$(dpkg-deb --field "$package" Version)_amd64.deb"
    typed "$1" 'apt-get install ./drcm_*_amd64.deb >/dev/null'
    on "$1" sh -c "echo n$1 >/var/www/html/index.html"
}

# shown PAGE HEADING [N]: the first or the Nth listing below that heading, with the names and addresses of these hosts.
shown() {
    local k names=(- 'alpha|n1' 'beta|n2' 'gamma|n3|witness') ours="s/192\.168\.10\./$net./g"
    for k in 1 2 3; do ours+="; s/= (${names[k]})\.example\.com/= $(on $k uname -n)/"; done
    awk -v heading="$2" -v wanted="${3:-1}" '/^```/ { inside = !inside; seen += below && inside; next }
        inside && seen == wanted { print } !inside && $0 ~ "^#+ " heading { below = 1 }' "$root/$1" | sed -E "$ours"
}
