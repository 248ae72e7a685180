# What packages do with the services of a host; sourced by the scripts of .deb and .rpm.
# shellcheck shell=sh

# Seconds in which a daemon has read its log after a restart.
DRCM_PATIENCE=15

drcm_systemd() { [ -d /run/systemd/system ]; }

drcm_main_pid() { systemctl show --property=MainPID --value "$1"; }

# drcm_exchange UNIT: a new process under UNIT, without the planned stop that would hand resources over.
drcm_exchange() {
    old=$(drcm_main_pid "$1")
    systemctl kill --kill-who=main --signal=KILL "$1"
    left=$((DRCM_PATIENCE * 10))
    while [ "$left" -gt 0 ]; do
        new=$(drcm_main_pid "$1")
        [ "$new" = 0 ] || [ "$new" = "$old" ] || ! systemctl is-active --quiet "$1" || return 0
        sleep 0.1
        left=$((left - 1))
    done
    echo "drcm: $1 is not back after $DRCM_PATIENCE s; see journalctl -u $1" >&2
}

# drcm_await_start UNIT: a unit that is just starting is not active yet, but may have loaded the former program.
drcm_await_start() {
    left=$DRCM_PATIENCE
    while [ "$(systemctl is-active "$1")" = activating ]; do
        if [ "$left" -eq 0 ]; then
            echo "drcm: $1 is still starting after $DRCM_PATIENCE s; when it is up, run /usr/lib/drcm/renew" >&2
            return 0
        fi
        sleep 1
        left=$((left - 1))
    done
}

# drcm_renew [UNIT...]: new processes for all units that run here, or for those that are named; the guard first, so that
# none is missing when the daemon is exchanged.
drcm_renew() {
    # Without systemd nobody starts a daemon that was killed, so it hands over first.
    drcm_systemd || { /etc/init.d/drcm try-restart; return; }
    witnesses=$(systemctl list-units --plain --no-legend --state=active,activating 'drcm-witness@*.service' | cut -d ' ' -f 1)
    # shellcheck disable=SC2086 # Names of units have no blanks.
    [ $# -gt 0 ] || set -- drcm-guard.service drcm.service $witnesses
    for unit; do
        drcm_await_start "$unit"
        ! systemctl is-active --quiet "$unit" || drcm_exchange "$unit"
    done
}

# drcm_old_unit [ROOT]: a unit file that was installed from the sources of the DataReel Cluster Manager is found before ours of the same name.
drcm_old_unit() {
    old_unit=${1-}/etc/systemd/system/drcm_server.service
    [ ! -f "$old_unit" ] || [ -L "$old_unit" ] ||
        echo "drcm: $old_unit is the old release's and goes before ours: systemctl disable --now drcm_server, remove it, systemctl daemon-reload" >&2
}

# drcm_installed [upgrade]: running guards and daemons become those of this package.
drcm_installed() {
    drcm_systemd || return 0
    systemctl daemon-reload
    drcm_old_unit ""
    if [ -z "${1-}" ]; then
        if [ -e /etc/drcm/cm.cfg ]; then
            echo "drcm: /etc/drcm/cm.cfg is there; drcm config check, then: systemctl enable --now drcm"
        else
            echo "drcm: to begin a cluster, run drcm cluster init; to join one, run drcm node invite on a node of it"
        fi
        return 0
    fi
    drcm_renew
}

# The daemon hands over first; then its guard has nothing left to do.
drcm_removing() {
    if drcm_systemd; then
        for unit in $(systemctl list-units --plain --no-legend 'drcm-witness@*.service' | cut -d ' ' -f 1) drcm.service drcm-guard.service drcm-postgres.service 'drcm-postgres-disk@*.service' drcm-drbd.service; do
            systemctl --quiet stop "$unit" || true
        done
        # The daemon has made this one, for the order of stops.
        systemctl --quiet stop drcm-resources.service 2>/dev/null || true
        systemctl --quiet disable drcm.service 2>/dev/null || true
    elif [ -x /etc/init.d/drcm ]; then
        /etc/init.d/drcm stop || true
    fi
}

# drcm_succeed FOLDER [ROOT]: called after the package of the DataReel Cluster Manager was removed. FOLDER has a copy of its files below /etc: missing ones are restored. If its service was running, drcm is started.
drcm_succeed() {
    # Some releases of cp fail where a file is there already: what counts is whether anything is missing afterwards.
    cp -an "$1/drcm" "${2-}/etc/" 2>/dev/null || :
    [ ! -f "$1/sysconfig" ] || cp -an "$1/sysconfig" "${2-}/etc/sysconfig/drcm_server" 2>/dev/null || :
    { find "${2-}/etc/drcm" -name '*.rpmsave'; echo "${2-}/etc/sysconfig/drcm_server.rpmsave"; } | while IFS= read -r saved; do
        ! cmp -s "$saved" "${saved%.rpmsave}" || rm -f "$saved"
    done
    missing=$(cd "$1/drcm" && find . ! -type d | while IFS= read -r path; do [ -e "${2-}/etc/drcm/$path" ] || [ -L "${2-}/etc/drcm/$path" ] || echo "$path"; done)
    if drcm_systemd; then
        systemctl daemon-reload
        [ ! -e "$1/enabled" ] || systemctl --quiet enable drcm.service
        if [ -e "$1/active" ]; then
            systemctl --no-block start drcm.service
            echo "drcm: drcm.service has taken the place of drcm_server.service. Nodes with the old release do not hear it: install it on all of them, then see drcm status"
        fi
    fi
    if [ -z "$missing" ]; then rm -rf "$1"; else echo "drcm: not everything came back into /etc/drcm; copy it from $1/drcm: $missing" >&2; fi
}
