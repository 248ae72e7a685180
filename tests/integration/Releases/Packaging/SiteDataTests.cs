using Drcm.Cli.Changing.Joining;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Configuration.HostChecks;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The scripts that delete files leave a site's only copy. Their paths are moved below a test's folder.
/// </summary>
public sealed class SiteDataTests : IDisposable
{
    private readonly UtilityShell _shell = new();

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task Purge_OnlyFilesOfDrcm_LeavesNothing()
    {
        var keys = AuthKeyRules.AllPathsOf("etc/drcm/cm.cfg");

        var said = await PurgeAsync(
            $$"""
            touch {{string.Join(' ', keys)}} etc/drcm/cm.cfg var/log/drcm/{drcm.log,service_resource.log.2,drcmd.out}
            cd var/spool/drcm; mkdir {{string.Join(' ', NewHost.SpoolNames)}} raft-2-n1-1799569382564
            touch raft/vote pauses.drcm-tmp set-aside audit.db{,.damaged}{,-wal,-shm}; cd $dir
            """,
            "find etc var -name '*drcm*'"
        );

        Assert.Equal("", said);
    }

    [Theory]
    [InlineData("etc/drcm", ".auth/authkey.bak")]
    [InlineData("etc/drcm", ".auth/authkey.next/mine")]
    [InlineData("var/spool/drcm", "raft-2026-12-24/vote")]
    [InlineData("var/spool/drcm", "audit.db.saved")]
    [InlineData("var/spool/drcm", "spool.drcm-old/promises")]
    [InlineData("var/log/drcm", "drcm.log.2025-incident.txt")]
    [InlineData("var/log/drcm", "old/drcm.log")]
    public async Task Purge_FileOfTheAdministrator_StaysAndItsDirectoryIsNamed(string directory, string file)
    {
        var said = await PurgeAsync($"install -D /dev/null {directory}/{file}", "find etc var -type f");

        Assert.Equal($"{Stays(directory)}{directory}/{file}\n", said);
    }

    [Fact]
    public async Task Purge_DataThatAreSetAside_StayAndAreNamed()
    {
        var said = await PurgeAsync(
            """
            install -D /dev/null 'var/spool/drcm/copies/my files/a'
            echo "1 0 share why 2 3 ${dir//\//%2F}%2Fvar%2Fspool%2Fdrcm%2Fcopies%2Fmy%20files" >var/spool/drcm/set-aside
            """,
            "find var -type f"
        );

        Assert.Equal(
            "drcm: these data were set aside, and stay until you delete them:\n"
                + $"{_shell["var/spool/drcm/copies/my files"]}\n{Stays("var/spool/drcm")}"
                + "var/spool/drcm/copies/my files/a\n",
            said
        );
    }

    /// <summary>The file has a name that drcm writes.</summary>
    [Theory]
    [InlineData("rmdir var/spool/drcm; mkdir data; ln -s ../../data var/spool/drcm", "spool", "postgres/lock")]
    [InlineData("echo spool/drcm >mounted", "spool", "postgres/lock")]
    [InlineData("echo spool/drcm/postgres >mounted", "spool", "postgres/lock")]
    [InlineData("echo spool/drcm/postgres/disk >mounted", "spool", "postgres/disk/lock")]
    [InlineData("echo log/drcm >mounted", "log", "drcm.log")]
    [InlineData("echo log/drcm/utils >mounted", "log", "utils/drcm.log")]
    public async Task Purge_BehindALinkOrOnADisk_FilesStay(string made, string kind, string file)
    {
        _shell.StandIn("mountpoint", $"grep -sqx \"${{2##*var/}}\" {_shell["mounted"]}");
        var directory = $"var/{kind}/drcm";

        var said = await PurgeAsync($"{made}; install -D /dev/null {directory}/{file}", $"ls {directory}/{file}");

        Assert.Equal($"{Stays(directory)}{directory}/{file}\n", said);
    }

    [Fact]
    public async Task Entrypoint_CrontabOfTheSite_IsKeptWhereCronIgnoresIt()
    {
        _shell.StandIn("cron", "kill $PPID");

        var said = await RunAsync(
            "packaging/image/entrypoint",
            "2>/dev/null || :",
            $"""
            {Mounted("ext4")}
            mkdir -p etc/cron.d; echo '* * * * * root mine' >etc/cron.d/own
            echo '* * * * * root /usr/sbin/drcmd cron-exec /run/drcm cron:jobs -- job' >etc/cron.d/jobs
            """,
            "grep -r . etc/cron.d"
        );

        Assert.Matches(@"(^|\n)etc/cron.d/\.own\.drcm-old-[0-9a-f]{8}:[* ]+root mine\n$", said);
        Assert.DoesNotContain("cron-exec", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ext4", "data", "drcmd ran\nstop-postgres now\nexit 3\n")]
    [InlineData("tmpfs", "data", "is no volume")]
    [InlineData("ext4", "data/log", "is no volume")]
    public async Task Entrypoint_OnlyWithAVolume_RunsTheDaemonAndThenStopsPostgres(
        string type,
        string point,
        string expected
    )
    {
        _shell.StandIn("drcmd", "echo drcmd ran; exit 3");

        var said = await RunAsync(
            "packaging/image/entrypoint",
            "2>&1 || echo exit $?",
            $"""
            {Mounted(type, point)}
            mkdir -p usr/lib/drcm; echo 'echo stop-postgres $1' | install /dev/stdin usr/lib/drcm/stop-postgres
            """,
            ""
        );

        Assert.Contains(expected, said, StringComparison.Ordinal);
        Assert.NotEqual(
            said.Contains("drcmd ran", StringComparison.Ordinal),
            said.Contains("exit 1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task CrontabScript_TemplateIsTheInstalledFile_Stays()
    {
        var said = await RunAsync(
            "etc/resources/crontab.sh",
            "$dir/jobs $dir stop",
            "echo mine >jobs",
            "cat jobs; ./script $dir/jobs $dir start 2>&1 || :"
        );

        Assert.Matches("^mine\ncrontab.sh: the template .* is the installed file", said);
    }

    private static string Mounted(string type, string point = "data") =>
        $"mkdir -p data proc/self; echo 9 1 8:1 / $dir/{point} rw - {type} disk rw >proc/self/mountinfo";

    private string Stays(string directory) => $"drcm: {_shell[directory]} has files that stay until you delete them\n";

    private Task<string> PurgeAsync(string before, string after) =>
        RunAsync("packaging/deb/postrm", "purge", $"mkdir -p etc/drcm/.auth var/{{spool,log}}/drcm\n{before}", after);

    private async Task<string> RunAsync(string script, string arguments, string before, string after)
    {
        var result = await _shell.RunAsync(
            $"""
            set -e; cd $dir
            sed -E "s,(^|\W)/(etc|var|run|data|seed|proc/self|usr/lib/drcm)\b,\1$dir/\2,g" \
                {RepositoryScripts.Root}/{script} >script
            chmod +x script
            {before}
            ./script {arguments}
            {after}
            """
        );
        Assert.True(result.Succeeded, result.Output);
        return result.Output;
    }
}
