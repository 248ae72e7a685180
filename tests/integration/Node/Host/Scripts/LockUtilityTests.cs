using Drcm.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary><c>process_lock.sh</c>, its variant for several hosts, and the scripts that use them.</summary>
public sealed class LockUtilityTests : IDisposable
{
    private const string Use = "LOCKfile=$dir/lock; . $utils/process_lock.sh; ";
    private const string UseNet = "LOCKfile=$dir/lock; . $utils/process_lock_net.sh; ";

    /// <summary>Starts a process that holds the lock. Its pid is in <c>$held</c>.</summary>
    private const string Holder =
        "sleep 600 & held=$!; echo -n $held >$dir/lock; trap 'kill -9 $held 2>/dev/null' EXIT; ";

    private readonly UtilityShell _shell = new();

    public void Dispose() => _shell.Dispose();

    [Theory]
    [InlineData(Use + "LockFileCheck; CreateLockFile; cat $dir/lock; echo; echo $$; RemoveLockFile")]
    [InlineData(
        UseNet + "NetLockFileCheck; NetCreateLockFile; cat $dir/lock; echo; echo $(uname -n):$$; NetRemoveLockFile"
    )]
    public async Task Lock_Free_TakenAndGivenBack(string text)
    {
        var result = await _shell.RunAsync("set -eu; " + text);
        Assert.True(result.Succeeded, result.Output);
        var lines = result.Output.Split('\n');
        Assert.Equal(lines[1], lines[0]);
        Assert.Empty(Directory.GetFiles(_shell["."], "lock*"));
    }

    [Fact]
    public async Task LockFileCheck_HolderRuns_EndsTheScriptAndLeavesBoth()
    {
        var result = await _shell.RunAsync(
            Holder + "(" + Use + "LockFileCheck 5; echo got it); echo $?; kill -0 $held && cat $dir/lock"
        );
        Assert.DoesNotContain("got it", result.Output, StringComparison.Ordinal);
        Assert.Contains("is still running\nExiting...\n1\n", result.Output, StringComparison.Ordinal);
        Assert.True(result.Succeeded);
        Assert.NotEmpty(_shell.Read("lock"));
    }

