using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Scripts;

/// <summary>The script in docs/routed-addresses.md, which tells a provider where an address is. Here, the provider is a
/// stand-in on the host's loopback.</summary>
[Calm]
public sealed class OwnAddressScriptTests(ScriptHost host) : IClassFixture<ScriptHost>
{
    private const string Address = "203.0.113.50";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_ProviderAgrees_AddressIsHereAndTheProviderKnowsTheServer()
    {
        await InstallAsync();
        using var provider = Listen();
        var asked = AnswerAsync(provider, "201 Created");

        var started = await RunAsync(provider, "start");

        Assert.Equal((0, ""), (started.ExitCode, started.Output));
        Assert.Equal("eth0 203.0.113.50/32", await host.HoldersAsync(Address));
        var request = await asked;
        Assert.StartsWith("POST /v1/floating_ips/4711/actions/assign HTTP/1.1", request, StringComparison.Ordinal);
        Assert.Contains("Authorization: Bearer secret", request, StringComparison.Ordinal);
        Assert.EndsWith("{\"server\": 1001}", request, StringComparison.Ordinal);

        // The provider is not asked for these.
        Assert.Equal(0, (await RunAsync(provider, "status")).ExitCode);
        Assert.Equal(0, (await RunAsync(provider, "stop")).ExitCode);
        Assert.Equal(3, (await RunAsync(provider, "status")).ExitCode);
    }

    [Fact]
    public async Task Start_ProviderRefuses_FailsWithItsAnswer()
    {
        await InstallAsync();
        using var provider = Listen();
        var asked = AnswerAsync(provider, "403 Forbidden");

        var started = await RunAsync(provider, "start");

        Assert.NotEqual(0, started.ExitCode);
        Assert.Contains("403", started.Output, StringComparison.Ordinal);
        await asked;
        Assert.Equal(0, (await RunAsync(provider, "stop")).ExitCode);
    }

    private Task<ToolResult> RunAsync(Socket provider, string action) => host.First.RunAsync(
        [
            "/etc/drcm/resources/cloud-ip.sh", $"http://{provider.LocalEndPoint}/v1/floating_ips/4711/actions/assign",
            Address, "32", "eth0", action,
        ], Test);

    private async Task InstallAsync()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/curl"), "needs curl (apt-get install curl)");
        var page = await File.ReadAllTextAsync($"{Here()}/../../../docs/routed-addresses.md", Test);
        var (script, options) = ($"{host.First.SharedDirectory}/script", $"{host.First.SharedDirectory}/options");
        await File.WriteAllTextAsync(script, page.Split("```bash\n")[1].Split("```")[0], Test);
        var text = page.Split("```\n").First(b => b.StartsWith("header = ", StringComparison.Ordinal));
        await File.WriteAllTextAsync(options, text.Replace("TOKEN", "secret", StringComparison.Ordinal), Test);
        await host.ShellAsync($"""
            set -e
            mkdir -p /etc/drcm/resources /etc/drcm/.auth
            cp {ResourceScripts.Directory}/ip*.sh /etc/drcm/resources
            install {script} /etc/drcm/resources/cloud-ip.sh
            cp {options} /etc/drcm/.auth/cloud
            """);
    }

    private Socket Listen()
    {
        var socket = host.First.OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        return socket;
    }

    /// <summary>Answers one request, and returns it.</summary>
    private static async Task<string> AnswerAsync(Socket listener, string status)
    {
        using var connection = await listener.AcceptAsync(Test);
        var (request, buffer) = (new StringBuilder(), new byte[4096]);
        while (!request.ToString().EndsWith('}'))
            request.Append(Encoding.ASCII.GetString(buffer, 0, await connection.ReceiveAsync(buffer, Test)));
        await connection.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n"), Test);
        return request.ToString();
    }

    private static string Here([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;
}
