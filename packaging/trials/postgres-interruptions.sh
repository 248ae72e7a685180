# shellcheck shell=bash disable=SC2016,SC2154
# The steps of postgres.sh in which work is cancelled, or is very slow.

# cancelled K PROGRAM ARGUMENT COMMAND: runs drcm postgres COMMAND on n1, and cancels it on n3. On host K, PROGRAM hangs
# meanwhile if its arguments match the pattern ARGUMENT.
cancelled() {
    local running
    # pgBackRest calls itself by its own name, also on other hosts. The archiver may call it at any moment.
    printf '#!/bin/bash\ncase "$*" in %s) touch /run/postgresql/hangs; exec sleep 3600; esac\nexec -a "$0" %s "$@"\n' \
        "$3" "$2.real" | put "$2.slow" "$1"
    on "$1" sh -ec "cp $2 $2.real; chmod 755 $2.slow; mv $2.slow $2"
    on 1 sh -c "drcm postgres $4" >"$work/cancelled" 2>&1 </dev/null &
    running=$!
    until_true $((3 * patience)) "$2 hangs" on "$1" rm /run/postgresql/hangs
    typed 3 'drcm postgres cancel shop' Done
    ! wait $running || fail "the cancelled command has succeeded"
    grep 'has cancelled' "$work/cancelled" || fail "the command says: $(cat "$work/cancelled")"
    on "$1" mv "$2.real" "$2"
    until_primary 1
    until_healthy
}

step_cancel() {
    archive
    typed 3 'drcm postgres cancel shop' 'no command' 1
    cancelled 2 "/usr/lib/postgresql/$version/bin/pg_basebackup" '*--progress*' 'reinit shop n2'
    cancelled 1 /usr/bin/pgbackrest '*\ restore*|restore*' "restore shop --to '$(on 1 date '+%F %T')' --yes"
    typed 1 "test ! -e /var/lib/postgresql/$version/main.restored"
    measured '`cancel` of a `reinit` and of a `restore`'
}

# brake K: starts drcm, and leaves the replay 4 % of a core. A promotion is not braked: it waits for the disk many
# times, and a process that is stopped at each wait cannot be told from one that hangs.
brake() {
    put /root/brake.sh "$1" <<'SCRIPT'
trap 'kill -CONT $startup; exit 0' TERM
while sleep 0.1; do
    startup=$(grep -las 'postgres:.* startu[p]' /proc/[0-9]*/cmdline | cut -d / -f 3)
    while ! grep -q 'received promote request' /var/log/postgresql/*-main.log && kill -STOP $startup; do
        sleep 0.48; kill -CONT $startup; sleep 0.02
    done 2>/dev/null
done
SCRIPT
    on "$1" sh -c ": >/var/log/postgresql/postgresql-$version-main.log
        systemd-run -q --unit=brake sh /root/brake.sh; systemctl -q enable --now drcm"
}

step_recovery() {
    local k end
    sql 1 checkpoint 'create table big (n int primary key)' 'insert into big select generate_series(1, 500000)'
    for k in 1 2 3; do on $k systemctl -q disable drcm; done
    on_each power_cut
    for k in 1 2 3; do "$hosts" start $k >&2; done
    for k in 1 2 3; do brake $k; done
    until_true $((3 * patience)) "the status shows the replay" prints 'replays its WAL' on 3 drcm status
    # On a busy machine, the replay gets far less than 4 %, so the brake has a time limit.
    end=$((SECONDS + 2 * patience))
    until ((SECONDS > end)) || prints '^[123]$' primary; do sleep 1; done
    for k in 1 2 3; do on $k systemctl stop brake; done
    until_true $((3 * patience)) "there is a primary" prints '^[123]$' primary
    for k in 1 2 3; do
        typed $k "! grep 'immediate shutdown request' /var/log/postgresql/postgresql-$version-main.log"
    done
    until_healthy
    measured 'power cut of all hosts, and a replay with 4 % of a core'
    back_to_n1
    sql 1 'drop table big'
}
power_cut() { "$hosts" crash "$1"; }
