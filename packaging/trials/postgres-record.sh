# shellcheck shell=bash disable=SC2034,SC2154
# Clients that write to the database of postgres-cluster.sh, and their records of the acknowledged rows. The writer that
# is called direct runs all the time. This machine has python3.

# They let a client notice a dead host.
timeouts='connect_timeout=2 tcp_user_timeout=500 keepalives_idle=1 keepalives_interval=1'
touch "$work/given-up"

# start_writer NAME CONNINFO: its record is $work/NAME.record.
start_writer() {
    : >"$work/$1.record"
    "$hosts" client python3 "$root/packaging/trials/postgres-writer.py" "$1" "$2 $app $timeouts" >>"$work/$1.record" &
    background+=($!)
    until_writes "$1"
}
# stop_writers N: all but the first N.
stop_writers() {
    kill "${background[@]:$1}"
    background=("${background[@]:0:$1}")
}

# The rows that the records of the standard input or of these files have acknowledged.
acknowledged() { awk '$2 == "ok" { print $3 }' "$@"; }
lines() { wc -l <"$work/$1.record"; }
# since LINE [WRITER]: the rest of the record.
since() { tail -n "+$(($1 + 1))" "$work/${2:-direct}.record"; }
has_written() { (($(since "$@" | acknowledged | wc -l) >= 10)); }
until_writes() { until_true "$patience" "the writer $1 gets acknowledgements" has_written "$(lines "$1")" "$1"; }
# The longest time between two acknowledgements of the record on the standard input.
longest_pause() {
    awk '$2 == "ok" { if (last && $1 - last > most) most = $1 - last; last = $1 } END { printf "%.2f\n", most }'
}

# Prints the rows of the last check that the standard input lacks, and that nobody has given up.
lacking() { sort - "$work/given-up" | comm -23 "$work/acknowledged" -; }
missing() {
    acknowledged "$work"/*.record | sort >"$work/acknowledged"
    as_client "$app" 'select id from written' | lacking
}

# check_rows WHAT: sets $lost to the number of missing rows.
check_rows() {
    missing >"$work/missing" || fail "$1: the rows cannot be read"
    lost=$(wc -l <"$work/missing")
    ((lost == 0)) || fail "$1: $lost acknowledged rows are missing, such as $(head -n 1 "$work/missing")"
}

# give_up FROM TO: the rows between these lines of the record may be missing. Sets $given_up to how many are.
give_up() {
    missing >"$work/missing"
    sed -n "$(($1 + 1)),$2p" "$work/direct.record" | acknowledged | sort | comm -12 - "$work/missing" >"$work/gone"
    cat "$work/gone" >>"$work/given-up"
    given_up=$(wc -l <"$work/gone")
}

# begin_era NAME: sets $moment. Exactly the rows that are committed after it have that era, until a restore to that
# moment brings the former era back. The lock on the table keeps commits away from the moment itself.
begin_era() {
    moment=$(as_client "$app" "alter table written alter era set default '$1'; select pg_sleep(0.01);
        select to_char(clock_timestamp(), 'YYYY-MM-DD HH24:MI:SS.MS'), pg_sleep(0.01)" | tr -d '|\n')
}
present_era() { awk '$2 == "ok" { era = $4 } END { print era }' "$work/direct.record"; }

# give_up_era NAME: its rows have to be missing. Sets $given_up to their number.
give_up_era() {
    awk -v era="$1" '$2 == "ok" && $4 == era { print $3 }' "$work/direct.record" >"$work/gone"
    cat "$work/gone" >>"$work/given-up"
    given_up=$(wc -l <"$work/gone")
    ((given_up > 0)) || fail "no row was written after $moment"
    prints '^0$' as_client "$app" "select count(*) from written where era = '$1'" ||
        fail "rows of the time after $moment are still there"
}

# Both replicas receive WAL, commits wait for one, and all have the newest row.
all_follow() {
    local k newest streams="select count(*), max(sync_priority) > 0 from pg_stat_replication where state = 'streaming'"
    newest=$(tail -n 100 "$work/direct.record" | acknowledged | tail -n 1)
    [[ $(sql "$(primary)" "$streams") == '2|t' ]] || return
    for k in 1 2 3; do [[ $(sql $k "select count(*) from written where id = '$newest'") == 1 ]] || return; done
}
until_all_follow() { until_true "$patience" "both replicas follow" all_follow; }
