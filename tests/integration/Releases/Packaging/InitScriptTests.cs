using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The init script with a real daemon, its paths moved below a directory of the test.</summary>
[Calm]
public sealed class InitScriptTests : IDisposable
{
    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Script => _directory["drcm"];

    private string Server => _directory["drcm_server"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Script_SettingsOfTheOriginal_DaemonRunsByThemUntilItIsStopped()
    {
        await WriteScriptAsync();
        await File.WriteAllTextAsync(
            _directory["sysconfig"],
            $"CFGFILE={_directory["cm.cfg"]}\nARGS=\"--node node-a --spool-dir {_directory["spool"]}\"\n",
            Test
        );
        await File.WriteAllTextAsync(
            _directory["default"],
            $"DRCM_OPTIONS=\"--run-dir {_directory["run"]} --log-dir {_directory["log"]}\"\n",
            Test
        );

        Assert.Equal((3, "drcm is stopped\n"), await CallAsync("status"));
        Assert.Equal((7, "drcm not running\n"), await CallAsync("reload"));
        Assert.Equal((0, "drcm not running\n"), await CallAsync("stop"));
        Assert.Equal((1, "drcm_server not running\n"), await CallAsync("stop", "drcm_server"));
        try
        {
            Assert.Equal((0, "Starting drcm\n"), await CallAsync("start"));
            Assert.Equal((0, "drcm already running\n"), await CallAsync("start"));
            var running = await CallAsync("status");
            var pid = (await File.ReadAllTextAsync(_directory["run/drcmd.pid"], Test)).Trim();
            Assert.Equal((0, $"drcm (pid {pid}) is running...\n"), running);
            foreach (var name in new[] { "drcm_server", "drcmd" })
                Assert.Contains(pid, (await RunProgram.ToEndAsync("pidof", [name], Test)).Output.Split(' ', '\n'));
            Assert.Equal(0, (await CallAsync("reload")).Exit);
            Assert.Equal(0, (await CallAsync("force-reload")).Exit);
            Assert.Equal(running, await CallAsync("status"));
        }
        finally
        {
            Assert.Equal((0, "Stopping drcm\ndrcm stopped\n"), await CallAsync("stop"));
        }
        Assert.Equal(3, (await CallAsync("status")).Exit);
    }

    private async Task WriteScriptAsync()
    {
        var text = await File.ReadAllTextAsync(Path.Combine(RepositoryScripts.Root, "packaging/sysv/drcm"), Test);
        foreach (
            var (path, here) in new[]
            {
                ("/run/systemd/system", _directory["no-systemd"]),
                ("=/usr/sbin/drcmd", $"={TestPrograms.Daemon}"),
                ("/usr/sbin/drcm_server", Server),
                ("/etc/sysconfig/drcm_server", _directory["sysconfig"]),
                ("/etc/default/drcm", _directory["default"]),
                ("/run/drcm", _directory["run"]),
                ("/var/log/drcm", _directory["log"]),
                ("/var/spool/drcm", _directory["spool"]),
            }
        )
        {
            Assert.Contains(path, text, StringComparison.Ordinal);
            text = text.Replace(path, here, StringComparison.Ordinal);
        }
        await File.WriteAllTextAsync(Script, text, Test);
        File.CreateSymbolicLink(Server, RunProgram.Drcm);
    }

    private async Task<(int Exit, string Output)> CallAsync(string action, string? name = null)
    {
        var result = await RunProgram.ToEndAsync("/bin/sh", [Script, action], Test, ("DRCM_SERVICE", name));
        return (result.Exit, result.Output + result.Errors);
    }
}
