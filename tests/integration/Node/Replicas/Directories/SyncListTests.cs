using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>How a list of directories is read. A directory that is left out must never count as copied: the copy back
/// would delete it. A stand-in for <c>drcm</c> records its arguments.</summary>
public sealed class SyncListTests : IDisposable
{
    private const string List = "my_cluster_conf/testfs_sync_list.sh";

    private readonly UtilityShell _shell = new();

    public SyncListTests()
    {
        _shell.StandIn(
            "drcm",
            "[ $2 != push ] || echo \"copied $9/\" >>$dir/calls; [ $2 != begin ] || printf "
                + "'side=primary\\nactive=primary\\nmay_push=yes\\ntoken=1\\npeer_lock=peer\\nown_lock=%s\\n' "
                + "$dir/own"
        );
        foreach (var name in new[] { "rsync", "ssh", "logger" })
            _shell.WriteProgram($"bin/{name}", "");
        _shell.Write(
            "my_cluster_conf/my_cluster_info.sh",
            "CLUSTER_NAME=web BACKUP_USER=root PRIMARY_FILESYSTEMS_IP=127.0.0.11 BACKUP_FILESYSTEMS_IP=127.0.0.12\n"
        );
        foreach (var name in new[] { "a", "b" })
        {
            Directory.CreateDirectory(_shell[name]);
            _shell.Write($"{name}/file", "");
        }
    }

    public void Dispose() => _shell.Dispose();

    [Theory]
    [InlineData("RsyncMirror $A\nRsyncMirror$B\n", "line 2: RsyncMirror")]
    [InlineData("RsyncMirror=$A\nRsyncMirror $B\n", "line 1: RsyncMirror=")]
    [InlineData("for d in $A; do\n    (RsyncMiror $d) | cat\ndone\nRsyncMirror $B\n", "line 2: RsyncMiror")]
    [InlineData("RsyncMirror $A\nRsyncCopy\n", "line 2: RsyncCopy takes one directory, not 0")]
    [InlineData("", "names no directory")]
    [InlineData("RsyncMirror $A\nexit 0\nRsyncMirror $B\n", "remove exit")]
    public async Task SyncList_NotUnderstood_CopiesNothingAndNamesTheLine(string list, string said)
    {
        var result = await RunAsync(list);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"ERROR - {_shell[List]}", result.Output, StringComparison.Ordinal);
        Assert.Contains(said, result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("copied", _shell.Calls, StringComparison.Ordinal);
        Assert.DoesNotMatch("drcm sync end (?!.*--failed)", _shell.Calls);
    }

    [Theory]
    [InlineData("RsyncMirror $A\nRsyncCopy $B")]
    [InlineData(
        "for d in $A $B; do RsyncMirror $d; done | cat\n[ -d /nonexistent ] && RsyncMirror /nonexistent\n"
            + "found=$(grep nothing /dev/null)\n"
    )]
    [InlineData("RsyncMirror $A &\nRsyncMirror $B\n")]
    public async Task SyncList_AnyGoodShell_CopiesEachDirectoryOnceAndIsComplete(string list)
    {
        var result = await RunAsync(list);

        Assert.True(result.Succeeded, result.Output);
        var calls = _shell.Calls.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            [$"copied {_shell["a"]}/", $"copied {_shell["b"]}/"],
            calls.Where(c => c.StartsWith("copied", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
        );
        Assert.StartsWith("drcm sync end", calls[^1], StringComparison.Ordinal);
    }

    /// <summary>A pipe of the list is a process of its own, whose failures the script would not see.</summary>
    [Fact]
    public async Task SyncList_DirectoryThatFailsInAPipe_IsNotComplete()
    {
        var result = await RunAsync("RsyncMirror $A\nRsyncMirror /nonexistent | cat\n");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("/nonexistent is not there", result.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch("drcm sync end (?!.*--failed)", _shell.Calls);
    }

    /// <summary><c>$A</c> and <c>$B</c> in the list are two directories.</summary>
    private Task<ScriptResult> RunAsync(string list)
    {
        _shell.Write(
            List,
            list.Replace("$A", _shell["a"], StringComparison.Ordinal)
                .Replace("$B", _shell["b"], StringComparison.Ordinal)
        );
        return _shell.RunAsync($"export dir; {RepositoryScripts.Root}/etc/file_system_sync/sync_testfs.sh");
    }
}
