using Drcm.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary><c>service.sh</c> on a host with systemd. A stand-in for <c>systemctl</c> knows the units <c>web</c>,
/// <c>lost</c>, whose program is missing, and <c>sql</c>, which only stands for <c>sql@main</c>.</summary>
[Calm]
public sealed class SystemdServiceTests(ScriptHost host) : IClassFixture<ScriptHost>
{
    internal const string Systemctl = """
        verb=$1 property=$3 name=${!#}
        while [ $# -gt 0 ] && [ "$1" != -- ]; do [ "$1" != --value ] || bare=1; shift; done
        shift
        has() { [ -e /run/$2.$1 ]; }
        show() { [ -n "${bare-}" ] && echo "$2" || echo "$1=$2"; }
        state() {
            has ending $1 && echo deactivating ||
                { has failed $1 && echo failed || { has active $1 && echo active || echo inactive; }; }
        }
        case $verb in
            is-active) has active $name ;;
            is-enabled) has enabled $name ;;
            show)
                for unit; do
                    case "$unit $property" in
                        "absent LoadState,ActiveState"*) echo LoadState=not-found; show ActiveState $(state $unit) ;;
                        "absent LoadState,"*) echo LoadState=not-found ;;
                        "lost LoadState,"*)
                            echo LoadState=loaded
                            echo 'ExecStart={ path=/usr/bin/lost ; argv[]=/usr/bin/lost ; code=exited ; status=203 }'
                            ;;
                        "sql SubState") has active sql && echo exited || echo dead ;;
                        "sql Wants,ConsistsOf")
                            parts="sql@main$(has active sql@two && echo ' sql@two')"
                            printf 'Wants=network.target %s\nConsistsOf=%s\n' "$parts" "$parts"
                            ;;
                        "sql ConsistsOf") echo sql@main ;;
                        "sql Type") echo oneshot ;;
                        *" ConsistsOf") echo ;;
                        *" Type") echo forking ;;
                        *" SubState") echo running ;;
                        *" ActiveState") show ActiveState $(state $unit) ;;
                        *" Type,ActiveState") printf 'Type=forking\nActiveState=%s\n\n' $(state $unit) ;;
                        *" ExecMain"*) cat /run/$unit.life 2>/dev/null ;;
                        *" Result"*) cat /run/$unit.result 2>/dev/null; echo ;;
                        *" Job") echo "Job=$(cat /run/$unit.job 2>/dev/null)" ;;
                        *" LoadState,ActiveState"*)
                            printf 'LoadState=loaded\nActiveState=%s\n' $(state $unit)
                            echo "Job=$(cat /run/job 2>/dev/null)"
                            ;;
                        *" TriggeredBy") cat /run/$unit.triggers 2>/dev/null ;;
                        *" Triggers") echo ;;
                        *" ControlGroup") cat /run/$unit.group 2>/dev/null ;;
                        *" LoadState,"*)
                            echo LoadState=loaded
                            echo 'ExecStart={ path=/usr/bin/web ; argv[]=/usr/bin/web status=203 ;' \
                                'code=exited ; status=1 }'
                            ;;
                        *) echo loaded ;;
                    esac
                done
                ;;
            start)
                [ $name != absent ] && [ $name != lost ] && [ ! -e /run/broken ] &&
                    for unit; do touch /run/$unit.active && rm -f /run/$unit.failed; done
                [ $name != sql ] || touch /run/sql@main.active
                ;;
            stop) [ ! -e /run/broken ] && for unit; do rm -f /run/$unit.active /run/$unit.ending; done ;;
            is-system-running) cat /run/system ;;
            restart | reload | reset-failed) ;;
            *) exit 2 ;;
        esac
        """;

