#!/bin/bash
# Pauses or resumes a database in each pgbouncer, for before_move and after_move (docs/postgresql-daily.md). Needs psql.
# usage: pgbouncer.sh pause|resume DATABASE USER@HOST:PORT...
#   DATABASE  its name in [databases] of pgbouncer.ini
#   USER      one of admin_users. Its password is in ~/.pgpass of the account that runs drcmd
# Exit: 0 done, 1 a pgbouncer has failed, 2 usage.
set -u

# Seconds. One pgbouncer that is unreachable does not hold up the others.
readonly PATIENCE=3

usage() {
    echo "usage: pgbouncer.sh pause|resume DATABASE USER@HOST:PORT..." >&2
    exit 2
}

# run USER@HOST:PORT COMMAND
run() { psql -X -w -qAx -d "postgresql://$1/pgbouncer?connect_timeout=$PATIENCE" -c "$2" 2>&1; }

# ask USER@HOST:PORT
ask() {
    local said entries
    said=$(run "$1" "$command") && return
    [[ $action == resume && $said == *'is not paused'* ]] && return
    # With the entry *, a name exists only after its first use. If another one is paused, this one may be mistyped.
    if [[ $action == resume && $said == *'no such database'* ]] && entries=$(run "$1" 'SHOW DATABASES'); then
        [[ $entries == *$'\npaused|1'* ]] || return 0
    fi
    echo "pgbouncer.sh: $action on $1: ${said%%$'\n'*}" >&2
    return 1
}

(($# >= 3)) || usage
action=$1
[[ $action == pause || $action == resume ]] || usage
command="${action^^} \"${2//\"/\"\"}\""
shift 2
for pooler; do [[ $pooler == ?*@?*:[0-9]* ]] || usage; done

asking=()
for pooler; do
    ask "$pooler" &
    asking+=($!)
done
code=0
for job in "${asking[@]}"; do wait "$job" || code=1; done
exit "$code"
