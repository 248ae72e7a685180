#!/bin/bash
# Starts, stops or watches a system service, with whatever this host has for it.
# usage: service.sh SERVICE_NAME start|stop|restart|reload|watch|status
# watch starts the service if it does not run, but leaves a crashed unit to drcm. Exit: 0 done (status: running or still stopping), 1 failed, 2 usage, 3 not running (status only),
# 127 when drcm runs it, else 1: the service cannot run on this host, because its unit, init script or program is missing.
# drcm-shutdown: when the host shuts down, systemd leaves the service to this script until drcm has stopped.
# shellcheck disable=SC2046,SC2086 # Names of units have no blanks.
set -u

fail() { echo "service.sh: $*" >&2; exit 1; }
cannot() {
    echo "service.sh: $*" >&2
    [ -z "${DRCM_ACTION:-}" ] || exit 127
    exit 1
}

if [ $# -ne 2 ]; then
    echo "usage: service.sh SERVICE_NAME start|stop|restart|reload|watch|status" >&2
    exit 2
fi
name=$1
action=$2
# drcm sets it if one node at a time may run the service. A stop then ends all processes of the service, and also stops
# what would start it again.
alone=${DRCM_EXCLUSIVE:-}
case $name in
    "" | -* | */*) fail "'$name' is no name of a service; correct its row in cm.cfg" ;;
esac

# The directory is there only when systemd is the running init.
has_systemd() { [ -d /run/systemd/system ]; }

property() { systemctl show -p "$1" --value -- "$2"; }

# A unit has its other names only while it is enabled. Its file lists them.
own_name() {
    grep -sH '^Alias=' /{usr/lib,lib,etc}/systemd/system/*.service | tr '[:blank:]' ' ' |
        awk -F: -v "alias=${name%.service}.service" '
            index(" " substr($2, 7) " ", " " alias " ") { gsub(/.*\/|\.service$/, "", $1); print $1; exit }'
}
if has_systemd && [[ $(systemctl show -p LoadState,ActiveState -- "$name") = *=not-found*=inactive* ]]; then
    own=$(own_name)
    name=${own:-$name}
fi

# The unit is active without a process of its own.
is_empty() { [ "$(property SubState "$name")" = exited ] || [[ $name = *.target ]]; }

# The units whose processes count. Debian's postgresql.service has none: it starts a unit for each database, which is PartOf it.
# Parts that the unit does not start itself count only if they were started.
units() {
    local parts="" part
    if is_empty; then
        parts=$(systemctl show -p Wants,ConsistsOf -- "$name" | cut -d= -f2 | tr ' ' '\n' | sort | uniq -d)
        [ -n "$parts" ] || for part in $(property ConsistsOf "$name"); do
            [ "$(property ActiveState "$part")" = inactive ] || parts="$parts $part"
        done
    fi
    echo "${parts:-$name}"
}

# Units that stop with this one. systemctl waits only for units that it is given, and systemd stops the databases after postgresql.service.
parts_to_end() {
    [[ $(property Type "$name") != oneshot && $name != *.target ]] || property ConsistsOf "$name"
    # A service that a socket has started goes on without it.
    [[ -z $alone || $name != *.socket ]] || property Triggers "$name"
}

# Sockets, timers and paths that start the given units.
triggers() { systemctl show -p TriggeredBy --value -- "$@" | tr ' ' '\n' | sort -u; }

# Processes in the control groups of the given units, with cgroup v2 or v1. systemd forgets a group when it is empty.
processes() {
    local group
    for group in $(systemctl show -p ControlGroup --value -- "$@"); do
        find "/sys/fs/cgroup"{,/systemd,/unified}"$group" -name cgroup.procs -exec cat {} + 2>/dev/null
    done | sort -un
}

control() {
    if has_systemd; then
        systemctl "$1" -- "$name"
    elif [ -x "/etc/init.d/$name" ] && command -v service >/dev/null; then
        service "$name" "$1"
    elif [ -x "/etc/init.d/$name" ]; then
        "/etc/init.d/$name" "$1"
    else
        cannot "this host has neither systemd nor an init script for $name; install the service or correct its row in cm.cfg"
    fi
}

is_running() {
    if has_systemd; then
        local units
        systemctl is-active --quiet -- "$name" || return 1
        units=$(units)
        # A killed database is deactivating until its other processes have ended. One that could not start is inactive, as is a oneshot unit that has finished.
        [ "$units" = "$name" ] || systemctl show -p Type,ActiveState -- $units |
            awk -v RS= '/State=(failed|deactivating)/ || (/State=inactive/ && !/Type=oneshot/) { is_dead = 1 } END { exit is_dead }'
    else
        # A subshell: a missing service ends only the question.
        (control status) >/dev/null 2>&1
    fi
}

# True also while systemd starts or stops one of the units, because it may have processes then.
is_active() {
    systemctl show -p ActiveState -- "$@" | grep -Eq '=(active|activating|deactivating|reloading|refreshing)$'
}

is_there() {
    has_systemd || { is_running; return; }
    local units
    units=$(units)
    [ "$units" != "$name" ] || units="$name $(parts_to_end)"
    is_active $units || [ -n "${alone:+$(processes $units)}" ]
}

# Ends a message with the last error that the newest run of the units has logged, or else with its last line.
cause() {
    local runs
    runs=$(systemctl show -p InvocationID --value -- $(units) | sed -n 's/^./_SYSTEMD_INVOCATION_ID=&/p')
    { [ -z "$runs" ] || timeout 5 journalctl -q -o cat -n 50 $runs 2>/dev/null; } | awk -v "unit=$name" '
        NF { last = $0 }
        tolower($0) ~ /emerg|fatal|error/ { error = $0 }
        END {
            if (last == "") print "; journalctl -u " unit " says why"
            else print (error ? ": " substr(error, 1, 160) : "; it logged no error, last: " substr(last, 1, 160))
        }'
}

start_service() {
    is_running && return 0
    if ! has_systemd; then
        control start || fail "$name did not start; its own log says why"
        return 0
    fi
    local units unit socket
    units=$(units)
    # A service may need its socket. The last stop has stopped it, and only a service that requires it starts it again.
    [ -z "$alone" ] || for socket in $(triggers $units | grep '\.socket$'); do
        ! systemctl is-enabled --quiet -- "$socket" || systemctl start -- "$socket"
    done
    # A unit that failed too often is refused a start until it is cleared; the cluster has its own threshold.
    # One that is still stopping keeps its result, or the journal would show a planned restart as a crash.
    for unit in $units; do
        [ "$(property ActiveState "$unit")" = deactivating ] || systemctl reset-failed -- "$unit" 2>/dev/null
    done
    # systemd may call it started before its program has been executed, or without the units of its databases.
    systemctl start -- $units && is_running && return 0
    # 203: the program of the unit could not be executed.
    systemctl show -p LoadState,ExecStartPre,ExecStart -- $(units) | grep -Eq '^LoadState=(not-found|bad-setting|error|masked)$|; status=203 }$' &&
        cannot "$name cannot start on this host; systemctl status $name says what is missing"
    fail "$name did not start$(cause)"
}

# What ends within 10 s of its start is not started again by a monitor: it has failed, and the cluster counts that.
ended_early() {
    has_systemd && systemctl show -p ExecMainStartTimestampMonotonic,ExecMainExitTimestampMonotonic -- $(units) |
        awk -v RS= -F '[=\n]' '$4 > $2 && $4 - $2 < 10000000 { is_early = 1 } END { exit !is_early }'
}

# drcm restarts a crashed unit itself, so that it can count the failure and show the outage.
# drcm would stop all parts for that, so one crashed database among several is started here.
has_crashed() {
    [ -n "${DRCM_ACTION:-}" ] && has_systemd || return 1
    local facts=Result,ExecMainCode,ExecMainStatus,RestartForceExitStatus
    systemctl show -p $facts,ExecMainStartTimestampMonotonic,ActiveExitTimestampMonotonic -- $(units) |
        awk -v RS= -F '[=\n]' '{
            for (i = 1; i < NF; i += 2) of[$i] = $(i + 1)
            # A timeout after a complete start is the end of RuntimeMaxSec, or a slow stop.
            began = of["ExecMainStartTimestampMonotonic"] + 0
            is_recycled = of["Result"] == "timeout" && began > 0 && began <= of["ActiveExitTimestampMonotonic"] + 0
            # A program may ask for a restart with its exit code, as MySQL does for RESTART.
            codes = " " of["RestartForceExitStatus"] " "
            has_asked = of["ExecMainCode"] == 1 && index(codes, " " of["ExecMainStatus"] " ")
            crashes += of["Result"] != "" && of["Result"] != "success" && !is_recycled && !has_asked
        } END { exit !(NR > 0 && crashes == NR) }'
}

# systemd is stopping or starting the service, for example in a restart by hand. The end of its processes is no failure then.
has_job() { has_systemd && systemctl show -p Job -- "$name" $(units) | grep -q '^Job=[0-9]'; }

# systemd leaves processes behind with KillMode=process, and if they do not die in time.
end_rest() {
    ! is_active "$@" || fail "$name was started again at once; systemctl status $name says by what"
    local left process names='' began=$SECONDS
    left=$(processes "$@")
    [ -n "$left" ] || return 0
    for process in $left; do names="$names $process ($(cat "/proc/$process/comm" 2>/dev/null))"; done
    echo "service.sh: $name has stopped, and these processes of it are ended now:$names" >&2
    kill $left 2>/dev/null
    while left=$(processes "$@") && [ -n "$left" ]; do
        ((SECONDS - began < 3)) || kill -KILL $left 2>/dev/null
        sleep 0.1
    done
}

stop_service() {
    if has_systemd; then
        local state units mode=''
        state=$(systemctl show -p LoadState,ActiveState,Job -- "$name")
        # A unit that is not installed does not run, unless its file was deleted while it did.
        [[ $state != *=not-found* || $state != *=inactive* ]] || return 0
        # While the host shuts down, systemd's own stop of the unit waits for drcm. An ordinary stop would join that one.
        [[ $state != *Job=[0-9]* || $(systemctl is-system-running) != stopping ]] || mode=--job-mode=ignore-dependencies
        units="$name $(parts_to_end)"
        systemctl stop $mode -- ${alone:+$(triggers $units)} $units || fail "$name did not stop; its own log says why"
        [ -z "$alone" ] || end_rest $units
        return 0
    elif [ ! -x "/etc/init.d/$name" ]; then
        return 0
    else
        is_running || return 0
    fi
    control stop || fail "$name did not stop; its own log says why"
}

case $action in
    start) start_service ;;
    stop) stop_service ;;
    restart | reload)
        # What does not run is started by both.
        is_running || { start_service; exit 0; }
        control "$action" || fail "$name did not $action; its own log says why"
        ;;
    watch)
        is_running && exit 0
        if ! has_job; then
            ended_early && fail "$name ended within 10 s of its start$(cause)"
            has_crashed && fail "$name has crashed; journalctl -u $name says why"
        fi
        echo "service.sh: $name does not run; starting it" >&2
        start_service
        ;;
    status) is_there || exit 3 ;;
    *) echo "service.sh: unknown action $action; use start, stop, restart, reload, watch or status" >&2; exit 2 ;;
esac
exit 0
