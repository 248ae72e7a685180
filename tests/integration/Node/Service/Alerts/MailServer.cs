using System.Diagnostics;
using System.Net.Sockets;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>OpenSMTPD with its own files. It runs in its own process namespace, so that all of its processes end
/// together. All mail goes into one file.</summary>
internal sealed class MailServer : IAsyncDisposable
{
    private const string Program = "/usr/sbin/smtpd";

    private readonly TemporaryDirectory _directory = new();
    private readonly Process _process;
    private readonly int _port = FreePort.Next();

    public MailServer()
    {
        // smtpd writes the mail as the user "nobody".
        File.SetUnixFileMode(_directory.Root, (UnixFileMode)0x1ff);
        _directory.Write(
            "smtpd.conf",
            $$"""
            listen on 127.0.0.1 port {{_port}}
            table everybody { "@" = "nobody" }
            action "keep" mda "cat >{{_directory["part"]}} && mv {{_directory["part"]}} {{_directory[
                "mail"
            ]}}" virtual <everybody>
            match from any for any action "keep"

            """
        );
        _process = Process.Start(
            "unshare",
            [
                "--mount",
                "--pid",
                "--fork",
                "--kill-child",
                "--mount-proc",
                "sh",
                "-ec",
                "mount -t tmpfs -o mode=755 run /run; mount -t tmpfs -o mode=755 spool /var/spool; "
                    + $"mkdir -m 711 /var/spool/smtpd; exec {Program} -d -f {_directory["smtpd.conf"]} "
                    + $">{_directory["log"]} 2>&1",
            ]
        );
    }

    public static string? WhyUnavailable =>
        !File.Exists(Program) ? $"needs {Program}: install opensmtpd"
        : TestNetwork.IsAvailable ? null
        : TestNetwork.WhyUnavailable;

    public string Endpoint => $"127.0.0.1:{_port}";

    public Task UntilReadyAsync(CancellationToken cancellationToken) =>
        Wait.UntilAsync(
            "the mail server listens",
            async limit =>
            {
                using var client = new TcpClient();
                try
                {
                    await client.ConnectAsync(IPAddress.Loopback, _port, limit);
                    return true;
                }
                catch (SocketException) when (!_process.HasExited)
                {
                    return false;
                }
            },
            cancellationToken
        );

    /// <summary>Waits for the mail, and returns it as stored in the mailbox.</summary>
    public async Task<string> MailAsync(CancellationToken cancellationToken)
    {
        await Wait.UntilAsync(() => File.Exists(_directory["mail"]), cancellationToken);
        return await File.ReadAllTextAsync(_directory["mail"], cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _directory.Dispose();
    }
}