    [Fact]
    public async Task Service_Systemd_EachActionDoesWhatIsNeededAndNoMore()
    {
        host.StandIn("systemctl", Systemctl);
        await host.ShellAsync("mkdir -p /run/systemd/system");
        var seen = await host.ScenarioAsync(
            """
            for action in status start start watch status restart reload stop watch stop restart; do
                : >/run/calls
                service.sh web $action
                echo $action $? $(awk '$2 !~ /is-active|show|reset-failed/ { print $2 }' /run/calls)
            done 2>/dev/null
            """
        );
        Assert.Equal(
            "status 3\nstart 0 start\nstart 0\nwatch 0\nstatus 0\nrestart 0 restart\nreload 0 reload\nstop 0 stop\n"
                + "watch 0 start\nstop 0 stop\nrestart 0 start\n",
            seen
        );
        await host.MustAsync("service.sh", "absent", "stop");
        await host.ShellAsync("touch /run/broken");
        await host.MustFailAsync("web did not stop; its own log says why", "service.sh", "web", "stop");
        Assert.Equal(2, (await host.RunAsync("service.sh", "web", "begin")).ExitCode);
        await host.ShellAsync("rm -f /run/broken /run/web.*");
    }

    [Theory]
    [InlineData("echo starting; echo '[emerg] unknown directive'; echo exiting", ": [emerg] unknown directive")]
    [InlineData("echo starting; echo 'no such user'", "; it logged no error, last: no such user")]
    [InlineData("exit 1", "; journalctl -u web says why")]
    public async Task Start_Fails_ShowsTheLastErrorOfTheUnit(string journal, string cause)
    {
        host.StandIn("systemctl", Systemctl);
        host.StandIn("journalctl", journal);
        await host.ShellAsync("mkdir -p /run/systemd/system; touch /run/broken; rm -f /run/web.*");

        await host.MustFailAsync($"web did not start{cause}", "service.sh", "web", "start");
        await host.ShellAsync("rm /run/broken");
    }

