# shellcheck shell=bash disable=SC2034,SC2154,SC2317
# drcm's part of daily.sh.

# shellcheck source=packaging/trials/postgres-backups.sh
. "$root/packaging/trials/postgres-backups.sh"

set_up() {
    on_each install_on
    begin_database
    start_writer direct "host=$address"
}

set_max_connections() {
    remove_rows max_connections
    printf '[CM_POSTGRES_SETTINGS]\nshop, max_connections = %s\n' "$1" | add_rows
    apply_with_restart max_connections
}
copy_again() { typed 3 "drcm postgres reinit shop n$1"; }
move_to() { typed 3 "drcm postgres switchover shop n$1"; }

until_may_take_over() { until_healthy; }

set_up_pgbouncer() {
    [[ $(primary) == 1 ]] || switch_to 1
    start_pgbouncer "$address"
    pause_pgbouncer_in_moves
}

restoring() {
    typed 1 "drcm postgres restore shop --to '$moment' --yes"
    until_writes direct
    until_all_follow
    give_up_era "$1"
}
upgrading() {
    typed 1 "drcm postgres upgrade shop $newer --yes"
    until_writes direct
    until_all_follow
}

measure_further_jobs() {
    local run
    remove_rows _move=
    archive
    for run in $(seq "$repeats"); do
        begin_era "run-$run"
        until_writes direct
        measure 'a restore to a point in time' direct restoring "run-$run"
        take_backup 1
    done
    if [[ -z $newer ]]; then
        figures+=('| LEFT OUT: the upgrade, because DRCM_NEWER_POSTGRES names no folder | | | | |')
        return
    fi
    stop_archiving
    on_each install_newer
    measure "an upgrade from $installed to $newer" direct upgrading
}
