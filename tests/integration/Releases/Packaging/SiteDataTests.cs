using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The scripts that delete files leave a site's only copy. Their paths are moved below a test's folder.
/// </summary>
public sealed class SiteDataTests : IDisposable
{
    private readonly UtilityShell _shell = new();

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task Purge_DataThatAreSetAside_StayAndAreNamed()
    {
        var said = await RunAsync(
            "packaging/deb/postrm",
            "purge",
            """
            mkdir -p var/spool/drcm/{log,'my files'} var/lib/drcm
            touch var/spool/drcm/{log,'my files'}/a var/lib/drcm/own
            echo "1 0 share why 2 3 ${dir//\//%2F}%2Fvar%2Fspool%2Fdrcm%2Fmy%20files" >var/spool/drcm/set-aside
            """,
            "find var -type f | sort"
        );

        Assert.Equal(
            $"drcm: these data were set aside, and stay until you delete them:\n{_shell["var/spool/drcm/my files"]}\n"
                + "var/lib/drcm/own\nvar/spool/drcm/my files/a\n",
            said
        );
    }

    [Theory]
    [InlineData("mkdir data; ln -s ../../data var/spool/drcm", "var/spool/drcm")]
    [InlineData("mkdir var/spool/drcm; echo '[ ${2##*var/} = spool/drcm ]' >mounted", "var/spool/drcm")]
    [InlineData("mkdir var/log/drcm; echo '[ ${2##*var/} = log/drcm ]' >mounted", "var/log/drcm")]
    public async Task Purge_DirectoryIsALinkOrADisk_ItsFilesStayAndItIsNamed(string made, string directory)
    {
        _shell.StandIn("mountpoint", $"[ -e {_shell["mounted"]} ] && . {_shell["mounted"]}");

        var said = await RunAsync(
            "packaging/deb/postrm",
            "purge",
            $"mkdir -p var/spool var/log; {made}; touch {directory}/mine",
            $"ls {directory}"
        );

        Assert.Equal(
            $"drcm: {_shell[directory]} is a link or a mounted disk, so its files stay until you delete them\nmine\n",
            said
        );
    }

    [Theory]
    [InlineData("authkey authkey.previous", "")]
    [InlineData("authkey authkey.sha1 mail", "etc/drcm\netc/drcm/.auth\netc/drcm/.auth/mail\n")]
    public async Task Purge_Secrets_OnlyTheAuthKeysGo(string files, string left)
    {
        var said = await RunAsync(
            "packaging/deb/postrm",
            "purge",
            $"mkdir -p etc/drcm/.auth; (cd etc/drcm/.auth; touch {files})",
            "find etc -mindepth 1 | sort"
        );

        Assert.Equal(left, said);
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
