using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>The utilities that show in which direction files are replicated, and <c>cm_stat</c>, with a stand-in for
/// <c>drcm_server</c>.</summary>
public sealed class FileSystemUtilityTests : IDisposable
{
    private const string Info = "my_cluster_conf/my_cluster_info.sh";

    private readonly UtilityShell _shell = new();

    public FileSystemUtilityTests() =>
        _shell.Write(
            Info,
            """
            export PRIMARY_FILESYSTEMS_IP="10.77.0.1"
            export PRIMARY_FILESYSTEMS_ETH="lo"
            export BACKUP_FILESYSTEMS_IP="127.0.0.1"
            export BACKUP_FILESYSTEMS_ETH="lo"
            export BACKUP_USER="$(id -un)"

            """
        );

    public void Dispose() => _shell.Dispose();

    [Theory]
    [InlineData("Up  ", "Up  ", "HEALTHY", "FALSE\n", 0)]
    [InlineData("Up  ", "Down", "DOWN nodes FAILEDOVER resources", "FALSE\n", 0)]
    [InlineData("Down", "Up  ", "DOWN nodes FAILEDOVER resources", "TRUE\n", 0)]
    [InlineData("Down", "Down", "All nodes DOWN and all resources FAILED", "ERROR\n", 1)]
    public async Task FsHasFailedOver_WhatTheMajoritySays_Decides(
        string primary,
        string backup,
        string status,
        string expected,
        int exitCode
    )
    {
        _shell.StandInServer(Report(primary, backup, status));
        var result = await _shell.RunAsync("$utils/fs_has_failedover.sh");
        Assert.Equal(expected, result.Output);
        Assert.Equal(exitCode, result.ExitCode);
    }

