# shellcheck shell=bash disable=SC2034,SC2154
# A client of drcm and one of keepalived. Each writes "TIME ok" to $work/answers.PRODUCT for every good answer.
# A measurement lasts from $began to $ended.

# A shorter time between two answers is no silence. It depends on the client.
declare -A gap_least

# ask PRODUCT ping | http PORT
ask() {
    gap_least[$1]=0.3
    [[ $2 = ping ]] || gap_least[$1]=1
    "$hosts" client python3 -S "$root/bench/half-alive/client.py" "$2" "${address[$1]}${3:+:$3}" >"$work/answers.$1" &
    clients+=($!)
}

ping_both() {
    ask drcm ping
    ask keepalived ping
    begin
}

# Commits rows to the table "written" at drcm's address, and connects again if its server is gone.
commit_rows() {
    gap_least[drcm]=1
    "$hosts" client python3 -S "$root/packaging/trials/postgres-writer.py" row "host=${address[drcm]} user=app
        dbname=postgres connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1" \
        >"$work/answers.drcm" &
    clients+=($!)
}

end_clients() {
    kill "${clients[@]}"
    clients=()
}

# are_answered TIME: both clients have had an answer since then.
are_answered() {
    local product
    for product in drcm keepalived; do
        awk -v since="$1" '$2 == "ok" && $1 > since { found = 1 } END { exit !found }' "$work/answers.$product" ||
            return 1
    done
}

# Begins a measurement as soon as both clients get answers.
begin() {
    must "$patience" "both clients get answers" are_answered "$EPOCHREALTIME"
    began=$EPOCHREALTIME
}

# end_when_answered SECONDS: ends the measurement when both clients get answers again, or after that time.
# It looks a little longer, because the answers may not last.
end_when_answered() {
    ! within "$1" are_answered "$EPOCHREALTIME" || sleep 2
    ended=$EPOCHREALTIME
}

# silence PRODUCT: prints the seconds without an answer, and "lasts" if that was so at the end.
silence() {
    awk -v last="$began" -v end="$ended" -v least="${gap_least[$1]}" '
        $2 == "ok" && $1 > last && $1 <= end { if ($1 - last > least) sum += $1 - last; last = $1 }
        END { lasts = end - last > 1; printf "%.2f %s\n", sum + lasts * (end - last), lasts ? "lasts" : "" }
    ' "$work/answers.$1"
}

# seen PRODUCT: the silence, for the table.
seen() { silence "$1" | awk '{ printf($2 ? "no answer in %.0f s" : $1 ? "%.1f s" : "0", $1) }'; }

# is_silent_below SECONDS: of drcm, which answers again.
is_silent_below() { silence drcm | awk -v most="$1" '{ exit $2 || $1 >= most }'; }
answers_again() { [[ $(silence drcm) != *lasts ]]; }

# measured SITUATION GOAL COMMAND...: a line of the table with the silence of both.
measured() { result "$1" "$(seen drcm)" "$(seen keepalived)" "${@:2}"; }

# lost_pings PRODUCT: their share, for the table. client.py sends 20 a second.
lost_pings() {
    awk -v from="$began" -v end="$ended" '$1 > from && $1 <= end { answers++ }
        END { printf "%.0f %% of pings lost", 100 - 100 * answers / (20 * (end - from)) }' "$work/answers.$1"
}

# until_named CONDITION: gives the status of n2 30 s to fulfil it. Sets $named for the table, and $is_named.
until_named() {
    local since=$SECONDS
    named="not named in 30 s" is_named=false
    within 30 status_has 2 "$1" || return 0
    named="named after $((SECONDS - since)) s" is_named=true
}
