using System.Net.Sockets;
using Drcm.Integration.Tests.Cli;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary><c>hetzner-ip.sh</c> with stand-ins for the provider and for <c>ipv4addr.sh</c>.</summary>
[Calm]
public sealed class HetznerScriptTests
{
    private const string Assign = "POST /v1/floating_ips/4711/actions/assign";
    private const string Action = "GET /v1/actions/7";
    private const string Look = "GET /v1/floating_ips/4711";
    private const string Ours = Look + """|200|{"floating_ip":{"ip":"203.0.113.50"}}""";
    private const string Running = """{"action":{"id":7,"status":"running"}}""";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <param name="talk">Each request that has to come, with the status and the body of its answer.</param>
    [Theory]
    [InlineData(
        "start",
        0,
        "",
        Ours,
        Assign + "|423|{}",
        Assign + "|429|{}",
        Assign + "|201|" + Running,
        Action + """|200|{"action":{"id":7,"status":"success"}}"""
    )]
    [InlineData(
        "start",
        1,
        "no route",
        Ours,
        Assign + "|201|" + Running,
        Action + """|200|{"action":{"id":7,"status":"error","error":{"message":"no route"}}}"""
    )]
    [InlineData("start", 1, "403", Ours, Assign + "|403|{}")]
    [InlineData(
        "start",
        1,
        "4711 is 203.0.113.51, not 203.0.113.50",
        Look + """|200|{"floating_ip":{"ip":"203.0.113.51"}}"""
    )]
    [InlineData("status", 0, "", Look + """|200|{"floating_ip":{"server":1001}}""")]
    [InlineData("status", 3, "server 1002", Look + """|200|{"floating_ip":{"server":1002}}""")]
    [InlineData("status", 3, "server null", Look + """|200|{"floating_ip":{"server":null}}""")]
    [InlineData("status", 3, "does not know", Look + """|404|{"error":{"code":"not_found"}}""")]
    [InlineData("status", 0, "503", Look + "|503|{}")]
    [InlineData("stop", 0, "")]
    public async Task Script_AnswersOfTheProvider_Decide(string action, int exit, string says, params string[] talk)
    {
        Assert.SkipUnless(
            File.Exists("/usr/bin/curl") && File.Exists("/usr/bin/jq"),
            "needs curl and jq (apt-get install curl jq)"
        );
        using var files = new TemporaryDirectory();
        files.Make("resources");
        files.Make(".auth");
        files.Write(".auth/hetzner", "1001 Sesame77\n");
        files.Write("resources/ipv4addr.sh", $"#!/bin/sh\necho \"$*\" >{files["local"]}\n", isProgram: true);
        var script = File.CreateSymbolicLink(
            files["resources/hetzner-ip.sh"],
            $"{ResourceScripts.Directory}/hetzner-ip.sh"
        );
        using var provider = new TcpListener(IPAddress.Loopback, 0);
        provider.Start();

        var running = RunProgram.ToEndAsync(
            script.FullName,
            [$"http://{provider.LocalEndpoint}/v1/floating_ips/4711", "203.0.113.50", "32", "eth0", action],
            Test,
            ("no_proxy", "*")
        );
        foreach (var step in talk)
            await AnswerAsync(provider, step.Split('|'));
        var result = await running;

        Assert.Equal(exit, result.Exit);
        Assert.Contains(says, result.Errors, StringComparison.Ordinal);
        Assert.Equal($"203.0.113.50 32 eth0 {action}\n", await File.ReadAllTextAsync(files["local"], Test));
    }

    private static async Task AnswerAsync(TcpListener provider, string[] step)
    {
        using var connection = await provider.AcceptSocketAsync(Test);
        var (request, buffer) = ("", new byte[4096]);
        while (!request.EndsWith(step[0] == Assign ? "{\"server\": 1001}" : "\r\n\r\n", StringComparison.Ordinal))
        {
            var count = await connection.ReceiveAsync(buffer, Test);
            Assert.NotEqual(0, count);
            request += Encoding.ASCII.GetString(buffer, 0, count);
        }
        Assert.StartsWith($"{step[0]} ", request, StringComparison.Ordinal);
        Assert.Contains("Authorization: Bearer Sesame77\r\n", request, StringComparison.Ordinal);
        await connection.SendAsync(
            Encoding.ASCII.GetBytes($"HTTP/1.1 {step[1]} X\r\nContent-Length: {step[2].Length}\r\n\r\n{step[2]}"),
            Test
        );
    }
}
