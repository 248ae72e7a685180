using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Cases;

/// <summary>A host on which drcm is installed and does not run. It has no cron, and its distribution is unknown,
/// whatever this machine is.</summary>
public sealed class CaseHost : IAsyncLifetime
{
    private readonly ScriptHost _host = new();

    public async ValueTask InitializeAsync()
    {
        await _host.InitializeAsync();
        if (!TestNetwork.IsAvailable)
            return;
        await _host.ShellAsync(
            $"""
            set -e
            cp -r {RepositoryScripts.Root}/etc/. /etc/drcm
            mkdir -p /run/layer/up /run/layer/work
            mount -t overlay -o lowerdir=/usr/sbin,upperdir=/run/layer/up,workdir=/run/layer/work overlay /usr/sbin
            rm -f /usr/sbin/cron /usr/sbin/crond /etc/os-release
            ln -s {TestPrograms.Cli} /run/drcm_server
            ip address add 192.0.2.11/24 dev eth0
            ip link add eth1 type bridge
            {TestPrograms.Cli} auth init >/dev/null
            """
        );
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    /// <summary>Runs a command of a transcript, and returns its output.</summary>
    public async Task<string> RunAsync(string command)
    {
        var result = await _host.First.RunAsync(
            [
                "env",
                $"PATH={Path.GetDirectoryName(TestPrograms.Cli)}:/run:/usr/sbin:/usr/bin:/sbin:/bin",
                "bash",
                "-c",
                $"cd {Transcript.Folder} && . ./commands.sh && {{ {command}\n}} 2>&1",
            ],
            TestContext.Current.CancellationToken
        );
        return result.Output;
    }
}
