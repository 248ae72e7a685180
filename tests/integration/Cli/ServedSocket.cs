using System.Net.Sockets;
using Drcm.Cli.Shell.Connection;
using Drcm.Node.Service.Control;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>A control server on a real socket in a directory of its own.</summary>
internal sealed class ServedSocket : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("drcm-test-").FullName;

    private ServedSocket(Func<ControlOptions, ControlOptions>? adjust)
    {
        Path = $"{_directory}/drcm.sock";
        Server = ServerWith(adjust?.Invoke(Options) ?? Options);
    }

    public string Path { get; }

    public FakeDaemon Source { get; } = new();

    public ControlServer Server { get; private set; }

    public ControlClient Client => RunCommand.Connect(Path);

    /// <summary>On a busy machine, a client may take long to send its request.</summary>
    private ControlOptions Options => new(Path, "root") { RequestTimeout = TimeSpan.FromMinutes(10) };

    public static async Task<ServedSocket> StartAsync(Func<ControlOptions, ControlOptions>? adjust = null)
    {
        var served = new ServedSocket(adjust);
        await served.Server.StartAsync(TestContext.Current.CancellationToken);
        return served;
    }

    /// <summary>Simulates a restart of the daemon: every connection ends, and a new server opens the same
    /// socket.</summary>
    public async Task RestartAsync()
    {
        await Server.StopAsync(TestContext.Current.CancellationToken);
        Server.Dispose();
        Server = ServerWith(Options);
        await Server.StartAsync(TestContext.Current.CancellationToken);
    }

    public Socket Connect()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(Path));
        return socket;
    }

    /// <summary>Sends these bytes and reads until the server closes.</summary>
    public async Task<string> RawAsync(byte[] request, CancellationToken cancellationToken)
    {
        using var socket = Connect();
        await using var stream = new NetworkStream(socket);
        try
        {
            await stream.WriteAsync(request, cancellationToken);
        }
        catch (IOException)
        {
            // The server closed the connection before it had read everything. Its answer can still be read.
        }
        using var reader = new StreamReader(stream, Encoding.UTF8);
        try
        {
            return await reader.ReadToEndAsync(cancellationToken);
        }
        catch (IOException)
        {
            return "";
        }
    }

    public Task<string> RawAsync(string request, CancellationToken cancellationToken) =>
        RawAsync(Encoding.UTF8.GetBytes(request), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await Server.StopAsync(CancellationToken.None);
        Server.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private ControlServer ServerWith(ControlOptions options) =>
        new(options, Source.Routes(), NullLogger<ControlServer>.Instance);
}