    /// <summary>A node that cannot ask the majority must never assume that it is the source of the
    /// replication.</summary>
    [Theory]
    [InlineData("ERROR - no quorum\n", 3)]
    [InlineData("", 0)]
    public async Task FsHasFailedOver_NoReport_Error(string report, int exitCode)
    {
        _shell.StandInServer(report, exitCode);
        var result = await _shell.RunAsync("$utils/fs_has_failedover.sh");
        Assert.EndsWith("\nERROR\n", result.Output, StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
    }

    [Fact]
    public async Task FsHasFailedOver_AddressesThatNoMemberHas_TheNodesAreNamedBesideThem()
    {
        _shell.Write(Info, "PRIMARY_FILESYSTEMS_IP=10.9.9.1\nBACKUP_FILESYSTEMS_IP=10.9.9.2\n");
        _shell.StandInServer(Report("Down", "Up  ", "DOWN nodes FAILEDOVER resources"));
        var unknown = await _shell.RunAsync("$utils/fs_has_failedover.sh");
        Assert.StartsWith(
            "ERROR - 10.9.9.1 is no node of the cluster; set PRIMARY_FILESYSTEMS_KEEPALIVE_IP",
            unknown.Output,
            StringComparison.Ordinal
        );
        Assert.Equal(1, unknown.ExitCode);
        _shell.Write(
            Info,
            _shell.Read(Info) + "PRIMARY_FILESYSTEMS_KEEPALIVE_IP=cmnode1\nBACKUP_FILESYSTEMS_KEEPALIVE_IP=127.0.0.1\n"
        );
        Assert.Equal("TRUE\n", (await _shell.RunAsync("$utils/fs_has_failedover.sh")).Output);
    }

    [Fact]
    public async Task IsPrimaryAndIsBackup_ByTheExactAddress()
    {
        Assert.Equal(
            "FALSE\nTRUE\n",
            (await _shell.RunAsync("$utils/is_primary_fs.sh; $utils/is_backup_fs.sh")).Output
        );
        _shell.Write(Info, "BACKUP_FILESYSTEMS_IP=127.0.0\nBACKUP_FILESYSTEMS_ETH=lo\n");
        Assert.Equal("FALSE\n", (await _shell.RunAsync("$utils/is_backup_fs.sh")).Output);
    }

    [Theory]
    [InlineData("is_primary_fs.sh")]
    [InlineData("fs_has_failedover.sh")]
    [InlineData("manual_fs_failover.sh")]
    public async Task NoClusterInfo_AnEmptyOneIsWrittenAndNothingElseDone(string utility)
    {
        File.Delete(_shell[Info]);
        var result = await _shell.RunAsync("echo yes | $utils/" + utility);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(
            "ERROR - 2-way FS config not set: PRIMARY_FILESYSTEMS_IP has no value",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains("export PRIMARY_FILESYSTEMS_IP=\"\"\n", _shell.Read(Info), StringComparison.Ordinal);
        Assert.Equal("", _shell.Calls);
    }

    [Fact]
    public async Task CmStat_IsTheServersReportWithItsExitCode()
    {
        _shell.StandInServer("a\tb\n", exitCode: 3);
        var result = await _shell.RunAsync("$utils/cm_stat");
        Assert.Equal("a\tb\n", result.Output);
        Assert.Equal(3, result.ExitCode);
    }

    [Theory]
    [InlineData("yes", 0, true, 0)]
    [InlineData("no", 0, false, 1)]
    [InlineData("yes", 1, false, 1)]
    public async Task ManualFailover_StopsTheClusterOnlyAfterAReplicationThatWorked(
        string answer,
        int syncCode,
        bool isStopped,
        int exitCode
    )
    {
        BecomePrimary();
        _shell.WriteProgram("file_system_sync/sync_testfs.sh", $"echo sync_testfs >>$dir/calls; exit {syncCode}");
        _shell.WriteProgram("file_system_sync/sync_www.sh", "echo sync_www >>$dir/calls");
        _shell.Write("my_cluster_conf/testfs_sync_list.sh", "RsyncMirror /testfs\n");
        _shell.Write("my_cluster_conf/www_sync_list.sh", "# not filled in\n\n");
        var result = await _shell.RunAsync($"echo {answer} | $utils/manual_fs_failover.sh");
        Assert.Equal(exitCode, result.ExitCode);
        Assert.Equal(answer == "yes", _shell.Calls.Contains("sync_testfs", StringComparison.Ordinal));
        Assert.Equal(isStopped, _shell.Calls.Contains(" stop", StringComparison.Ordinal));
        Assert.DoesNotContain("sync_www", _shell.Calls, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ManualFailover_BackupNodeOrFailedOver_NothingIsStopped()
    {
        _shell.StandInServer(Report("Up  ", "Up  ", "HEALTHY"));
        var backup = await _shell.RunAsync("echo yes | $utils/manual_fs_failover.sh");
        Assert.True(backup.Succeeded);
        Assert.Contains("INFO - We are on the backup node, no action taken", backup.Output, StringComparison.Ordinal);
        BecomePrimary();
        _shell.StandInServer(Report("Down", "Up  ", "DOWN nodes FAILEDOVER resources", "127.0.0.1"));
        var late = await _shell.RunAsync("echo yes | $utils/manual_fs_failover.sh");
        Assert.Equal(1, late.ExitCode);
        Assert.Contains("ERROR - Cluster has failed over, no action taken", late.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(" stop", _shell.Calls, StringComparison.Ordinal);
    }

    private void BecomePrimary()
    {
        _shell.StandIn("systemctl");
        _shell.StandIn("service");
        _shell.StandInServer(Report("Up  ", "Up  ", "HEALTHY"));
        _shell.Write(
            Info,
            """
            PRIMARY_FILESYSTEMS_IP=127.0.0.1 PRIMARY_FILESYSTEMS_ETH=lo
            BACKUP_FILESYSTEMS_IP=10.77.0.2 BACKUP_FILESYSTEMS_ETH=lo
            BACKUP_USER=$(id -un)
            """
        );
    }

    private static string Report(string primary, string backup, string status, string primaryAddress = "10.77.0.1") =>
        $"""
              CM Node     Hostname     Status     IP address
              -------     --------     -------    ----------
              cmnode1	vm1.example.com	{primary}	{primaryAddress}
              cmnode2	vm2.example.com	{backup}	{(primaryAddress == "10.77.0.1" ? "127.0.0.1" : "10.77.0.2")}

              Cluster status: {status}

            """;
}