    /// <summary>For the cluster, exit code 127 means that no further attempt on this host can succeed.</summary>
    [Fact]
    public async Task Start_UnitOrProgramMissing_IsNotWorthAnotherTry()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            rm -f /run/web.active; touch /run/broken
            for name in absent lost web; do DRCM_ACTION=start service.sh $name start; echo $name $?; done 2>/dev/null
            rm -f /run/broken
            """
        );
        Assert.Equal("absent 127\nlost 127\nweb 1\n", seen);
    }

    /// <summary>Like Debian's postgresql.service, which stays active when its database has died.</summary>
    [Fact]
    public async Task Watch_UnitWithoutAProcess_ItsPartsCount()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            service.sh sql start; service.sh sql status; echo $?
            rm /run/sql@main.active; touch /run/sql@main.failed
            service.sh sql status; echo $?
            : >/run/calls
            service.sh sql watch 2>/dev/null; echo $? $(awk '$2 == "start" { print $NF }' /run/calls)
            service.sh sql status; echo $?
            rm /run/sql@main.active
            : >/run/calls
            service.sh sql watch 2>/dev/null; echo $? $(awk '$2 == "start" { print $NF }' /run/calls)
            rm /run/sql*
            """
        );
        Assert.Equal("0\n3\n0 sql@main\n0\n0 sql@main\n", seen);
    }

    /// <summary>systemd stops the parts of a unit after the unit itself, and waits only for the units that a command
    /// names. If the stop is interrupted, a unit that is still ending does not count as stopped.</summary>
    [Fact]
    public async Task Stop_UnitWithoutAProcess_WaitsForItsParts()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            touch /run/sql@main.ending /run/web.ending
            for name in sql web; do
                service.sh $name status; echo $?
                : >/run/calls
                service.sh $name stop; echo $? $(awk '$2 == "stop"' /run/calls | cut -d ' ' -f 4-)
                service.sh $name status; echo $?
            done
            rm -f /run/sql* /run/web*
            """
        );
        Assert.Equal("0\n0 sql sql@main\n3\n0\n0 web\n3\n", seen);
    }

    /// <summary>When the host shuts down, a stop of systemd already waits for drcm. An ordinary stop would wait with
    /// it.</summary>
    [Fact]
    public async Task Stop_HostShutsDown_DoesNotWaitForSystemd()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            echo 17 >/run/job
            for state in running stopping; do
                echo $state >/run/system
                : >/run/calls
                service.sh web stop; echo $? $(awk '$2 == "stop"' /run/calls | cut -d ' ' -f 2-)
            done
            rm -f /run/job /run/system
            """
        );
        Assert.Equal("0 stop -- web\n0 stop --job-mode=ignore-dependencies -- web\n", seen);
    }

    [Theory]
    [InlineData(2_000_000, 1)]
    [InlineData(20_000_000, 0)]
    public async Task Watch_ServiceHasEnded_SoonAfterItsStartItIsAFailure(int microseconds, int exitCode)
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            $"""
            mkdir -p /run/systemd/system
            rm -f /run/web.active
            printf 'ExecMainStartTimestampMonotonic=5000000\nExecMainExitTimestampMonotonic={5_000_000
                + microseconds}\n' >/run/web.life
            service.sh web watch 2>/dev/null; echo $?
            rm -f /run/web.*
            """
        );
        Assert.Equal($"{exitCode}\n", seen);
    }

    [Theory]
    [InlineData("watch", "signal", "", "1 3")]
    [InlineData("watch", "oom-kill", "", "1 3")]
    [InlineData("watch", "success", "", "0 0")]
    [InlineData("watch", "exit-code", "17", "0 0")]
    [InlineData("", "signal", "", "0 0")]
    public async Task Watch_UnitHasEnded_ACrashIsLeftToDrcm(string action, string result, string job, string exitCodes)
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            $"""
            mkdir -p /run/systemd/system
            rm -f /run/web.active
            echo Result={result} >/run/web.result; echo {job} >/run/web.job
            DRCM_ACTION={action} service.sh web watch 2>/dev/null; watched=$?
            service.sh web status; echo $watched $?
            rm -f /run/web.*
            """
        );
        Assert.Equal($"{exitCodes}\n", seen);
    }

    /// <summary>The values are those of systemd 252. A start that times out leaves the time at which the run before it
    /// ended. Its own main process is younger, or has not started.</summary>
    [Theory]
    [InlineData("timeout", 100, 200, 2, 15, "0 0")] // RuntimeMaxSec
    [InlineData("timeout", 100, 200, 1, 143, "0 0")]
    [InlineData("timeout", 100, 0, 2, 15, "1 3")] // TimeoutStartSec
    [InlineData("timeout", 300, 200, 2, 15, "1 3")]
    [InlineData("timeout", 0, 200, 0, 0, "1 3")]
    [InlineData("watchdog", 100, 200, 2, 6, "1 3")]
    [InlineData("exit-code", 100, 200, 1, 16, "0 0")] // RestartForceExitStatus
    [InlineData("exit-code", 100, 200, 1, 1, "1 3")]
    [InlineData("signal", 100, 200, 2, 16, "1 3")]
    public async Task Watch_SystemdCallsTheEndAFailure_APlannedOneIsNoCrash(
        string result,
        int started,
        int left,
        int code,
        int status,
        string exitCodes
    )
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            $"""
            mkdir -p /run/systemd/system
            rm -f /run/web.active
            printf '%s\n' Result={result} 'RestartForceExitStatus=16 75 PIPE' ExecMainCode={code} \
                ExecMainStatus={status} ExecMainStartTimestampMonotonic={started} \
                ActiveExitTimestampMonotonic={left} >/run/web.result
            DRCM_ACTION=watch service.sh web watch 2>/dev/null; watched=$?
            service.sh web status; echo $watched $?
            rm -f /run/web.*
            """
        );
        Assert.Equal($"{exitCodes}\n", seen);
    }

    /// <summary>Otherwise systemd would record the exit code after its own SIGTERM as the cause of the end.</summary>
    [Theory]
    [InlineData("ending", "start")]
    [InlineData("failed", "reset-failed start")]
    public async Task Start_UnitIsStillStopping_KeepsItsResult(string state, string calls)
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            $$"""
            mkdir -p /run/systemd/system
            rm -f /run/web.active; touch /run/web.{{state}}; : >/run/calls
            service.sh web start; echo $(awk '$2 !~ /is-active|show/ { print $2 }' /run/calls)
            rm -f /run/web.*
            """
        );
        Assert.Equal($"{calls}\n", seen);
    }

    /// <summary>After a failure, drcm would stop the whole service.</summary>
    [Theory]
    [InlineData("", "1")]
    [InlineData("touch /run/sql@two.active", "0")]
    public async Task Watch_PartHasCrashed_IsNoFailureWhileAnotherPartRuns(string other, string exitCode)
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            $"""
            mkdir -p /run/systemd/system
            touch /run/sql.active /run/sql@main.failed; {other}
            echo Result=signal >/run/sql@main.result; echo Result=success >/run/sql@two.result
            DRCM_ACTION=watch service.sh sql watch 2>/dev/null; echo $?
            rm -f /run/sql*
            """
        );
        Assert.Equal($"{exitCode}\n", seen);
    }

    /// <summary>The program of Debian's postgresql.service is /bin/true, which always ends early.</summary>
    [Fact]
    public async Task Watch_UnitWithoutAProcessIsRestartedByHand_IsNoFailure()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            echo 17 >/run/sql.job
            printf 'ExecMainStartTimestampMonotonic=5000000\nExecMainExitTimestampMonotonic=5001000\n' >/run/sql.life
            DRCM_ACTION=watch service.sh sql watch 2>/dev/null; echo $?
            rm -f /run/sql*
            """
        );
        Assert.Equal("0\n", seen);
    }

    /// <summary>The next connection would start the service on the node that has just stopped it. A service that may
    /// run on several nodes keeps its socket.</summary>
    [Fact]
    public async Task Stop_ServiceWithASocket_StopsItIfOneNodeMayRunTheService()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            echo web.socket >/run/web.triggers; touch /run/web.socket.active /run/web.socket.enabled
            for alone in '' 1; do
                export DRCM_EXCLUSIVE=$alone
                for action in start stop; do
                    : >/run/calls
                    service.sh web $action; echo $? $(awk '$2 == "start" || $2 == "stop"' /run/calls | cut -d ' ' -f 2-)
                done
            done
            rm -f /run/web*
            """
        );
        Assert.Equal(
            "0 start -- web\n0 stop -- web\n0 start -- web.socket start -- web\n0 stop -- web.socket web\n",
            seen
        );
    }

    /// <summary>As after KillMode=process. Containers and sessions may be left on purpose, so they count only if one
    /// node at a time may run the service.</summary>
    [Fact]
    public async Task Stop_ProcessIsLeft_EndsItIfOneNodeMayRunTheService()
    {
        Assert.SkipUnless(ControlGroups.AreThere, "needs cgroup v2, and root");
        host.StandIn("systemctl", Systemctl);
        // A daemon removes empty groups whose names begin with "drcm-" when it starts. The kernel refuses to remove a
        // group for a moment after the end of its last process.
        var seen = await host.ScenarioAsync(
            $$"""
            mkdir -p /run/systemd/system
            mount=$(awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts) group=/left-{{Environment.ProcessId}}
            echo $group >/run/web.group; mkdir $mount$group
            sleep 600 & echo $! >$mount$group/cgroup.procs
            service.sh web stop; service.sh web status; echo $?
            export DRCM_EXCLUSIVE=1
            service.sh web status; echo $?
            service.sh web stop 2>&1 | sed 's/[0-9]\+/PID/'
            service.sh web status; echo $?
            wait; while [ -d $mount$group ]; do rmdir $mount$group 2>/dev/null; done; rm /run/web.group
            """
        );
        Assert.Equal(
            "3\n0\nservice.sh: web has stopped, and these processes of it are ended now: PID (sleep)\n3\n",
            seen
        );
    }

    [Fact]
    public async Task Stop_UnitFileWasDeleted_StopsWhatRuns()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system
            touch /run/absent.active
            service.sh absent status; echo $?
            service.sh absent stop; echo $?
            service.sh absent status; echo $?
            """
        );
        Assert.Equal("0\n0\n3\n", seen);
    }

    /// <summary>Debian's redis is another name of redis-server, and disappears with <c>systemctl disable</c>.</summary>
    [Fact]
    public async Task Start_OtherNameOfADisabledUnit_MeansThatUnit()
    {
        host.StandIn("systemctl", Systemctl);
        var seen = await host.ScenarioAsync(
            """
            mkdir -p /run/systemd/system /etc/systemd/system
            printf '[Install]\nAlias=other.service absent.service\n' >/etc/systemd/system/web.service
            service.sh absent start; service.sh web status; echo $?
            service.sh absent stop; service.sh web status; echo $?
            rm /etc/systemd/system/web.service
            """
        );
        Assert.Equal("0\n3\n", seen);
    }
}
