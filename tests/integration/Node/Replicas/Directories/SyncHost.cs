using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>A host with a real sshd. The cluster's key can log in there, and the other hosts know its host key. All
/// files are in its private /etc.</summary>
internal static class SyncHost
{
    public const string Key = "/etc/drcm/id_sync";

    public static string? WhyUnavailable =>
        new[] { "/usr/bin/rsync", "/usr/sbin/sshd", "/usr/bin/ssh", "/usr/bin/ssh-keygen" }.FirstOrDefault(p =>
            !File.Exists(p)
        )
            is { } missing
            ? $"needs {missing}: install rsync and openssh-server"
        : TestNetwork.IsAvailable ? null
        : TestNetwork.WhyUnavailable;

    /// <summary>Creates one pair of keys for the whole network. Call it before any host is prepared.</summary>
    public static async Task MakeKeysAsync(TestHost first, CancellationToken cancellationToken) =>
        await ShellAsync(
            first,
            $"ssh-keygen -q -t ed25519 -N '' -f {Key} && ssh-keygen -q -t ed25519 -N '' -f /etc/drcm/id_host",
            cancellationToken
        );

    /// <summary>Call it after each power-on. Shells of its sshd use the empty home directory
    /// (<see cref="TestRun.Home"/>).</summary>
    public static async Task ReadyAsync(TestHost host, TestHost first, CancellationToken cancellationToken)
    {
        foreach (var name in new[] { "id_sync", "id_sync.pub", "id_host", "id_host.pub" })
        {
            var (from, to) = (
                Path.Combine(first.ConfigurationDirectory, name),
                Path.Combine(host.ConfigurationDirectory, name)
            );
            if (from != to)
                File.Copy(from, to, overwrite: true);
        }
        await ShellAsync(
            host,
            $"""
            chmod 600 {Key} /etc/drcm/id_host
            mkdir -p /run/sshd /etc/ssh
            [ ! -e ~/.bashrc ] || mount --bind /dev/null ~/.bashrc
            cp {Key}.pub /etc/ssh/authorized_of_test
            for n in 11 12 13; do
                echo "10.88.0.$n $(cut -d' ' -f1,2 /etc/drcm/id_host.pub)"
            done >/etc/ssh/ssh_known_hosts
            /usr/sbin/sshd -f /dev/null -h /etc/drcm/id_host -o PidFile=/run/sshd.pid -o UsePAM=no -o StrictModes=no \
                -o AuthorizedKeysFile=/etc/ssh/authorized_of_test -o PermitRootLogin=yes \
                -o KexAlgorithms=curve25519-sha256 # the default takes ten times as long
            # It goes to the background first, and writes this file when it listens.
            until [ -s /run/sshd.pid ]; do :; done
            """,
            cancellationToken
        );
    }

    /// <summary>Installs the scripts of this repository, and configures their ssh key. Call it after each
    /// power-on.</summary>
    public static Task InstallScriptsAsync(TestHost host, CancellationToken cancellationToken) =>
        ShellAsync(
            host,
            $"cp -r {RepositoryScripts.Root}/etc/utils {RepositoryScripts.Root}/etc/file_system_sync /etc/drcm/; : "
                + $">/etc/fstab; printf 'IdentityFile {Key}\n' >>/etc/ssh/ssh_config",
            cancellationToken
        );

    public static async Task<string> ShellAsync(TestHost host, string text, CancellationToken cancellationToken)
    {
        var result = await host.RunAsync(["bash", "-euc", text], cancellationToken);
        Assert.True(result.ExitCode == 0, $"{host.Name}: exit {result.ExitCode}: {result.Output}");
        return result.Output;
    }
}
