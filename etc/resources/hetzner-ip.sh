#!/bin/bash
# Puts a floating IP of Hetzner Cloud on this host, and assigns it to this server. Needs curl and jq.
# usage: hetzner-ip.sh URL ADDRESS NETMASK INTERFACE start|stop|status
#   URL  the floating IP in the provider's API; it ends with /floating_ips/NUMBER
# .auth/hetzner, beside the folder of this script, has one line: the number of this server, a blank, and the API token.
# Exit: 0 done (status: present), 1 failed, 2 usage, 3 not present, or assigned to another server (status only).
set -u

# Seconds for which a start retries and waits. With the last request, that stays below the default start_timeout.
readonly PATIENCE=45

fail() {
    echo "hetzner-ip.sh: $1" >&2
    exit "${2:-1}"
}

# ask URL [OPTION...]: sets code and body. Without an answer, the code is 000. The token is on no command line.
ask() {
    local answer
    answer=$(curl -q -s -m 10 -w '\n%{http_code}' -H @- -H 'Content-Type: application/json' "$@" <<<"Authorization: Bearer $token")
    code=${answer##*$'\n'} body=${answer%$'\n'*}
}

field() { jq -r "$1" <<<"$body" 2>/dev/null; }

# pause WHY: waits before the next request, or fails if the time is over.
pause() {
    ((SECONDS < PATIENCE)) || fail "$1, for $PATIENCE s"
    sleep 1
}

# insist URL [OPTION...]: retries while the address is locked, the rate limit is reached, or the API is down.
insist() {
    while ask "$@"; do
        case $code in
            2??) return ;;
            000) pause "the provider does not answer" ;;
            409 | 423 | 429 | 5??) pause "the provider answers $code" ;;
            *) fail "the provider answers $code: $(field '.error.message // empty')" ;;
        esac
    done
}

assign() {
    local known
    insist "$url"
    known=$(field .floating_ip.ip)
    [ "$known" = "$address" ] || fail "floating IP ${url##*/} is $known, not $address; correct the number in the URL"
    insist "$url/actions/assign" -d "{\"server\": $server}"
    while [ "$(field .action.status)" = running ]; do
        pause "the provider is still assigning the address"
        insist "${url%/floating_ips/*}/actions/$(field .action.id)"
    done
    [ "$(field .action.status)" = success ] || fail "the provider has not assigned the address: $(field '.action.error.message // empty')"
}

# An API that does not answer says nothing about the address, and no other node could take it over then.
check() {
    local owner
    ask "$url"
    [ "$(field .error.code)" != not_found ] || fail "the provider does not know the address" 3
    if [ "$code" != 200 ] || ! owner=$(field '.floating_ip // error | .server') || [ -z "$owner" ]; then
        fail "the provider answers $code; the address counts as assigned" 0
    fi
    [ "$owner" = "$server" ] || fail "the provider sends the address to server $owner, not to $server" 3
}

[[ $# = 5 && $1 == */floating_ips/* ]] || fail "usage: hetzner-ip.sh URL ADDRESS NETMASK INTERFACE start|stop|status" 2
url=$1 address=$2 here=$(dirname -- "${BASH_SOURCE[0]}") server='' token=''
if [ "$5" != stop ]; then
    hash curl jq 2>/dev/null || fail "curl or jq is missing; install both"
    read -r server token <"$here/../.auth/hetzner"
    [[ $server =~ ^[0-9]+$ && -n $token ]] || fail "write the number of this server and the API token into ${here%/*}/.auth/hetzner"
fi
"$here/ipv4addr.sh" "${@:2}" || exit
case $5 in
    start) assign ;;
    status) check ;;
esac