    /// <summary>Between two commands of the script, a busy host may do something else for a while.</summary>
    [Theory]
    [InlineData(Use + "LockFileCheck 5")]
    [InlineData(UseNet + "echo -n $(uname -n):$held >$dir/lock; NetLockFileCheck 5")]
    public async Task LockFileCheck_MinutePassesAfterEachLookAtTheHolder_StillRunning(string check)
    {
        const string slow =
            "ps() { command ps \"$@\"; touch $dir/later; }; date() { local at=now; [ ! -e $dir/later ] || at='1 "
            + "minute'; command date -d \"$at\" \"$@\"; }; ";
        var result = await _shell.RunAsync(Holder + slow + "(" + check + "; echo got it); kill -0 $held");
        Assert.True(result.Succeeded);
        Assert.Contains("is still running", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("got it", result.Output, StringComparison.Ordinal);
    }

    /// <summary>A lock of a process that has ended, one that contains no number, and one whose number now belongs to
    /// another process.</summary>
    [Theory]
    [InlineData("echo -n 999999999 >$dir/lock; ")]
    [InlineData("echo -n nonsense >$dir/lock; ")]
    [InlineData(Holder + "touch -d '1 hour ago' $dir/lock; ")]
    public async Task LockFileCheck_HolderIsGone_TakenOver(string before)
    {
        var result = await _shell.RunAsync(
            before
                + Use
                + "LockFileCheck 600; CreateLockFile; [ $(cat $dir/lock) = $$ ] && echo got it; "
                + "[ -z \"${held-}\" ] || kill -0 $held"
        );
        Assert.True(result.Succeeded, result.Output);
        Assert.Contains("got it", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task LockFileCheck_HolderHangsWithChildren_AllOfThemAreEnded()
    {
        const string hung =
            "bash -c 'trap \"\" TERM; (trap \"\" TERM; sleep 600; :) & echo $! >$dir/child; sleep 600; :' & held=$!; "
            + "until [ -s $dir/child ]; do :; done; echo -n $held >$dir/lock; ";
        var result = await _shell.RunAsync(
            hung
                + Use
                + "lock_grace_tenths=2; written=$(($(date +%s) - 1)); lock_written() { echo $written; }; "
                + "LockFileCheck 0; CreateLockFile; "
                + "for p in $held $(cat $dir/child); do ! ps -o stat= -p $p | grep -qv Z || echo lives; done"
        );
        Assert.True(result.Succeeded, result.Output);
        Assert.DoesNotContain("lives", result.Output, StringComparison.Ordinal);
    }

    /// <summary>Two processes have found no lock, or the same old one. Only one of them gets the lock. With a plain
    /// write to the file, both would.</summary>
    [Theory]
    [InlineData("", 1)]
    [InlineData("lock_create() { echo -n $1 >$LOCKfile; };", 2)]
    public async Task CreateLockFile_TwoAtOnce_OneGetsIt(string mistake, int expected)
    {
        var result = await _shell.RunAsync(
            Use
                + mistake
                + "LockFileCheck; bash -c \"$(declare -f); $mistake LOCKfile=$dir/lock; CreateLockFile && echo got "
                + "it\"; (CreateLockFile && echo got it)"
        );
        Assert.Equal(expected, result.Output.Split('\n').Count(l => l == "got it"));
    }

    [Fact]
    public async Task LockDiscard_AnotherWasFaster_HisLockIsPutBack()
    {
        var result = await _shell.RunAsync(
            "echo -n 123 >$dir/lock; " + Use + "(lock_discard 999; echo got it); cat $dir/lock"
        );
        Assert.EndsWith("\n123", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("got it", result.Output, StringComparison.Ordinal);
    }

    /// <summary>The other host answers how many seconds the process has run, or that it has ended.</summary>
    [Theory]
    [InlineData("echo 5000", 1, "Process 77 is still running on other")]
    [InlineData("echo ended", 0, "Removing the old lock file")]
    [InlineData("echo 1; exit 0", 0, "Removing the old lock file")]
    [InlineData("exit 255", 1, "other does not answer by ssh")]
    public async Task NetLockFileCheck_HolderOnAnotherHost_AskedBySsh(string answer, int exitCode, string expected)
    {
        _shell.StandIn("ssh", answer);
        _shell.Write("lock", "other:77");
        var result = await _shell.RunAsync("touch -d '10 minutes ago' $dir/lock; " + UseNet + "NetLockFileCheck 60");
        Assert.Equal(exitCode, result.ExitCode);
        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode == 1, File.Exists(_shell["lock"]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task NetLockFileCheck_HolderHangsOnAnotherHost_EndedThere(int code)
    {
        _shell.StandIn("ssh", $"if [ \"${{*: -1}}\" = 'bash -s' ]; then cat >$dir/sent; exit {code}; fi; echo 5000");
        _shell.Write("lock", "other:77");
        var result = await _shell.RunAsync("touch -d '1 hour ago' $dir/lock; " + UseNet + "NetLockFileCheck 45");
        Assert.Equal(code, result.ExitCode);
        Assert.Contains("lock_kill 77", _shell.Read("sent"), StringComparison.Ordinal);
        Assert.Equal(code != 0, File.Exists(_shell["lock"]));
    }

    [Theory]
    [InlineData("100 100 x", "Total run time for x: 0 secs.\n")]
    [InlineData("100 3823 'my process'", "Total run time for my process: 1 hrs. 2 mins. and 3 secs.\n")]
    [InlineData("100 220 x", "Total run time for x: 2 mins. \n")]
    [InlineData("100 142", "Total run time: 42 secs.\n")]
    public async Task CalcRuntime_HoursMinutesSeconds(string arguments, string expected) =>
        Assert.Equal(
            expected,
            (await _shell.RunAsync($"set -eu; . $utils/calc_runtime.sh; calc_runtime {arguments}")).Output
        );

    [Theory]
    [InlineData("200 100", "is before the start")]
    [InlineData("now 100", "are no times")]
    public async Task CalcRuntime_BadTimes_Said(string arguments, string expected)
    {
        var result = await _shell.RunAsync($". $utils/calc_runtime.sh; calc_runtime {arguments}");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task WatchService_RunsTheScriptUnderALock(int code)
    {
        _shell.WriteProgram(
            "resources/service.sh",
            $"echo \"service.sh $*\" >>$dir/calls; ls $dir/var >>$dir/calls; exit {code}"
        );
        var result = await _shell.RunAsync("$utils/watch_service.sh httpd; code=$?; ls $dir/var; exit $code");
        Assert.Equal(code, result.ExitCode);
        Assert.Equal("Watching httpd\n", result.Output);
        Assert.Equal("service.sh httpd watch\nwatch_service_httpd.lck\n", _shell.Calls);
        Assert.Equal(2, (await _shell.RunAsync("$utils/watch_service.sh")).ExitCode);
    }

    /// <summary>Runs in its own pid namespace, so that other rsync processes of this machine are not killed.</summary>
    [Calm]
    [Fact]
    public async Task CleanRsyncProcs_EndsRsyncButNoDaemonAndNobodyElse()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root for a process table of its own");
        ScriptResult result = await _shell.RunAsync(
            """
            cp /bin/sleep $dir/bin/rsync
            unshare --pid --fork --kill-child --mount-proc bash -c '
                $dir/bin/rsync 600 & a=$!
                bash -c "exec -a \"rsync --daemon\" $dir/bin/rsync 600" & b=$!
                sleep 600 & c=$!
                until [ $(ps -C rsync -o pid= | wc -l) = 2 ]; do :; done
                $utils/clean_rsync_procs.sh 5; echo $?
                kill -0 $a && echo left alone
                $utils/clean_rsync_procs.sh; echo $?
                for p in $a $b $c; do ps -o stat= -p $p | grep -qv Z && echo lives || echo ended; done
                $utils/clean_rsync_procs.sh x; echo $?'
            """
        );
        Assert.Equal(
            [
                "0",
                "left alone",
                "Killing PID",
                "0",
                "ended",
                "lives",
                "lives",
                "usage: clean_rsync_procs.sh [MINUTES]",
                "2",
            ],
            result
                .Output.TrimEnd()
                .Split('\n')
                .Select(l => l.StartsWith("Killing PID", StringComparison.Ordinal) ? "Killing PID" : l)
        );
    }
}
