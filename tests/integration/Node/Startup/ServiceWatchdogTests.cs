using System.Net.Sockets;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>The daemon sends READY=1 and WATCHDOG=1 to the socket of systemd, which would kill it otherwise.</summary>
public sealed class ServiceWatchdogTests : IDisposable
{
    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Start_SystemdAsksForSignsOfLife_GetsThemAndTheWordOfReadiness()
    {
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(_directory["notify"]));
        List<string> awaited = ["READY=1", "WATCHDOG=1", "WATCHDOG=1"];
        var bytes = new byte[256];

        using var daemon = _directory.StartWith($"NOTIFY_SOCKET={_directory["notify"]}", "WATCHDOG_USEC=300000");

        await Wait.UntilAsync(
            "systemd has heard the daemon",
            async limit =>
            {
                var length = await systemd.ReceiveAsync(bytes, limit);
                awaited.Remove(Encoding.ASCII.GetString(bytes, 0, length));
                return awaited.Count == 0;
            },
            Test,
            () => Task.FromResult($"missing: {string.Join(", ", awaited)}")
        );
        Assert.Empty(awaited);
    }
}
